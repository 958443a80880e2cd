// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// Promises that today's member breaks (docs/simulator.md, "Known faults"). Each test expects the
// objection. Once its fault is mended it fails, and is turned round.
#include <gmock/gmock.h>

#include "lab/sim/agreement/trial.hpp"

namespace rollcall::sim::agreement {
namespace {

using testing::HasSubstr;

class KnownFault : public testing::Test {
 protected:
  void SetUp() override {
    trial_.begin();
    ASSERT_TRUE(world_.run_until([this] { return trial_.missing().empty(); }, 20s));
    world_.run_for(15s);
    ASSERT_EQ(trial_.violations(), "");
  }
  /// The first member with that role in the log.
  [[nodiscard]] std::size_t with_role(std::string_view role, std::size_t from = 0) const {
    while (world_.log(from)->status().role != role) ++from;
    return from;
  }
  std::string after(Duration time) {
    world_.run_for(time);
    return trial_.violations();
  }

  Trial trial_{{.members = 5, .voter_replace_after = 30s}, {.clients = 0, .groups = 1}};
  WholeCluster& world_ = trial_.world();
};

/// No rule can win this one: the only other copy of the write is away.
TEST_F(KnownFault, ADiskThatGoesBackToACopyLosesAWrite) {
  const std::size_t leader = with_role("leader");
  const std::size_t forgetful = with_role("voter");
  const std::size_t absent = with_role("voter", forgetful + 1);
  const DataDirectory copy = world_.machine(forgetful).directory;
  world_.crash(absent);
  world_.run_for(3s);

  for (std::size_t member = 0; member < world_.size(); ++member) world_.crash(member);
  world_.restart(forgetful, copy);
  world_.restart(absent);

  EXPECT_THAT(after(10s), HasSubstr("log: ")) << "without " << world_.name(leader);
}

}  // namespace
}  // namespace rollcall::sim::agreement
