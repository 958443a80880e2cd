// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <array>
#include <string>

#include "consensus/replica/replica_world_test.hpp"

namespace rollcall::consensus {
namespace {

/// Everything at once and by chance; the world's checkers object at once. Afterwards all is healed,
/// and everybody must come to have every command that was ever committed.
class ReplicaSoak : public testing::TestWithParam<std::uint64_t> {
 protected:
  ReplicaWorld world_{GetParam()};

  void begin() {
    const bool together = world_.prng().chance(0.5);
    const std::array<std::string, 3> zones = {"", "x", "y"};
    for (std::size_t i = 0; i < 7; ++i) {
      const std::string name = host_lettered(i);
      names_.push_back(name);
      world_.add(name, {.data = i < 5,
                        .introducer = i == 0 && !together,
                        .expect = static_cast<std::uint16_t>(together && i < 5 ? 3 : 0),
                        .zone = zones[world_.prng().below(3)]});
    }
    ASSERT_TRUE(world_.run_until([&] { return world_.converged(); })) << world_.text();
  }
  std::string any() { return names_[world_.prng().below(names_.size())]; }
  std::size_t down() {
    std::size_t count = 0;
    for (auto& [name, host] : world_.hosts()) count += host.replica ? 0 : 1;
    return count;
  }
  void disturb() {
    const std::string name = any();
    auto& host = world_.host(name);
    switch (world_.prng().below(10)) {
      case 0:
        if (down() < 2) world_.crash(name);
        break;
      case 1:
      case 2:
        if (!host.replica) world_.start(name);
        break;
      case 3:
        world_.partition({name, any()});
        break;
      case 4:
        world_.heal();
        break;
      case 5:
        host.disk.full = !host.disk.full && host.replica.has_value();
        break;
      case 6:
        world_.loss = world_.prng().chance(0.5) ? 0 : 0.05;
        break;
      case 7:
        if (down() < 2 && host.replica) world_.leave(name, 1s);
        break;
      case 8:
        lose_disk(name);
        break;
      default:
        break;
    }
  }
  /// Once, and when the other two voters have everything: what more disks than that lose is lost.
  void lose_disk(const std::string& name) {
    const auto voters = world_.voters();
    if (lost_ || voters.size() != 3 || !voters.contains(name) || !world_.converged()) return;
    lost_ = true;
    world_.crash(name);
    world_.lose_disk(name);
  }
  void use() {
    for (int i = 0; i < 4; ++i) {
      const std::string name = any();
      if (!world_.host(name).replica) continue;
      world_.propose(name);
      if (world_.prng().chance(0.3)) world_.read(name);
    }
  }
  void recover() {
    world_.heal();
    world_.loss = 0;
    for (const std::string& name : names_) {
      world_.host(name).disk.full = false;
      if (!world_.host(name).replica) world_.start(name);
    }
  }

  std::vector<std::string> names_;
  bool lost_ = false;
};

TEST_P(ReplicaSoak, NothingCommittedIsLostAndEverybodyAgrees) {
  ASSERT_NO_FATAL_FAILURE(begin());
  for (int round = 0; round < 150; ++round) {
    disturb();
    use();
    world_.run_for(world_.prng().between(1ms, 400ms));
    if (HasFailure()) FAIL() << world_.text();
  }
  recover();
  ASSERT_TRUE(world_.run_until([&] { return world_.converged(); }, 60s)) << world_.text();
  EXPECT_TRUE(world_.commit_from("a"_host));
  EXPECT_TRUE(world_.commit_from("g"_host));
  EXPECT_TRUE(world_.run_until([&] { return world_.voters().size() == 3; }, 60s)) << world_.text();
}

INSTANTIATE_TEST_SUITE_P(Seeds, ReplicaSoak, testing::Range<std::uint64_t>(1, 61));

}  // namespace
}  // namespace rollcall::consensus
