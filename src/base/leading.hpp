// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <chrono>
#include <string_view>

#include "base/time.hpp"

/// When a client may act as the leader of its group: the same for `rollcall group lead` and for
/// programs that use the library (rollcall/candidate.hpp).
namespace rollcall {

/// In the meta of a group's leader: `auto` puts nobody into the group, also not when it is empty
/// later. A member with a lease and this key takes turns.
inline constexpr std::string_view auto_meta_key = "auto";
inline constexpr std::string_view auto_meta_off = "off";
/// `group lead --once-for` keeps its last run in this member, of the group with this suffix.
inline constexpr std::string_view last_run_id = "last";
inline constexpr std::string_view last_run_suffix = ".done";
constexpr bool is_last_run(std::string_view group, std::string_view id) {
  return id == last_run_id && group.ends_with(last_run_suffix);
}

/// Of a lease that the agreed side counts from when it was renewed, and the client from before it
/// asked for that.
struct LeaseTerms {
  static constexpr Duration ttl_min = std::chrono::seconds(1);
  /// Between two checks whether the client's id is free.
  static constexpr Duration claim_pause = std::chrono::milliseconds(250);

  Duration ttl{};

  /// Between two heartbeats, and before the next one after one that failed.
  [[nodiscard]] constexpr Duration heartbeat_interval() const { return ttl / 4; }
  [[nodiscard]] constexpr Duration retry_interval() const {
    return std::min<Duration>(ttl / 20, claim_pause);
  }
  /// For the answer to a heartbeat.
  [[nodiscard]] constexpr Duration request_timeout() const {
    return std::clamp<Duration>(ttl / 4, std::chrono::milliseconds(100), std::chrono::seconds(5));
  }
  /// What the client keeps back: two clocks may run apart by a twentieth, and a busy machine takes
  /// a while to end what has to end.
  [[nodiscard]] constexpr Duration margin() const {
    return ttl / 20 + std::min<Duration>(ttl / 10, std::chrono::milliseconds(150));
  }
};

}  // namespace rollcall
