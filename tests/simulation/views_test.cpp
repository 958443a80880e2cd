// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// The courses of deploy/scenarios with whole members, and with the bounds on time that real
// processes cannot be held to.
#include <string>
#include <vector>

#include <gmock/gmock.h>

#include "log_script_test.hpp"
#include "simulation_test.hpp"

namespace rollcall::sim::agreement {
namespace {

class Views : public testing::TestWithParam<std::uint64_t> {
 protected:
  /// Five members, one after the other: view 5, and the first leads.
  void start_five(std::size_t voters, Duration replace_after = 60s) {
    script_.emplace(WholeOptions{
        .seed = GetParam(), .voters_wanted = voters, .voter_replace_after = replace_after});
    Members all;
    for (std::size_t member = 0; member < 5; ++member) {
      all.insert(script_->start({.begins_alone = member == 0}));
      ASSERT_TRUE(agree(all, member + 1, 1s)) << "with member " << member;
    }
    ASSERT_TRUE(script_->soon([&] { return script_->voters().size() == voters; }));
    world().run_for(5s);
    ASSERT_EQ(world().leader(), 0U);
  }

  WholeCluster& world() { return script_->world; }
  registry::View view_at(std::size_t member) {
    return world().log(member)->registry().cluster().view();
  }
  /// Within the limit, these members have one view of themselves, of that number if one is given.
  bool agree(const Members& members, std::optional<std::uint64_t> number, Duration limit) {
    const auto has_view = [&](std::size_t member) {
      const registry::View view = view_at(member);
      return view.number == number.value_or(view_at(*members.begin()).number) &&
             script_->members_of(view.members) == members;
    };
    return script_->soon([&] { return std::ranges::all_of(members, has_view); }, limit);
  }
  /// The same, and no other view follows.
  bool settle(const Members& members, std::uint64_t number, Duration limit) {
    if (!agree(members, number, limit)) return false;
    world().run_for(10s);
    return agree(members, number, 0s);
  }

  std::optional<LogScript> script_;
};

TEST_P(Views, HaveTheMembersInTheOrderOfTheirJoining) {
  ASSERT_NO_FATAL_FAILURE(start_five(3));

  const registry::View view = view_at(4);
  EXPECT_THAT(view.members, testing::ElementsAre(world().name(0), world().name(1), world().name(2),
                                                 world().name(3), world().name(4)));
  EXPECT_EQ(view.leader, world().name(0));
  EXPECT_EQ(view.cause, registry::Cause::joined);
}

TEST_P(Views, ACrashMakesOne) {
  ASSERT_NO_FATAL_FAILURE(start_five(3));

  world().crash(4);

  EXPECT_TRUE(settle({0, 1, 2, 3}, 6, 500ms));
  EXPECT_EQ(view_at(3).cause, registry::Cause::failed);
  EXPECT_EQ(view_at(3).leader, world().name(0));
}

TEST_P(Views, TwoCrashesAtOnceMakeOne) {
  ASSERT_NO_FATAL_FAILURE(start_five(3));

  world().crash(3);
  world().crash(4);

  EXPECT_TRUE(settle({0, 1, 2}, 6, 500ms));
  EXPECT_TRUE(script_->write(2, 1, 100ms));
}

TEST_P(Views, TheThirdLeadsWhenTheLeaderAndItsSuccessorCrash) {
  ASSERT_NO_FATAL_FAILURE(start_five(5));

  world().crash(0);
  world().crash(1);

  EXPECT_TRUE(settle({2, 3, 4}, 6, 3s));
  EXPECT_EQ(view_at(4).leader, world().name(2));
  EXPECT_TRUE(script_->write(4, 1, 100ms));
}

TEST_P(Views, TheLastOfFiveKeepsItsViewUntilAnotherIsBack) {
  ASSERT_NO_FATAL_FAILURE(start_five(3, 1s));
  Members running{0, 1, 2, 3, 4};
  for (const std::size_t member : {4U, 3U, 2U}) {
    world().crash(member);
    running.erase(member);
    ASSERT_TRUE(settle(running, 10 - member, 500ms)) << "without member " << member;
  }

  world().crash(1);
  world().run_for(30s);
  EXPECT_EQ(view_at(0).number, 8U);
  world().restart(1);

  // One view removes the life that crashed, and one adds the new life.
  EXPECT_TRUE(agree(running, 10, 5s));
}

TEST_P(Views, ARemovalThatReachedTwoOfFiveIsCommittedOnceByTheNextLeader) {
  ASSERT_NO_FATAL_FAILURE(start_five(5));
  const Life removed = world().life(4);
  for (const std::size_t other : {1U, 2U, 3U, 4U}) world().cut(other, 0);
  for (const std::size_t other : {1U, 4U}) world().cut(0, other);
  script_->checkers.on_removal("cluster", world().name(4));
  world().log(0)->remove({"cluster", world().name(4)}, 1s, [](const auto&) {});
  world().run_for(20ms);
  ASSERT_EQ(view_at(0).number, 5U);

  world().crash(0);
  world().mend_network();

  EXPECT_TRUE(agree({1, 2, 3, 4}, std::nullopt, 10s));
  const registry::ViewDelta* const removal = script_->checkers.view("cluster", 6);
  ASSERT_NE(removal, nullptr);
  EXPECT_EQ(removal->cause, registry::Cause::removed);
  EXPECT_THAT(removal->left,
              testing::ElementsAre(testing::Field(&registry::Departure::life, removed)));
  EXPECT_LT(removed, world().life(4));
}

TEST_P(Views, ThreeGoOnAndTwoOnlyReadWhileTheyAreParted) {
  ASSERT_NO_FATAL_FAILURE(start_five(5));

  world().partition({0, 1});

  EXPECT_TRUE(agree({2, 3, 4}, std::nullopt, 10s));
  EXPECT_TRUE(script_->write(3, 1, 100ms));
  EXPECT_FALSE(script_->write(0));
  EXPECT_EQ(view_at(0).number, 5U);
  EXPECT_EQ(view_at(1).number, 5U);

  world().mend_network();

  EXPECT_TRUE(agree({0, 1, 2, 3, 4}, std::nullopt, 10s));
  EXPECT_TRUE(script_->write(0, 1, 3s));
}

TEST_P(Views, AVoterThatWasDeafIsBackAlthoughAnotherHasRestarted) {
  ASSERT_NO_FATAL_FAILURE(start_five(5));
  world().world().set_loss(WholeCluster::host(3), {.in = 1});
  ASSERT_TRUE(agree({0, 1, 2, 4}, 6, 60s));
  world().run_for(25s);
  world().world().set_loss(WholeCluster::host(3), {});

  script_->leave(4);
  world().restart(4);

  EXPECT_TRUE(agree({0, 1, 2, 3, 4}, std::nullopt, 60s));
  EXPECT_TRUE(script_->gets_voters({0, 1, 2, 3, 4}));
  EXPECT_TRUE(script_->write(3, 1, 3s));
}

INSTANTIATE_TEST_SUITE_P(Seeds, Views, testing::ValuesIn(seeds(10)), seed_name);

}  // namespace
}  // namespace rollcall::sim::agreement
