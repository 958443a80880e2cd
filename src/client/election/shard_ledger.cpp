// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/election/shard_ledger.hpp"

#include <algorithm>
#include <utility>

#include "base/check.hpp"
#include "client/election/mutants.hpp"

namespace rollcall::election {

ShardLedger::ShardLedger(Election& election, const CandidateOptions& options)
    : election_(election),
      terms_{.ttl = options.ttl},
      has_progress_timeout_(options.progress_timeout > Duration::zero()),
      pace_(options.shards, options.hand_over_time),
      records_(options.shards) {}

/// An agent's numbers are input, so a list that has one out of range grants nothing.
std::span<const HeldShard> ShardLedger::granted() const {
  const Position& position = election_.position();
  const auto is_known = [this](const HeldShard& grant) { return grant.shard < records_.size(); };
  if (position.incarnation != election_.incarnation()) return {};
  if (!std::ranges::all_of(position.shards, is_known)) return {};
  return position.shards;
}

const HeldShard* ShardLedger::grant_of(std::uint32_t shard) const {
  const Position& position = election_.position();
  if (position.incarnation != election_.incarnation() || shard >= records_.size()) return nullptr;
  const auto at = std::ranges::lower_bound(position.shards, shard, {}, &HeldShard::shard);
  return at != position.shards.end() && at->shard == shard ? &*at : nullptr;
}

bool ShardLedger::is_released(const HeldShard& grant) const {
  return released_by_ == election_.incarnation() && grant.token <= records_[grant.shard].released;
}

bool ShardLedger::must_release(const HeldShard& grant) const {
  const bool is_seen = records_[grant.shard].is_seen() && !is_mutant(LedgerMutant::releases_seen);
  return is_released(grant) || (grant.is_asked && !is_seen);
}

bool ShardLedger::may_work(const HeldShard& grant, Instant now) const {
  if (election_.token(now) == 0 && !is_mutant(LedgerMutant::ignores_lease)) return false;
  const Record& record = records_[grant.shard];
  return !is_released(grant) &&
         (record.is_seen() || (!grant.is_asked && now >= record.backoff_until));
}

/// A function of an earlier ownership hangs, so this worker cannot serve the shard.
bool ShardLedger::is_blocked(const HeldShard& grant, Instant now) const {
  const Record& record = records_[grant.shard];
  return record.is_lingering() && !is_released(grant) && now >= record.backoff_until &&
         now - std::max(record.lost_at, record.progress_at) >= terms_.ttl;
}

// --- Queries -------------------------------------------------------------------------------------

ShardLedger::Tokens ShardLedger::held(Instant now) const {
  Tokens tokens;
  const bool shows_released = is_mutant(LedgerMutant::forgets_release) && election_.token(now) != 0;
  for (const HeldShard& grant : granted()) {
    if (shows_released || may_work(grant, now)) {
      tokens.emplace_hint(tokens.end(), grant.shard, grant.token);
    }
  }
  return tokens;
}

std::uint64_t ShardLedger::token(std::uint32_t shard, Instant now) const {
  const HeldShard* const grant = grant_of(shard);
  return grant != nullptr && may_work(*grant, now) ? grant->token : 0;
}

bool ShardLedger::has_events(Instant now) const {
  std::size_t unchanged = 0;
  for (const HeldShard& grant : granted()) {
    if (!may_work(grant, now)) continue;
    const Record& record = records_[grant.shard];
    if (record.told != grant.token) {
      if (record.working == 0 || is_blocked(grant, now)) return true;
    } else if (record.is_ask_told || !grant.is_asked) {
      ++unchanged;
    }
  }
  return unchanged != told_count_ || election_.has_unseen_loss();
}

// --- For the program -----------------------------------------------------------------------------

void ShardLedger::note_progress(Instant now) {
  election_.on_shown(now);
  if (!has_progress_timeout_) return;
  Instant slowest = now;
  for (Record& record : records_) {
    if (has_heeded_stop_ && record.is_lingering()) record.is_excused = true;
    if (record.working != 0 && !record.is_excused) slowest = std::min(slowest, record.progress_at);
  }
  election_.on_progress(slowest);
}

std::vector<ShardEvent> ShardLedger::take(Instant now) {
  ++takes_;
  std::vector<ShardEvent> events;
  take_losses(events, now);
  note_progress(now);
  if (!events.empty()) pace_.on_loss(now);
  for (const HeldShard& grant : granted()) {
    if (is_blocked(grant, now)) release(grant.shard, grant.token, now);
    Record& record = records_[grant.shard];
    if (record.told != 0 && grant.is_asked && !std::exchange(record.is_ask_told, true)) {
      events.push_back({ShardEvent::Type::asked, grant.shard, grant.token});
    }
  }
  take_gains(events, now);
  check_invariants();
  return events;
}

void ShardLedger::take_losses(std::vector<ShardEvent>& events, Instant now) {
  for (std::uint32_t shard = 0; shard < records_.size(); ++shard) {
    const std::uint64_t told = records_[shard].told;
    if (told == 0 || told == token(shard, now)) continue;
    events.push_back({ShardEvent::Type::lost, shard, told});
    records_[shard].lost_at = now;
    forget(shard, told);
  }
}

/// A gain can be asked for already if the program has seen it through show_held(). Those go first.
void ShardLedger::take_gains(std::vector<ShardEvent>& events, Instant now) {
  std::vector<HeldShard> gains;
  for (const HeldShard& grant : granted()) {
    const Record& record = records_[grant.shard];
    if (record.told == 0 && record.working == 0 && may_work(grant, now)) gains.push_back(grant);
  }
  std::ranges::stable_partition(gains, &HeldShard::is_asked);
  if (!is_mutant(ProgramMutant::gains_all_at_once)) gains.resize(pace_.take(gains.size(), now));
  for (const HeldShard& grant : gains) {
    Record& record = records_[grant.shard];
    if (record.told != 0 || grant.token == 0) continue;  // an agent's list is input
    record.told = grant.token;
    record.is_ask_told = grant.is_asked;
    record.gained_in = takes_;
    ++told_count_;
    events.push_back({ShardEvent::Type::gained, grant.shard, grant.token});
    if (grant.is_asked) events.push_back({ShardEvent::Type::asked, grant.shard, grant.token});
  }
}

ShardLedger::Tokens ShardLedger::show_held(Instant now) {
  note_progress(now);
  Tokens tokens = held(now);
  for (const auto& [shard, token] : tokens) records_[shard].shown = token;
  return tokens;
}

std::uint64_t ShardLedger::show_token(std::uint32_t shard, Instant now) {
  if (shard < records_.size()) records_[shard].progress_at = now;
  note_progress(now);
  const std::uint64_t found = token(shard, now);
  if (found == 0) return 0;
  Record& record = records_[shard];
  record.shown = found;
  if (record.told == found && record.gained_in != takes_) pace_.on_other_work(now);
  return found;
}

bool ShardLedger::release(std::uint32_t shard, std::uint64_t token, Instant now) {
  note_progress(now);
  const HeldShard* const grant = grant_of(shard);
  if (grant == nullptr) return false;
  if (token == 0) token = records_[shard].told;
  if ((token != 0 && token != grant->token) || is_released(*grant)) return false;
  mark_released(*grant);
  forget(shard, grant->token);
  if (!grant->is_asked) back_off(shard, now);
  ++orders_;
  ROLLCALL_CHECK(!may_work(*grant, now));
  check_invariants();
  return true;
}

void ShardLedger::drain() {
  wants_drain_ = true;
  ++orders_;
}

void ShardLedger::begin_work(std::uint32_t shard, std::uint64_t token, Instant now) {
  if (shard >= records_.size() || token == 0) return;
  if (std::exchange(records_[shard].working, token) == 0) ++work_count_;
  records_[shard].progress_at = now;
  has_heeded_stop_ = false;
  check_invariants();
}

Duration ShardLedger::end_work(std::uint32_t shard, Instant now) {
  if (shard >= records_.size() || records_[shard].working == 0) return {};
  const std::uint64_t worked = std::exchange(records_[shard].working, 0);
  --work_count_;
  ++orders_;
  const HeldShard* const grant = grant_of(shard);
  const bool is_valid = records_[shard].told == worked && token(shard, now) == worked;
  records_[shard].is_excused = false;
  if (!is_valid) {
    has_heeded_stop_ = true;
  } else if (grant->is_asked) {
    has_heeded_stop_ = std::ranges::any_of(
        records_, [](const Record& other) { return other.working != 0 && other.is_ask_told; });
  }
  note_progress(now);
  const bool backs_off = is_valid && release(shard, worked, now) && !grant->is_asked;
  forget(shard, worked);
  check_invariants();
  return backs_off ? records_[shard].backoff : Duration();
}

void ShardLedger::mark_released(const HeldShard& grant) {
  if (std::exchange(released_by_, election_.incarnation()) != election_.incarnation()) {
    for (Record& record : records_) record.released = 0;
  }
  std::uint64_t& released = records_[grant.shard].released;
  released = std::max(released, grant.token);
}

/// The program does not work under that token any more.
void ShardLedger::forget(std::uint32_t shard, std::uint64_t token) {
  Record& record = records_[shard];
  if (record.shown == token) record.shown = 0;
  if (record.told != token || token == 0) return;
  record.told = 0;
  record.is_ask_told = false;
  --told_count_;
}

/// It begins anew for a shard that has made no trouble for a while.
void ShardLedger::back_off(std::uint32_t shard, Instant now) {
  if (is_mutant(ProgramMutant::retries_at_once)) return;
  Record& record = records_[shard];
  if (now - record.backoff_until > 2 * backoff_max) record.backoff = {};
  record.backoff = std::clamp(2 * record.backoff, backoff_min, backoff_max);
  record.backoff_until = now + record.backoff;
}

void ShardLedger::check_invariants() const {
  ROLLCALL_CHECK(told_count_ <= records_.size());
  ROLLCALL_CHECK(work_count_ <= records_.size());
#ifndef NDEBUG
  const auto count = [this](std::uint64_t Record::* token) {
    return records_.size() - static_cast<std::size_t>(std::ranges::count(records_, 0U, token));
  };
  ROLLCALL_CHECK(told_count_ == count(&Record::told));
  ROLLCALL_CHECK(work_count_ == count(&Record::working));
  for (const Record& record : records_) ROLLCALL_CHECK(record.told != 0 || !record.is_ask_told);
#endif
}

// --- For the driver ------------------------------------------------------------------------------

Instant ShardLedger::next_event_at(Instant now) const {
  Instant next = never;
  for (const HeldShard& grant : granted()) {
    const Instant until = records_[grant.shard].backoff_until;
    if (until > now) next = std::min(next, until);
  }
  return next;
}

bool ShardLedger::must_drain() const {
  return wants_drain_ && election_.position().view != 0 && !election_.position().is_draining;
}

Instant ShardLedger::next_request_at() const {
  if (election_.incarnation() == 0 || election_.has_resigned()) return never;
  const auto is_unconfirmed = [this](const HeldShard& grant) { return must_release(grant); };
  return must_drain() || std::ranges::any_of(granted(), is_unconfirmed) ? due_at_ : never;
}

/// The drain goes first, or the released shards could come back.
Request ShardLedger::send() {
  ROLLCALL_CHECK(election_.incarnation() != 0);
  due_at_ = never;
  if (must_drain()) return {.action = Action::drain, .incarnation = election_.incarnation()};
  Request request{.action = Action::hand_over, .incarnation = election_.incarnation()};
  for (const HeldShard& grant : granted()) {
    if (must_release(grant) && request.shards.size() < releases_max) {
      if (!is_mutant(LedgerMutant::releases_seen)) mark_released(grant);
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
