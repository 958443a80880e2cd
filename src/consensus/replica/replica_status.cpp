// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <array>
#include <iterator>
#include <string_view>

#include "consensus/replica/replica_state.hpp"

/// How the log is doing, for people.
namespace rollcall::consensus {
namespace {

std::string hex(std::uint64_t number) {
  constexpr std::string_view digits = "0123456789abcdef";
  std::string text;
  for (unsigned shift = 64; shift > 0; shift -= 4) text += digits[(number >> (shift - 4)) & 0xFU];
  return text;
}

std::string joined(const std::vector<std::string>& names) {
  std::string text;
  for (const std::string& name : names) text += (text.empty() ? "" : ", ") + name;
  return text;
}

constexpr std::string_view disk_text =
    "the data directory cannot be written to: check whether its disk is full or read-only";

}  // namespace

LogStatus Replica::State::status(Instant now) const {
  LogStatus status{.engine = "raft",
                   .log = log_,
                   .role = role_text(),
                   .term = leadership_.term,
                   .leader = leadership_.leader,
                   .commit = raft::number(delivered_),
                   .applied = raft::number(delivered_),
                   .voters = {},
                   .learners = {},
                   .voters_wanted = learned_.voters_wanted,
                   .stale_for = stale_for(now),
                   .trouble = trouble(),
                   .unready = unready(now),
                   .voters_lack = voters_lack()};
  if (!participates()) {
    status.voters = learned_.voters;
    std::ranges::sort(status.voters);
    status.voters_in_memory = in_memory(status.voters);
    return status;
  }
  status.commit = std::max(status.commit, raft::number(raft_->commit()));
  status.voters_wanted = raft_->membership().wanted;
  status.snapshots_taken = raft_->counters().snapshots_taken;
  status.snapshots_received = raft_->counters().snapshots_installed;
  for (const raft::VoterId id : raft_->membership().voters) {
    status.voters.push_back(voter_text(id));
  }
  for (const raft::VoterId id : raft_->membership().learners) {
    status.learners.push_back(voter_text(id));
  }
  std::ranges::sort(status.voters);
  std::ranges::sort(status.learners);
  status.voters_in_memory = in_memory(status.voters);
  return status;
}

std::vector<std::string> Replica::State::in_memory(const std::vector<std::string>& voters) const {
  std::vector<std::string> found;
  std::ranges::copy_if(voters, std::back_inserter(found), [this](const std::string& name) {
    const Peer* const one = peer(name);
    return one != nullptr && one->votes_from_memory;
  });
  return found;
}

/// Only the leader knows what; the others know that there is something.
std::string Replica::State::voters_lack() const {
  if (leads()) return missing_;
  const Peer* const leader = peer(leadership_.leader);
  if (leader == nullptr || leader->finds_voters_whole) return {};
  return leader->name +
         ", the log's leader, reports that the voters are not complete; run 'rollcall voters' "
         "there for details";
}

std::string Replica::State::role_text() const {
  if (log_.is_nobody()) return "none";
  if (leads()) return "leader";
  if (!participates()) return "follower";
  return raft_->membership().is_voter(config_.raft.self) ? "voter" : "learner";
}

std::string Replica::State::voter_text(raft::VoterId id) const {
  const std::string_view name = name_of(id);
  return name.empty() ? "voter-" + hex(raft::number(id)) : std::string(name);
}

/// Zero while it is known to be up to date; a follower is while its questions are answered.
Duration Replica::State::stale_for(Instant now) const {
  if (!sure_at_) return never - start_;
  const Duration since = std::max(now - *sure_at_, Duration::zero());
  if (participates()) {
    // What was committed a moment ago is applied in a moment.
    const bool is_hearing = raft_->leader() != raft::VoterId::nobody;
    return is_hearing && since <= config_.raft.election_timeout ? Duration::zero() : since;
  }
  return since <= 2 * config_.fetch_patience ? Duration::zero() : since;
}

/// Elections come and go; a cluster that cannot decide stays so.
std::string Replica::State::unready(Instant now) const {
  constexpr Duration patience = std::chrono::seconds(3);
  constexpr Duration arrival = std::chrono::seconds(1);
  if (gives_way()) return trouble();
  // Its voice is missing as if it were stopped: to stop another one could be one too many.
  if (raft_ && raft_->store_failing()) return std::string(disk_text);
  if (log_.is_nobody() && !somebody_has_a_log()) {
    // It finds a log soon, or begins one.
    if (config_.begins_alone && raft_) return no_log_text();
    // Nothing is agreed yet, or this member has not heard of it.
    const bool has_looked = first_peers_at_ && now - *first_peers_at_ >= arrival;
    return has_looked ? std::string() : "this member has just started";
  }
  const VotersKnown voters = voters_known();
  const bool is_soon_led = is_settled_ && voters.are_enough_here();
  if (nobody_leads_since_ && (!is_soon_led || now - *nobody_leads_since_ >= patience)) {
    return trouble();
  }
  if (is_settled_) return {};
  if (!sure_at_) return "this member has not caught up with the replicated log yet";
  if (leads()) return missing_;
  return "not all voters have been reached since this member started: " +
         (voters.missing.empty()
              ? "'rollcall voters' at " + leadership_.leader + ", the leader, shows what is missing"
              : joined(voters.missing) +
                    (voters.missing.size() == 1 ? " is missing" : " are missing"));
}

std::string Replica::State::trouble() const {
  std::string other = other_log_text();
  if (!leadership_.leader.empty()) return other;
  if (raft_ && raft_->store_failing()) return std::string(disk_text);
  if (!other.empty()) return other;
  return log_.is_nobody() ? no_log_text() : no_leader_text();
}

/// What becomes of this member's log where there are others.
std::string Replica::State::other_log_text() const {
  if (log_.is_nobody()) return {};
  if (gives_way()) {
    const LogId& to = yields_to_.is_nobody() ? raft_->membership().successor : yields_to_;
    return "two replicated logs met, and this member's, " + to_text(log_) + ", gives way to " +
           to_text(to) + ": its contents are saved aside, and this member follows the other log";
  }
  const auto stranger = std::ranges::find_if(
      peers_, [this](const Peer& peer) { return peer.is_live() && is_of_another_log(peer); });
  if (stranger == peers_.end() || !leadership_.leader.empty()) return {};
  const std::string others =
      ". Meanwhile " + stranger->name + " follows another log, " + to_text(stranger->log);
  if (!has_stake()) return no_leader_text() + others + ", and this member will soon do the same";
  return no_leader_text() + others +
         ". Start the missing voters. If they are lost, 'rollcall recover' " +
         "lets this member's log, " + to_text(log_) + ", continue; or stop this agent and move " +
         "raft.db out of its data directory to give it up";
}

std::string Replica::State::no_log_text() const {
  if (!config_.lost_log.is_nobody()) {
    return "the log " + to_text(config_.lost_log) +
           " that this member took part in is missing from its data directory, and none of its "
           "voters has answered yet: start the others; if none of them has it either, remove the "
           "data directory";
  }
  if (somebody_has_a_log()) return "no voter has answered yet";
  const std::string member = std::to_string(config_.bootstrap_expect);
  if (config_.bootstrap_expect > 0 && raft_) {
    return "no log was begun: " + member + " members with --bootstrap-expect " + member +
           " are needed, and " + std::to_string(expecting(config_.bootstrap_expect).size() + 1) +
           " are here";
  }
  if (config_.begins_alone && raft_) {
    return "no log was begun yet: this member first looks for others that have one, or could begin "
           "one";
  }
  return "no log was begun: start members with --is-introducer, or all with --bootstrap-expect N";
}

Replica::State::VotersKnown Replica::State::voters_known() const {
  VotersKnown voters;
  const auto note = [&](std::string name, std::string_view of, std::uint64_t id) {
    const Peer* known = of.empty() ? nullptr : peer(of);
    const bool here = of == config_.self || (known != nullptr && known->is_live());
    const bool is_another = here && known != nullptr && id != 0 && known->voter != 0 &&
                            known->voter != id && of != config_.self;
    if (!here) voters.missing.push_back(name);
    if (is_another) voters.missing.push_back(name + " (runs without its data)");
    voters.have_lost_data = voters.have_lost_data || is_another;
    voters.all.push_back(std::move(name));
  };
  if (participates()) {
    for (const raft::VoterId id : raft_->membership().voters) {
      note(voter_text(id), name_of(id), raft::number(id));
    }
  } else {
    for (const std::string& name : learned_.voters) note(name, name, 0);
  }
  std::ranges::sort(voters.all);
  std::ranges::sort(voters.missing);
  return voters;
}

std::string Replica::State::no_leader_text() const {
  const VotersKnown voters = voters_known();
  if (voters.all.empty()) return "no leader: this member does not know any voter yet";
  const std::string of = "of the voters " + joined(voters.all);
  if (voters.missing.empty()) return "no leader: " + of + " one is about to be elected";
  return "no leader: " + of + ", these are missing: " + joined(voters.missing) +
         (voters.are_enough_here() ? "; the others are about to elect one"
                                   : "; more than half of them are needed") +
         (voters.have_lost_data && !voters.are_enough_here()
              ? "; if that data is gone for good, 'rollcall recover' goes on with what is left"
              : "");
}

}  // namespace rollcall::consensus
