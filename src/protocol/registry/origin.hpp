// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string_view>

#include "base/wall_time.hpp"
#include "protocol/registry/commands.hpp"

/// Who made a client's entry, where and when. The agent that takes a join adds this to the meta, so
/// that members of every version store it.
///
/// Source: PROTOCOL.md, "Origins and marks".
namespace rollcall::registry {

inline constexpr std::string_view origin_meta_key = "rollcall.origin";

/// The texts belong to the caller, or to the record that they were read from.
struct Origin {
  /// By the agent's clock, in whole milliseconds. Like `agent`, it is only known of a lease.
  std::optional<WallTime> joined_at = {};
  std::string_view agent = {};
  /// Of the API token; empty if the agent asks for none, or is a part of the client's program.
  std::string_view token_name = {};

  bool operator==(const Origin&) const = default;
};

/// Empty if its meta had no room, or if it joined before release 0.4.
std::optional<Origin> origin_of(const Record& record);

/// Replaces any origin that the client has sent. `present` is the entry with the join's id, or
/// null. A join that changes nothing keeps that entry's origin, so it still makes no view. One that
/// changes the entry keeps the time.
void set_origin(Join& join, std::optional<Origin> origin, const Member* present);

}  // namespace rollcall::registry
