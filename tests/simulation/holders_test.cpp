// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "holders_test.hpp"

#include <gtest/gtest.h>

#include "simulation_test.hpp"

namespace rollcall::sim::agreement {
namespace {

class LeaseHolders : public testing::TestWithParam<std::uint64_t> {};

TEST_P(LeaseHolders, AreNotTouchedByLateRequestsOfAPredecessor) {
  EXPECT_EQ(deliver_requests_late(GetParam()), "");
}

TEST_P(LeaseHolders, KeepTheirFullLeaseWhenTheirAgentFails) {
  EXPECT_EQ(lose_the_agent(GetParam()), "");
}

TEST_P(LeaseHolders, CanEndWithTheirMemberButNotWithItsRestart) {
  EXPECT_EQ(tie_to_the_member(GetParam()), "");
}

TEST_P(LeaseHolders, AreReplacedAtOnceButOnlyOnProof) {
  EXPECT_EQ(mislead_the_witness(GetParam()), "");
}

TEST_P(LeaseHolders, NeverWorkTogether) {
  EXPECT_EQ(disturb_holders(GetParam()), "");
}

INSTANTIATE_TEST_SUITE_P(Seeds, LeaseHolders, testing::ValuesIn(seeds(12)), seed_name);

}  // namespace
}  // namespace rollcall::sim::agreement
