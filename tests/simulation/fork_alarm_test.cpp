// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// Disks go back to a copy, so that the log forks. No checkers watch, since they would all object.
#include <gmock/gmock.h>

#include "lab/sim/agreement/whole_cluster.hpp"

namespace rollcall::sim::agreement {
namespace {

/// The parameter is the member that keeps the first history: a voter, or one without a vote.
class ForkedLog : public testing::TestWithParam<std::size_t> {
 protected:
  static constexpr std::size_t size = 4;

  void SetUp() override {
    for (std::size_t member = 0; member < size; ++member) {
      world_.start(world_.add({.begins_alone = member == 0, .never_votes = member == 3}));
    }
    world_.run_for(5s);
    std::map<std::size_t, DataDirectory> copies;
    for (std::size_t member = 0; member < size; ++member) {
      if (member != GetParam()) copies.emplace(member, world_.machine(member).directory);
    }
    ASSERT_TRUE(writes(1));
    world_.partition({GetParam()});
    for (const auto& [member, copy] : copies) world_.crash(member);
    for (const auto& [member, copy] : copies) world_.restart(member, copy);
    world_.run_for(5s);
    ASSERT_TRUE(writes(1));
    world_.mend_network();
    world_.run_for(15s);
  }
  bool writes(std::size_t member) {
    registry::MemberSpec spec;
    spec.id = "writer";
    is_written_ = false;
    world_.log(member)->join({.group = "jobs", .member = spec}, 1s,
                             [this](const auto& result) { is_written_ = result.has_value(); });
    world_.run_for(2s);
    return is_written_;
  }

  bool is_written_ = false;
  struct : Observer {
  } nobody_;
  WholeCluster world_{{.members = 0, .voter_replace_after = 1h}, nobody_};
};

TEST_P(ForkedLog, HaltsAllMembersUntilOneHistoryIsGivenUp) {
  for (std::size_t member = 0; member < size; ++member) {
    EXPECT_THAT(world_.why_not_ready(member), testing::HasSubstr("has forked")) << member;
    EXPECT_THAT(world_.log(member)->warnings(),
                testing::Contains(testing::HasSubstr("has forked")));
    EXPECT_FALSE(consensus::may_name_leader(world_.log(member)->status().stale_for));
    EXPECT_FALSE(writes(member));
  }

  // Any three of them remember.
  for (std::size_t absent = 0; absent < size; ++absent) {
    for (std::size_t member = 0; member < size; ++member) world_.crash(member);
    for (std::size_t member = 0; member < size; ++member) {
      if (member != absent) world_.start(member);
    }
    world_.run_for(5s);
    EXPECT_FALSE(writes((absent + 1) % size)) << absent;
  }
  for (std::size_t member = 0; member < size; ++member) world_.restart(member);
  world_.run_for(10s);
  for (std::size_t member = 0; member < size; ++member) EXPECT_FALSE(writes(member)) << member;

  // The manual's repair.
  for (std::size_t member = 0; member < size; ++member) world_.crash(member);
  world_.recover(1, *world_.disk(1));
  for (const std::size_t member : {0U, 2U, 3U}) world_.restart(member, Directory::log_lost);
  world_.run_for(20s);

  for (std::size_t member = 0; member < size; ++member) EXPECT_TRUE(writes(member)) << member;
}

INSTANTIATE_TEST_SUITE_P(Keeper, ForkedLog, testing::Values(0, 3));

}  // namespace
}  // namespace rollcall::sim::agreement
