// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <expected>
#include <filesystem>

#include "base/bytes.hpp"
#include "rollcall/error.hpp"

namespace rollcall::io {

/// Who may read a new file; each names the permissions.
enum class Readers : int { owner = 0600, group = 0640 };

/// The file has all of these bytes, on the disk, or is as it was before.
std::expected<void, Error> write_durably(const std::filesystem::path& wanted, Bytes bytes,
                                         Readers readers = Readers::group);
/// Errors: also for a file that is longer than `bytes_max`.
/// After an error, errno has the cause.
std::expected<ByteVector, Error> read_file(const std::filesystem::path& path,
                                           std::size_t bytes_max);

}  // namespace rollcall::io
