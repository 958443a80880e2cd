// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/services/removal_timers.hpp"

#include <algorithm>
#include <utility>

#include "base/text.hpp"

namespace rollcall::member {

void RemovalTimers::update(const OwnService& own, Instant now) {
  const std::string& id = own.service.id;
  Timers next;
  const auto follow = [&](const std::string& check, Health health, Duration length) {
    if (health != Health::critical || length == Duration::zero()) return;
    const Timer old = running_[id][check];
    next[check] = old.length == length ? old : Timer{length, now + length};
  };
  follow("", own.worst().health, own.service.remove_after);
  for (const OwnCheck& one : own.checks) follow(one.id, one.health, one.remove_after);
  if (next.empty()) return stop(id);
  alarms_.set(id, first_due(next).second.due);
  running_[id] = std::move(next);
}

void RemovalTimers::stop(const std::string& id) {
  running_.erase(id);
  alarms_.remove(id);
}

std::string RemovalTimers::cause(const OwnService& own) const {
  const auto& [check, timer] = first_due(running_.at(own.service.id));
  const OwnCheck& failed =
      check.empty() ? own.worst() : *std::ranges::find(own.checks, check, &OwnCheck::id);
  std::string label;
  if (failed.is_active()) label = std::string(to_text(failed.check.type)) + " check: ";
  if (!failed.id.empty()) label = "check '" + failed.id + "': ";
  return "the service '" + own.service.id + "' was critical for " + duration_text(timer.length) +
         ", so this member no longer offers it (" + label +
         (failed.note.empty() ? "no passing report" : failed.note) + ")";
}

const RemovalTimers::Timers::value_type& RemovalTimers::first_due(const Timers& timers) {
  return *std::ranges::min_element(timers, {}, [](const auto& one) { return one.second.due; });
}

}  // namespace rollcall::member
