// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <filesystem>
#include <set>
#include <string>
#include <vector>

#include "daemon/agreement_cluster.hpp"

namespace rollcall::test {

/// Machines that are started, restarted and given new disks by hand.
class MachinesTest : public AgreementTest {
 protected:
  /// Agents that are not started: each is given these flags, and all addresses to join.
  Agents prepare_machines(std::size_t count, const std::vector<std::string>& flags,
                          AgentSetup::Data data = AgentSetup::Data::kept) {
    Agents machines;
    for (std::size_t i = 1; i <= count; ++i) {
      machines.push_back(&prepare({.name = host_name(i), .flags = flags, .data = data}));
    }
    for (AgentProcess* machine : machines) {
      for (const AgentProcess* seed : machines) machine->add_flags({"--join", seed->bind()});
    }
    return machines;
  }

  /// All follow one log with so many voters, and say that they are ready.
  static bool are_whole(const Agents& machines, std::size_t wanted_voters = 3) {
    std::set<std::string> logs;
    for (const AgentProcess* machine : machines) {
      const Json now = agreement(*machine);
      logs.insert(now.value("log", ""));
      if (now.value("voters", Json::array()).size() != wanted_voters) return false;
      if (machine->status_of("/readyz") != 200) return false;
    }
    return logs.size() == 1 && !logs.contains("");
  }
  static std::string state_of_all(const Agents& machines) {
    std::string text;
    for (const AgentProcess* machine : machines) text += agreement(*machine).dump() + "\n";
    return text;
  }

  void replace_disk(AgentProcess& machine) {
    std::filesystem::remove_all(machine.data_directory());
  }
};

}  // namespace rollcall::test
