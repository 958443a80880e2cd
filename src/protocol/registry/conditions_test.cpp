// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/registry/conditions.hpp"

#include <gtest/gtest.h>

#include "protocol/registry/limits.hpp"
#include "protocol/registry/stored_lease_test.hpp"

namespace rollcall::registry {
namespace {

using Reason = Dismiss::Reason;

class ConditionsTest : public StoredLeaseTest {
 protected:
  Status dismiss(const std::string& id, Reason reason) {
    return ask(Dismiss{{group_, id}, reason}).result.status;
  }
  [[nodiscard]] std::vector<std::string> order() const { return group().view().members; }

  static Meta full_meta() {
    Meta meta;
    for (std::size_t i = 0; i < meta_entries_max; ++i) {
      meta.push_back({"key-" + std::to_string(100 + i), "value"});
    }
    return meta;
  }
};

TEST_F(ConditionsTest, LetOnlyTheFirstClaimHaveAnId) {
  EXPECT_EQ(join(candidate("a", "first", 60s)).result.status, Status::done);

  EXPECT_EQ(join(candidate("a", "second", 1s)).result.status, Status::id_in_use);
  EXPECT_EQ(join(candidate("a", "", 1s)).result.status, Status::id_in_use);
  EXPECT_EQ(join(candidate("a", "first", 60s)).result.status, Status::unchanged);
  EXPECT_EQ(member("a").spec.ttl(), 60s);
}

TEST_F(ConditionsTest, LetALateJoinWithAClaimUndoNothing) {
  for (const std::string claim : {"first", ""}) {
    group_ = "jobs" + claim;
    const std::uint64_t incarnation = join(candidate("a", claim, 60s)).result.number;
    ask(SetMeta{{group_, "a", incarnation}, {{"phase", "serving"}}});
    const MemberSpec expected = member("a").spec.decode();

    EXPECT_EQ(join(candidate("a", claim, 1s), "db2").result.status, Status::unchanged);
    EXPECT_EQ(member("a").spec.decode(), expected);
  }
}

TEST_F(ConditionsTest, LetAJoinWithoutAClaimChangeOnlyTheAddressAndTheMeta) {
  MemberSpec first = candidate("a", "first", 60s);
  first.ends_with = "db1";
  join(first);
  MemberSpec expected = member("a").spec.decode();

  for (const Duration ttl : {0s, 1s}) {
    MemberSpec update = whole_spec();
    update.id = "a";
    update.life = {};
    update.ttl = ttl;
    join(update, "db2", "on call");

    expected.meta = {{"auto", "off"}, {"rack", "r1"}, {"zone", "eu"}};
    EXPECT_EQ(member("a").spec.decode(), expected);
  }
}

TEST_F(ConditionsTest, KeepAllFieldsBesideAFullMeta) {
  join(candidate("a", "first"));
  MemberSpec update = client("a");
  update.meta = full_meta();

  join(update);

  EXPECT_EQ(member("a").spec.decode().meta, full_meta());
  EXPECT_EQ(member("a").spec.claim(), "first");
  EXPECT_EQ(member("a").spec.origin().agent, first_agent);
  EXPECT_TRUE(member("a").state.takes_turns && group().is_reserved());
}

TEST_F(ConditionsTest, KeepTheLeaseOfATurnButNotThatOfAPlainMember) {
  MemberSpec by_recipe = candidate("a", "");
  by_recipe.claim.reset();
  join(by_recipe);
  join(client("a"));
  EXPECT_EQ(member("a").spec.ttl(), 10s);

  group_ = "web";
  join(client("a", 10s));
  join(client("a"));
  EXPECT_EQ(member("a").spec.ttl(), 0s);
}

TEST_F(ConditionsTest, RefuseTheSecondKindOfMember) {
  join(candidate("a", ""));
  EXPECT_EQ(join(client("b", 10s)).result.status, Status::other_kind);
  EXPECT_EQ(join(client("b")).result.status, Status::other_kind);

  group_ = "web";
  join(client("a"));
  EXPECT_EQ(join(candidate("b", "")).result.status, Status::other_kind);
  dismiss("a", Reason::leave);
  EXPECT_EQ(join(candidate("b", "")).result.status, Status::done);
}

TEST_F(ConditionsTest, LetNoLateUpdateBlockAnEmptyGroupOfTurns) {
  for (const Terms& terms :
       {Terms(), Terms{.limit = 2}, Terms{.shards = 2, .hand_over_time = 1s}}) {
    join("a", terms);
    dismiss("a", Reason::process_ended);
    restore();

    EXPECT_EQ(join(client("a")).result.status, Status::other_kind);
  }
  EXPECT_EQ(join(client("b", 10s)).result.status, Status::done) << "a lease ends by itself";
}

TEST_F(ConditionsTest, SetTheMetaOfOneIncarnationAndRenewNothing) {
  const std::uint64_t earlier = join("a").result.number;
  dismiss("a", Reason::released);
  EXPECT_EQ(ask(SetMeta{{group_, "a", earlier}, {}}).result.status, Status::no_such_member);
  join("a");
  const Member before = member("a");
  const Meta meta = {{"offset", "7"}};

  EXPECT_EQ(ask(SetMeta{{group_, "a", earlier}, meta}).result.status, Status::no_such_member);
  EXPECT_EQ(ask(SetMeta{name("a"), meta}).result.status, Status::done);
  EXPECT_EQ(ask(SetMeta{name("a"), meta}).result.status, Status::unchanged);

  EXPECT_EQ(member("a").spec.decode().meta, (Meta{{"auto", "off"}, {"offset", "7"}}));
  EXPECT_EQ(member("a").granted, before.granted);
}

TEST_F(ConditionsTest, LetADrainedHolderNeitherJoinAgainNorChangeItsMeta) {
  join("a");
  const std::uint64_t view = group().number();

  EXPECT_EQ(losses(ask(Drain{name("a")})), "a drained;");
  restore();

  EXPECT_EQ(join("a").result.status, Status::id_in_use);
  EXPECT_EQ(ask(SetMeta{name("a"), {{"k", "v"}}}).result.status, Status::no_such_member);
  EXPECT_EQ(ask(Drain{name("a")}).result.status, Status::unchanged);
  EXPECT_EQ(group().number(), view);
  EXPECT_EQ(losses(apply(Evict{Cause::expired, {lease("a")}})), "") << "it was counted before";
}

TEST_F(ConditionsTest, TakeOutAWaiterAtOnceButOnlyDrainTheHolder) {
  for (const char* const id : {"a", "b", "c"}) join(id);

  EXPECT_EQ(ask(Dismiss{{group_, "b"}, Reason::remove}).result.incarnation, 0U);
  EXPECT_EQ(ask(Dismiss{{group_, "a"}, Reason::leave}).result.incarnation, member("a").since);
  EXPECT_TRUE(member("a").state.is_drained);

  dismiss("a", Reason::remove_now);
  EXPECT_EQ(order(), std::vector<std::string>{"c"});
}

TEST_F(ConditionsTest, GiveTheTurnToTheChosenSuccessorOnce) {
  for (const char* const id : {"a", "b", "c", "d", "e"}) join(id);
  const std::uint64_t before = group().number();

  ask(Drain{name("a"), "d"});
  dismiss("c", Reason::released);
  restore();
  dismiss("a", Reason::released);

  EXPECT_EQ(order(), (std::vector<std::string>{"d", "b", "e"}));
  EXPECT_EQ(registry_.views_since(group_, before, 9).front().members,
            (std::vector<std::string>{"a", "b", "d", "e"}));
  dismiss("d", Reason::released);
  EXPECT_EQ(order(), (std::vector<std::string>{"b", "e"}));
}

TEST_F(ConditionsTest, PassOverASuccessorThatHasLeftOrIsDrained) {
  for (const char* const id : {"a", "b", "c", "d"}) join(id);
  ask(Drain{name("a"), "c"});
  dismiss("c", Reason::released);
  join("c");
  dismiss("a", Reason::released);
  EXPECT_EQ(order().front(), "b");

  ask(Drain{name("b"), "c"});
  ask(Drain{name("c")});
  dismiss("b", Reason::released);
  EXPECT_EQ(order().front(), "d");
}

TEST_F(ConditionsTest, DrainNobodyForASuccessorThatCannotBeOne) {
  for (const char* const id : {"a", "b", "c"}) join(id);
  for (const Drain& drain : {Drain{name("a"), "a"}, {name("a"), "x"}, {name("b"), "c"}}) {
    EXPECT_EQ(ask(drain).result.status, Status::no_successor);
  }
  EXPECT_EQ(group().drained_count(), 0U);

  group_ = "pool";
  for (const char* const id : {"a", "b", "c"}) join(id, {.limit = 2});
  EXPECT_EQ(ask(Drain{name("a"), "c"}).result.status, Status::no_successor);
}

TEST_F(ConditionsTest, DateAHolderFromItsTurn) {
  const WallTime joined = now_;
  for (const char* const id : {"a", "b", "c", "d"}) join(id, {.limit = 2});
  now_ += 60s;

  dismiss("a", Reason::released);
  restore();

  EXPECT_EQ(group().held_since(member("b")), joined);
  EXPECT_EQ(group().held_since(member("c")), now_);
  EXPECT_EQ(group().held_since(member("d")), std::nullopt);
}

TEST_F(ConditionsTest, KeepTheOriginOfAJoinThatAnotherAgentRepeats) {
  const WallTime joined = now_;
  join(client("a", 10s));
  now_ += 1h;

  EXPECT_EQ(join(client("a", 10s), "db2", "other").result.status, Status::unchanged);
  EXPECT_EQ(join(client("a", 20s), "db2", "on call").result.token_name, "billing team");
  EXPECT_EQ(member("a").spec.origin(), (Origin{joined, "db2", "on call"}));
}

TEST_F(ConditionsTest, FindALeaseByItsAgentAfterAChangeAndASnapshot) {
  const auto may_have = [this](std::string_view agent) { return group().may_have_lease_of(agent); };
  join(client("a", 10s));
  EXPECT_TRUE(may_have(first_agent));
  EXPECT_FALSE(may_have("db2") || may_have(""));

  join(client("a", 20s), "db2");
  join(client("b", 10s), "");
  restore();
  EXPECT_TRUE(may_have("db2") && may_have(""));

  for (const char* const id : {"a", "b"}) dismiss(id, Reason::released);
  EXPECT_FALSE(may_have("db2") || may_have(""));
}

using LossesTest = ConditionsTest;

TEST_F(LossesTest, HaveTheReasonThatTheirCommandShows) {
  for (const char* const id : {"a", "b", "c", "d", "e", "f"}) join(id);

  EXPECT_EQ(losses(apply(Evict{Cause::expired, {lease("a")}})), "a not-renewed;");
  EXPECT_EQ(losses(ask(Dismiss{name("b"), Reason::process_ended})), "b process-ended;");
  EXPECT_EQ(losses(ask(Dismiss{name("c"), Reason::lapsed})), "c not-renewed;");
  EXPECT_EQ(losses(ask(Dismiss{name("d"), Reason::remove_now})), "d removed;");
  EXPECT_EQ(losses(ask(Dismiss{name("e"), Reason::released})), "");
  EXPECT_EQ(losses(apply(Evict{Cause::check_failed, {lease("f")}})), "f check-failed;");
}

TEST_F(LossesTest, SpareWaitersAndWorkersWithoutShards) {
  for (const char* const id : {"a", "b", "c"}) join(id);
  EXPECT_EQ(losses(apply(Evict{Cause::expired, {lease("a"), lease("b")}})), "a not-renewed;");

  group_ = "clicks";
  for (const char* const id : {"a", "b"}) join(id, {.shards = 1, .hand_over_time = 30s});
  EXPECT_EQ(losses(apply(Evict{Cause::expired, {lease("b"), lease("a")}})), "a not-renewed;");
}

TEST_F(LossesTest, CountALapseOnceHoweverOftenItIsReported) {
  for (const char* const id : {"a", "b"}) join(id);

  EXPECT_EQ(losses(ask(ReportLapse{name("a")})), "a not-renewed;");
  now_ += 3ms;
  EXPECT_EQ(losses(ask(ReportLapse{name("a")})), "");
  EXPECT_EQ(losses(ask(Dismiss{name("a"), Reason::lapsed})), "");

  ask(ReportLapse{name("b")});
  EXPECT_EQ(losses(ask(Dismiss{name("b"), Reason::process_ended})), "b process-ended;");
}

TEST_F(LossesTest, CountAWorkerWhenItIsCondemned) {
  join("a", {.shards = 4, .hand_over_time = 30s});
  EXPECT_EQ(losses(ask(Drain{name("a")})), "");

  EXPECT_EQ(losses(apply(SetWorker{name("a"), WorkerState::condemned})), "a condemned;");
  EXPECT_EQ(losses(apply(Evict{Cause::expired, {lease("a")}})), "");
}

}  // namespace
}  // namespace rollcall::registry
