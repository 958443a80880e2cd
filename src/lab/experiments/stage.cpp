// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "lab/experiments/stage.hpp"

#include <algorithm>
#include <string>

#include "base/check.hpp"
#include "base/samples.hpp"

namespace rollcall::lab {

using sim::HostId;

HostId add_member(sim::World& world, gossip::Config config) {
  config.name = sample::host_name(world.host_count());
  return world.add_host(std::move(config));
}

Stage::Stage(const StageOptions& options)
    : world_({.seed = options.seed, .link = options.link}),
      prng_(hash_combine(options.seed, options.members)) {
  for (std::size_t i = 0; i < options.members; ++i) {
    const HostId host = add_member(world_, options.config);
    hosts_.emplace(world_.name(host), host);
  }
  world_.start_formed();
}

void Stage::rest(Duration around) {
  world_.run_for(prng_.between(around, around + around / 2));
}

std::vector<HostId> Stage::draw_hosts(std::size_t count) {
  std::vector<HostId> running = world_.running_hosts();
  ROLLCALL_CHECK(count <= running.size());
  prng_.shuffle(std::span(running));
  running.resize(count);
  return running;
}

Totals Stage::totals() const {
  Totals totals;
  for (const HostId host : world_.hosts()) {
    if (!world_.is_running(host)) continue;
    const gossip::Counters& counters = world_.node(host).counters();
    totals.datagrams += counters.datagrams_sent;
    totals.bytes += counters.bytes_sent;
    totals.probes += counters.probes;
    totals.probes_failed += counters.probes_failed;
  }
  return totals;
}

EndWatch::EndWatch(sim::World& world) {
  world.observe([this](const sim::Observation& observation) { on_event(observation); });
}

void EndWatch::on_event(const sim::Observation& observation) {
  const gossip::EventKind kind = observation.event.kind;
  const bool is_end = kind == gossip::EventKind::member_failed;
  if (!is_end && kind != gossip::EventKind::member_suspect) return;
  const auto found = ends_.find(observation.event.life.id);
  if (found == ends_.end()) return;
  End& end = found->second;
  if (!is_end) {
    if (!end.suspected) end.suspected = observation.time;
    return;
  }
  if (!end.first) end.first = observation.time;
  end.last = observation.time;
  ++end.told;
}

void EndWatch::await(sim::World& world, const std::vector<LifeId>& lives, Duration limit,
                     LossTimes& times) const {
  const std::size_t survivors = world.running_hosts().size();
  const auto is_known = [&](const LifeId& life) { return end(life).told >= survivors; };
  static_cast<void>(
      world.run_until([&] { return std::ranges::all_of(lives, is_known); }, limit, 50ms));
  for (const LifeId& life : lives) {
    if (!is_known(life)) {
      ++times.missed;
      continue;
    }
    times.first.push_back(to_seconds(*end(life).first - end(life).since));
    times.all.push_back(to_seconds(end(life).last - end(life).since));
  }
}

MistakeWatch::MistakeWatch(sim::World& world, Lives lives) {
  world.observe([this, &world, lives](const sim::Observation& observation) {
    const gossip::Publish& event = observation.event;
    if (lives == Lives::running && !world.host_of(event.life.id)) return;
    if (event.kind == gossip::EventKind::member_failed) failed_.insert(event.life.id);
    if (event.kind == gossip::EventKind::member_suspect) {
      suspected_.emplace(event.life.id, event.incarnation);
    }
  });
}

}  // namespace rollcall::lab
