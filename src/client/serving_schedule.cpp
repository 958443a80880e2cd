// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/serving_schedule.hpp"

#include <algorithm>
#include <utility>

namespace rollcall::client {

void ServingSchedule::add(Key key, Duration ttl) {
  entries_[key] = {.interval = std::max(ttl / 4, backoff_min)};
}

bool ServingSchedule::remove(Key key) {
  reports_.erase(key);
  if (entries_.erase(key) == 0 || stream_ != Stream::open) return false;
  releases_.insert(key);
  return true;
}

void ServingSchedule::renew_now(Key key) {
  if (const auto entry = entries_.find(key); entry != entries_.end()) entry->second.due = {};
}

void ServingSchedule::add_report(Key key) {
  if (entries_.contains(key)) reports_.insert(key);
}

void ServingSchedule::on_connected() {
  stream_ = Stream::open;
  for (auto& [key, entry] : entries_) entry.due = {};
}

void ServingSchedule::on_disconnected(Instant now) {
  stream_ = Stream::closed;
  releases_.clear();
  reports_.clear();
  backoff_ = std::clamp(2 * backoff_, backoff_min, backoff_max);
  connect_at_ = now + backoff_;
}

/// Only a success ends the backoff: behind a load balancer, streams open but renewals fail.
void ServingSchedule::on_answer(Outcome outcome, Instant now) {
  const auto entry = entries_.find(std::exchange(in_flight_, std::nullopt).value_or(0));
  if (outcome == Outcome::done) {
    backoff_ = {};
  } else if (entry != entries_.end()) {
    entry->second.due = std::min(entry->second.due, now + backoff_max);
  }
}

ServingSchedule::Step ServingSchedule::take_step(Instant now) {
  if (entries_.empty() && releases_.empty() && !in_flight_) {
    backoff_ = {};
    connect_at_ = {};
    const bool was_closed = std::exchange(stream_, Stream::closed) == Stream::closed;
    return {was_closed ? Action::wait : Action::disconnect};
  }
  if (stream_ == Stream::closed && !entries_.empty()) {
    if (now < connect_at_) return {.at = connect_at_};
    stream_ = Stream::opening;
    return {Action::connect};
  }
  if (stream_ != Stream::open || in_flight_) return {};
  if (!releases_.empty()) {
    in_flight_ = releases_.extract(releases_.begin()).value();
    return {Action::release, *in_flight_};
  }
  if (!reports_.empty()) {
    in_flight_ = reports_.extract(reports_.begin()).value();
    return {Action::report, *in_flight_};
  }
  auto& [key, entry] =
      *std::ranges::min_element(entries_, {}, [](const auto& one) { return one.second.due; });
  if (now < entry.due) return {.at = entry.due};
  entry.due = now + entry.interval;
  in_flight_ = key;
  return {Action::renew, key};
}

}  // namespace rollcall::client
