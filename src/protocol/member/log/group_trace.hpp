// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/rate_limit.hpp"
#include "protocol/member/log/lost_leases.hpp"
#include "protocol/registry/registry.hpp"

namespace rollcall::member {

/// A change of a group that an operator may look for in the log.
struct GroupNote {
  enum class Kind : std::uint8_t {
    leader,        // another member leads, or none does
    workers,       // a worker has joined or left, so shards move
    removal,       // another member was removed against its will
    condemnation,  // a worker's lease is not renewed any more
    loss           // a holder or worker has to stop
  };
  Kind kind = {};
  std::string group = {};
  std::uint64_t view = 0;
  std::string_view cause = {};
  std::string leader = {};
  /// The first few ids of each.
  std::string left = {};
  std::string joined = {};
  /// The condemned one.
  std::string worker = {};
  /// The group's next voluntary changes get no note until it has been calm.
  bool is_busy = false;
  /// How many notes of any group the rate limits have dropped since the last one.
  std::uint64_t omitted = 0;
  /// Only of a loss.
  LostLease loss = {};
  /// The agent that it joined through is not in the cluster's view.
  bool is_agent_gone = false;
};

/// Picks the changes of clients' groups that are worth a line in the log.
///
/// A lock is an election too, so the two are told apart by pace. After busy_changes voluntary
/// changes without a pause of calm_time, a group is silent until it has such a pause. A removal is
/// noted in a busy group too.
///
/// Limits: first leaders, hand-overs and removals have separate rate limits, so that a flood of
///         new lock names hides no failover. First leaders are also limited for each family of
///         names, so that it hides no other team's election either. It remembers groups_max groups.
class GroupTrace {
 public:
  static constexpr std::size_t busy_changes = 8;
  static constexpr std::chrono::minutes calm_time{1};
  static constexpr std::size_t groups_max = 1024;

  /// `group` is as the change has left it, or null if it is gone.
  std::optional<GroupNote> on_change(const registry::ViewDelta& delta, const registry::Group* group,
                                     Instant now);
  /// It counts as a removal.
  std::optional<GroupNote> on_condemned(const registry::Condemnation& condemnation, Instant now);
  /// `cluster` is that group. Losses have a rate limit and a count of omitted notes of their own.
  std::optional<GroupNote> on_loss(const registry::Loss& loss, const registry::Group& cluster,
                                   Instant now);

 private:
  struct Pace {
    Instant last_change = {};
    std::size_t changes = 0;  // since the last pause
  };

  /// Returns the group's changes since its last pause, with this one.
  std::size_t count_change(const std::string& group, Instant now);
  void remember(const std::string& group, Instant now);
  bool allow_voluntary(const registry::ViewDelta& delta, Instant now);

  std::map<std::string, Pace> paces_;
  std::vector<RateLimit> families_;  // first leaders, by the hash of their names' family
  RateLimit first_leaders_{200, std::chrono::seconds(1)};
  RateLimit hand_overs_{100, std::chrono::seconds(1)};
  RateLimit removals_{1000, std::chrono::milliseconds(100)};
  std::uint64_t omitted_ = 0;
  RateLimit losses_{1000, std::chrono::milliseconds(100)};
  std::uint64_t omitted_losses_ = 0;
};

}  // namespace rollcall::member
