// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/election/agent_side.hpp"

#include <gtest/gtest.h>

#include "base/leading.hpp"
#include "base/prng.hpp"
#include "base/samples.hpp"
#include "client/election/position.hpp"
#include "protocol/registry/limits.hpp"

namespace rollcall::election {
namespace {

using namespace std::chrono_literals;

class KeptLeaseTest : public testing::Test {
 protected:
  /// Returns the entry after this join.
  registry::MemberSpec join(Duration ttl, registry::Meta meta) {
    registry::Join command{"web", {.id = "a", .ttl = ttl, .meta = std::move(meta)}};
    keep_lease(command, registry_);
    const ByteVector bytes = registry::encode(registry::Command{{}, command});
    EXPECT_TRUE(registry_.apply({1, registry_.index() + 1, bytes}).has_value());
    return registry_.find("web")->leader()->spec.decode();
  }

  static registry::Meta meta_with(std::size_t keys, std::size_t value_bytes = 0) {
    registry::Meta meta;
    for (std::size_t i = 0; i < keys; ++i) {
      meta.push_back({"key-" + std::to_string(100 + i), std::string(value_bytes, 'v')});
    }
    return meta;
  }

  registry::MetaEntry mark_{std::string(claim_meta_key), ""};
  registry::Registry registry_{LifeId{1, 1}};
};

TEST_F(KeptLeaseTest, StaysWithACandidateThroughEveryChangeOfItsMeta) {
  join(2s, {{"auto", "off"}, mark_, {"state", "cold"}});

  join({}, {{"build", "7"}});
  const registry::MemberSpec entry = join({}, {{"state", "warm"}});

  EXPECT_EQ(entry.ttl, 2s);
  EXPECT_EQ(entry.meta, (registry::Meta{{"auto", "off"}, mark_, {"state", "warm"}}));
}

TEST_F(KeptLeaseTest, StaysIfTheMetaIsFull) {
  join(2s, {mark_});
  const registry::Meta full = meta_with(registry::meta_entries_max);

  const registry::MemberSpec entry = join({}, full);

  EXPECT_EQ(entry.ttl, 2s);
  EXPECT_EQ(entry.meta, full);
}

TEST_F(KeptLeaseTest, StaysAfterAMetaThatHadNoRoomForTheClaim) {
  join(2s, {mark_});

  for (const registry::Meta& full : {meta_with(registry::meta_entries_max), meta_with(4, 1015)}) {
    join({}, full);
    join({}, {{"state", "warm"}});

    EXPECT_EQ(join({}, {{"state", "hot"}}).ttl, 2s);
  }
}

TEST_F(KeptLeaseTest, StaysIfTheMetaHasRoomForTheClaimAlone) {
  join(2s, {{"auto", "off"}, mark_});

  join({}, meta_with(registry::meta_entries_max - 1));

  EXPECT_EQ(join({}, {}).ttl, 2s);
}

TEST_F(KeptLeaseTest, IsNotKeptForAPlainMemberOrAgainstAGivenTtl) {
  join(2s, {mark_});

  EXPECT_EQ(join(5s, {}).ttl, 5s);
  EXPECT_EQ(join({}, {}).ttl, Duration::zero());
}

class RenewalTest : public KeptLeaseTest {
 protected:
  void SetUp() override { join(2s, {}); }
};

TEST_F(RenewalTest, NamesTheIncarnationThatTheCopyHas) {
  Renewal renewal({"web", "a"}, &registry_);

  EXPECT_FALSE(renewal.on_answer(registry::Heartbeat::renewed));
  EXPECT_EQ(renewal.name().incarnation, 1U);
  EXPECT_EQ(renewal.found_incarnation(), 1U);
}

TEST_F(RenewalTest, RenewsOnceMoreWithoutAPositionIfTheCopyIsBehind) {
  Renewal renewal({"web", "a"}, &registry_);

  EXPECT_TRUE(renewal.on_answer(registry::Heartbeat::no_such_lease));
  EXPECT_EQ(renewal.name().incarnation, 0U);
  EXPECT_FALSE(renewal.on_answer(registry::Heartbeat::no_such_lease));
}

TEST_F(RenewalTest, NeverTouchesAnotherIncarnationThanTheOneThatWasAskedFor) {
  Renewal renewal({"web", "a", 7}, &registry_);

  EXPECT_FALSE(renewal.on_answer(registry::Heartbeat::no_such_lease));
  EXPECT_EQ(renewal.name().incarnation, 7U);
  EXPECT_EQ(renewal.found_incarnation(), 0U);
}

TEST_F(RenewalTest, GuessesNothingWithoutTheMemberOrTheCopy) {
  for (Renewal renewal : {Renewal({"web", "b"}, &registry_), Renewal({"web", "a"}, nullptr)}) {
    EXPECT_EQ(renewal.name().incarnation, 0U);
    EXPECT_FALSE(renewal.on_answer(registry::Heartbeat::no_such_lease));
  }
}

TEST(ConcernedIds, AreFewAndIncludeEveryIdWithNews) {
  constexpr std::size_t candidates = 20;
  Prng prng(1);
  for (const std::uint32_t limit : {1U, 3U, 15U}) {
    registry::Registry copy{LifeId{1, 2}};
    std::vector<Position> seen(candidates);
    for (std::uint64_t index = 1; index < 300; ++index) {
      registry::Evict evict;
      for (int tries = 0; tries < 2; ++tries) {
        const std::string id = sample::client_id(prng.below(candidates));
        const registry::Member* const member = copy.find_member({"backup", id});
        evict.leases.push_back({"backup", id, member == nullptr ? 1 : member->granted});
      }
      registry::Action action = evict;
      if (prng.chance(0.8)) {
        action = registry::Join{"backup",
                                {.id = evict.leases[0].id, .ttl = std::chrono::seconds(10)},
                                {.limit = limit}};
      }
      const auto applied = copy.apply({1, index, registry::encode({{}, action})}).value();
      if (applied.changes.empty()) continue;

      const auto ids = concerned_ids(applied.changes[0], copy.find("backup"));

      ASSERT_LE(ids ? ids->size() : copy.find("backup")->size(), 4U);
      for (std::size_t one = 0; one < candidates; ++one) {
        const std::string id = sample::client_id(one);
        const Position now = position_in(copy, {"backup", id});
        const bool is_told = !ids || std::ranges::count(*ids, id) > 0;
        ASSERT_TRUE(is_told || !is_news(seen[one], now)) << limit << " at " << index;
        seen[one] = now;
      }
    }
  }
}

}  // namespace
}  // namespace rollcall::election
