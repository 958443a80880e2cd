// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/consensus/coordinator/shard_keeper.hpp"

#include <utility>

namespace rollcall::consensus {
namespace {

/// In the present view. Balancing then waits as after a join, or a shard that no worker can serve
/// would move another one each time that it is passed on.
bool was_shard_given_up(const registry::Group& group) {
  return std::ranges::any_of(group.shards()->workers(), [&group](const auto& worker) {
    return worker.second.gave_up_in == group.number();
  });
}

/// Among the active workers with a standing below `end`.
bool are_shares_uneven(const registry::ShardTable& table, std::uint64_t end) {
  std::size_t least = SIZE_MAX;
  std::size_t most = 0;
  for (const auto& [standing, worker] : table.workers()) {
    if (standing >= end || worker.state != registry::WorkerState::active) continue;
    least = std::min(least, worker.kept());
    most = std::max(most, worker.kept());
  }
  return most > least && most - least > 1;
}

}  // namespace

void ShardKeeper::restart(const Moment& moment) {
  on_following();
  groups_.clear();
  for (const std::string_view name : moment.registry.sharded_groups()) {
    review(std::string(name), /*have_workers_changed=*/true, moment);
  }
}

void ShardKeeper::on_following() {
  alarms_.clear();
  proposals_.clear();
  proposed_for_.clear();
}

void ShardKeeper::on_applied(const registry::Applied& applied, const Moment& moment) {
  if (moment.registry.sharded_groups().empty()) return;
  for (const registry::ViewDelta& view : applied.changes) {
    note_departures(view, *moment.registry.find(view.group));
    review(view.group, !view.joined.empty() || !view.left.empty(), moment);
  }
}

/// Without a witness, a crashed worker's entry overlaps with that of its next start, which then
/// inherits its shards. What balancing gave it would stay out of use, so such a loop does not
/// count.
void ShardKeeper::note_departures(const registry::ViewDelta& view, const registry::Group& group) {
  const auto found = groups_.find(view.group);
  if (found == groups_.end() || group.is_empty()) return;
  Times& times = found->second;
  for (const registry::Departure& one : view.left) {
    if (one.standing < times.youngest_gone) times.uneven_since = never;
    if (one.standing < group.members().rbegin()->first) continue;
    times.youngest_gone = std::max(times.youngest_gone, one.standing);
  }
}

void ShardKeeper::review(const std::string& name, bool have_workers_changed, const Moment& moment) {
  const registry::Group& group = *moment.registry.find(name);
  if (group.shards() == nullptr) {
    groups_.erase(name);
    return alarms_.remove(name);
  }
  Times& times = groups_[name];
  if (have_workers_changed || was_shard_given_up(group)) {
    times.first_change = std::min(times.first_change, moment.now);
    times.last_change = moment.now;
  }
  if (times.first_change == never) {
    times.balance_at = std::min(times.balance_at, moment.now + batch_interval);
  } else {
    const Duration quiet = group.terms().balance_after;
    times.balance_at = std::min(times.last_change + quiet,
                                times.first_change + std::max(quiet, balance_delay_max));
  }
  if (are_shares_uneven(*group.shards(), times.youngest_gone)) {
    times.uneven_since = std::min(times.uneven_since, moment.now);
    const Instant due = times.uneven_since + group.terms().balance_after;
    times.balance_at = std::min(times.balance_at, std::max(due, moment.now + batch_interval));
  } else {
    times.uneven_since = never;
  }
  const auto before = std::exchange(times.waits, {});
  for (const auto& [standing, worker] : group.shards()->workers()) {
    if (worker.asked == 0) continue;
    const auto known = before.find(standing);
    const bool is_stuck = known != before.end() && worker.asked >= known->second.asked;
    times.waits[standing] = {is_stuck ? known->second.since : moment.now, worker.asked};
  }
  set_alarm(name, moment);
}

void ShardKeeper::set_alarm(const std::string& name, const Moment& moment) {
  const Times& times = groups_.at(name);
  if (!moment.is_leading || times.is_proposing) return;
  const registry::Group& group = *moment.registry.find(name);
  Instant due = times.balance_at;
  for (const auto& [standing, wait] : times.waits) {
    if (group.is_condemned(group.members().at(standing))) continue;
    due = std::min(due, wait.since + group.terms().hand_over_time);
  }
  alarms_.set(name, due);
}

std::optional<registry::Action> ShardKeeper::decide(const registry::Group& group, Times& times,
                                                    Instant now) {
  for (const auto& [standing, wait] : times.waits) {
    const registry::Member& member = group.members().at(standing);
    if (now < wait.since + group.terms().hand_over_time || group.is_condemned(member)) continue;
    return registry::SetWorker{{group.name(), std::string(member.spec.id()), member.since},
                               registry::WorkerState::condemned};
  }
  if (now < times.balance_at) return std::nullopt;
  times.first_change = times.last_change = times.balance_at = never;
  if (group.shards()->next_asks().empty()) return std::nullopt;
  return registry::Rebalance{group.name()};
}

void ShardKeeper::on_deadline(const Moment& moment) {
  proposals_.on_deadline(moment);
  while (const auto name = alarms_.take_due(moment.now)) {
    Times& times = groups_.at(*name);
    if (auto action = decide(*moment.registry.find(*name), times, moment.now)) {
      proposed_for_[proposals_.add(moment.encode(*std::move(action)), moment)] = *name;
      times.is_proposing = true;
    }
    set_alarm(*name, moment);
  }
}

void ShardKeeper::on_committed(Bytes command, const Moment& moment) {
  const auto proposal = proposals_.find(command);
  if (!proposal) return;
  proposals_.remove(*proposal);
  const std::string name = std::move(proposed_for_.extract(*proposal).mapped());
  if (const auto times = groups_.find(name); times != groups_.end()) {
    times->second.is_proposing = false;
    set_alarm(name, moment);
  }
}

Instant ShardKeeper::stuck_since(const std::string& group, std::uint64_t worker) const {
  const auto times = groups_.find(group);
  if (times == groups_.end()) return never;
  const auto wait = times->second.waits.find(worker);
  return wait == times->second.waits.end() ? never : wait->second.since;
}

}  // namespace rollcall::consensus
