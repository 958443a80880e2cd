// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "protocol/registry/frozen/old_commands.hpp"
#include "protocol/registry/limits.hpp"
#include "protocol/registry/registry.hpp"
#include "protocol/registry/test_commands.hpp"

namespace rollcall::registry {
namespace {

constexpr LifeId sharing_cluster{7, 7};

Terms shards_of(std::uint32_t count) {
  return {.shards = count, .hand_over_time = 30s, .balance_after = 10s};
}

/// Workers are named by one letter.
class SharedGroup {
 public:
  Status apply(const Action& action) {
    const ByteVector bytes =
        encode_as_read({.action = action,
                        .is_old = !is_upgraded,
                        .keeps_old_placement = frozen::wants_version_6(action)});
    return registry.apply({.term = 1, .index = registry.index() + 1, .command = bytes})
        ->result.status;
  }
  Status join(const std::string& id, const Terms& terms) {
    return apply(Join{name, client(id, 10s), terms});
  }
  Status end(const std::string& id, Cause cause) {
    const LeaseName lease{name, id, group().find(id)->granted};
    return apply(cause == Cause::left ? Evict{Cause::removed, {lease, lease}}
                                      : Evict{cause, {lease}});
  }
  Status set(const std::string& id, WorkerState state) {
    return apply(SetWorker{{name, id}, state});
  }
  void release(std::uint32_t number) {
    const ShardTable::Shard shard = group().shards()->shards()[number];
    apply(ReleaseShards{name, id_of(shard), {{number, shard.token}}});
  }
  void release_asked() {
    for (std::uint32_t number = 0; number < group().terms().shards; ++number) {
      if (group().shards()->shards()[number].is_asked) release(number);
    }
  }
  /// Returns the number of moves.
  std::uint64_t balance() {
    const std::uint64_t before = group().shards()->moves();
    while (apply(Rebalance{name}) == Status::done) release_asked();
    return group().shards()->moves() - before;
  }

  [[nodiscard]] const Group& group() const { return *registry.find(name); }
  [[nodiscard]] std::string id_of(const ShardTable::Shard& shard) const {
    return shard.owner == 0 ? "-" : std::string(group().members().at(shard.owner).spec.id());
  }
  [[nodiscard]] std::string owner(std::uint32_t number) const {
    return id_of(group().shards()->shards()[number]);
  }
  /// Each shard's owner and token, and '?' if it is asked for.
  [[nodiscard]] std::string map() const {
    registry.check_invariants();
    std::string text;
    for (const ShardTable::Shard& shard : group().shards()->shards()) {
      text += (text.empty() ? "" : " ") + id_of(shard) + std::to_string(shard.token) +
              (shard.is_asked ? "?" : "");
    }
    return text;
  }

  std::string name = "billing/partitions";
  /// All members can apply version 6.
  bool is_upgraded = false;
  Registry registry{sharing_cluster};
};

// NOLINTNEXTLINE(misc-multiple-inheritance): a fixture that is also the state under test
class SharingTest : public testing::Test, protected SharedGroup {};

TEST_F(SharingTest, MovesAShardOnlyWhenItsOwnerReleasesThatToken) {
  join("a", shards_of(2));
  join("b", shards_of(2));
  EXPECT_EQ(map(), "a1 a1");
  apply(Rebalance{name});
  EXPECT_EQ(map(), "a1 a1?");

  EXPECT_EQ(apply(ReleaseShards{name, "b", {{1, 1}}}), Status::unchanged);
  EXPECT_EQ(apply(ReleaseShards{name, "a", {{1, 2}, {2, 1}}}), Status::unchanged);
  EXPECT_EQ(apply(ReleaseShards{name, "a", {{1, 1}}}), Status::done);
  EXPECT_EQ(apply(ReleaseShards{name, "a", {{1, 1}}}), Status::unchanged);

  EXPECT_EQ(map(), "a1 b4");
  EXPECT_EQ(apply(Rebalance{name}), Status::unchanged);
}

TEST_F(SharingTest, GivesTheShardsOfAWorkerThatHasGoneToTheOthersInRuns) {
  for (const char* const id : {"a", "b", "c"}) join(id, shards_of(5));

  end("a", Cause::expired);

  EXPECT_EQ(map(), "b4 b4 b4 c4 c4");
}

TEST_F(SharingTest, BoundsTheGroupsWithShards) {
  const auto join_group = [this](std::size_t number) {
    return apply(Join{"group-" + std::to_string(number), client("a", 10s), shards_of(1)});
  };
  for (std::size_t number = 0; number < sharded_groups_max; ++number) {
    ASSERT_EQ(join_group(number), Status::done);
  }

  EXPECT_EQ(join_group(sharded_groups_max), Status::too_many_shards);
}

TEST_F(SharingTest, AsksForATenthOfTheShardsAtATime) {
  join("a", shards_of(1024));
  join("b", shards_of(1024));

  apply(Rebalance{name});

  EXPECT_EQ(group().shards()->workers().begin()->second.asked, 102U);
  EXPECT_EQ(apply(Rebalance{name}), Status::unchanged);
}

TEST_F(SharingTest, CondemnsAWorkerThatOthersTakeOut) {
  for (const char* const id : {"a", "b", "c"}) join(id, shards_of(2));

  end("a", Cause::removed);
  apply(Leave{name, "b", {}});

  EXPECT_EQ(map(), "a1? a1?");
  EXPECT_TRUE(group().is_condemned(*group().find("b")));
  EXPECT_EQ(set("a", WorkerState::active), Status::unchanged);
  EXPECT_EQ(join("a", shards_of(2)), Status::id_in_use);
  end("a", Cause::expired);
  EXPECT_EQ(map(), "c6 c6");
}

TEST_F(SharingTest, SparesAWorkerThatHasReleasedJustInTime) {
  join("a", shards_of(2));

  EXPECT_EQ(set("a", WorkerState::condemned), Status::unchanged);
}

TEST_F(SharingTest, LeavesShardsWithoutAnOwnerWhileAllWorkersAreDrained) {
  join("a", shards_of(2));
  set("a", WorkerState::draining);
  release_asked();
  EXPECT_EQ(map(), "-1 -1");

  set("a", WorkerState::active);

  EXPECT_EQ(map(), "a5 a5");
}

TEST_F(SharingTest, KeepsItsTermsUntilItIsEmpty) {
  join("a", shards_of(2));
  EXPECT_EQ(join("b", shards_of(3)), Status::other_terms);
  EXPECT_EQ(join("b", {}), Status::other_terms);

  end("a", Cause::left);
  EXPECT_EQ(group().terms().shards, 2U);
  join("b", shards_of(3));

  EXPECT_EQ(map(), "b3 b3 b3");
}

TEST_F(SharingTest, RaisesAllTokensWhenItIsRenumbered) {
  join("a", shards_of(2));

  apply(Renumber{.floor = 5'000'000, .log = {1, 2}, .keeps_holders = true});

  EXPECT_EQ(map(), "a5000000 a5000000");
}

TEST_F(SharingTest, LetsTheFirstMembersHoldASemaphore) {
  for (const char* const id : {"a", "b", "c", "d"}) join(id, {.limit = 2});

  end("b", Cause::left);

  std::string holders;
  for (const auto& [standing, member] : group().members()) {
    if (group().is_holder(member)) holders += member.spec.id();
  }
  EXPECT_EQ(holders, "ac");
}

TEST_F(SharingTest, IsSkippedByAuto) {
  join("a", shards_of(2));

  EXPECT_EQ(apply(Join{"auto", client("b")}), Status::done);

  EXPECT_NE(registry.find(default_group), nullptr);
}

TEST_F(SharingTest, BoundsTheShardsOfAllGroups) {
  const auto join_group = [this](std::size_t number) {
    return apply(Join{"group-" + std::to_string(number), client("a", 10s), shards_of(4096)});
  };
  join("a", shards_of(4096));
  for (std::size_t number = 1; number < shards_max / 4096; ++number) {
    ASSERT_EQ(join_group(number), Status::done);
  }

  EXPECT_EQ(join_group(0), Status::too_many_shards);
  EXPECT_EQ(registry.find("group-0"), nullptr);
  end("a", Cause::left);
  EXPECT_EQ(join_group(0), Status::done);
}

TEST_F(SharingTest, UsesVersion5BeforeTheSwitchOnlyWhenItMust) {
  const auto version = [](Action action) {
    return static_cast<int>(upgrade::encode_old({{}, std::move(action)})[0]);
  };
  EXPECT_EQ(version(Join{"jobs", client("a")}), 4);
  EXPECT_EQ(version(Join{"jobs", client("a"), {.limit = 2}}), 5);
  EXPECT_EQ(version(Leave{"user:7", "a", {}}), 5);
  EXPECT_EQ(version(Evict{Cause::expired, {{"jobs", "a", 1}, {"orders/42", "a", 2}}}), 5);

  ByteVector bytes = upgrade::encode_old({{}, Leave{"user:7", "a", {}}});
  bytes[0] = std::byte{1};
  EXPECT_EQ(decode_command(bytes).error(), CommandError::malformed);

  constexpr std::size_t version_place = 8;
  apply(Join{"jobs", client("a")});
  EXPECT_EQ(registry.snapshot()[version_place], std::byte{2});
  join("a", {});
  EXPECT_EQ(registry.snapshot()[version_place], std::byte{5});
}

TEST_F(SharingTest, GivesAShardBackToTheEmptiestWorkerBeforeVersion6) {
  for (const char* const id : {"a", "b"}) join(id, shards_of(4));
  balance();
  ASSERT_EQ(owner(3), "b");

  release(3);
  EXPECT_EQ(owner(3), "b");

  is_upgraded = true;
  release(3);
  EXPECT_EQ(owner(3), "a");
}

class UpgradedSharingTest : public SharingTest {
 protected:
  UpgradedSharingTest() { is_upgraded = true; }

  void start(std::string_view workers, std::uint32_t shards) {
    for (const char id : workers) join(std::string(1, id), shards_of(shards));
    balance();
  }
};

TEST_F(UpgradedSharingTest, KeepsAShardAwayFromTheWorkerThatGaveItUp) {
  for (std::uint32_t shards = 1; shards <= 9; ++shards) {
    for (const std::string_view workers : {"ab", "abc", "abcdef"}) {
      name = std::string(workers) + std::to_string(shards);
      start(workers, shards);
      const std::string giver = owner(shards - 1);

      release(shards - 1);
      EXPECT_NE(owner(shards - 1), giver) << name;
      EXPECT_LE(balance(), 1U) << name;
      EXPECT_NE(owner(shards - 1), giver) << name;
    }
  }
}

TEST_F(UpgradedSharingTest, OffersAShardThatAllGiveUpToEachWorker) {
  start("abcd", 8);

  std::set<std::string> owners;
  for (int turn = 0; turn < 6; ++turn) {
    release(0);
    balance();
    owners.insert(owner(0));
  }

  EXPECT_EQ(owners.size(), 4U);
}

TEST_F(UpgradedSharingTest, KeepsTwoWorkersThatGiveUpEverythingFromSharingTheShards) {
  start("abc", 12);

  for (int round = 0; round < 2; ++round) {
    for (std::uint32_t shard = 0; shard < 12; ++shard) {
      if (owner(shard) != "c") release(shard);
    }
  }

  EXPECT_EQ(std::ranges::count(map(), 'c'), 12);
}

TEST_F(UpgradedSharingTest, TakesShardsAwayFromAProgramThatCrashesInALoop) {
  start("abc", 9);
  join("d", shards_of(9));
  end("c", Cause::expired);
  ASSERT_EQ(std::ranges::count(map(), 'd'), 3);

  join("e", shards_of(9));
  end("d", Cause::expired);

  EXPECT_EQ(std::ranges::count(map(), 'e'), 0);
}

TEST_F(UpgradedSharingTest, MovesEachShardOnceInEveryRollingUpdate) {
  start("abc", 9);

  for (const std::string step : {"dc", "eb", "fa", "ge", "hf", "id"}) {
    const std::uint64_t before = group().shards()->moves();
    join(step.substr(0, 1), shards_of(9));
    end(step.substr(1), Cause::left);
    EXPECT_EQ(group().shards()->moves() - before, 3U) << step;
    EXPECT_EQ(balance(), 0U) << step;
  }
}

TEST_F(UpgradedSharingTest, GivesAShardBackIfNoOtherWorkerIsActive) {
  start("ab", 2);
  set("b", WorkerState::draining);
  release_asked();

  release(0);

  EXPECT_EQ(owner(0), "a");
}

TEST_F(UpgradedSharingTest, SpreadsSmallGroupsOverAllWorkersWithOneMoveForEachJoin) {
  std::map<std::string, std::size_t> owned;
  for (int topic = 0; topic < 120; ++topic) {
    name = "topic" + std::to_string(topic);
    for (const char* const id : {"a", "b", "c", "d", "e", "f"}) {
      join(id, shards_of(2));
      EXPECT_LE(balance(), 1U);
    }
    ++owned[owner(0)];
    ++owned[owner(1)];
  }

  ASSERT_EQ(owned.size(), 6U);
  for (const auto& [id, count] : owned) EXPECT_NEAR(static_cast<double>(count), 40, 15) << id;
}

TEST_F(UpgradedSharingTest, MovesOnlyTheNewcomersShareAndOnlyADeadWorkersShards) {
  for (const std::uint32_t shards : {2U, 5U, 7U, 64U}) {
    name = "of-" + std::to_string(shards);
    start("abcd", shards);

    join("e", shards_of(shards));
    const std::uint64_t moves = balance();
    EXPECT_EQ(moves, group().shards()->workers().rbegin()->second.shards.size()) << shards;
    EXPECT_LE(moves, std::max(shards / 5, 1U)) << shards;

    end(owner(0), Cause::expired);
    EXPECT_EQ(group().shards()->unowned(), 0U) << shards;
    EXPECT_EQ(balance(), 0U) << shards;
  }
}

RC_GTEST_PROP(SharingPropertyTest, SurvivesSnapshotsAndEndsInEvenShares, ()) {
  SharedGroup shared;
  const Terms terms = shards_of(*rc::gen::inRange<std::uint32_t>(1, 50));
  shared.join("z", terms);
  for (int steps = *rc::gen::inRange(0, 40); steps > 0; --steps) {
    const std::string id(1, *rc::gen::inRange('a', 'h'));
    shared.is_upgraded = shared.is_upgraded || *rc::gen::inRange(0, 20) == 0;
    const int kind = *rc::gen::inRange(-1, 5);
    if (kind == -1) shared.release(*rc::gen::inRange<std::uint32_t>(0, terms.shards));
    if (kind == 0) shared.apply(Rebalance{shared.name});
    if (kind == 1) shared.release_asked();
    if (kind == 2) shared.set(id, *rc::gen::element(WorkerState::active, WorkerState::draining));
    if (kind > 2 && shared.join(id, terms) == Status::id_in_use) {
      shared.end(id, *rc::gen::element(Cause::left, Cause::expired, Cause::removed));
    }
    const std::string map = shared.map();
    const std::vector<std::uint32_t> asks = shared.group().shards()->next_asks();
    const ByteVector snapshot = shared.registry.snapshot();
    shared.registry = Registry::restore(snapshot, sharing_cluster).value();
    RC_ASSERT(shared.map() == map && shared.registry.snapshot() == snapshot);
    RC_ASSERT(shared.group().shards()->next_asks() == asks);
  }

  shared.release_asked();
  for (int batches = 0; shared.apply(Rebalance{shared.name}) == Status::done; ++batches) {
    RC_ASSERT(batches < 20);
    shared.release_asked();
  }

  std::vector<std::size_t> shares;
  for (const auto& [standing, worker] : shared.group().shards()->workers()) {
    if (worker.state == WorkerState::active) shares.push_back(worker.shards.size());
  }
  RC_ASSERT(std::ranges::max(shares) - std::ranges::min(shares) <= 1U);
  RC_ASSERT(shared.group().shards()->unowned() == 0U);
}

}  // namespace
}  // namespace rollcall::registry
