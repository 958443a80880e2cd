// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "base/leading.hpp"

#include <gtest/gtest.h>

namespace rollcall {
namespace {

using namespace std::chrono_literals;

TEST(LeaseTermsTest, FollowFromTheTtl) {
  const LeaseTerms terms{.ttl = 10s};

  EXPECT_EQ(terms.heartbeat_interval(), 2500ms);
  EXPECT_EQ(terms.request_timeout(), 2500ms);
  EXPECT_EQ(terms.retry_interval(), 250ms);
  EXPECT_EQ(terms.margin(), 650ms);
}

TEST(LeaseTermsTest, RetrySoonHoweverLongTheLeaseIs) {
  const LeaseTerms terms{.ttl = 24h};

  EXPECT_EQ(terms.request_timeout(), 5s);
  EXPECT_EQ(terms.retry_interval(), 250ms);
}

TEST(LeaseTermsTest, LeaveTimeForASecondAttemptToRenew) {
  for (Duration ttl = LeaseTerms::ttl_min; ttl <= 24h; ttl *= 2) {
    const LeaseTerms terms{.ttl = ttl};
    EXPECT_LT(terms.heartbeat_interval() + 2 * terms.request_timeout() + terms.retry_interval(),
              ttl - terms.margin());
  }
}

}  // namespace
}  // namespace rollcall
