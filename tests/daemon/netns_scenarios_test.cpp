// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <gmock/gmock.h>

#include "daemon/netns_cluster.hpp"

/// What happens to members, each on a host of its own, and what the others make of it.
namespace rollcall::test {
namespace {

using testing::HasSubstr;

class NetnsScenarioSoloTest : public NetnsTest {
 protected:
  const launcher::Names five{node1, node2, node3, node4, node5};

  /// What a node lists a member as; empty if it does not.
  static std::string state_of(const NetnsCluster& cluster, const std::string& observer,
                              const std::string& member) {
    const RunResult told = cluster.run({"exec", observer}, {"rollcall", "members", "--json"});
    const Json list = Json::parse(told.out, nullptr, false);
    if (!list.is_object()) return "";
    for (const Json& one : list["members"]) {
      if (one["name"] == member) return one["state"];
    }
    return "";
  }
  static bool all_list(const NetnsCluster& cluster, const launcher::Names& observers,
                       const std::string& member, const std::string& state) {
    return std::ranges::all_of(observers, [&](const std::string& observer) {
      return state_of(cluster, observer, member) == state;
    });
  }
};

TEST_F(NetnsScenarioSoloTest, MembersJoinLeaveCrashComeBackAndBecomeMore) {
  const launcher::Names three{node1, node2, node3};
  const NetnsCluster cluster(place());
  const RunResult up = cluster.up(5);
  ASSERT_EQ(up.status, 0) << up.err << up.out;
  ASSERT_TRUE(cluster.list_alive(five, five));

  ASSERT_EQ(cluster.run({"kill", node5, "--signal", "TERM"}).status, 0);
  EXPECT_TRUE(eventually([&] { return all_list(cluster, three, node5, "left"); }));
  ASSERT_EQ(cluster.run({"kill", node4}).status, 0);
  EXPECT_TRUE(eventually([&] { return all_list(cluster, three, node4, "failed"); }));
  EXPECT_TRUE(all_list(cluster, three, node5, "left"));
  for (const std::string& observer : three) {
    EXPECT_EQ(cluster.count(observer, "member-leave"), 1U) << observer;
    EXPECT_EQ(cluster.count(observer, "member-failed"), 1U) << observer;
  }

  const RunResult restarted = cluster.run({"start", node4, node5});
  EXPECT_EQ(restarted.status, 0) << restarted.err;
  EXPECT_TRUE(eventually([&] { return cluster.list_alive(five, five); }));

  const RunResult grown = cluster.up(6);
  EXPECT_EQ(grown.status, 0) << grown.err;
  EXPECT_THAT(grown.out, HasSubstr("6 agents list 6 members alive"));
  EXPECT_TRUE(cluster.list_alive(all, all));
  for (const std::string& observer : three) {
    EXPECT_EQ(cluster.count(observer, "member-failed"), 1U) << observer;
  }
}

}  // namespace
}  // namespace rollcall::test
