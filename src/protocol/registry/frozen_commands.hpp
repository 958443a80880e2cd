// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

#include "protocol/registry/command_head.hpp"

/// The decoder of the commands that releases up to 0.4 have written. It never changes: a log cannot
/// be migrated, because all voters must keep the same bytes, and every member must get the same
/// result from them. A new form needs a new version, in commands.cpp.
namespace rollcall::registry::frozen {

inline constexpr std::uint8_t version_max = 6;

bool has_version(Kind kind, std::uint8_t version);

/// Reads all that follows the version. What no rule allows makes the reader bad.
void read_command(Reader& in, std::uint8_t version, Command& command);

}  // namespace rollcall::registry::frozen
