// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/gossip/detector/crash_checks.hpp"

#include <algorithm>
#include <utility>

#include "protocol/gossip/detector/neighbour_streams.hpp"

namespace rollcall::gossip {

CrashChecks::Check* CrashChecks::find(Slot slot) {
  const auto check = std::ranges::find(list_, slot, &Check::slot);
  return check == list_.end() ? nullptr : &*check;
}

void CrashChecks::look_at(Slot slot) {
  const Record& record = context_.table.at(slot);
  if (context_.is_self(slot) || !is_live(record.state) || find(slot) != nullptr) return;
  list_.push_back({.slot = slot,
                   .life = record.life.id,
                   .ends = context_.now + check_time,
                   .next_look = context_.now,
                   .gap = std::max(first_gap_min, 2 * std::max(record.rtt, context_.rtt.mean()))});
  look(list_.back());
}

/// Looks; once this node was refused itself, helpers look too.
void CrashChecks::look(Check& check) {
  check.gap = std::min(check.gap, look_interval);
  check.next_look = context_.now + std::exchange(check.gap, 2 * check.gap);
  if (!check.refused_here) {
    pings_.ping(check.slot, PingPurpose::probe);
    return;
  }
  check.next_look = context_.now + look_interval;
  check.latest_asked = pick_helpers(check.slot);
  for (const Slot helper : check.latest_asked) {
    check.asked.push_back(context_.table.at(helper).address);
    pings_.ask(helper, check.slot, 4 * look_interval);
  }
  if (!check.stream_refused) registrar_.stream_ping(check.slot, check_time / 2);
}

/// Members that keep a stream to the target can tell a firewall from a crash. If those are gone
/// too, the next on the ring take their place.
std::vector<Slot> CrashChecks::pick_helpers(Slot target) {
  const auto cannot_help = [this](Slot slot) {
    const Check* const check = find(slot);
    return context_.is_self(slot) || context_.table.at(slot).state != State::alive ||
           (check != nullptr && check->refused_here);
  };
  for (std::size_t places = NeighbourStreams::neighbours_max;; places *= 2) {
    std::vector<Slot> helpers = context_.around(target, places);
    std::erase_if(helpers, cannot_help);
    if (helpers.size() < refusals_needed && 2 * places < context_.others()) continue;
    if (places > NeighbourStreams::neighbours_max) {
      helpers.resize(std::min(helpers.size(), refusals_needed));
    }
    return helpers;
  }
}

void CrashChecks::on_stream_ended(Slot slot) {
  Check* const check = find(slot);
  if (check == nullptr) return look_at(slot);
  // A refusal did not count while this stream was open.
  if (!check->refused_here) look(*check);
}

void CrashChecks::on_refused(Slot slot) {
  look_at(slot);
  Check* check = find(slot);
  if (check == nullptr) return;
  if (!check->refused_here) {
    check->refused_here = true;
    look(*check);
    for (Check& other : list_) {
      const bool was_asked = std::erase(other.latest_asked, slot) > 0;
      if (was_asked && other.latest_asked.size() < refusals_needed) other.next_look = context_.now;
    }
  }
  judge(slot);
}

void CrashChecks::on_stream_refused(Slot slot) {
  look_at(slot);
  if (Check* check = find(slot)) check->stream_refused = true;
  judge(slot);
}

void CrashChecks::on_helper_refused(Slot slot, const Address& helper) {
  look_at(slot);
  Check* check = find(slot);
  if (check == nullptr || std::ranges::count(check->asked, helper) == 0) return;
  auto& helpers = check->helpers_refused;
  if (std::ranges::find(helpers, helper) == helpers.end()) helpers.push_back(helper);
  judge(slot);
}

/// How many members could bear witness: those that are not themselves found refused, for when a
/// whole rack goes the dead cannot testify against one another.
std::size_t CrashChecks::helpers_possible() const {
  const auto refused =
      static_cast<std::size_t>(std::ranges::count(list_, true, &Check::refused_here));
  const std::size_t others = context_.others();
  return others > refused ? others - refused : 0;
}

bool CrashChecks::is_proven(const Check& check) const {
  return check.refused_here && check.stream_refused &&
         check.helpers_refused.size() >= std::min(helpers_possible(), refusals_needed);
}

void CrashChecks::judge(Slot slot) {
  const Check* check = find(slot);
  if (check == nullptr || !context_.is_live_still(slot, check->life)) return;
  if (!is_proven(*check)) return;
  close(slot);
  registrar_.learn(own_finding(context_, slot, State::failed), Provenance::own);
}

void CrashChecks::close(Slot slot) {
  std::erase_if(list_, [&](const Check& check) { return check.slot == slot; });
}

std::vector<Slot> CrashChecks::on_deadline() {
  std::vector<Slot> undecided;
  for (Check& check : list_) {
    if (!context_.is_live_still(check.slot, check.life)) {
      check.ends = context_.now;
    } else if (check.ends <= context_.now) {
      undecided.push_back(check.slot);
    } else if (check.next_look <= context_.now) {
      look(check);
    }
  }
  std::erase_if(list_, [&](const Check& check) { return check.ends <= context_.now; });
  return undecided;
}

Instant CrashChecks::next_deadline() const {
  Instant earliest = never;
  for (const Check& check : list_) earliest = std::min({earliest, check.ends, check.next_look});
  return earliest;
}

}  // namespace rollcall::gossip
