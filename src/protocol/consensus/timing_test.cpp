// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/consensus/timing.hpp"

#include <gtest/gtest.h>

#include "protocol/consensus/replica/replica.hpp"

namespace rollcall::consensus {
namespace {

using namespace std::chrono_literals;

TEST(Timing, IsOrderedForEveryAllowedSetting) {
  for (const Duration replace_after : {Duration(1s), Duration(24h)}) {
    Timing timing{Timing::election_timeout_min, replace_after};
    for (; timing.election_timeout <= Timing::election_timeout_max;
         timing.election_timeout += 1ms) {
      ASSERT_TRUE(timing.is_ordered()) << timing.election_timeout.count();
    }
  }
}

TEST(Timing, OutOfOrderIsRefused) {
  ReplicaConfig config;
  config.timing.voter_replace_after = config.timing.heartbeat_interval();
  EXPECT_FALSE(Replica::create(config, {}, {}));
}

}  // namespace
}  // namespace rollcall::consensus
