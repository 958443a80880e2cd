// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/consensus/replica/fork_alarm.hpp"

namespace rollcall::consensus {
namespace {

/// In one history, an index has one term, and terms never fall.
bool fit_one_history(raft::Position one, raft::Position other) {
  if (one.index == other.index) return one.term == other.term;
  return one.index < other.index ? one.term <= other.term : one.term >= other.term;
}

}  // namespace

void ForkAlarm::before_frame(const std::string& from, const Frame& frame) {
  if (context_.fork || log_.id().is_nobody()) return;
  if (const auto* const reply = std::get_if<FetchReply>(&frame)) return check(from, *reply);
  const auto* const fetch = std::get_if<Fetch>(&frame);
  if (fetch != nullptr && fetch->log == log_.id() && contradicts_log(fetch->snapshot)) {
    raise(Reason::Kind::history_contradicted, from);
  }
}

void ForkAlarm::check(const std::string& from, const FetchReply& reply) {
  const auto* const fetched = std::get_if<FetchedEntries>(&reply.what);
  if (reply.log != log_.id() || fetched == nullptr) return;
  for (const raft::Entry& entry : fetched->entries) {
    if (fit_one_history({.term = entry.term, .index = entry.index}, log_.last_fetched())) continue;
    return raise(Reason::Kind::history_contradicted, from);
  }
  // A stale voter may only repeat what it has heard.
  if (reply.leader.empty() || reply.stale_ms != 0 || reply.term < named_term_) return;
  if (reply.term == named_term_ && !named_leader_.empty() && reply.leader != named_leader_) {
    return raise(Reason::Kind::second_leader, reply.leader);
  }
  named_term_ = reply.term;
  named_leader_ = reply.leader;
}

void ForkAlarm::after_frame(const std::string& from) {
  if (log_.raft() == nullptr) return;
  const raft::Counters& counters = log_.raft()->counters();
  if (counters.second_leaders > 0) return raise(Reason::Kind::second_leader, from);
  if (counters.impossible_messages > 0 || contradicts_log(log_.last_fetched())) {
    raise(Reason::Kind::history_contradicted, from);
  }
}

bool ForkAlarm::contradicts_log(raft::Position committed) const {
  const raft::Raft* const raft = log_.raft();
  if (raft == nullptr) return false;
  const raft::Index nearest = std::min(committed.index, raft->commit());
  const auto term = raft->term_at(nearest);
  return term && !fit_one_history(committed, {.term = *term, .index = nearest});
}

void ForkAlarm::on_peers() {
  if (is_witness_ || log_.id().is_nobody()) return;
  const auto witness = std::ranges::find_if(context_.peers, [this](const Peer& peer) {
    return peer.has_seen_fork && peer.is_live() && peer.name != context_.config.self &&
           peer.log == log_.id();
  });
  if (witness != context_.peers.end()) raise(Reason::Kind::fork_reported, witness->name);
}

void ForkAlarm::resume(Reason evidence) {
  is_witness_ = true;
  context_.fork = std::move(evidence);
}

void ForkAlarm::raise(Reason::Kind evidence, const std::string& member) {
  if (std::exchange(is_witness_, true)) return;
  context_.fork = {evidence, member};
  if (log_.raft() != nullptr) context_.add(KeepLog{.log = log_.id(), .fork = context_.fork});
  context_.add(Warn{to_text(context_.fork)});
}

}  // namespace rollcall::consensus
