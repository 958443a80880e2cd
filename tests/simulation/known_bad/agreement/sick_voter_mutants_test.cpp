// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// Members that let one lasting fault stop the work, on purpose.
#include <gtest/gtest.h>

#include "../../sick_voters_test.hpp"
#include "protocol/consensus/mutants.hpp"
#include "protocol/consensus/raft/mutants.hpp"

namespace rollcall::sim::agreement {
namespace {

class SickVoterMutants : public testing::Test {
 protected:
  void TearDown() override {
    choose_mutant(consensus::LivenessMutant::none);
    choose_mutant(raft::DiskMutant::none);
  }
};

TEST_F(SickVoterMutants, AnUnfitLeaderRenewsNoLease) {
  choose_mutant(consensus::LivenessMutant::unfit_member_leads);
  EXPECT_EQ(leave_the_longest_log_to(1, Defect::unreadable_log), "no lease is renewed");
}

TEST_F(SickVoterMutants, ACopyThatWaitsForItsDiskStandsStill) {
  choose_mutant(consensus::LivenessMutant::copy_waits_for_disk);
  EXPECT_NE(break_each_disk(1, &VirtualDisk::set_full), "");
  EXPECT_NE(break_each_disk(1, &VirtualDisk::set_hanging), "");
}

TEST_F(SickVoterMutants, ALeaderThatAlwaysStepsDownHoldsRenewalsUp) {
  choose_mutant(raft::DiskMutant::slow_leader_steps_down);
  EXPECT_NE(slow_down_all_disks(1, 1200ms), "");
}

}  // namespace
}  // namespace rollcall::sim::agreement
