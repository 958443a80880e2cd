// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <expected>
#include <string>
#include <variant>
#include <vector>

#include "base/time.hpp"
#include "rollcall/error.hpp"
#include "rollcall/groups.hpp"

/// The one call with which a thin client holds a leadership, a lock, a place in a semaphore, or
/// shards. docs/http.md has the rules that such a client keeps.
namespace rollcall::election {

struct HoldRequest {
  std::string group = {};
  /// With a ticket, only its id counts. No other hold may ever have that id.
  GroupMemberSpec member = {};
  /// From the latest answer; empty before the first.
  std::string ticket = {};
  /// Grants whose work has stopped.
  std::vector<HeldShard> released = {};
  /// A worker that is about to leave wants to be asked for all its shards, and to get no more.
  bool wants_drain = false;
  /// All work has stopped, and the client leaves.
  bool is_end = false;
  bool has_lapsed = false;
  bool wants_witness = false;
};

/// The lease is renewed. Both times count from when the client sent its call.
struct Holding {
  std::string ticket = {};
  Duration valid_for{};
  Duration again_after{};
  bool is_watched = false;
  /// By number. Without shards, the only grant has the number 0.
  std::vector<HeldShard> grants = {};
  /// For a waiter, as in Position.
  std::string leader = {};
};

/// The hold is over for good.
struct HoldEnd {
  enum class Reason : std::uint8_t { left, drained, lost };

  Reason reason = Reason::lost;
  std::string message = {};
};

/// After an error, the client may repeat its call at any agent.
using HoldAnswer = std::expected<std::variant<Holding, HoldEnd>, Error>;

}  // namespace rollcall::election
