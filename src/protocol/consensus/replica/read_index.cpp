// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/consensus/replica/read_index.hpp"

#include "base/check.hpp"
#include "protocol/consensus/mutants.hpp"

namespace rollcall::consensus {

void ReadIndex::read(ReadToken token) {
  if (is_mutant(Mutant::reads_what_is_here)) return succeed(token);
  if (log_.leads()) {
    if (const auto refusal = confirm({.member = {}, .token = token})) fail(token, *refusal);
    return;
  }
  const std::string_view leader = leader_.name();
  if (leader.empty()) return fail(token);
  if (forwarded_.size() >= context_.config.raft.reads_max || forwarded_.contains(token)) {
    return fail(token, LogRefusal::overloaded);
  }
  const Instant timeout_at = context_.now + Timing::forward_timeout;
  forwarded_[token] = {.leader = std::string(leader), .timeout_at = timeout_at, .index = {}};
  due_.emplace(timeout_at, token);
  context_.send(leader, ReadFrame{.log = log_.id(), .token = token});
}

void ReadIndex::ask_for_proof() {
  const ReadToken token{hash_combine(context_.first_token(), ++last_id_)};
  proofs_.emplace(token, context_.now);
  next_proof_ = context_.now + Timing::proof_interval;
  read(token);
}

void ReadIndex::succeed(ReadToken token) {
  if (const auto proof = proofs_.extract(token)) return leader_.on_proof(proof.mapped());
  context_.emit(ReadReady{token});
}

void ReadIndex::fail(ReadToken token, LogRefusal why) {
  if (proofs_.erase(token) == 0) context_.emit(ReadFailed{.token = token, .why = why});
}

// --- on the leader -----------------------------------------------------------------------------
void ReadIndex::on_request(const std::string& from, const ReadFrame& frame) {
  // The rest has room for this member's own readers, and for the read that confirms all renewals.
  const bool is_full = readers_.size() >= context_.config.raft.reads_max / 8;
  const bool refused =
      is_full || !log_.accepts(frame.log) || !log_.leads() || confirm({from, frame.token});
  if (refused) context_.send(from, ReadReply{.token = frame.token, .confirmed = false});
}

std::optional<LogRefusal> ReadIndex::confirm(Reader reader) {
  if (log_.refuses_requests()) return LogRefusal::no_leader;
  const raft::ReadId id{++last_id_};
  readers_.emplace(id, std::move(reader));  // first, for a single voter confirms at once
  const auto taken = log_.request(&raft::Raft::read, id);
  if (taken) return std::nullopt;
  readers_.erase(id);
  return taken.error() == raft::ReadError::backlog ? LogRefusal::overloaded : LogRefusal::no_leader;
}

void ReadIndex::on_result(raft::ReadId id, std::optional<raft::Index> index) {
  const auto node = readers_.extract(id);
  ROLLCALL_CHECK(!node.empty());
  const auto& [member, token] = node.mapped();
  if (member.empty()) return index ? succeed(token) : fail(token);
  context_.send(member, ReadReply{token, index.has_value(), index.value_or(raft::Index::none)});
}

// --- on other members --------------------------------------------------------------------------
void ReadIndex::on_reply(const std::string& from, const ReadReply& reply) {
  const auto found = forwarded_.find(reply.token);
  if (found == forwarded_.end() || found->second.leader != from || found->second.index) {
    ++context_.counters.frames_late;
    return;
  }
  if (!reply.confirmed) return fail(close(reply.token));
  found->second.index = reply.index;
  confirmed_.emplace(reply.index, reply.token);
}

ReadToken ReadIndex::close(ReadToken token) {
  const auto node = forwarded_.extract(token);
  ROLLCALL_CHECK(!node.empty());
  due_.erase({node.mapped().timeout_at, token});
  if (node.mapped().index) confirmed_.erase({*node.mapped().index, token});
  return token;
}

void ReadIndex::on_leader_lost(std::string_view leader) {
  std::vector<ReadToken> lost;
  for (const auto& [token, read] : forwarded_) {
    if (!read.index && read.leader == leader) lost.push_back(token);
  }
  for (const ReadToken token : lost) fail(close(token));
}

void ReadIndex::tick() {
  while (!confirmed_.empty() && confirmed_.begin()->first <= log_.delivered()) {
    succeed(close(confirmed_.begin()->second));
  }
  while (!due_.empty() && due_.begin()->first <= context_.now) fail(close(due_.begin()->second));
  if (proof_due() <= context_.now) ask_for_proof();
}

Instant ReadIndex::next_deadline() const {
  return std::min(proof_due(), due_.empty() ? never : due_.begin()->first);
}

void ReadIndex::check_invariants() const {
  ROLLCALL_CHECK(forwarded_.size() == due_.size() && confirmed_.size() <= forwarded_.size());
  ROLLCALL_CHECK(readers_.empty() || log_.leads());
}

}  // namespace rollcall::consensus
