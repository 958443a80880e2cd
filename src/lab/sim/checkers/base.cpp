// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "lab/sim/checkers/base.hpp"

#include <utility>

#include "lab/sim/message_text.hpp"

namespace rollcall::sim {

std::optional<HostId> Checker::running(const std::string& name) const {
  for (const HostId host : world_.hosts()) {
    if (world_.is_running(host) && world_.name(host) == name) return host;
  }
  return std::nullopt;
}

std::string observer_text(const Observation& observation) {
  return moment_text(observation.time) + " host " +
         std::to_string(index_of(observation.observer.host)) + " run " +
         std::to_string(observation.observer.run) + ": " + event_text(observation.event);
}

std::string look_text(const World& world, HostId host) {
  return moment_text(world.now()) + " " + world.name(host) + " (" +
         std::string(gossip::to_text(world.node(host).phase())) + ") ";
}

std::string record_text(const gossip::Record& record) {
  return record.name + "/" + std::to_string(record.life.boot) + " " +
         std::string(wire::to_text(record.state)) + " i" + std::to_string(record.incarnation);
}

bool has_gone_out(const gossip::Node& node) {
  const gossip::Phase phase = node.phase();
  return phase == gossip::Phase::left || phase == gossip::Phase::conflict;
}

void Violations::add(std::string text) {
  if (++count_ > violations_max) return;
  kept_.push_back(checker_ + ": " + std::move(text));
}

std::string Violations::text() const {
  std::string all;
  for (const std::string& line : kept_) all += line + "\n";
  if (count_ > kept_.size()) {
    all += checker_ + ": and " + std::to_string(count_ - kept_.size()) + " more\n";
  }
  return all;
}

}  // namespace rollcall::sim
