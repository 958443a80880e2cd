// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/consensus/replica/bootstrap.hpp"

#include <algorithm>

#include "protocol/consensus/mutants.hpp"
#include "protocol/consensus/replica/log_id.hpp"
#include "protocol/registry/commands.hpp"

namespace rollcall::consensus {

/// Stopped between persisting the log's id and storing its first entry.
bool Bootstrap::was_interrupted() const {
  return is_store_new() && !log_.id().is_nobody() && log_.was_drawn_here();
}

bool Bootstrap::awaits_seeds() const {
  const ReplicaConfig& config = context_.config;
  const Peer* const own = context_.peer(config.self);
  if (!config.waits_for_seeds || own == nullptr) return false;
  if (config.begins_alone) return own->is_cut_off;
  // Agents that are only stopped may have a log on their disks.
  return is_requested() && (own->is_cut_off || own->lacks_seeds);
}

bool Bootstrap::is_about_to_begin() const {
  const ReplicaConfig& config = context_.config;
  if (log_.raft() == nullptr) return false;
  const std::uint16_t expected = config.bootstrap_expect;
  return config.begins_alone || is_requested() ||
         (expected > 0 && candidates(expected).size() + 1 >= expected);
}

Founding Bootstrap::request(Instant until) {
  const Founding step = has_begun_ ? Founding::log_known : progress();
  if (!is_over(step)) requested_until_ = std::max(requested_until_, until);
  return step;
}

Founding Bootstrap::progress() const {
  if (has_begun_) {
    if (log_.is_ending()) return Founding::log_known;
    if (log_.delivered() == raft::Index::none) return Founding::storing;
    return log_.has_all_clear() ? Founding::founded : Founding::adding_voters;
  }
  const ReplicaConfig& config = context_.config;
  const bool has_log = !log_.id().is_nobody() && !was_interrupted();
  if (has_log || context_.others_have_a_log()) return Founding::log_known;
  if (log_.raft() == nullptr || config.never_votes) return Founding::cannot_vote;
  if (config.votes_from_memory) return Founding::has_no_disk;
  const Peer* const own = context_.peer(config.self);
  if (own == nullptr) return Founding::joining;
  if ((own->is_cut_off || own->lacks_seeds) && config.waits_for_seeds) {
    return Founding::seeds_silent;
  }
  return has_listened() ? Founding::asking : Founding::listening;
}

void Bootstrap::tick() {
  const ReplicaConfig& config = context_.config;
  if (context_.peers.empty()) return;
  if (!first_peers_at_) first_peers_at_ = listened_at_ = context_.now;
  const Duration gap = context_.now - std::exchange(listened_at_, context_.now);
  if (gap <= Timing::listen_gap_max) listened_for_ += gap;
  if (!is_blank() && !was_interrupted()) return round_.reset();

  if (awaits_seeds()) {
    listened_for_ = {};
    return end_round();
  }
  const bool is_taken = context_.others_have_a_log();
  const bool may_begin = (has_listened() && !is_taken) || is_mutant(LifeMutant::begins_unheard);
  if (was_interrupted() && may_begin) return begin_log();
  if (was_interrupted() && is_taken) log_.abandon_id();
  if (!is_blank() || !may_begin) return round_.reset();
  if (is_requested()) return negotiate(witnesses());
  if (config.bootstrap_expect > 0) return wait_for_expected();
  if (config.begins_alone) return negotiate(candidates(1));
  if (round_) withdraw();  // the request has run out
}

void Bootstrap::begin_log() {
  const ReplicaConfig& config = context_.config;
  if (is_blank()) log_.adopt(draw_id());
  round_.reset();
  promise_.reset();
  has_begun_ = true;
  if (!is_requested()) context_.tentative = Tentative::founded;
  const raft::Membership alone{.voters = {self()},
                               .learners = {},
                               .wanted = static_cast<std::uint8_t>(config.voters_wanted),
                               .seats = 1,
                               .names = {{self(), config.self}}};
  const bool has_old_member = std::ranges::any_of(
      context_.peers, [](const Peer& peer) { return peer.takes_part && !peer.knows_version_7; });
  if (has_old_member && !config.is_lasting) return log_.input(&raft::Raft::bootstrap, alone);
  const std::chrono::seconds tokens_from(config.is_lasting ? context_.unix_now() : 0);
  log_.input(&raft::Raft::bootstrap_with, alone, registry::first_command(tokens_from));
}

/// Members that remember their cluster, but have all lost its log, follow a successor.
LogId Bootstrap::draw_id() {
  const Peer* const own = context_.peer(context_.config.self);
  if (own != nullptr && !own->cluster.is_nobody()) {
    return next_log_id(own->cluster, self(), context_.unix_now());
  }
  return new_log_id(self(), context_.unix_now(), context_.prng.next());
}

bool Bootstrap::is_waiting(const Peer& peer) const {
  return peer.state == Peer::State::alive && peer.voter != 0 && peer.log.is_nobody() &&
         peer.name != context_.config.self;
}

std::vector<const Peer*> Bootstrap::candidates(std::uint16_t expects) const {
  std::vector<const Peer*> others;
  for (const Peer& peer : context_.peers) {
    if (is_waiting(peer) && peer.expects == expects) others.push_back(&peer);
  }
  return others;
}

/// Those whose promise a request needs. Any member may get such a request, so all ask the first few
/// by name, and also those that could begin a log by their settings.
std::vector<const Peer*> Bootstrap::witnesses() const {
  constexpr std::size_t first_by_name = 8;
  std::vector<const Peer*> others;
  for (const Peer& peer : context_.peers) {
    const bool is_needed = others.size() < first_by_name || peer.expects > 0;
    if (is_waiting(peer) && is_needed) others.push_back(&peer);
  }
  return others;
}

/// Of the members that wait for one another, the one with the lowest voter id bootstraps.
void Bootstrap::wait_for_expected() {
  const auto others = candidates(context_.config.bootstrap_expect);
  const bool is_first = std::ranges::all_of(
      others, [this](const Peer* peer) { return peer->voter > raft::number(self()); });
  if (others.size() + 1 >= context_.config.bootstrap_expect && is_first) return negotiate(others);
  end_round();
}

void Bootstrap::negotiate(const std::vector<const Peer*>& others) {
  if (!is_free_for(self())) return;
  if (round_) {
    const bool all = std::ranges::all_of(
        others, [this](const Peer* peer) { return round_->granted.contains(peer->name); });
    if (all) return begin_log();
    if (context_.now < round_->expires) return;
    withdraw();
  }
  if (others.empty() || is_mutant(LifeMutant::begins_unasked)) return begin_log();
  if (context_.now >= retry_at_) ask(others);
}

void Bootstrap::ask(const std::vector<const Peer*>& others) {
  // A round ends long before the promises that it collects.
  constexpr int rounds_a_promise = 8;
  ++round_token_;
  round_ = Round{.expires = context_.now + Timing::begin_promise / rounds_a_promise};
  promise_ = Promise{.to = self(), .expires = context_.now + Timing::begin_promise};
  for (const Peer* peer : others) {
    round_->asked.insert(peer->name);
    context_.send(peer->name, BeginAsk{.from = self(), .token = round_token_});
  }
}

/// Releases the promises, so that the next member to ask finds everybody free.
void Bootstrap::withdraw() {
  for (const std::string& name : round_->asked) {
    context_.send(name, BeginAsk{.from = self(), .token = round_token_, .is_withdrawn = true});
  }
  end_round();
  retry_at_ = context_.now + context_.prng.between(Timing::ask_again_min, Timing::ask_again_max);
}

void Bootstrap::end_round() {
  round_.reset();
  if (promise_ && promise_->to == self()) promise_.reset();
}

void Bootstrap::on_ask(const std::string& from, const BeginAsk& ask) {
  if (ask.is_withdrawn) {
    if (promise_ && promise_->to == ask.from && ask.from != self()) promise_.reset();
    return;
  }
  const bool granted = is_blank() && is_free_for(ask.from) && !context_.others_have_a_log();
  if (granted) {
    promise_ = Promise{.to = ask.from, .expires = context_.now + Timing::begin_promise};
    round_.reset();
  }
  context_.send(from, BeginReply{.granted = granted, .log = log_.id(), .token = ask.token});
}

void Bootstrap::on_reply(const std::string& from, const BeginReply& reply) {
  if (!round_ || reply.token != round_token_ || !round_->asked.contains(from)) {
    ++context_.counters.frames_late;
  } else if (reply.granted) {
    round_->granted.insert(from);
  } else {
    withdraw();  // another member asks too, or has a log: the member list will show which
  }
}

Instant Bootstrap::next_deadline() const {
  if (!is_blank() && !was_interrupted()) return never;
  Instant at = never;
  const auto add = [&](Instant when) {
    if (when > context_.now) at = std::min(at, when);
  };
  if (round_) add(round_->expires);
  if (promise_) add(promise_->expires);
  add(retry_at_);
  if (first_peers_at_) {
    add(context_.now +
        std::min(Timing::listen_step, context_.config.begin_silence - listened_for_));
  }
  return at;
}

}  // namespace rollcall::consensus
