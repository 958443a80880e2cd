// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include "protocol/registry/frozen/marks.hpp"
#include "protocol/registry/frozen/meta_keys.hpp"
#include "protocol/registry/stored_lease_test.hpp"

namespace rollcall::registry {
namespace {

class SwitchTest : public StoredLeaseTest {
 protected:
  SwitchTest() { is_before_switch_ = true; }

  void switch_version() {
    is_before_switch_ = false;
    apply(SetVersion());
  }
};

TEST_F(SwitchTest, TurnsKeysAndMarksIntoFieldsWithoutAView) {
  MemberSpec tied = candidate("b", "first");
  tied.ends_with = "db1";
  join("a");
  join(tied);
  ask(Dismiss{name("a"), Dismiss::Reason::released});
  apply(upgrade::mark(frozen::turns_group, name("b"), now_ + 1h));
  EXPECT_EQ(losses(ask(Drain{name("b")})), "b drained;");
  const View before = group().view();

  switch_version();
  restore();

  EXPECT_EQ(group().view(), before);
  EXPECT_EQ(registry_.groups().size(), 2U) << "the groups of marks are gone";
  EXPECT_EQ(member("b").spec.meta(frozen::origin_key), std::nullopt);
  EXPECT_EQ(member("b").spec.origin(), (Origin{now_, first_agent, "billing team"}));
  EXPECT_EQ(member("b").spec.ends_with(), "db1");
  EXPECT_EQ(member("b").spec.claim(), "") << "a loser may have written it";
  EXPECT_EQ(group().held_since(member("b")), now_ + 1h);
  EXPECT_TRUE(member("b").state.is_drained && member("b").state.takes_turns);
}

TEST_F(SwitchTest, GivesTheSameRegistryWhateverAMemberHasNotedBefore) {
  for (const char* const id : {"a", "b", "c"}) join(id);
  ask(Dismiss{name("a"), Dismiss::Reason::released});
  const MemberName earlier = name("c");
  ask(Dismiss{earlier, Dismiss::Reason::released});
  join("c");
  ask(Drain{name("c")});
  apply(upgrade::mark(frozen::drains_group, earlier, now_));
  Registry other = Registry::restore(registry_.snapshot(), {7, 7}).value();

  switch_version();
  const ByteVector command = encode({.action = SetVersion(), .time = now_});
  ASSERT_TRUE(other.apply({1, registry_.index(), command}));

  EXPECT_EQ(other.snapshot(), registry_.snapshot());
}

TEST_F(SwitchTest, ComesAfterSnapshotsThatThePreviousReleaseReads) {
  join("a");
  ask(Drain{name("a")});

  restore();

  EXPECT_EQ(registry_.snapshot().at(8), std::byte{2});
  EXPECT_TRUE(member("a").state.is_drained);
  EXPECT_EQ(join("a").result.status, Status::id_in_use);
}

TEST_F(SwitchTest, LeavesAnOldJoinWithoutEffect) {
  switch_version();

  const Command old{.action = Join{group_, client("a")}, .is_old = true};

  EXPECT_EQ(apply(old).result.status, Status::old_version);
  EXPECT_EQ(registry_.find(group_), nullptr);
}

TEST_F(SwitchTest, LetsAMixedGroupGoOnAsItsLeaderIs) {
  join("a");
  apply(Join{group_, client("plain")});

  switch_version();

  EXPECT_EQ(join("b").result.status, Status::done);
  EXPECT_EQ(join(client("plain")).result.status, Status::unchanged);
  EXPECT_EQ(join(client("another")).result.status, Status::other_kind);
}

TEST_F(SwitchTest, IsNeededForWhatThePreviousReleaseLacks) {
  for (const char* const id : {"a", "b"}) join(id);

  for (const Action& action : {Action(Drain{name("a"), "b"}), Action(SetMeta{name("a"), {}}),
                               Action(Join{"ann@example.com", client("a")}),
                               Action(Join{std::string(frozen::drains_group), client("a")})}) {
    EXPECT_EQ(ask(action).result.status, Status::needs_upgrade);
  }
  EXPECT_FALSE(registry_.has_version_7() || member("a").state.is_drained);
}

}  // namespace
}  // namespace rollcall::registry
