// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string_view>

#include "protocol/registry/command_codec.hpp"

/// The decoder of the commands that releases up to 0.4 have written. What it accepts never changes:
/// a log cannot be migrated, because all voters must keep the same bytes, and every member must get
/// the same result from them.
namespace rollcall::registry::frozen {

inline constexpr std::uint8_t version_max = 6;

bool has_version(Kind kind, std::uint8_t version);
/// Like a member's name, but also with '/' and ':'.
bool is_group_name(std::string_view name);

/// Whether it has to do with shards or a limit, or names a group with '/' or ':'.
bool needs_version_5(const Action& action);
bool needs_version_5(std::string_view group, const Terms& terms = {});
/// Whether it switches the registry to the rules of version 6, for good.
bool begins_version_6(const Command& command);
/// Whether those rules matter to it. It also works without them.
bool wants_version_6(const Action& action);

/// A holder ended its own lease with an eviction that names the lease twice. The cause `removed`
/// then means that it has left, and `expired` that it could not renew the lease in time.
inline bool is_by_holder(const Evict& evict) {
  return evict.leases.size() == 2 && evict.leases[0] == evict.leases[1];
}

/// Reads all that follows the version. What no rule allows makes the reader bad.
void read_command(Reader& in, std::uint8_t version, Command& command);

}  // namespace rollcall::registry::frozen
