// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/serving_schedule.hpp"

#include <string>

#include <gtest/gtest.h>

namespace rollcall::client {
namespace {

using namespace std::chrono_literals;

class ServingScheduleTest : public testing::Test {
 protected:
  using Outcome = ServingSchedule::Outcome;

  /// The next step. If that is to wait, time passes.
  std::string step() {
    using enum ServingSchedule::Action;
    const ServingSchedule::Step next = schedule_.take_step(now_);
    if (next.action == connect) return "connect";
    if (next.action == disconnect) return "disconnect";
    if (next.action == report) return "report " + std::to_string(next.key);
    if (next.action != wait) {
      return (next.action == renew ? "renew " : "release ") + std::to_string(next.key);
    }
    if (next.at == never) return "idle";
    return "wait " + std::to_string((next.at - std::exchange(now_, next.at)) / 1ms) + "ms";
  }
  std::string answered_step(Outcome outcome = Outcome::done) {
    std::string text = step();
    schedule_.on_answer(outcome, now_);
    return text;
  }
  void hold_two() {
    schedule_.add(1, 10s);
    schedule_.add(2, 1h);
    EXPECT_EQ(step(), "connect");
    EXPECT_EQ(step(), "idle");
    schedule_.on_connected();
    EXPECT_EQ(answered_step(), "renew 1");
    EXPECT_EQ(answered_step(), "renew 2");
  }

  Instant now_{1000h};
  ServingSchedule schedule_;
};

TEST_F(ServingScheduleTest, RenewsFourTimesInATtlAndSoonerAfterAFailure) {
  hold_two();

  EXPECT_EQ(step(), "wait 2500ms");
  EXPECT_EQ(answered_step(Outcome::failed), "renew 1");
  EXPECT_EQ(step(), "wait 500ms");
  EXPECT_EQ(answered_step(), "renew 1");
  EXPECT_EQ(step(), "wait 2500ms");
}

TEST_F(ServingScheduleTest, AReleaseWaitsForTheRenewalThatIsUnderWay) {
  hold_two();
  step();
  EXPECT_EQ(step(), "renew 1");

  EXPECT_TRUE(schedule_.remove(1));
  EXPECT_TRUE(schedule_.remove(2));

  EXPECT_EQ(step(), "idle");
  schedule_.on_answer(Outcome::failed, now_);
  EXPECT_EQ(answered_step(), "release 1");
  EXPECT_EQ(step(), "release 2");
  EXPECT_EQ(step(), "idle");
  schedule_.on_answer(Outcome::done, now_);
  EXPECT_EQ(step(), "disconnect");
  EXPECT_EQ(step(), "idle");
}

TEST_F(ServingScheduleTest, ReconnectsWithBackoffAndThenRenewsAllAtOnce) {
  hold_two();

  for (const int pause : {10, 20, 40, 80, 160, 320, 500, 500}) {
    schedule_.on_disconnected(now_);
    EXPECT_EQ(step(), "wait " + std::to_string(pause) + "ms");
    EXPECT_EQ(step(), "connect");
  }
  schedule_.on_connected();

  EXPECT_EQ(answered_step(), "renew 1");
  EXPECT_EQ(answered_step(), "renew 2");
  schedule_.on_disconnected(now_);
  EXPECT_EQ(step(), "wait 10ms");
}

TEST_F(ServingScheduleTest, AFailedReportIsFollowedByARenewal) {
  hold_two();
  schedule_.renew_now(2);
  EXPECT_EQ(answered_step(), "renew 2");

  schedule_.add_report(2);

  EXPECT_EQ(answered_step(Outcome::failed), "report 2");
  EXPECT_EQ(step(), "wait 500ms");
  EXPECT_EQ(answered_step(), "renew 2");
}

TEST_F(ServingScheduleTest, NothingIsReportedForAServiceThatHasEnded) {
  hold_two();
  schedule_.add_report(2);

  schedule_.remove(2);

  EXPECT_EQ(answered_step(), "release 2");
  EXPECT_EQ(step(), "wait 2500ms");
}

TEST_F(ServingScheduleTest, NothingIsReleasedWithoutAStream) {
  hold_two();
  EXPECT_TRUE(schedule_.remove(1));

  schedule_.on_disconnected(now_);

  EXPECT_FALSE(schedule_.remove(2));
  EXPECT_EQ(step(), "idle");
}

}  // namespace
}  // namespace rollcall::client
