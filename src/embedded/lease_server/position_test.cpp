// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/lease_server/position.hpp"

#include <gtest/gtest.h>

namespace rollcall::lease_server {
namespace {

class PositionTest : public testing::Test {
 protected:
  void apply(const auto& action) {
    const ByteVector bytes = registry::encode(registry::Command{{}, action});
    const auto applied = registry_.apply({1, registry_.index() + 1, bytes});
    ASSERT_EQ(applied.value().result.status, registry::Status::done);
  }
  void join(const std::string& id, const std::string& claim = "") {
    registry::MemberSpec spec{.id = id};
    if (!claim.empty()) spec.claim = claim;
    apply(registry::Join{"jobs", spec});
  }
  [[nodiscard]] Position position(const std::string& id, std::uint64_t incarnation = 0) const {
    return position_in(registry_, {"jobs", id, incarnation});
  }
  [[nodiscard]] Creator creator(std::string_view claim) const {
    return creator_in(registry_, {"jobs", "a"}, claim);
  }

  registry::Registry registry_{LifeId{1, 1}};
};

TEST_F(PositionTest, NamesTheViewTheIncarnationAndTheLeader) {
  join("a");
  join("b");

  EXPECT_TRUE(position("a", 1).leads);
  EXPECT_FALSE(position("b").leads);
  EXPECT_EQ(position("b").incarnation, 2U);
  EXPECT_EQ(position("c").incarnation, 0U);
  EXPECT_EQ(position("c").view, 2U);
  EXPECT_EQ(position("c").leader, "a");
}

TEST_F(PositionTest, IsEmptyWithoutTheGroupOrTheIncarnation) {
  EXPECT_EQ(position("a").view, 0U);

  join("a");

  EXPECT_EQ(position("a", 2).view, 0U);
  EXPECT_FALSE(position("a", 2).leads);
}

TEST_F(PositionTest, KnowsTheCreatorByItsClaim) {
  join("a", "first");

  EXPECT_EQ(creator("first"), Creator::self);
  EXPECT_EQ(creator("second"), Creator::other);
}

TEST_F(PositionTest, KnowsNoCreatorOfAnEntryWithoutAClaim) {
  join("a");

  EXPECT_EQ(creator("second"), Creator::unknown);
}

TEST_F(PositionTest, ShowsARecoveryAndStillKnowsTheCreator) {
  join("a", "first");

  apply(registry::Renumber{.log = {2, 2}});

  EXPECT_TRUE(position("a").is_renumbered);
  EXPECT_EQ(position("a").incarnation, position("a").view);
  EXPECT_EQ(creator("first"), Creator::self);
}

}  // namespace
}  // namespace rollcall::lease_server
