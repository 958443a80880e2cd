// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "election/agent_side.hpp"

#include <gtest/gtest.h>

#include "base/leading.hpp"
#include "registry/limits.hpp"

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
  registry::Meta full;
  for (std::size_t i = 0; i < registry::meta_entries_max; ++i) {
    full.push_back({"key-" + std::to_string(100 + i), ""});
  }

  const registry::MemberSpec entry = join({}, full);

  EXPECT_EQ(entry.ttl, 2s);
  EXPECT_EQ(entry.meta, full);
}

TEST_F(KeptLeaseTest, IsNotKeptForAPlainMemberOrAgainstAGivenTtl) {
  join(2s, {mark_});

  EXPECT_EQ(join(5s, {}).ttl, 5s);
  EXPECT_EQ(join({}, {}).ttl, Duration::zero());
}

}  // namespace
}  // namespace rollcall::election
