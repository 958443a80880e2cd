// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "base/ids.hpp"

namespace rollcall::consensus {

/// A voter or learner that does not do its part.
struct Absentee {
  enum class Why : std::uint8_t {
    silent,
    suspect,
    without_data,
    awaits_successor,
    stores_nothing,
    cannot_apply,
    outdated,
    unreachable  // it is alive, but does not answer the log's leader
  };

  std::string name;
  Why why = Why::silent;

  auto operator<=>(const Absentee&) const = default;
};

/// Why a member is not ready, refuses writes, or misses a voter. Decisions depend only on the kind.
/// The other fields are facts for to_text(), and each kind names those that it uses.
struct Reason {
  enum class Kind : std::uint8_t {
    none,
    // This member.
    just_started,
    not_caught_up,
    fallen_behind,
    writes_wait,
    led_before_restart,
    disk_refuses,
    disk_hangs,
    disk_error,    // subject: the message
    engine_error,  // subject: the message
    stopped,       // subject: the message
    // There is no log here.
    no_voter_answered,
    no_other_voter_answered,
    log_lost,          // log
    too_few_founders,  // present, needed
    seeds_silent,
    listens_before_founding,
    no_founder,
    // The log has no leader.
    no_voter_known,
    electing,          // voters, absentees
    election_overdue,  // voters
    no_quorum,         // voters, absentees, has_log
    changes_cluster,
    // The voters are not whole.
    leader_listens,
    voters_silent,       // needed, absentees
    too_few_voters,      // present, needed
    voters_missing,      // absentees
    voters_not_reached,  // absentees, subject: the leader
    voter_stopping,      // subject
    only_voter_in_memory,
    leader_left,   // subject
    no_all_clear,  // subject: the leader, if there is one
    // The log has forked. The subject is the member whose history differs.
    second_leader,
    history_contradicted,
    fork_reported  // subject: the member that has the evidence
  };

  Kind kind = Kind::none;
  std::string subject = {};
  std::vector<std::string> voters = {};
  std::vector<Absentee> absentees = {};
  std::size_t present = 0;
  std::size_t needed = 0;
  LifeId log = {};
  bool has_log = false;  // this member is a voter or a learner

  explicit operator bool() const { return kind != Kind::none; }
  bool operator==(const Reason&) const = default;
};

using rollcall::to_text;
/// A sentence for operators, with advice. It is empty only for Kind::none.
std::string to_text(const Reason& reason);
std::string to_text(const Absentee& absentee);

}  // namespace rollcall::consensus
