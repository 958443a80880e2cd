// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "consensus/replica/replica_life_test.hpp"

namespace rollcall::consensus {
namespace {

class ReplicaLife : public testing::TestWithParam<std::uint64_t> {};

TEST_P(ReplicaLife, OneLogGoesOnAndTwoOfThreeDecide) {
  OrdinaryLife(GetParam()).live(12);
}
TEST_P(ReplicaLife, OfTwoLogsThatMeetTheOlderGoesOn) {
  OrdinaryLife(GetParam()).live_through_two_logs();
}
TEST_P(ReplicaLife, AnUpdateWaitsUntilAFailedVoterIsReplaced) {
  OrdinaryLife(GetParam()).update_beside_a_failed_voter();
}
INSTANTIATE_TEST_SUITE_P(Seeds, ReplicaLife, testing::Range<std::uint64_t>(1, 101));

}  // namespace
}  // namespace rollcall::consensus
