// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// Which member leads the cluster.
#include <gmock/gmock.h>

#include "log_script_test.hpp"

namespace rollcall::sim::agreement {
namespace {

/// 0, 3 and 4 are servers; the workers 1 and 2 have joined before the last two.
class ClusterLeaderChoice : public testing::Test, protected LogScript {
 protected:
  void SetUp() override {
    for (std::size_t member = 0; member < 5; ++member) {
      start({.begins_alone = member == 0, .never_votes = member == 1 || member == 2});
      world.run_for(3s);
    }
    ASSERT_TRUE(gets_voters({0, 3, 4}));
  }

  [[nodiscard]] Members leaders_so_far() const {
    Members leaders;
    for (const registry::View& view : world.log(1)->registry().views_since("cluster", 0, 100)) {
      EXPECT_EQ(view.leader, view.members.front()) << "view " << view.number;
      leaders.insert(world.find(view.leader).value());
    }
    return leaders;
  }
};

TEST_F(ClusterLeaderChoice, NoViewIsLedByAWorkerWhileTheServersRestart) {
  for (const Duration away : {0s, 4s}) {
    for (const std::size_t server : {0U, 3U, 4U}) {
      world.crash(server);
      world.run_for(away);
      world.start(server);
      world.run_for(10s);
    }
  }
  EXPECT_EQ(leaders_so_far(), (Members{0, 3, 4}));
}

TEST_F(ClusterLeaderChoice, NorWhenAnOperatorRemovesTheLeader) {
  world.log(2)->remove({"cluster", world.name(0)}, 2s, [](const auto&) {});
  world.run_for(5s);
  EXPECT_EQ(leaders_so_far(), (Members{0, 3}));
}

}  // namespace
}  // namespace rollcall::sim::agreement
