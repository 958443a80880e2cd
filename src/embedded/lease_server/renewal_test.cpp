// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/lease_server/renewal.hpp"

#include <gtest/gtest.h>

namespace rollcall::lease_server {
namespace {

using namespace std::chrono_literals;

class RenewalTest : public testing::Test {
 protected:
  void SetUp() override {
    const registry::Join join{"web", {.id = "a", .ttl = 2s}};
    ASSERT_TRUE(registry_.apply({1, 1, registry::encode({{}, join})}).has_value());
  }

  registry::Registry registry_{LifeId{1, 1}};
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

}  // namespace
}  // namespace rollcall::lease_server
