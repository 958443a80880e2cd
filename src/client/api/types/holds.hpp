// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "client/api/types/groups.hpp"
#include "client/election/hold_messages.hpp"

namespace rollcall::election {

BOOST_DESCRIBE_ENUM(HoldEnd::Reason, left, drained, lost);
BOOST_DESCRIBE_STRUCT(HoldEnd, (), (reason, message));

}  // namespace rollcall::election

/// The answers to the action `hold`, and its bell.
namespace rollcall::api {

/// Its times are whole numbers, which every language reads without a setting.
struct Holding {
  std::string ticket = {};
  std::uint32_t valid_ms = 0;
  std::uint32_t again_ms = 0;
  bool watched = false;
  std::vector<HeldShard> grants = {};
  std::string leader = {};
};
BOOST_DESCRIBE_STRUCT(Holding, (), (ticket, valid_ms, again_ms, watched, grants, leader));
ROLLCALL_API_FIELD(Holding::ticket, .help = "Send it back with the next call of this hold.");
ROLLCALL_API_FIELD(Holding::valid_ms, .help = "The grants last this long after the call was sent.");
ROLLCALL_API_FIELD(Holding::again_ms, .help = "The next call is due this long after that moment.");
ROLLCALL_API_FIELD(Holding::watched, .help = "The agent ends the lease when its process ends.");
ROLLCALL_API_FIELD(Holding::grants, .help = "Without shards, at most one, with the number 0.");
ROLLCALL_API_FIELD(Holding::leader, .help = "For a waiter: the id of the first holder.",
                   .if_default = Default::omitted);

/// The event "bell" of a shared stream.
struct BellRing {
  static constexpr std::size_t ids_max = 256;

  std::vector<std::string> ids = {};
};
BOOST_DESCRIBE_STRUCT(BellRing, (), (ids));
ROLLCALL_API_FIELD(BellRing::ids, .help = "The holds that should call now.");

}  // namespace rollcall::api
