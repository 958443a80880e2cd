// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <filesystem>

#include "daemon/agreement_cluster.hpp"
#include "embedded/runtime/storage/database.hpp"

/// The data directories of 0.1.0, kept as SQL, are taken over whole: `three` is a cluster of three
/// voters that lost power, and `shrunk` the same after two of them were stopped.
/// tests/daemon/released_data_test.py covers the later releases.
namespace rollcall::test {
namespace {

class UpgradeTest : public AgreementTest {
 protected:
  /// n1, n2 and n3 with what the three of that cluster had on their disks, started.
  Agents start_with_data_of(const std::string& cluster) {
    Agents machines;
    for (const char* name : {"n1", "n2", "n3"}) {
      AgentProcess& machine = prepare({.name = name, .flags = {"--cluster", "upgrade"}});
      const std::filesystem::path kept =
          std::filesystem::path(ROLLCALL_SOURCE_DIR) / "tests/data" / cluster / name;
      std::filesystem::create_directories(machine.data_directory());
      for (const std::string file : {"raft", "rollcall"}) {
        auto database = runtime::Database::open(machine.data_directory() / (file + ".db"));
        EXPECT_TRUE(database && database->run(read_file(kept / (file + ".sql")).c_str())) << name;
      }
      machines.push_back(&machine);
    }
    for (AgentProcess* machine : machines) {
      for (const AgentProcess* seed : machines) machine->add_flags({"--join", seed->bind()});
      machine->start();
    }
    return machines;
  }

  void expect_whole(const Agents& machines) {
    ASSERT_TRUE(eventually([&] {
      return std::ranges::all_of(machines, [](const AgentProcess* machine) {
        return machine->status_of("/readyz") == 200 && voters(*machine) == 3;
      });
    })) << agreement(*machines.front()).dump();
    const Json jobs = group(*machines[2], "jobs", "linearizable");
    EXPECT_EQ(ids(jobs), (std::vector<std::string>{"first", "second"}));
    EXPECT_EQ(jobs["view"], 4) << "one had joined and left";
    EXPECT_EQ(join(*machines[1], "jobs", "third").body["view"], 5) << "no token is given twice";
  }
};

TEST_F(UpgradeTest, AClusterOfVersion01GoesOn) {
  expect_whole(start_with_data_of("8679e88/three"));
}

/// That version dropped voters that were stopped.
TEST_F(UpgradeTest, AClusterThatHadShrunkToOneVoterHasThreeAgain) {
  expect_whole(start_with_data_of("8679e88/shrunk"));
}

}  // namespace
}  // namespace rollcall::test
