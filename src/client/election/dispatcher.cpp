// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/election/dispatcher.hpp"

#include <algorithm>
#include <utility>

#include "base/check.hpp"

namespace rollcall::election {
namespace {

/// A leader is followed only after about this time, so a short turn with a free lock needs no
/// watch. Watches also end about this late, so that the client's stream stays open between two
/// turns.
constexpr Duration review_delay = std::chrono::milliseconds(200);
/// A holder does without a stream beyond this many, and learns of a removal at its next renewal.
/// The rest of the agent's limit is for waiters, and for the program's own watches.
constexpr std::size_t holder_streams_max = 12'288;
/// An agent accepts a body of 64 KiB, and the last call of a batch may add 30 KiB to this.
constexpr std::size_t batch_bytes_max = std::size_t{32} << 10U;

/// A call waits this long for the answer to the batch before it. With distant voters or slow disks,
/// it then goes in a batch of its own. Each open batch takes a connection.
constexpr Duration batch_gap = std::chrono::milliseconds(10);
constexpr std::array<std::size_t, lane_count> open_batches_max = {1, 4, 8};
/// With this many open calls, more batches would only lengthen the agent's queue.
constexpr std::size_t busy_calls = 64;

/// An upper bound of a call's size as JSON.
std::size_t encoded_bytes(const Call& call) {
  constexpr std::size_t fixed_bytes = 200;
  constexpr std::size_t escape_bytes = 6;
  constexpr std::size_t shard_bytes = 48;
  std::size_t text = call.member.address.size() + call.member.check.target.size();
  for (const auto& [key, value] : call.member.meta) text += key.size() + value.size() + 1;
  // A name has no control characters, so its escapes at most double it.
  return fixed_bytes + 2 * call.group.size() + call.member.id.size() + call.claim.size() +
         escape_bytes * text + shard_bytes * call.request.shards.size();
}

/// The cluster could not be asked, so a call about another group would have failed too.
bool is_outage(const Answer& answer) {
  if (answer) return false;
  const ErrorCode code = answer.error().code;
  return code == ErrorCode::timeout || code == ErrorCode::unreachable ||
         code == ErrorCode::no_quorum || code == ErrorCode::overloaded ||
         code == ErrorCode::not_ready || code == ErrorCode::frozen;
}

}  // namespace

// --- Participants --------------------------------------------------------------------------------

void Dispatcher::add(Key key, Participant& participant, Instant now) {
  ROLLCALL_CHECK(!entries_.contains(key));
  const Duration timeout = LeaseTerms{participant.options().ttl}.request_timeout();
  request_timeouts_.insert(timeout);
  entries_.emplace(key, Entry{&participant, timeout});
  untried_.insert(key);
  update(key, now, [this](Candidacy& candidacy, Instant at) {
    const std::string& group = candidacy.options().group;
    const auto earlier = abandoned_.lower_bound({group, Key()});
    if (earlier != abandoned_.end() && earlier->first == group) {
      candidacy.election().on_abandoned_attempt(at);
    }
    if (halted_) candidacy.election().halt(*halted_);
  });
}

void Dispatcher::remove(Key key, Instant now) {
  Entry& entry = entries_.at(key);
  if (entry.news) {
    retired_.push_back(*std::move(entry.news));
    --streams_;
    review_at_ = std::min(review_at_, now + review_delay);
  }
  to_follow_.erase(key);
  request_timeouts_.erase(request_timeouts_.find(entry.request_timeout));
  entries_.erase(key);
  hooks_.on_ended(key);
}

/// An exception may have left an entry out of these, but none has one that is gone.
void Dispatcher::check_invariants() const {
  ROLLCALL_CHECK(untried_.size() <= entries_.size());
  ROLLCALL_CHECK(news_due_.size() <= entries_.size());
  ROLLCALL_CHECK(to_follow_.size() <= entries_.size());
  // A worker's ledger has a request of its own in the lane of releases.
  for (const LaneState& lane : lanes_) ROLLCALL_CHECK(lane.due.size() <= 2 * entries_.size());
}

void Dispatcher::update(Key key, Instant now, const Participant::Input& input) {
  const auto found = entries_.find(key);
  if (found == entries_.end()) return;
  Entry& entry = found->second;
  const Candidacy::Agenda next = entry.participant->apply(input);
  const Candidacy::Agenda before = std::exchange(entry.agenda, next);
  state_of(before.lane).due.erase({before.request_at, key});
  state_of(Lane::releases).due.erase({before.hand_over_at, key});
  news_due_.erase({before.news_at, key});
  if (next.has_tried || next.has_ended) untried_.erase(key);
  if (before.is_abandoned) abandoned_.erase({entry.participant->options().group, key});
  if (next.is_abandoned) abandoned_.emplace(entry.participant->options().group, key);
  if (next.has_ended) return remove(key, now);
  if (next.request_at != never) state_of(next.lane).due.emplace(next.request_at, key);
  if (next.hand_over_at != never) state_of(Lane::releases).due.emplace(next.hand_over_at, key);
  if (next.news_at != never) news_due_.emplace(next.news_at, key);
  if (!next.is_in_group || before.is_in_group) return;
  if (next.leads_until == never || entry.participant->options().shards > 0) return follow(key);
  to_follow_.insert(key);
  review_at_ = std::min(review_at_, now + review_delay);
}

void Dispatcher::update_all(Instant now, const Participant::Input& input) {
  for (auto next = entries_.begin(); next != entries_.end();) update((next++)->first, now, input);
}

void Dispatcher::halt(const Error& why, Instant now) {
  halted_ = why;
  update_all(now, [&why](Candidacy& candidacy, Instant) { candidacy.election().halt(why); });
}

void Dispatcher::follow(Key key) {
  Entry& entry = entries_.at(key);
  if (entry.news) return;
  entry.news = hooks_.follow(key, entry.participant->options());
  ++streams_;
}

void Dispatcher::on_news(Key key, const Position& position, Instant now) {
  update(key, now, [&position](Candidacy& candidacy, Instant at) {
    candidacy.election().on_position(position, at);
  });
}

// --- Batches -------------------------------------------------------------------------------------

Instant Dispatcher::next_batch_at(Lane lane) const {
  const LaneState& state = lanes_.at(std::to_underlying(lane));
  if (state.due.empty()) return never;
  if (state.open.empty()) return state.due.begin()->first;
  std::size_t calls = 0;
  for (const auto& [number, batch] : state.open) calls += batch.calls.size();
  const bool is_full = state.open.size() >= open_batches_max.at(std::to_underlying(lane));
  if (is_full || calls >= busy_calls || state.failures > 0) return never;
  return std::max(state.due.begin()->first, state.open.rbegin()->second.sent_at + batch_gap);
}

std::optional<Batch> Dispatcher::take_batch(Lane lane, const Limits& limits, Instant now) {
  LaneState& state = state_of(lane);
  const auto has_call_due = [&] { return !state.due.empty() && state.due.begin()->first <= now; };
  if (next_batch_at(lane) > now) return std::nullopt;
  Batch batch{.number = ++last_batch_};
  OpenBatch& open = state.open[batch.number];
  open.sent_at = open.overdue_at = now;  // if the rest throws, on_deadline() fails its calls
  open.calls.reserve(std::min(limits.calls_max, 2 * state.due.size()));
  std::size_t bytes = 0;
  Key key{};
  const Participant::Input add_call = [&](Candidacy& candidacy, Instant at) {
    auto call = candidacy.take_call(lane, at);
    if (!call) return;
    open.calls.emplace_back(key, call->request.action);
    bytes += encoded_bytes(*call);
    batch.timeout = std::max(batch.timeout, entries_.at(key).request_timeout);
    batch.calls.push_back(*std::move(call));
  };
  while (has_call_due() && bytes < batch_bytes_max && batch.calls.size() < limits.calls_max) {
    key = state.due.begin()->second;
    update(key, now, add_call);
  }
  if (batch.calls.empty()) {
    state.open.erase(batch.number);
    return std::nullopt;
  }
  // The shortest lease may be next in this lane. But if no agent is quick enough for it, the longer
  // leases must not be lost with it.
  if (lane == Lane::renewals && state.failures < limits.attempts_max &&
      !request_timeouts_.empty()) {
    batch.timeout = *request_timeouts_.begin();
  }
  const auto attempts = static_cast<int>(limits.attempts_max);
  open.overdue_at = now + attempts * (batch.timeout + std::chrono::seconds(2));
  return batch;
}

void Dispatcher::on_answers(Lane lane, std::uint64_t number, const Answers& answers, Instant now) {
  LaneState& state = state_of(lane);
  const auto open = state.open.find(number);
  if (open == state.open.end()) return;
  if (lane == Lane::claims && !answers.empty() && std::ranges::all_of(answers, is_outage)) {
    fail_waiting_claims(answers.front().error(), now);
  }
  for (std::size_t i = 0; i < open->second.calls.size(); ++i) {
    const auto [key, action] = open->second.calls[i];
    const auto found = entries_.find(key);
    if (found == entries_.end()) continue;
    found->second.participant->on_answer(action, answers.at(i));
    update(key, now);
  }
  const bool has_success = std::ranges::any_of(answers, &Answer::has_value);
  state.failures = has_success ? 0 : state.failures + 1;
  state.open.erase(open);
}

/// Otherwise a caller's timeout would count only once its call had reached the head of the queue.
void Dispatcher::fail_waiting_claims(const Error& error, Instant now) {
  const Participant::Input fail = [&error](Candidacy& candidacy, Instant) {
    candidacy.election().on_failure_ahead(error);
  };
  for (auto next = untried_.begin(); next != untried_.end();) update(*next++, now, fail);
}

void Dispatcher::fail_batch(Lane lane, std::uint64_t number, const Error& error, Instant now) {
  OpenBatch& open = state_of(lane).open.at(number);
  open.overdue_at = now;  // if this throws, it is tried again
  on_answers(lane, number, Answers(open.calls.size(), std::unexpected(error)), now);
}

// --- Time ----------------------------------------------------------------------------------------

void Dispatcher::on_deadline(Instant now) {
  check_invariants();
  while (!news_due_.empty() && news_due_.begin()->first <= now) {
    update(news_due_.begin()->second, now,
           [](Candidacy& candidacy, Instant at) { candidacy.election().on_deadline(at); });
  }
  for (const Lane lane : all_lanes) {
    for (auto next = state_of(lane).open.begin(); next != state_of(lane).open.end();) {
      const auto& [number, open] = *next++;
      if (open.overdue_at > now) continue;
      fail_batch(lane, number, {ErrorCode::timeout, "the request was not answered in time"}, now);
    }
  }
}

void Dispatcher::review_streams(Instant now) {
  if (review_at_ > now) return;
  review_at_ = never;
  while (!to_follow_.empty() && streams_ < holder_streams_max) {
    follow(to_follow_.extract(to_follow_.begin()).value());
  }
  retired_.clear();
}

Instant Dispatcher::next_deadline() const {
  Instant next = std::min(review_at_, news_due_.empty() ? never : news_due_.begin()->first);
  for (const Lane lane : all_lanes) next = std::min(next, next_batch_at(lane));
  for (const LaneState& lane : lanes_) {
    for (const auto& [number, open] : lane.open) next = std::min(next, open.overdue_at);
  }
  return next;
}

}  // namespace rollcall::election
