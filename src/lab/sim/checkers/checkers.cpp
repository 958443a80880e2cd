// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "lab/sim/checkers/checkers.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "protocol/gossip/facts/topics.hpp"

namespace rollcall::sim {
namespace {

using gossip::EventKind;

bool is_about_a_life(EventKind kind) {
  return kind != EventKind::name_conflict && kind != EventKind::protocol_warning &&
         kind != EventKind::protocol_changed;
}

/// The services of such a member go later than it does, with an update.
bool has_left_for_restart(const World& world, const Observation& observation) {
  const auto host = observation.observer.host;
  if (index_of(host) >= world.host_count() || !world.is_running(host)) return false;
  const gossip::MemberTable& table = world.node(host).members();
  const auto slot = table.find(observation.event.life.id);
  return slot && wire::find_tag(table.at(*slot).tags, gossip::restart_tag);
}

}  // namespace

// --- EventOrderChecker -----------------------------------------------------------------------

void EventOrderChecker::on_event(const Observation& observation) {
  Observer& observer = observer_of(observation.observer);
  ++tally_.judged;
  check_sequence(observer, observation);
  const EventKind kind = observation.event.kind;
  const bool is_own = observation.event.name == world_.name(observation.observer.host);
  if (is_own && kind == EventKind::member_join) observer.is_out = false;
  // A member reports changes of its own tags and services even while it is outside the cluster.
  if (is_own && kind == EventKind::member_update) return;
  if (is_about_a_life(kind)) {
    Track& track = track_of(observer, observation.event.name);
    if (observation.event.life != track.life) begin_life(track, observation);
    if (kind == EventKind::member_reap) {
      reap(observer, track, observation);
    } else {
      check_stage(track, observation);
    }
  }
  if (is_own && (kind == EventKind::member_leave || kind == EventKind::name_conflict)) {
    observer.is_out = true;
    observer.roster = nullptr;
    observer.tracks.clear();
  }
}

EventOrderChecker::Observer& EventOrderChecker::observer_of(const ProcessId& id) {
  const auto [found, is_new] = observers_.try_emplace(id);
  found->second.host = id.host;
  if (is_new && world_.run(id.host) == id.run) {
    found->second.roster = world_.roster(id.host);
    found->second.is_compared = found->second.roster != nullptr;
  }
  return found->second;
}

EventOrderChecker::Track EventOrderChecker::known(const Observer& observer,
                                                  const std::string& name) const {
  const auto told = observer.tracks.find(name);
  if (told != observer.tracks.end()) return told->second;
  const bool is_others = observer.roster != nullptr && name != world_.name(observer.host);
  const auto slot = is_others ? observer.roster->find(name) : std::nullopt;
  if (!slot) return {};
  return {.life = observer.roster->at(*slot).life, .stage = Stage::alive, .ended = {}};
}

EventOrderChecker::Track& EventOrderChecker::track_of(Observer& observer, const std::string& name) {
  const auto found = observer.tracks.find(name);
  if (found != observer.tracks.end()) return found->second;
  return observer.tracks.emplace(name, known(observer, name)).first->second;
}

void EventOrderChecker::reap(const Observer& observer, Track& track,
                             const Observation& observation) {
  const bool is_over = track.stage == Stage::failed || track.stage == Stage::left;
  if (!is_over && !observer.is_out) object(observation, "forgotten before it was over");
  if (is_over) track.ended.insert(track.life);
  track.life = {};
  track.stage = Stage::unknown;
}

void EventOrderChecker::check_sequence(Observer& observer, const Observation& observation) {
  if (observation.index != observer.index + 1) object(observation, "an event is missing");
  if (observation.time < observer.time) object(observation, "time went backwards");
  observer.index = observation.index;
  observer.time = observation.time;
}

void EventOrderChecker::begin_life(Track& track, const Observation& observation) {
  const Life& life = observation.event.life;
  if (track.ended.contains(life)) object(observation, "a life that was over is back");
  if (life < track.life) {
    object(observation, "an earlier life follows a later one");
  }
  const bool was_known = track.stage != Stage::unknown;
  if (was_known) track.ended.insert(track.life);
  track.life = life;
  track.stage = Stage::unknown;
}

void EventOrderChecker::check_stage(Track& track, const Observation& observation) {
  const bool is_update = observation.event.kind == EventKind::member_update;
  if (is_update && track.stage == Stage::left && has_left_for_restart(world_, observation)) return;
  const auto next = next_stage(track.stage, observation.event.kind);
  if (!next) {
    object(observation, "not possible after what was said of this life before");
    return;
  }
  track.stage = *next;
}

bool EventOrderChecker::has_met(const ProcessId& observer, const gossip::Publish& event) const {
  const auto found = observers_.find(observer);
  return found != observers_.end() && known(found->second, event.name).life == event.life;
}

EventOrderChecker::Observer* EventOrderChecker::comparable(HostId host) {
  const ProcessId id{host, world_.run(host)};
  if (world_.roster(host) == nullptr && !observers_.contains(id)) return nullptr;
  Observer& observer = observer_of(id);
  const gossip::Phase phase = world_.node(host).phase();
  const bool takes_part = phase == gossip::Phase::joined || phase == gossip::Phase::alone;
  if (takes_part && !observer.is_out) return &observer;
  observer.is_compared = false;
  return nullptr;
}

void EventOrderChecker::compare_with_table(HostId host, const TableChanges& changes) {
  const Observer* const observer = comparable(host);
  if (observer == nullptr) return;
  if (changes.is_first || !observer->is_compared) return compare_with_table(host);
  const gossip::MemberTable& table = world_.node(host).members();
  for (const gossip::Slot slot : changes.slots) {
    if (table.is_used(slot)) compare(*observer, host, table.at(slot));
  }
  for (const std::string& name : changes.gone) check_listed(*observer, host, name);
}

void EventOrderChecker::compare_with_table(HostId host) {
  Observer* observer = comparable(host);
  if (observer == nullptr) return;
  compare_all(*observer, host);
  observer->is_compared = true;
}

void EventOrderChecker::compare_all(const Observer& observer, HostId host) {
  const gossip::MemberTable& table = world_.node(host).members();
  for (const gossip::Slot slot : table.slots()) compare(observer, host, table.at(slot));
  for (const auto& [name, track] : observer.tracks) check_listed(observer, host, name);
}

void EventOrderChecker::check_listed(const Observer& observer, HostId host,
                                     const std::string& name) {
  if (known(observer, name).stage == Stage::unknown) return;
  if (world_.node(host).members().find(name)) return;
  violations_.add(look_text(world_, host) + "no longer lists " + name + " and has not told");
}

void EventOrderChecker::compare(const Observer& observer, HostId host,
                                const gossip::Record& record) {
  static constexpr std::array stages = {Stage::alive, Stage::suspect, Stage::failed, Stage::left};
  if (record.name == world_.name(host)) return;
  const Track track = known(observer, record.name);
  if (track.stage == Stage::unknown && gossip::is_final(record.state)) return;
  const bool is_told = track.stage == stages[static_cast<std::size_t>(record.state)];
  if (is_told && track.life == record.life) return;
  violations_.add(look_text(world_, host) + "lists " + record_text(record) +
                  ", which is not what it has told");
}

std::optional<EventOrderChecker::Stage> EventOrderChecker::next_stage(Stage stage, EventKind kind) {
  const bool is_live = stage == Stage::alive || stage == Stage::suspect;
  switch (kind) {
    case EventKind::member_join:
      if (stage == Stage::unknown) return Stage::alive;
      break;
    case EventKind::member_alive:
      if (stage == Stage::suspect) return Stage::alive;
      break;
    case EventKind::member_suspect:
      if (stage == Stage::alive) return Stage::suspect;
      break;
    case EventKind::member_failed:
      if (is_live || stage == Stage::unknown) return Stage::failed;
      break;
    case EventKind::member_leave:
      if (stage != Stage::left) return Stage::left;
      break;
    case EventKind::member_update:
      if (is_live) return stage;
      break;
    case EventKind::member_reap:
    case EventKind::name_conflict:
    case EventKind::protocol_warning:
    case EventKind::protocol_changed:
    case EventKind::view:
    case EventKind::leader_changed:
    case EventKind::user_event:
      break;
  }
  return std::nullopt;
}

void EventOrderChecker::object(const Observation& observation, const std::string& why) {
  violations_.add(observer_text(observation) + ": " + why);
}

// --- VerdictLog ------------------------------------------------------------------------------

void VerdictLog::on_event(const Observation& observation) {
  ++counts_[observation.event.kind];
  if (observation.event.kind != EventKind::member_failed) return;
  verdicts_[observation.event.life.id].emplace(observation.observer, observation.time);
}

std::size_t VerdictLog::count(EventKind kind) const {
  const auto found = counts_.find(kind);
  return found == counts_.end() ? 0 : found->second;
}

std::optional<Instant> VerdictLog::first_verdict(const LifeId& life) const {
  const auto found = verdicts_.find(life);
  if (found == verdicts_.end()) return std::nullopt;
  Instant first = never;
  for (const auto& [observer, time] : found->second) first = std::min(first, time);
  return first;
}

std::optional<Instant> VerdictLog::last_verdict(const LifeId& life) const {
  const auto found = verdicts_.find(life);
  if (found == verdicts_.end()) return std::nullopt;
  Instant last{};
  for (const auto& [observer, time] : found->second) last = std::max(last, time);
  return last;
}

std::size_t VerdictLog::verdict_count(const LifeId& life) const {
  const auto found = verdicts_.find(life);
  return found == verdicts_.end() ? 0 : found->second.size();
}

// --- Convergence -----------------------------------------------------------------------------

bool knows_end_of(const gossip::Node& observer, const LifeId& life) {
  const auto slot = observer.members().find(life);
  return !slot || gossip::is_final(observer.members().at(*slot).state);
}

namespace {

std::string lists_text(const World& world, HostId observer) {
  return world.name(observer) + " (" + std::string(gossip::to_text(world.node(observer).phase())) +
         ") lists ";
}

/// What the observer has wrong of what one member says of itself; null if nothing.
const char* error_in_facts(const gossip::Node& observer, gossip::Slot seen,
                           const gossip::Node& subject) {
  const gossip::FactTable& truth = subject.members().facts();
  const gossip::Slot self = *subject.members().find(subject.life().id);
  const gossip::FactTable& known = observer.members().facts();
  if (known.of(seen).size() != truth.of(self).size()) return "without all facts";
  for (const gossip::FactList& facts : truth.of(self)) {
    const gossip::FactList* const list = known.find(seen, facts.topic());
    if (list == nullptr || list->upto() != facts.upto()) return "with facts of another version";
    if (list->map() != facts.map()) return "with other facts of the same version";
  }
  return nullptr;
}

/// What the observer has wrong about one running member; null if nothing.
const char* error_about(const gossip::Node& observer, const gossip::Node& subject) {
  const gossip::MemberTable& table = observer.members();
  const gossip::Record& truth = subject.members().at(*subject.members().find(subject.life().id));
  const auto slot = table.find(truth.life.id);
  if (!slot) return "not at all, or with another life";
  const gossip::Record& seen = table.at(*slot);
  if (seen.state != gossip::State::alive) return "as not alive";
  if (seen.incarnation != truth.incarnation) return "with another incarnation";
  if (seen.address != truth.address) return "at another address";
  if (seen.tags != truth.tags) return "with other tags";
  return error_in_facts(observer, *slot, subject);
}

/// What is seen at a glance: a wrong number of members, another digest than the first one's, or a
/// suspect, whom digests do not tell from the others.
std::string gap_at_a_glance(const World& world, const std::vector<HostId>& running) {
  const gossip::MemberTable& first = world.node(running.front()).members();
  for (const HostId observer : running) {
    const gossip::MemberTable& table = world.node(observer).members();
    if (table.live_count() != running.size()) {
      return lists_text(world, observer) + std::to_string(table.live_count()) +
             " live members, but " + std::to_string(running.size()) + " run";
    }
    if (table.digest() != first.digest()) {
      return world.name(observer) + " and " + world.name(running.front()) +
             " have different digests";
    }
    for (const gossip::Slot slot : table.live()) {
      const gossip::Record& record = table.at(slot);
      if (record.state != gossip::State::alive) {
        return lists_text(world, observer) + record.name + " suspect";
      }
    }
  }
  return {};
}

}  // namespace

std::string convergence_gap(const World& world, const std::vector<HostId>& group) {
  std::vector<HostId> running;
  std::ranges::copy_if(group, std::back_inserter(running),
                       [&](HostId host) { return world.is_running(host); });
  if (running.empty()) return {};
  for (const HostId observer : running) {
    for (const HostId subject : running) {
      const char* error = error_about(world.node(observer), world.node(subject));
      if (error != nullptr) return lists_text(world, observer) + world.name(subject) + " " + error;
    }
  }
  return gap_at_a_glance(world, running);
}

std::string convergence_gap(const World& world) {
  return convergence_gap(world, world.hosts());
}

bool may_have_converged(const World& world) {
  const std::vector<HostId> running = world.running_hosts();
  return running.empty() || gap_at_a_glance(world, running).empty();
}

}  // namespace rollcall::sim
