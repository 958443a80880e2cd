// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "election/shard_ledger.hpp"

#include <algorithm>
#include <utility>

#include "election/mutants.hpp"

namespace rollcall::election {
namespace {

const HeldShard* find_shard(const std::vector<HeldShard>& sorted, std::uint32_t shard) {
  const auto at = std::ranges::lower_bound(sorted, shard, {}, &HeldShard::shard);
  return at != sorted.end() && at->shard == shard ? &*at : nullptr;
}

/// The entry for the same shard and token.
const HeldShard* find_grant(const std::vector<HeldShard>& sorted, const HeldShard& grant) {
  const HeldShard* const found = find_shard(sorted, grant.shard);
  return found != nullptr && found->token == grant.token ? found : nullptr;
}

}  // namespace

const ShardLedger::Shards& ShardLedger::granted() const {
  static const Shards none;
  const Position& position = election_.position();
  return position.incarnation == election_.incarnation() ? position.shards : none;
}

bool ShardLedger::may_work(Instant now) const {
  return election_.token(now) != 0 || is_mutant(LedgerMutant::ignores_lease);
}

bool ShardLedger::is_released(const HeldShard& grant) const {
  if (released_by_ != election_.incarnation()) return false;
  const auto found = released_.find(grant.shard);
  return found != released_.end() && grant.token <= found->second;
}

ShardLedger::Shards ShardLedger::working_set(Instant now) const {
  if (!may_work(now)) return {};
  Shards shards = granted();
  std::erase_if(shards, [this](const HeldShard& grant) { return is_released(grant); });
  return shards;
}

// --- For the program -----------------------------------------------------------------------------

std::map<std::uint32_t, std::uint64_t> ShardLedger::held(Instant now) const {
  std::map<std::uint32_t, std::uint64_t> tokens;
  const bool shows_released = is_mutant(LedgerMutant::forgets_release) && may_work(now);
  for (const HeldShard& grant : shows_released ? granted() : working_set(now)) {
    tokens.emplace_hint(tokens.end(), grant.shard, grant.token);
  }
  return tokens;
}

std::uint64_t ShardLedger::token(std::uint32_t shard, Instant now) const {
  const HeldShard* const grant = find_shard(granted(), shard);
  return grant != nullptr && may_work(now) && !is_released(*grant) ? grant->token : 0;
}

std::vector<ShardEvent> ShardLedger::take(Instant now) {
  using enum ShardEvent::Type;
  election_.on_shown(now);
  const Shards before = std::exchange(told_, working_set(now));
  std::vector<ShardEvent> events;
  for (const HeldShard& grant : before) {
    if (find_grant(told_, grant) == nullptr) events.push_back({lost, grant.shard, grant.token});
  }
  for (const HeldShard& grant : told_) {
    const HeldShard* const known = find_grant(before, grant);
    if (known == nullptr) events.push_back({gained, grant.shard, grant.token});
    if (grant.is_asked && (known == nullptr || !known->is_asked)) {
      events.push_back({asked, grant.shard, grant.token});
    }
  }
  return events;
}

bool ShardLedger::release(std::uint32_t shard, std::uint64_t token) {
  const HeldShard* const told = find_shard(told_, shard);
  if (token == 0 && told != nullptr) token = told->token;
  const HeldShard* const grant = find_shard(granted(), shard);
  if (grant == nullptr || (token != 0 && token != grant->token) || is_released(*grant)) {
    return false;
  }
  if (std::exchange(released_by_, election_.incarnation()) != election_.incarnation()) {
    released_.clear();
  }
  released_[shard] = grant->token;
  ++orders_;
  if (told != nullptr && told->token == grant->token) {
    told_.erase(told_.begin() + (told - told_.data()));
  }
  return true;
}

void ShardLedger::drain() {
  wants_drain_ = true;
  ++orders_;
}

// --- For the driver ------------------------------------------------------------------------------

bool ShardLedger::must_drain() const {
  return wants_drain_ && election_.position().view != 0 && !election_.position().is_draining;
}

Instant ShardLedger::next_request_at() const {
  if (election_.incarnation() == 0 || election_.has_resigned()) return never;
  const auto is_unconfirmed = [this](const HeldShard& grant) { return is_released(grant); };
  return must_drain() || std::ranges::any_of(granted(), is_unconfirmed) ? due_at_ : never;
}

/// The drain goes first, or the released shards could come back.
Request ShardLedger::send() {
  due_at_ = never;
  if (must_drain()) return {.action = Action::drain, .incarnation = election_.incarnation()};
  Request request{.action = Action::hand_over, .incarnation = election_.incarnation()};
  for (const HeldShard& grant : granted()) {
    if (is_released(grant) && request.shards.size() < releases_max) {
      request.shards.push_back({grant.shard, grant.token});
    }
  }
  return request;
}

void ShardLedger::on_answer(const Answer& answer, Instant now) {
  if (answer) election_.on_position(*answer, now);
  const bool is_confirmed =
      answer && answer->view != 0 && election_.position().view >= answer->view;
  due_at_ = is_confirmed ? now : now + terms_.retry_interval();
}

}  // namespace rollcall::election
