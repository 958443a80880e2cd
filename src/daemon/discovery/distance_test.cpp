// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/discovery/distance.hpp"

#include <string>

#include <gmock/gmock.h>

#include "daemon/discovery/members_test.hpp"

namespace rollcall::discovery {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;

Member member(const char* name) {
  return {.name = name, .services = {{.id = "web", .name = "web", .port = 80}}};
}

/// "a" is this agent's.
MemberList members_apart() {
  MembersForTest members;
  Member self = member("a");
  self.coordinates = Coordinates{.at = {1, 0, 0}};
  members.set(self);
  Member measured = member("measured");
  measured.rtt = 30ms;
  measured.coordinates = Coordinates{.at = {11, 0, 0}};
  members.set(measured);
  Member estimated = member("estimated");
  estimated.coordinates = Coordinates{.at = {21, 0, 0}, .access = 1};
  members.set(estimated);
  members.set(member("unknown"));
  return members.list();
}

TEST(DistanceTest, IsMeasuredByThisAgentAndElseEstimated) {
  const MemberList members = members_apart();
  const auto between = [&](const char* one, const char* other) {
    return distance_between(members, *members.find(one), *members.find(other));
  };
  EXPECT_EQ(between("a", "measured")->rtt, 30ms);
  EXPECT_TRUE(between("measured", "a")->is_measured);
  EXPECT_EQ(between("measured", "estimated")->rtt, 11ms);
  EXPECT_FALSE(between("measured", "estimated")->is_measured);
  EXPECT_EQ(between("estimated", "estimated")->rtt, 0ms);
  EXPECT_FALSE(between("a", "unknown"));
}

TEST(DistanceTest, SortsFromAnyMember) {
  const MemberList members = members_apart();
  Catalog catalog(1);
  catalog.update(members);
  const auto sorted = [&](const char* from) {
    std::vector<Instance> instances = catalog.instances_of("web");
    sort_by_distance(instances, members, from);
    std::vector<std::string> names;
    names.reserve(instances.size());
    for (const Instance& one : instances) names.push_back(one.member->name);
    return names;
  };
  EXPECT_THAT(sorted("a"), ElementsAre("a", "estimated", "measured", "unknown"));
  EXPECT_THAT(sorted("measured"), ElementsAre("measured", "estimated", "a", "unknown"));
}

}  // namespace
}  // namespace rollcall::discovery
