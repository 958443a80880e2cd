// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/registry/origin.hpp"

#include <gtest/gtest.h>

#include "protocol/registry/limits.hpp"
#include "protocol/registry/marks.hpp"
#include "protocol/registry/test_commands.hpp"

namespace rollcall::registry {
namespace {

constexpr WallTime joined_time{1'799'020'800'123ms};
constexpr std::string_view first_agent = "ip-10-20-0-7.eu-central-1.compute.internal";

class StoredLeaseTest : public testing::Test {
 protected:
  Applied apply(const Action& action, const RequestId& request = {}) {
    const ByteVector bytes = encode({.request = request, .action = action});
    return registry_.apply({.term = 1, .index = registry_.index() + 1, .command = bytes}).value();
  }
  /// As a request that an agent makes for a client.
  Applied ask(const Action& action) { return apply(action, {{1, 1}, ++sequence_, 1}); }
  Applied join(MemberSpec spec, const std::optional<Origin>& origin, const Terms& terms = {}) {
    Join command{group_, std::move(spec), terms};
    set_origin(command, origin, registry_.find_member({group_, command.member.id}));
    return ask(command);
  }
  Applied join(const std::string& id, const Terms& terms = {}) {
    return join(client(id, 10s), Origin{joined_time, first_agent, "billing team"}, terms);
  }
  [[nodiscard]] const Member& member(const std::string& id) const {
    return *registry_.find_member({group_, id});
  }
  [[nodiscard]] LeaseName lease(const std::string& id) const {
    return {group_, id, member(id).granted};
  }
  Applied drain(const std::string& id, std::uint64_t incarnation) {
    return ask(mark(MarkKind::drain, {group_, id, incarnation}, joined_time));
  }
  static std::string losses(const Applied& applied) {
    std::string text;
    for (const Loss& loss : applied.losses) {
      text.append(loss.member.id()).append(" ").append(to_text(loss.reason)).append(";");
    }
    return text;
  }

  std::string group_ = "nightly-billing-export";
  Registry registry_{{7, 7}};
  std::uint64_t sequence_ = 0;
};

TEST_F(StoredLeaseTest, KeepsItsOriginInASnapshotThatOlderMembersRead) {
  join("a");

  registry_ = Registry::restore(registry_.snapshot(), {7, 7}).value();

  EXPECT_EQ(origin_of(member("a").spec), (Origin{joined_time, first_agent, "billing team"}));
}

TEST_F(StoredLeaseTest, IsFoundByItsAgentAfterAChangeAndASnapshot) {
  const auto may_have = [this](std::string_view agent) {
    return registry_.find(group_)->may_have_lease_of(agent);
  };
  join("a");
  EXPECT_TRUE(may_have(first_agent));
  EXPECT_FALSE(may_have("db2") || may_have(""));

  join(client("a", 20s), Origin{joined_time, "db2", "billing team"});
  EXPECT_TRUE(may_have("db2"));
  join(client("b", 10s), std::nullopt);
  registry_ = Registry::restore(registry_.snapshot(), {7, 7}).value();
  EXPECT_TRUE(may_have("db2") && may_have(""));

  ask(Evict{Cause::removed, {lease("a"), lease("b")}});
  EXPECT_FALSE(may_have("db2") || may_have(""));
}

TEST_F(StoredLeaseTest, HasItsDrainButNotItsTurnSentToIdleMembers) {
  const auto is_for_all = [this](MarkKind kind) {
    return concerns_all_members(encode({.action = mark(kind, {group_, "a", 1}, joined_time)}));
  };

  EXPECT_TRUE(is_for_all(MarkKind::drain));
  EXPECT_FALSE(is_for_all(MarkKind::turn));
}

TEST_F(StoredLeaseTest, MakesNoViewForAJoinThatAnotherAgentRepeats) {
  join("a");

  EXPECT_EQ(join(client("a", 10s), Origin{joined_time + 1h, "db2", "other"}).result.status,
            Status::unchanged);
  EXPECT_EQ(join(client("a", 10s), std::nullopt).result.status, Status::unchanged);
}

TEST_F(StoredLeaseTest, KeepsOnlyTheTimeWhenAnotherTokenChangesIt) {
  join("a");

  const Applied applied = join(client("a", 20s), Origin{joined_time + 1h, "db2", "on call"});

  EXPECT_EQ(applied.result.token_name, "billing team");
  EXPECT_EQ(origin_of(member("a").spec), (Origin{joined_time, "db2", "on call"}));
}

TEST_F(StoredLeaseTest, InventsNoTimeForALeaseFromAnOlderAgent) {
  join(client("a", 10s), std::nullopt);

  join(client("a", 20s), Origin{joined_time, "db2", ""});

  EXPECT_EQ(origin_of(member("a").spec), (Origin{.agent = "db2"}));
}

TEST_F(StoredLeaseTest, TakesNoOriginFromAClient) {
  MemberSpec spec = client("a");
  spec.meta = {{std::string(origin_meta_key), "1 db9 on call"}};

  join(spec, Origin{joined_time, first_agent, ""});

  EXPECT_EQ(origin_of(member("a").spec), std::nullopt);
}

TEST_F(StoredLeaseTest, HasNoOriginIfItsMetaIsFull) {
  MemberSpec spec = client("a", 10s);
  for (std::size_t i = 0; i < meta_entries_max; ++i) {
    spec.meta.push_back({"key-" + std::to_string(100 + i), "value"});
  }

  EXPECT_EQ(join(spec, Origin{joined_time, first_agent, ""}).result.status, Status::done);
  EXPECT_EQ(member("a").spec.decode(), spec);
}

TEST_F(StoredLeaseTest, IsNotDrainedByTheLateMarkOfAnEarlierIncarnation) {
  const std::uint64_t earlier = join("a").result.number;
  ask(release_of(lease("a")));
  join("a");

  EXPECT_EQ(losses(drain("a", earlier)), "");
  EXPECT_FALSE(is_drained(registry_, group_, member("a")));

  EXPECT_EQ(losses(drain("a", member("a").since)), "a drained;");
  EXPECT_TRUE(is_drained(registry_, group_, member("a")));
}

TEST_F(StoredLeaseTest, IsLostForTheReasonThatItsEvictionShows) {
  for (const char* const id : {"a", "b", "c", "d", "e", "f"}) join(id);

  EXPECT_EQ(losses(apply(Evict{Cause::expired, {lease("a")}})), "a not-renewed;");
  EXPECT_EQ(losses(ask(Evict{Cause::expired, {lease("b")}})), "b process-ended;");
  EXPECT_EQ(losses(ask(lapse_of(lease("c")))), "c not-renewed;");
  EXPECT_EQ(losses(ask(Evict{Cause::removed, {lease("d")}})), "d removed;");
  EXPECT_EQ(losses(ask(release_of(lease("e")))), "");
  EXPECT_EQ(losses(apply(Evict{Cause::check_failed, {lease("f")}})), "f check-failed;");
}

TEST_F(StoredLeaseTest, IsNotLostByAWaiterOrASecondTime) {
  for (const char* const id : {"a", "b", "c"}) join(id);
  EXPECT_EQ(losses(apply(Evict{Cause::expired, {lease("a"), lease("b")}})), "a not-renewed;");

  drain("c", member("c").since);
  EXPECT_EQ(losses(apply(Evict{Cause::expired, {lease("c")}})), "");
}

TEST_F(StoredLeaseTest, LapsesOnceIfTwoRenewalsReportIt) {
  join("a");
  const MemberName name{group_, "a", member("a").since};

  EXPECT_EQ(losses(ask(mark(MarkKind::lapse, name, joined_time))), "a not-renewed;");
  EXPECT_EQ(losses(ask(mark(MarkKind::lapse, name, joined_time + 3ms))), "");
}

TEST_F(StoredLeaseTest, LapsesOnceIfARenewalAndTheReleaseReportIt) {
  for (const char* const id : {"a", "b"}) join(id);
  ask(mark(MarkKind::lapse, {group_, "a", member("a").since}, joined_time));
  EXPECT_EQ(losses(ask(lapse_of(lease("a")))), "");

  ask(mark(MarkKind::lapse, {group_, "b", member("b").since}, joined_time));
  EXPECT_EQ(losses(ask(Evict{Cause::expired, {lease("b")}})), "b process-ended;");
}

TEST_F(StoredLeaseTest, IsNotLostByAWorkerWithoutShards) {
  for (const char* const id : {"a", "b"}) join(id, {.shards = 1, .hand_over_time = 30s});

  EXPECT_EQ(losses(apply(Evict{Cause::expired, {lease("b"), lease("a")}})), "a not-renewed;");
}

TEST_F(StoredLeaseTest, IsLostByAWorkerWhenItIsCondemned) {
  join("a", {.shards = 4, .hand_over_time = 30s});
  EXPECT_EQ(losses(ask(SetWorker{{group_, "a"}, WorkerState::draining})), "");

  EXPECT_EQ(losses(apply(SetWorker{{group_, "a"}, WorkerState::condemned})), "a condemned;");
  EXPECT_EQ(losses(apply(Evict{Cause::expired, {lease("a")}})), "");
}

}  // namespace
}  // namespace rollcall::registry
