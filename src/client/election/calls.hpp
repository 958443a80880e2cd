// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "client/election/messages.hpp"
#include "rollcall/groups.hpp"

/// What passes between the candidates of one client and their agent.
namespace rollcall::election {

/// An election's request, with all that an agent needs to serve it.
struct Call {
  Request request = {};
  std::string group = {};
  /// A join has all of it, set_meta the id and the meta, and the others only the id.
  GroupMemberSpec member = {};
  /// For a join or a read: a random text by which the candidate recognises its own entry.
  std::string claim = {};
  /// For a join or a renewal: the lease should end with the candidate's process.
  bool wants_witness = false;
};

struct Batch {
  std::vector<Call> calls = {};
  Duration timeout{};
  /// Identifies it to the Dispatcher.
  std::uint64_t number = 0;
};

/// How long a client waits for a batch with this timeout. The agent should give up first and say
/// why. But if it hangs, even a short lease must have time left for the next agent.
inline Duration answer_timeout(Duration timeout, std::size_t agents) {
  constexpr Duration margin = std::chrono::milliseconds(500);
  return timeout + (agents == 1 ? margin : std::min(margin, timeout / 8));
}

/// One answer for each call, in order.
using Answers = std::vector<Answer>;

/// Each lane has its own batches. A renewal thus never waits for the disk behind a join,
/// and a handover never waits for either.
enum class Lane : std::uint8_t { renewals, releases, claims };
inline constexpr std::array all_lanes = {Lane::renewals, Lane::releases, Lane::claims};
inline constexpr std::size_t lane_count = all_lanes.size();

}  // namespace rollcall::election
