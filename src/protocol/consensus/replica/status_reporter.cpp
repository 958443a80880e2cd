// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/consensus/replica/status_reporter.hpp"

#include "base/ids.hpp"
#include "protocol/consensus/mutants.hpp"

namespace rollcall::consensus {

void StatusReporter::tick() {
  if (was_whole_ || !leader_.has_caught_up() || leader().empty()) return;
  if (has_stale_seat() || !do_enough_vote()) return;
  was_whole_ = has_all_clear(context_.now);
  if (is_mutant(LifeMutant::ready_at_once)) was_whole_ = true;
}

bool StatusReporter::has_all_clear(Instant now) const {
  if (log_.leads()) return log_.has_all_clear();
  return context_.peer(leader()) != nullptr && leader_.has_all_clear(now);
}

/// Whether another voter has this member's name: an earlier life, whose disk is lost.
bool StatusReporter::has_stale_seat() const {
  const ReplicaConfig& config = context_.config;
  if (!log_.participates()) return std::ranges::count(leader_.hint().voters, config.self) > 0;
  const raft::Membership& membership = log_.raft()->membership();
  return std::ranges::any_of(membership.names, [&](const auto& item) {
    return item.second == config.self && item.first != config.raft.self &&
           membership.is_voter(item.first);
  });
}

/// As far as this member can see by itself: the leader's word may be from before it came.
bool StatusReporter::do_enough_vote() const {
  const auto* const own = log_.participates() ? &log_.raft()->membership() : nullptr;
  const std::size_t voters = own != nullptr ? own->voters.size() : leader_.hint().voters.size();
  const std::size_t wanted = own != nullptr ? own->wanted : leader_.hint().voters_wanted;
  const auto is_diskless_voter = [&](const Peer& one) {
    return one.votes_from_memory && !one.log.is_nobody();
  };
  const bool needs_disks = std::ranges::none_of(context_.peers, is_diskless_voter);
  std::size_t able = 0;
  for (const Peer& one : context_.peers) {
    if (able == wanted) break;
    if (needs_disks && one.votes_from_memory) continue;
    if (one.is_live() && one.voter != 0 && !one.gives_up_vote && !one.cannot_apply) ++able;
  }
  return voters >= able - (able % 2 == 0 && able > 0 ? 1 : 0);
}

LogStatus StatusReporter::status(Instant now) const {
  Voters voters = known_voters();
  LogStatus status{.engine = "raft",
                   .log = log_.id(),
                   .role = role_text(),
                   .term = leader_.published().term,
                   .leader = leader(),
                   .commit = raft::number(log_.delivered()),
                   .applied = raft::number(log_.delivered()),
                   .voters = std::move(voters.all),
                   .learners = {},
                   .voters_without_data = std::move(voters.without_data),
                   .voters_wanted = leader_.hint().voters_wanted,
                   .stale_for = leader_.stale_for(now),
                   .trouble = trouble(now),
                   .unready = unready(now),
                   .voters_lack = voters_lack(now),
                   .fork = context_.fork};
  for (const std::string& name : status.voters) {
    const Peer* const peer = context_.peer(name);
    if (peer != nullptr && peer->votes_from_memory) status.voters_in_memory.push_back(name);
  }
  if (!log_.participates()) return status;
  const raft::Raft& raft = *log_.raft();
  status.commit = std::max(status.commit, raft::number(raft.commit()));
  status.voters_wanted = raft.membership().wanted;
  status.is_voter_count_pending = status.voters_wanted != raft.committed_membership().wanted;
  status.is_still_needed = autopilot_.is_still_needed();
  if (log_.leads()) status.stuck_learners = autopilot_.stuck_learners();
  status.snapshots_taken = raft.counters().snapshots_taken;
  status.snapshots_received = raft.counters().snapshots_installed;
  for (const raft::VoterId id : raft.membership().learners) {
    status.learners.push_back(voter_text(id));
  }
  std::ranges::sort(status.learners);
  return status;
}

/// Only the leader knows what; the others know that there is something.
Reason StatusReporter::voters_lack(Instant now) const {
  if (log_.leads()) return autopilot_.shortfall();
  const Peer* const peer = context_.peer(leader());
  if (peer == nullptr) return {was_whole_ ? Kind::no_all_clear : Kind::none};
  // A leader that has left goes on while nobody can take over, and its record stays as it was.
  if (peer->state == Peer::State::left) return {Kind::leader_left, peer->name};
  // The member list can be ahead of the leader's word.
  const Voters voters = known_voters();
  if (!voters.missing.empty()) return {.kind = Kind::voters_missing, .absentees = voters.missing};
  for (const std::string& name : voters.all) {
    const Peer* const voter = context_.peer(name);
    if (voter != nullptr && voter->is_stopping) return {Kind::voter_stopping, name};
  }
  if (has_all_clear(now)) return {};
  return {Kind::no_all_clear, peer->name};
}

std::string StatusReporter::role_text() const {
  if (log_.id().is_nobody()) return "none";
  if (log_.leads()) return "leader";
  if (!log_.participates()) {
    // A voter whose disk is behind its copy still has its seat.
    const bool has_seat = log_.is_member() && log_.hears_leader() &&
                          log_.raft()->membership().is_voter(context_.config.raft.self) &&
                          std::ranges::count(leader_.hint().voters, context_.config.self) > 0;
    return has_seat ? "voter" : "follower";
  }
  return log_.raft()->membership().is_voter(context_.config.raft.self) ? "voter" : "learner";
}

std::string StatusReporter::voter_text(raft::VoterId id) const {
  const std::string_view name = log_.name_of(id);
  return name.empty() ? "voter-" + hex_text(raft::number(id)) : std::string(name);
}

/// Elections come and go; a cluster that cannot decide stays so.
Reason StatusReporter::unready(Instant now) const {
  if (context_.fork) return context_.fork;
  if (log_.is_ending()) return trouble(now);
  // Its voice is missing as if it were stopped: to stop another one could be one too many.
  if (Reason disk = disk_trouble(now)) return disk;
  if (log_.id().is_nobody() && !context_.others_have_a_log()) {
    // It finds a log soon, or begins one.
    if (bootstrap_.is_about_to_begin()) return why_no_log();
    // Nothing is agreed yet, or this member has not heard of it.
    const auto since = bootstrap_.listens_since();
    return since && now - *since >= Timing::arrival_time ? Reason() : Reason{Kind::just_started};
  }
  const Voters voters = known_voters();
  const bool is_soon_led = was_whole_ && voters.have_quorum();
  const auto leaderless = leader_.leaderless_since();
  if (leaderless && (!is_soon_led || now - *leaderless >= Timing::stale_max)) return trouble(now);
  if (has_fallen_behind(now)) return trouble(now);
  if (was_whole_) return {};
  if (!leader_.has_caught_up()) return {Kind::not_caught_up};
  if (log_.leads()) return autopilot_.shortfall();
  return {.kind = Kind::voters_not_reached, .subject = leader(), .absentees = voters.missing};
}

Reason StatusReporter::disk_trouble(Instant now) const {
  if (log_.raft() == nullptr) return {};
  if (log_.raft()->store_failing()) return {Kind::disk_refuses};
  const auto since = log_.raft()->storing_since();
  if (!since || now - *since < Timing::store_time_max) return {};
  return {Kind::disk_hangs};
}

Reason StatusReporter::trouble(Instant now) const {
  if (context_.fork) return context_.fork;
  if (Reason disk = disk_trouble(now)) return disk;
  if (log_.is_ending()) return {Kind::changes_cluster};
  if (!leader().empty()) return {has_fallen_behind(now) ? Kind::fallen_behind : Kind::none};
  return log_.id().is_nobody() ? why_no_log() : why_no_leader();
}

Reason StatusReporter::why_no_log() const {
  const ReplicaConfig& config = context_.config;
  if (!config.lost_log.is_nobody()) {
    // A directory that could not be opened may well have the log.
    if (log_.raft() == nullptr) return {Kind::no_other_voter_answered};
    return {.kind = Kind::log_lost, .log = config.lost_log};
  }
  if (context_.others_have_a_log()) return {Kind::no_voter_answered};
  if (bootstrap_.awaits_seeds()) return {Kind::seeds_silent};
  if (bootstrap_.is_about_to_begin()) return {Kind::listens_before_founding};
  if (config.bootstrap_expect > 0 && log_.raft() != nullptr) {
    return {.kind = Kind::too_few_founders,
            .present = bootstrap_.candidates(config.bootstrap_expect).size() + 1,
            .needed = config.bootstrap_expect};
  }
  return {Kind::no_founder};
}

bool StatusReporter::is_election_overdue() const {
  const auto since = leader_.leaderless_since();
  return since && context_.now - *since >= Timing::stale_max;
}

StatusReporter::Voters StatusReporter::known_voters() const {
  Voters voters;
  const auto note = [&](std::string name, std::string_view of, std::uint64_t id) {
    const Peer* known = of.empty() ? nullptr : context_.peer(of);
    const bool here = of == context_.config.self || (known != nullptr && known->is_live());
    // A member without a vote knows only the voters' names, and what each says that it stores.
    const bool is_another = here && known != nullptr && known->voter != 0 &&
                            (id == 0 ? known->log.is_nobody() && is_election_overdue()
                                     : known->voter != id && of != context_.config.self);
    if (!here) {
      const bool is_outdated = context_.refuses(of);
      voters.missing.push_back(
          {name, is_outdated ? Absentee::Why::outdated : Absentee::Why::silent});
    }
    // The last survivor cannot declare anybody failed.
    if (here && !is_another && known != nullptr && known->state == Peer::State::suspect &&
        is_election_overdue()) {
      voters.missing.push_back({name, Absentee::Why::suspect});
    }
    if (is_another) voters.missing.push_back({name, Absentee::Why::without_data});
    if (is_another) voters.without_data.push_back(name);
    voters.all.push_back(std::move(name));
  };
  if (log_.participates()) {
    for (const raft::VoterId id : log_.raft()->membership().voters) {
      note(voter_text(id), log_.name_of(id), raft::number(id));
    }
  } else {
    for (const std::string& name : leader_.hint().voters) note(name, name, 0);
  }
  std::ranges::sort(voters.all);
  std::ranges::sort(voters.missing);
  return voters;
}

Reason StatusReporter::why_no_leader() const {
  const Voters voters = known_voters();
  Reason reason{.kind = voters.have_quorum() ? Kind::electing : Kind::no_quorum,
                .voters = voters.all,
                .absentees = voters.missing,
                .log = log_.id(),
                .has_log = log_.is_member()};
  // A member that is cut off blames its own network, and goes on listing the others.
  if (voters.have_quorum() && is_election_overdue()) reason.kind = Kind::election_overdue;
  if (voters.all.empty()) reason.kind = Kind::no_voter_known;
  return reason;
}

}  // namespace rollcall::consensus
