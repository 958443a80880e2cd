// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <csignal>
#include <filesystem>
#include <fstream>
#include <string>

#include "daemon/machines.hpp"

namespace rollcall::test {

/// Machines whose agents have keys.
class SealedMachinesTest : public MachinesTest {
 protected:
  /// Only its owner can read it.
  std::string write_key_file(const std::string& name, const std::string& keys) {
    const std::filesystem::path file = directory() / name;
    std::ofstream(file) << keys;
    std::filesystem::permissions(file, std::filesystem::perms(0600));
    return file.string();
  }
  std::string new_key_file(const std::string& name = "key") {
    return write_key_file(name, rollcall({"keygen"}).out);
  }

  /// Each has a key file of its own, as machines have.
  Agents start_machines(std::size_t count, const std::string& keys) {
    const Agents machines = prepare_machines(count, {});
    for (AgentProcess* machine : machines) {
      machine->add_flags({"--key-file", write_key_file(machine->name() + ".key", keys)});
      machine->start();
    }
    EXPECT_TRUE(eventually([&] { return are_whole(machines); })) << state_of_all(machines);
    return machines;
  }
  [[nodiscard]] std::string keys_of(const AgentProcess& machine) const {
    return read_file((directory() / (machine.name() + ".key")).string());
  }

  void restart_one_by_one(const Agents& machines, const std::string& keys) {
    for (AgentProcess* machine : machines) {
      machine->signal(SIGTERM);
      EXPECT_EQ(machine->wait(), 0);
      write_key_file(machine->name() + ".key", keys);
      machine->start();
      ASSERT_TRUE(eventually([&] { return are_whole(machines); })) << state_of_all(machines);
    }
  }

  /// How often a member was taken for failed by another.
  static std::size_t failures(const Agents& machines) {
    std::size_t count = 0;
    for (const AgentProcess* machine : machines) {
      for (const AgentProcess* other : machines) {
        count += machine->count("member-failed", other->name());
      }
    }
    return count;
  }
};

}  // namespace rollcall::test
