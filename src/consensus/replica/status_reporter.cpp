// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "consensus/replica/status_reporter.hpp"

#include "base/ids.hpp"
#include "base/phrases.hpp"
#include "consensus/mutants.hpp"
#include "consensus/replica/disk_warnings.hpp"

namespace rollcall::consensus {
namespace {

constexpr Duration election_grace = std::chrono::seconds(3);

constexpr std::string_view behind_text =
    "this member has fallen behind the Raft log, and cannot confirm writes: run "
    "'rollcall doctor' to check its network";

}  // namespace

void StatusReporter::tick() {
  if (was_whole_ || !leader_.has_caught_up() || leader().empty()) return;
  if (has_stale_seat() || !do_enough_vote()) return;
  was_whole_ = has_all_clear(context_.now);
  if (is_mutant(LifeMutant::ready_at_once)) was_whole_ = true;
}

bool StatusReporter::has_all_clear(Instant now) const {
  if (log_.leads()) return log_.has_all_clear();
  const Peer* const peer = context_.peer(leader());
  return peer != nullptr && (peer->finds_voters_whole || leader_.has_all_clear(now));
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
  std::size_t able = 0;
  for (const Peer& one : context_.peers) {
    if (able == wanted) break;
    if (one.is_live() && one.voter != 0 && !one.gives_up_vote) ++able;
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
                   .voters_lack = voters_lack(now)};
  for (const std::string& name : status.voters) {
    const Peer* const peer = context_.peer(name);
    if (peer != nullptr && peer->votes_from_memory) status.voters_in_memory.push_back(name);
  }
  if (!log_.participates()) return status;
  const raft::Raft& raft = *log_.raft();
  status.commit = std::max(status.commit, raft::number(raft.commit()));
  status.voters_wanted = raft.membership().wanted;
  status.is_still_needed = autopilot_.is_still_needed();
  status.snapshots_taken = raft.counters().snapshots_taken;
  status.snapshots_received = raft.counters().snapshots_installed;
  for (const raft::VoterId id : raft.membership().learners) {
    status.learners.push_back(voter_text(id));
  }
  std::ranges::sort(status.learners);
  return status;
}

/// Only the leader knows what; the others know that there is something.
std::string StatusReporter::voters_lack(Instant now) const {
  if (log_.leads()) return autopilot_.shortfall();
  const Peer* const peer = context_.peer(leader());
  if (peer == nullptr) {
    return was_whole_ ? "no leader of the Raft log confirms that all voters work" : "";
  }
  // A leader that has left goes on while nobody can take over, and its record stays as it was.
  if (peer->state == Peer::State::left) {
    return peer->name +
           " has left, but still leads the Raft log: add a member that can take its vote";
  }
  // The member list can be ahead of the leader's word.
  const Voters voters = known_voters();
  if (const auto& missing = voters.missing; !missing.empty()) {
    return missing.size() == 1 ? "voter " + missing.front() + " is missing"
                               : "voters " + joined(missing) + " are missing";
  }
  for (const std::string& name : voters.all) {
    const Peer* const voter = context_.peer(name);
    if (voter != nullptr && voter->is_stopping) return "voter " + name + " is stopping";
  }
  if (has_all_clear(now)) return {};
  return peer->name +
         ", the Raft log's leader, does not confirm that all voters work; run 'rollcall voters' "
         "there for details";
}

std::string StatusReporter::role_text() const {
  if (log_.id().is_nobody()) return "none";
  if (log_.leads()) return "leader";
  if (!log_.participates()) return "follower";
  return log_.raft()->membership().is_voter(context_.config.raft.self) ? "voter" : "learner";
}

std::string StatusReporter::voter_text(raft::VoterId id) const {
  const std::string_view name = log_.name_of(id);
  return name.empty() ? "voter-" + hex_text(raft::number(id)) : std::string(name);
}

/// Elections come and go; a cluster that cannot decide stays so.
std::string StatusReporter::unready(Instant now) const {
  constexpr Duration arrival = std::chrono::seconds(1);
  if (log_.is_ending()) return trouble(now);
  // Its voice is missing as if it were stopped: to stop another one could be one too many.
  if (std::string disk = disk_trouble(now); !disk.empty()) return disk;
  if (log_.id().is_nobody() && !context_.others_have_a_log()) {
    // It finds a log soon, or begins one.
    if (context_.config.begins_alone && log_.raft() != nullptr) return no_log_text();
    // Nothing is agreed yet, or this member has not heard of it.
    const auto since = bootstrap_.listens_since();
    return since && now - *since >= arrival ? std::string() : "this member has just started";
  }
  const Voters voters = known_voters();
  const bool is_soon_led = was_whole_ && voters.have_quorum();
  const auto leaderless = leader_.leaderless_since();
  if (leaderless && (!is_soon_led || now - *leaderless >= election_grace)) return trouble(now);
  if (has_fallen_behind(now)) return trouble(now);
  if (was_whole_) return {};
  if (!leader_.has_caught_up()) return "this member has not caught up with the Raft log yet";
  if (log_.leads()) return autopilot_.shortfall();
  return "not all voters have been reached since this member started: " +
         (voters.missing.empty()
              ? "'rollcall voters' at " + leader() + ", the leader, shows what is missing"
              : joined(voters.missing) +
                    (voters.missing.size() == 1 ? " is missing" : " are missing"));
}

std::string StatusReporter::disk_trouble(Instant now) const {
  if (log_.raft() == nullptr) return {};
  if (log_.raft()->store_failing()) {
    return "the data directory cannot be written to: check whether its disk is full or read-only";
  }
  const auto since = log_.raft()->storing_since();
  if (!since || now - *since < store_time_max) return {};
  return std::string(hanging_disk_text);
}

std::string StatusReporter::trouble(Instant now) const {
  std::string other = other_log_text();
  if (std::string disk = disk_trouble(now); !disk.empty()) return disk;
  if (!other.empty()) return other;
  if (!leader().empty()) return has_fallen_behind(now) ? std::string(behind_text) : std::string();
  return log_.id().is_nobody() ? no_log_text() : no_leader_text();
}

/// What becomes of this member's log where there are others.
std::string StatusReporter::other_log_text() const {
  if (log_.id().is_nobody()) return {};
  if (log_.is_ending()) {
    return "two Raft logs met, and this member's, " + to_text(log_.id()) + ", gives way to " +
           to_text(log_.successor()) +
           ": its contents are saved aside, and this member follows the other log";
  }
  if (!leader().empty()) return {};
  const Peer* const foreign = log_.first_foreign();
  if (foreign == nullptr) return {};
  const std::string others =
      ". Meanwhile " + foreign->name + " follows another Raft log, " + to_text(foreign->log);
  if (!log_.is_member()) {
    return no_leader_text() + others + ", and this member will soon do the same";
  }
  return no_leader_text() + others +
         ". Start the missing voters. If they are lost, 'rollcall recover' " +
         "lets this member's log, " + to_text(log_.id()) +
         ", continue; or stop this agent and move " +
         "raft.db out of its data directory to give it up";
}

std::string StatusReporter::no_log_text() const {
  const ReplicaConfig& config = context_.config;
  if (!config.lost_log.is_nobody()) {
    // A directory that could not be opened may well have the log.
    if (log_.raft() == nullptr) return "no other voter has answered yet";
    return "the Raft log " + to_text(config.lost_log) +
           " that this member took part in is missing from its data directory, and none of its "
           "voters has answered yet: start the others; if none of them has it either, remove the "
           "data directory";
  }
  if (context_.others_have_a_log()) return "no voter has answered yet";
  const std::string member = std::to_string(config.bootstrap_expect);
  if (config.bootstrap_expect > 0 && log_.raft() != nullptr) {
    return "no Raft log was created: " + member + " members with --bootstrap-expect " + member +
           " are needed, and " +
           std::to_string(bootstrap_.candidates(config.bootstrap_expect).size() + 1) + " are here";
  }
  if (bootstrap_.awaits_seeds()) {
    return "no Raft log was created: most of the members to join are silent, and may have one. "
           "Check the "
           "network, or start one of them; to create a new cluster without them, set begin-after";
  }
  if (config.begins_alone && log_.raft() != nullptr) {
    return "the cluster is still starting: this member looks for others before it creates the Raft "
           "log";
  }
  return "no Raft log was created: if the cluster exists already, start its other members, or name "
         "them "
         "in --join; for a new cluster, start members with --is-introducer, or all with "
         "--bootstrap-expect N";
}

bool StatusReporter::is_election_overdue() const {
  const auto since = leader_.leaderless_since();
  return since && context_.now - *since >= election_grace;
}

StatusReporter::Voters StatusReporter::known_voters() const {
  Voters voters;
  const auto note = [&](std::string name, std::string_view of, std::uint64_t id) {
    const Peer* known = of.empty() ? nullptr : context_.peer(of);
    const bool here = of == context_.config.self || (known != nullptr && known->is_live());
    const bool is_another = here && known != nullptr && id != 0 && known->voter != 0 &&
                            known->voter != id && of != context_.config.self;
    if (!here) voters.missing.push_back(name);
    // The last survivor cannot declare anybody failed.
    if (here && !is_another && known != nullptr && known->state == Peer::State::suspect &&
        is_election_overdue()) {
      voters.missing.push_back(name + " (suspect)");
      voters.are_suspect = true;
    }
    if (is_another) voters.missing.push_back(name + " (runs without its data)");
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

std::string StatusReporter::no_leader_text() const {
  const Voters voters = known_voters();
  if (voters.all.empty()) return "no leader: this member does not know any voter yet";
  const std::string of = "of the voters " + joined(voters.all);
  if (voters.missing.empty()) {
    // A member that is cut off blames its own network, and goes on listing the others.
    if (!is_election_overdue()) {
      return "no leader: waiting for an election among the voters " + joined(voters.all);
    }
    return "no leader: " + of +
           " none is known to lead, although all are listed; this member or they may be cut off: "
           "run 'rollcall doctor'";
  }
  std::string text = "no leader: " + of + ", these are missing: " + joined(voters.missing);
  if (voters.have_quorum()) return text + "; the others are about to elect one";
  text += "; more than half of them are needed";
  if (voters.are_suspect) {
    text += "; this member or they may be cut off, so run 'rollcall doctor' first";
  }
  if (!log_.is_member()) {
    return text +
           "; start them, or if all are lost, keep this agent running and save its copy with "
           "'rollcall backup --local FILE'";
  }
  return text +
         (!voters.without_data.empty() ? "; if that data is gone for good"
                                       : "; start them, or if they are lost") +
         ", 'rollcall recover' continues with what is left";
}

}  // namespace rollcall::consensus
