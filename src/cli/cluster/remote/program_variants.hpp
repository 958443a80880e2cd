// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <filesystem>
#include <string>

/// A build has two programs. The static one runs on every Linux, and the dynamic one has QUIC. The
/// tarball, the Debian package and a build directory each keep them in places of their own.
namespace rollcall::cli {

/// The static program that belongs to this one; `program` itself if there is none.
std::filesystem::path static_variant(const std::filesystem::path& program);

/// The dynamic program that belongs to this one; `program` itself if there is none.
std::filesystem::path quic_variant(const std::filesystem::path& program);

/// Whether this text of a configuration file chooses the transport quic.
bool chooses_quic(const std::string& config);

}  // namespace rollcall::cli
