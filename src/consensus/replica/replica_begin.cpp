// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <utility>

#include "base/check.hpp"
#include "consensus/mutants.hpp"
#include "consensus/replica/log_rank.hpp"
#include "consensus/replica/replica_state.hpp"

/// How a log comes to be: one member begins it with itself as the only voter, and as its leader
/// makes the others voters; so nobody needs to know who all the first voters are.
///
/// A cluster has one log, so whoever would begin one looks for another first: it listens, for
/// longer than others take to look for a failed member, and asks all who would begin one too.
namespace rollcall::consensus {
namespace {

constexpr Duration ask_again_min = std::chrono::milliseconds(100);
constexpr Duration ask_again_max = std::chrono::milliseconds(500);
/// Who listens looks at the clock this often. After a longer gap it was stopped, and listened to
/// nobody meanwhile.
constexpr Duration listen_step = std::chrono::milliseconds(250);
constexpr Duration listen_gap_max = std::chrono::seconds(1);

}  // namespace

bool Replica::State::drew(const LogId& log) const {
  return log.low == log_mark(config_.raft.self, log.high);
}

/// Stopped between drawing the log and storing its first entry.
bool Replica::State::was_interrupted() const {
  return raft_ && raft_->is_new() && !log_.is_nobody() && drew(log_);
}

/// Also who is not here now: to wait for it is better than to have two logs.
bool Replica::State::somebody_has_a_log() const {
  if (!config_.lost_log.is_nobody()) return true;
  return std::ranges::any_of(peers_, [this](const Peer& peer) {
    return peer.name != config_.self && (!peer.log.is_nobody() || peer.knows_a_log);
  });
}

void Replica::State::listen() {
  if (!first_peers_at_) first_peers_at_ = listened_at_ = now_;
  const Duration gap = now_ - std::exchange(listened_at_, now_);
  if (gap <= listen_gap_max) listened_for_ += gap;
}

void Replica::State::settle_begin() {
  if (peers_.empty()) return;
  listen();
  const bool has_looked = listened_for_ >= config_.begin_silence && !somebody_has_a_log();
  const bool may_begin = has_looked || is_mutant(LifeMutant::begins_unheard);
  if (was_interrupted() && may_begin) return begin_log();
  if (was_interrupted() && somebody_has_a_log()) log_ = {};
  if (!is_blank() || (somebody_has_a_log() && !may_begin)) {
    beginning_.reset();
    return;
  }
  if (config_.bootstrap_expect > 0) {
    settle_expect();
  } else if (config_.begins_alone && may_begin) {
    begin_with(expecting(1));
  }
}

void Replica::State::begin_log() {
  if (log_.is_nobody()) {
    adopt(new_log_id(config_.raft.self, unix_now(), prng_.next()));
  }
  beginning_.reset();
  promise_.reset();
  const raft::VoterId self = config_.raft.self;
  const auto wanted = static_cast<std::uint8_t>(config_.voters_wanted);
  with_raft([&](raft::Raft& raft, Instant at, raft::Effects& out) {
    raft.bootstrap({.voters = {self},
                    .learners = {},
                    .wanted = wanted,
                    .seats = 1,
                    .names = {{self, config_.self}},
                    .most = 1},
                   at, out);
  });
}

/// The others that say so, and have no log.
std::vector<const Peer*> Replica::State::expecting(std::uint16_t expects) const {
  std::vector<const Peer*> others;
  for (const Peer& peer : peers_) {
    const bool waits = peer.state == Peer::State::alive && peer.voter != 0 &&
                       peer.log.is_nobody() && peer.expects == expects;
    if (waits && peer.name != config_.self) others.push_back(&peer);
  }
  return others;
}

/// Of all who wait for one another, the one with the lowest voter's id begins.
void Replica::State::settle_expect() {
  const auto others = expecting(config_.bootstrap_expect);
  const bool is_first = std::ranges::all_of(
      others, [this](const Peer* peer) { return peer->voter > raft::number(config_.raft.self); });
  if (others.size() + 1 >= config_.bootstrap_expect && is_first) return begin_with(others);
  beginning_.reset();
  if (promise_ && promise_->to == config_.raft.self) promise_.reset();
}

/// Once all of them have said yes.
void Replica::State::begin_with(const std::vector<const Peer*>& others) {
  if (is_promised() && promise_->to != config_.raft.self) return;
  if (beginning_) {
    const bool all = std::ranges::all_of(
        others, [this](const Peer* peer) { return beginning_->granted.contains(peer->name); });
    if (all) return begin_log();
    if (now_ < beginning_->until) return;
    withdraw();
  }
  if (others.empty() || is_mutant(LifeMutant::begins_unasked)) return begin_log();
  if (now_ >= begin_again_at_) ask_to_begin(others);
}

void Replica::State::ask_to_begin(const std::vector<const Peer*>& others) {
  // Every yes counts for less time than it was given for.
  constexpr int askings_a_promise = 8;
  beginning_ = Beginning{.token = ++beginnings_,
                         .until = now_ + config_.begin_promise / askings_a_promise,
                         .asked = {},
                         .granted = {}};
  promise_ = Promise{.to = config_.raft.self, .until = now_ + config_.begin_promise};
  for (const Peer* peer : others) {
    beginning_->asked.insert(peer->name);
    send(peer->name, BeginAsk{.from = config_.raft.self, .token = beginning_->token});
  }
}

/// So that the next who asks finds everybody free.
void Replica::State::withdraw() {
  for (const std::string& name : beginning_->asked) {
    send(name,
         BeginAsk{.from = config_.raft.self, .token = beginning_->token, .is_withdrawn = true});
  }
  beginning_.reset();
  if (promise_ && promise_->to == config_.raft.self) promise_.reset();
  begin_again_at_ = now_ + prng_.between(ask_again_min, ask_again_max);
}

void Replica::State::on_begin_ask(const std::string& from, const BeginAsk& ask) {
  if (ask.is_withdrawn) {
    if (promise_ && promise_->to == ask.from && ask.from != config_.raft.self) promise_.reset();
    return;
  }
  const bool free = !is_promised() || promise_->to == ask.from;
  const bool granted = is_blank() && free && !somebody_has_a_log();
  if (granted) {
    promise_ = Promise{.to = ask.from, .until = now_ + config_.begin_promise};
    beginning_.reset();
  }
  send(from, BeginReply{.granted = granted, .log = log_, .token = ask.token});
}

void Replica::State::on_begin_reply(const std::string& from, const BeginReply& reply) {
  const bool awaited =
      beginning_ && beginning_->token == reply.token && beginning_->asked.contains(from);
  if (!awaited) {
    ++counters_.frames_late;
    return;
  }
  if (reply.granted) {
    beginning_->granted.insert(from);
    return;
  }
  // Somebody else asks too, or has begun: what the others say of their logs will tell.
  withdraw();
}

Instant Replica::State::begin_deadline() const {
  if (!is_blank() && !was_interrupted()) return never;
  Instant at = never;
  const auto add = [&](Instant when) {
    if (when > now_) at = std::min(at, when);
  };
  if (beginning_) add(beginning_->until);
  if (promise_) add(promise_->until);
  add(begin_again_at_);
  const bool listens = first_peers_at_ && listened_for_ < config_.begin_silence;
  if (listens && (config_.begins_alone || was_interrupted())) {
    add(now_ + std::min(listen_step, config_.begin_silence - listened_for_));
  }
  return at;
}

}  // namespace rollcall::consensus
