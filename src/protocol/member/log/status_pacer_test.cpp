// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/log/status_pacer.hpp"

#include <gtest/gtest.h>

namespace rollcall::member {
namespace {

using namespace std::chrono_literals;

class StatusPacerTest : public testing::Test {
 protected:
  StatusPacer pacer_;
  Instant now_ = Instant() + 1h;
};

TEST_F(StatusPacerTest, SleepsAtRestButPublishesSoonAfterAnInput) {
  pacer_.on_published({}, true, never, now_);
  EXPECT_EQ(pacer_.due(), now_ + 1100ms);

  pacer_.on_input();

  EXPECT_FALSE(pacer_.on_turn(true, now_ + 1ms));
  EXPECT_EQ(pacer_.due(), now_ + 50ms);
}

TEST_F(StatusPacerTest, PublishesAtTheMomentWhenReadinessEnds) {
  pacer_.on_published({}, true, now_ - 2500ms, now_);
  EXPECT_EQ(pacer_.due(), now_ + 500ms);

  pacer_.on_published({.stale_for = 2990ms}, true, never, now_);
  EXPECT_EQ(pacer_.due(), now_ + 10ms);
  EXPECT_TRUE(pacer_.on_turn(true, now_ + 10ms));
}

}  // namespace
}  // namespace rollcall::member
