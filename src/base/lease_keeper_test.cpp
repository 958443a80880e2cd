// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "base/lease_keeper.hpp"

#include <gtest/gtest.h>

#include "base/prng.hpp"

namespace rollcall {
namespace {

using namespace std::chrono_literals;

class LeaseKeeperTest : public testing::Test {
 protected:
  using Keeper = LeaseKeeper<Instant>;
  using enum HeartbeatResult;

  static Instant at(Duration since_start) { return Instant(1h) + since_start; }
  /// Sent its join at 0 s, had the answer at once, and leads since view 5.
  static Keeper leader(Duration ttl = 10s) {
    Keeper keeper(ttl);
    keeper.on_granted(at(0s), at(0s));
    EXPECT_TRUE(keeper.claim({.view = 5, .changed = true, .leads = true}, 5));
    return keeper;
  }
};

TEST_F(LeaseKeeperTest, CountsTheLeaseFromBeforeTheRequestAndKeepsAMargin) {
  Keeper keeper(10s);

  keeper.on_granted(at(0s), at(2s));
  EXPECT_EQ(keeper.deadline(), at(9350ms));
  keeper.on_heartbeat(renewed, at(5s), at(7s));
  EXPECT_EQ(keeper.deadline(), at(14350ms));
}

TEST_F(LeaseKeeperTest, RenewsAfterAQuarterOfTheLeaseAndRetriesAfterATwentieth) {
  Keeper keeper = leader();
  EXPECT_EQ(keeper.next_heartbeat(), at(2500ms));

  keeper.on_heartbeat(failed, at(2500ms), at(3s));
  EXPECT_EQ(keeper.next_heartbeat(), at(3500ms));
  keeper.on_heartbeat(renewed, at(3500ms), at(4s));
  EXPECT_EQ(keeper.next_heartbeat(), at(6500ms));
}

TEST_F(LeaseKeeperTest, LeadsByTheAnswerToAHeartbeatAndKeepsThatToken) {
  Keeper keeper(10s);
  keeper.on_granted(at(0s), at(0s));
  ASSERT_TRUE(keeper.claim({.view = 5, .changed = true, .incarnation = 5}, 5));

  keeper.on_leads(4, 8);
  EXPECT_EQ(keeper.token(at(1s)), 0U) << "that was another incarnation";
  keeper.on_leads(5, 9);
  EXPECT_EQ(keeper.token(at(1s)), 9U);

  keeper.on_view({.view = 6});
  keeper.on_leads(5, 12);
  keeper.on_view({.view = 13, .leads = true});
  EXPECT_EQ(keeper.token(at(1s)), 9U);
}

TEST_F(LeaseKeeperTest, IgnoresWhoLeadsByAHeartbeatWithoutAnIncarnation) {
  Keeper keeper(10s);
  keeper.on_granted(at(0s), at(0s));
  ASSERT_TRUE(keeper.claim({.view = 5, .changed = true}, 5));

  keeper.on_leads(0, 9);

  EXPECT_EQ(keeper.token(at(1s)), 0U);
  EXPECT_TRUE(keeper.is_held());
}

TEST_F(LeaseKeeperTest, StopsLeadingByItsOwnClockWhenTheLeaseCannotBeRenewed) {
  Keeper keeper = leader();

  keeper.on_heartbeat(failed, at(2500ms), at(5s));

  EXPECT_EQ(keeper.token(at(9350ms) - 1ns), 5U);
  EXPECT_EQ(keeper.token(at(9350ms)), 0U);
}

TEST_F(LeaseKeeperTest, LeadsAgainWithTheSameTokenIfRenewedWithinTheMargin) {
  Keeper keeper = leader();
  ASSERT_EQ(keeper.token(at(9900ms)), 0U);

  keeper.on_heartbeat(renewed, at(9800ms), at(9900ms));

  EXPECT_EQ(keeper.token(at(9900ms)), 5U);
}

TEST_F(LeaseKeeperTest, NeverLeadsAgainAfterAHeartbeatThatWasAcceptedTooLate) {
  Keeper keeper = leader();

  keeper.on_heartbeat(renewed, at(9s), at(10s));
  keeper.on_heartbeat(renewed, at(11s), at(11s));

  EXPECT_EQ(keeper.state(), LeaseState::lapsed);
  EXPECT_EQ(keeper.token(at(11s)), 0U);
  EXPECT_EQ(keeper.next_heartbeat(), at(13500ms)) << "a client that does not lead may go on";
}

TEST_F(LeaseKeeperTest, IsRemovedByARefusedHeartbeatOrByAView) {
  Keeper refused = leader();
  Keeper told = leader();

  refused.on_heartbeat(unknown_member, at(1s), at(1s));
  told.on_view({.view = 6, .has_left = true});
  told.on_view({.view = 7, .leads = true, .joined = 7});
  told.on_heartbeat(renewed, at(1s), at(1s));

  for (const Keeper& keeper : {refused, told}) {
    EXPECT_EQ(keeper.state(), LeaseState::removed);
    EXPECT_EQ(keeper.token(at(1s)), 0U);
    EXPECT_FALSE(keeper.may_leave(at(1s)));
  }
}

TEST_F(LeaseKeeperTest, DoesNotLeadWithAnIdThatAnotherClientClaimedAtTheSameTime) {
  Keeper keeper(10s);
  keeper.on_granted(at(0s), at(0s));
  keeper.on_view({.view = 5, .leads = true});

  EXPECT_FALSE(keeper.claim({.view = 5, .changed = false, .leads = true}, 5));
  EXPECT_FALSE(keeper.claim({.view = 5, .changed = true, .leads = true}, 4));
  EXPECT_FALSE(keeper.claim({.view = 5, .changed = true, .leads = true}, std::nullopt));
  EXPECT_EQ(keeper.token(at(0s)), 0U);
}

TEST_F(LeaseKeeperTest, MayLeaveOnlyUntilTheLeaseExpiresOrIsReleased) {
  Keeper keeper = leader();
  EXPECT_TRUE(keeper.may_leave(at(10s) - 1ns));
  EXPECT_FALSE(keeper.may_leave(at(10s)));

  keeper.release();

  EXPECT_FALSE(keeper.may_leave(at(0s)));
  EXPECT_EQ(keeper.token(at(0s)), 0U);
}

TEST_F(LeaseKeeperTest, LeadsWithoutAGapIfEveryOtherHeartbeatTimesOut) {
  for (const Duration ttl : {Duration(1s), Duration(10s), Duration(24h)}) {
    Keeper keeper = leader(ttl);
    for (int count = 0; count < 100; ++count) {
      const bool is_lost = count % 2 == 0;
      const Instant sent = keeper.next_heartbeat();
      const Instant now = sent + (is_lost ? LeaseTerms{.ttl = ttl}.request_timeout() : 10ms);

      ASSERT_EQ(keeper.token(now), 5U) << "heartbeat " << count;
      keeper.on_heartbeat(is_lost ? failed : renewed, sent, now);
    }
  }
}

/// Requests and answers are delayed or lost, and the cluster's clock runs a twentieth faster.
TEST_F(LeaseKeeperTest, StopsLeadingBeforeTheClusterCanGiveTheLeaseToAnother) {
  for (std::uint64_t seed = 1; seed <= 1000; ++seed) {
    Prng prng(seed);
    const Duration ttl = 1s + scaled(59s, static_cast<double>(prng.below(100)) / 100);
    const auto delay = [&] { return scaled(ttl, static_cast<double>(prng.below(40)) / 100); };
    const Duration ttl_in_cluster = scaled(ttl, 1 / 1.05);
    Keeper keeper = leader(ttl);
    Instant expires_in_cluster = at(ttl_in_cluster);

    for (int count = 0; count < 50 && keeper.is_held(); ++count) {
      const Instant sent = keeper.next_heartbeat();
      const Instant arrived = sent + delay();
      const bool is_in_time = arrived < expires_in_cluster;
      if (is_in_time) expires_in_cluster = arrived + ttl_in_cluster;
      const HeartbeatResult answer = is_in_time ? renewed : unknown_member;
      keeper.on_heartbeat(prng.below(3) == 0 ? failed : answer, sent, arrived + delay());

      ASSERT_EQ(keeper.token(expires_in_cluster), 0U) << "seed " << seed;
    }
  }
}

TEST(LeaseIncarnation, GoesOnAfterARefusalOnlyIfItWasRenumbered) {
  for (const bool is_renumbered : {true, false}) {
    LeaseKeeper<Instant> keeper(std::chrono::seconds(10));
    ASSERT_TRUE(keeper.claim({.view = 7, .changed = true, .leads = true, .incarnation = 7}, 7));
    keeper.on_granted({}, {});

    keeper.on_refused(
        7, {.view = 900, .leads = true, .joined = 900, .is_renumbered = is_renumbered}, {});

    EXPECT_EQ(keeper.token({}), is_renumbered ? 900U : 0U);
    EXPECT_EQ(keeper.incarnation(), is_renumbered ? 900U : 7U);
  }
}

}  // namespace
}  // namespace rollcall
