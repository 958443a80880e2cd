// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/consensus/replica/log_rank.hpp"

#include <gtest/gtest.h>

namespace rollcall::consensus {
namespace {

TEST(LogRanks, AreOneOrder) {
  const LogRank young{.recoveries = 0, .most_voters = 1, .doublings = 3, .log = {1, 0}};
  const LogRank old{.recoveries = 0, .most_voters = 3, .doublings = 9, .log = {2, 0}};
  const LogRank recovered{.recoveries = 1, .most_voters = 1, .doublings = 1, .log = {3, 0}};
  EXPECT_TRUE(old.outranks(young));
  EXPECT_FALSE(young.outranks(old));
  EXPECT_TRUE(recovered.outranks(old)) << "an operator has said so";
  LogRank twin = old;
  twin.log.high = 5;
  EXPECT_TRUE(old.outranks(twin)) << "of equals, the one that was begun first";
  EXPECT_FALSE(old.outranks(old));
}

}  // namespace
}  // namespace rollcall::consensus
