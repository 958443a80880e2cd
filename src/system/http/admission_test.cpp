// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/http/admission.hpp"

#include <gtest/gtest.h>

namespace rollcall::http {
namespace {

using namespace std::chrono_literals;

class AdmissionTest : public testing::Test {
 protected:
  /// Serves one urgent request, and returns its id or -1.
  int serve() {
    const auto next = admission_.next_urgent();
    if (next) admission_.finish(next->demand);
    return next ? next->id : -1;
  }

  const Demand batch_{Work::renewal, 30'000};
  const Demand single_{Work::renewal, 150};
  const Instant now_{24h};
  Admission<int> admission_;
};

TEST_F(AdmissionTest, RunsTwoListingsAtATimeAndAllElseBesideThem) {
  EXPECT_TRUE(admission_.start({Work::listing}));
  EXPECT_TRUE(admission_.start({Work::listing}));
  EXPECT_FALSE(admission_.start({Work::listing}));
  EXPECT_TRUE(admission_.start(single_));
  EXPECT_TRUE(admission_.start({Work::other}));

  ASSERT_TRUE(admission_.enqueue(1, {Work::listing}, now_));
  EXPECT_FALSE(admission_.next_ordinary());
  admission_.finish({Work::listing});
  EXPECT_FALSE(admission_.start({Work::listing})) << "a newcomer does not pass the queue";
  EXPECT_TRUE(admission_.next_ordinary());
}

TEST_F(AdmissionTest, RefusesAtOnceBehindARequestThatHasWaitedASecond) {
  ASSERT_TRUE(admission_.enqueue(1, {Work::write, 30'000}, now_));

  EXPECT_TRUE(admission_.enqueue(2, {Work::write, 30'000}, now_ + 999ms));
  EXPECT_FALSE(admission_.enqueue(3, {Work::write, 30'000}, now_ + 1s));
  EXPECT_TRUE(admission_.enqueue(4, {Work::write, 200}, now_ + 1s));

  EXPECT_TRUE(admission_.take_expired(now_ + 3s));
  EXPECT_FALSE(admission_.take_expired(now_ + 3s));
}

TEST_F(AdmissionTest, OneRenewalPassesAFloodOfBatchesAtAnyTime) {
  for (int id = 1; id <= 2000; ++id) admission_.enqueue(id, batch_, now_);
  for (int round = 0; round < 5000; ++round) {
    admission_.enqueue(serve(), batch_, now_);
    admission_.enqueue(0, single_, now_);
    int ahead = 0;
    for (int id = serve(); id != 0; id = serve(), ++ahead) admission_.enqueue(id, batch_, now_);
    ASSERT_LE(ahead, 40) << round;
  }
}

TEST_F(AdmissionTest, ABatchIsNotStarvedBySingleRenewals) {
  for (int id = 1; id <= 10; ++id) admission_.enqueue(id, single_, now_);
  admission_.enqueue(0, batch_, now_);
  for (int id = serve(), ahead = 0; id != 0; id = serve()) {
    admission_.enqueue(id, single_, now_);
    ASSERT_LE(++ahead, 1300);
  }
}

}  // namespace
}  // namespace rollcall::http
