// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// A member of an earlier release is the same code here. It announces that release,
// and refuses nobody.
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/version.hpp"
#include "log_script_test.hpp"
#include "protocol/wire/versions.hpp"
#include "simulation_test.hpp"

namespace rollcall::sim::agreement {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr const char* too_old = "1-3 0.3.0";
constexpr const char* previous = "1-3 0.4.0";
// NOLINTNEXTLINE(bugprone-throwing-static-initialization): that would only fail the tests
const std::string current = "3-3 " + std::string(version());

class OutdatedMember : public testing::TestWithParam<std::uint64_t> {
 protected:
  void set_release(std::size_t member, const std::string& versions) {
    gossip::Config config = world_.world().config(WholeCluster::host(member));
    config.tags[std::string(wire::version_tag)] = versions;
    if (versions.empty()) config.tags.erase(std::string(wire::version_tag));
    world_.world().set_config(WholeCluster::host(member), config);
  }
  std::size_t start(const std::string& versions, const MachineOptions& options = {}) {
    const std::size_t member = world_.add(options);
    set_release(member, versions);
    world_.start(member);
    return member;
  }
  void start_three(const std::string& versions) {
    for (int i = 0; i < 3; ++i) start(versions, {.begins_alone = i == 0});
    ASSERT_TRUE(script_.gets_voters({0, 1, 2}) && script_.write(0));
  }
  void install(std::size_t member, const std::string& versions) {
    world_.crash(member);
    set_release(member, versions);
    world_.start(member);
  }
  bool lists(std::size_t member, std::size_t other) {
    const gossip::MemberTable& table = world_.local(member).node().members();
    const auto slot = table.find(world_.name(other));
    return slot && gossip::is_live(table.at(*slot).state);
  }

  LogScript script_{{.seed = GetParam(), .voter_replace_after = 10min}};
  WholeCluster& world_ = script_.world;
};

TEST_P(OutdatedMember, IsRefusedByNameAndAdmittedOnceItIsUpgraded) {
  start_three(current);

  const std::size_t old = start(too_old);
  world_.run_for(2min);

  EXPECT_FALSE(lists(0, old));
  EXPECT_THAT(script_.status(0).outdated_absent, ElementsAre(world_.name(old)));
  EXPECT_THAT(script_.warnings, HasSubstr("refused a member: " + world_.name(old) + " at "));
  const auto& attempts = world_.local(old).node().join_trouble().attempts;
  ASSERT_FALSE(attempts.empty());
  EXPECT_THAT(attempts.front().outcome, HasSubstr("runs rollcall 0.3.0"));
  EXPECT_THAT(attempts.front().outcome, HasSubstr("upgrade it to that version"));
  EXPECT_TRUE(script_.is_ready(0)) << "a stray member stops no rollout";

  install(old, current);

  EXPECT_TRUE(script_.write(old));
  EXPECT_TRUE(script_.soon([&] { return script_.status(0).outdated_absent.empty(); }, 2s));
}

TEST_P(OutdatedMember, ThatNamesNoReleaseIsRefusedAndForgottenWhenItStops) {
  start_three(current);
  const std::size_t old = start("");
  world_.run_for(10s);
  EXPECT_FALSE(lists(0, old));
  EXPECT_THAT(script_.warnings, HasSubstr("runs rollcall before 0.4.0"));

  world_.crash(old);
  world_.run_for(61s);

  EXPECT_THAT(script_.status(0).outdated_absent, IsEmpty());
}

TEST_P(OutdatedMember, KeepsAVoterThatSkippedAReleaseOutOfTheLogUntilItGoesBack) {
  start_three(too_old);
  const std::size_t leader = world_.leader().value();
  const std::size_t early = (leader + 1) % 3;

  install(early, current);
  world_.run_for(3min);
  const std::uint64_t applied = script_.status(early).applied;

  ASSERT_TRUE(script_.write(leader)) << "the others go on";
  world_.run_for(1s);
  EXPECT_EQ(script_.status(early).applied, applied);
  EXPECT_THAT(world_.why_not_ready(early), HasSubstr("too old"));
  EXPECT_EQ(script_.status(early).outdated_absent.size(), 2U);
  EXPECT_THAT(script_.warnings, HasSubstr("install 0.4.0 here"));
  EXPECT_THAT(to_text(script_.status(early).trouble),
              testing::AllOf(HasSubstr("too old"), testing::Not(HasSubstr("recover"))));

  install(early, too_old);
  EXPECT_TRUE(script_.write(early));
}

TEST_P(OutdatedMember, StaysRefusedWhenItIsTheLastOfTheVoters) {
  start_three(too_old);
  install(0, current);
  install(1, current);
  ASSERT_TRUE(script_.write(0, 1, 30s));

  for (int minute = 0; minute < 5; ++minute) {
    EXPECT_FALSE(script_.write(2, 1, 1min)) << "minute " << minute;
    EXPECT_THAT(script_.status(0).outdated_absent, ElementsAre(world_.name(2)));
  }

  install(2, current);
  EXPECT_TRUE(script_.write(2));
}

TEST_P(OutdatedMember, KeepsAnIntroducerWithAnEmptyDiskFromFoundingASecondCluster) {
  start_three(too_old);

  const std::size_t fresh = start(current, {.begins_alone = true});
  world_.run_for(5min);

  EXPECT_TRUE(script_.status(fresh).log.is_nobody());
}

TEST_P(OutdatedMember, ThatThePreviousReleaseListsHidesNoServiceOfTheOthers) {
  start_three(previous);
  const std::size_t old = start(too_old);
  world_.run_for(1min);
  ASSERT_TRUE(lists(1, old));

  install(0, current);

  EXPECT_TRUE(script_.soon([&] { return world_.answers_lookups(0); }, 15s));
  world_.run_for(5min);
  EXPECT_THAT(script_.status(0).outdated_absent, ElementsAre(world_.name(old)));
  EXPECT_EQ(script_.warnings.find("refused a member"), script_.warnings.rfind("refused a member"));
}

TEST_P(OutdatedMember, IsNoneIfItRunsThePreviousRelease) {
  start_three(previous);

  for (std::size_t member = 0; member < 3; ++member) {
    install(member, current);
    ASSERT_TRUE(script_.write(member) && script_.converges());
  }

  EXPECT_THAT(script_.warnings, testing::Not(HasSubstr("refused")));
}

INSTANTIATE_TEST_SUITE_P(Seeds, OutdatedMember, testing::ValuesIn(seeds(3)), seed_name);

}  // namespace
}  // namespace rollcall::sim::agreement
