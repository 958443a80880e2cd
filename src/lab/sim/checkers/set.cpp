// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "lab/sim/checkers/set.hpp"

#include "lab/sim/cluster.hpp"

namespace rollcall::sim {

CheckerSet::CheckerSet(World& world, const ClusterOptions& options)
    : world_(world),
      checks_all_(options.checks_order),
      troubles_(world),
      order_(world),
      accuracy_(checks_all_ ? AccuracyChecker(world, options.grace, &troubles_, &order_)
                            : AccuracyChecker(world, options.grace)),
      records_(world),
      completeness_(world, troubles_, options.endings),
      departures_(world, troubles_, options.grace),
      names_(world, troubles_),
      bounds_(world, troubles_),
      agreement_(world, troubles_, options.agreement),
      settings_(world, troubles_, options.settings),
      facts_(world, troubles_, options.facts) {
  world.observe([this](const Observation& observation) { on_event(observation); });
  if (!checks_all_) return;
  world.observe_datagrams([this](HostId, HostId to, Bytes) { before_datagram(to); });
}

void CheckerSet::on_event(const Observation& observation) {
  // Tables are not looked at in the middle of an input, where they are ahead of the events.
  if (checks_all_ && next_look_ <= world_.now()) look();
  accuracy_.on_event(observation);
  if (!checks_all_) return;
  order_.on_event(observation);
  departures_.on_event(observation);
  settings_.on_event(observation);
  const HostId host = observation.observer.host;
  const gossip::EventKind kind = observation.event.kind;
  const bool goes_out =
      observation.event.name == world_.name(host) &&
      (kind == gossip::EventKind::member_leave || kind == gossip::EventKind::name_conflict);
  // The next look may be after it has come in again.
  if (goes_out) records_.forget(host);
  names_.on_event(observation);
}

void CheckerSet::before_datagram(HostId to) {
  look_at(to);
  if (next_look_ > world_.now()) return;
  look_at_all();
  look();
}

void CheckerSet::look_at_all() {
  for (const HostId host : world_.hosts()) {
    if (world_.is_running(host)) look_at(host);
  }
}

void CheckerSet::look() {
  next_look_ = world_.now() + TroubleLog::look_interval;
  troubles_.look();
  names_.look();
  completeness_.look();
  bounds_.look();
  agreement_.look();
  settings_.look();
  facts_.look();
}

void CheckerSet::look_at(HostId host) {
  if (const auto changes = records_.look_at(host)) order_.compare_with_table(host, *changes);
}

/// At the end nothing is taken on trust, not even what members say has changed.
void CheckerSet::compare_all() {
  for (const HostId host : world_.hosts()) {
    if (!world_.is_running(host)) continue;
    look_at(host);
    records_.look_at_all_of(host);
    order_.compare_with_table(host);
  }
}

std::vector<const Checker*> CheckerSet::watching() const {
  if (!checks_all_) return {&accuracy_};
  std::vector<const Checker*> all = {&order_, &accuracy_, &records_,  &completeness_, &departures_,
                                     &names_, &bounds_,   &settings_, &facts_};
  if (agreement_.watches()) all.push_back(&agreement_);
  return all;
}

std::string CheckerSet::violations() {
  if (checks_all_) {
    compare_all();
    look();
  }
  std::string text;
  for (const Checker* const checker : watching()) text += checker->violations().text();
  return text;
}

Tallies CheckerSet::tallies() const {
  Tallies all;
  for (const Checker* const checker : watching()) {
    all[checker->violations().checker()] = checker->tally();
  }
  return all;
}

}  // namespace rollcall::sim
