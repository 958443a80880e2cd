// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// Drawn worlds of members that agree, with clients, under drawn faults.
#include <cstdlib>
#include <fstream>

#include <gtest/gtest.h>

#include "lab/sim/agreement/drawn_world.hpp"
#include "lab/sim/agreement/trial.hpp"
#include "simulation_test.hpp"

namespace rollcall::sim::agreement {
namespace {

class AgreementTrial : public testing::TestWithParam<std::uint64_t> {};

TEST_P(AgreementTrial, HoldsWhatMustHoldAndRecovers) {
  const TrialResult result = run_drawn_trial(GetParam(), requested_transcript());
  EXPECT_EQ(result.violations, "") << result.setup;
  EXPECT_EQ(result.undecided, "");
}

INSTANTIATE_TEST_SUITE_P(Seeds, AgreementTrial, testing::ValuesIn(seeds(200)), seed_name);
INSTANTIATE_TEST_SUITE_P(Found, AgreementTrial,
                         testing::Values(89'339'237, 683'416'559, 38'253'712, 286, 298, 841, 953,
                                         700'464, 810'736, 2'000'547, 2'002'439, 2'003'040,
                                         3'002'193, 7'002'902, 8'000'847, 8'001'738, 10'001'386,
                                         10'001'501, 10'001'618, 11'001'804, 11'006'275,
                                         11'008'778),
                         seed_name);

/// One seed is one course of events, to the last input.
TEST(AgreementTrialReplay, GoesTheSameWayAgain) {
  const TrialResult first = run_drawn_trial(3);
  const TrialResult second = run_drawn_trial(3);

  EXPECT_EQ(first.counts.inputs, second.counts.inputs);
  EXPECT_EQ(first.counts.committed, second.counts.committed);
  EXPECT_EQ(first.counts.acknowledged, second.counts.acknowledged);
}

TEST(AgreementTrialReach, ALargeClusterJoinsInBatches) {
  std::uint64_t seed = 1;
  while (!draw_world(seed).has_one_seed) ++seed;

  EXPECT_TRUE(run_drawn_trial(seed).counts.has_batched) << "seed " << seed;
}

TEST(AgreementTrialReach, SettingsCoverTheirRange) {
  std::set<Duration> timeouts;
  std::set<std::pair<Transport, bool>> links;
  for (std::uint64_t seed = 1; seed <= 2000; ++seed) {
    const WholeOptions options = draw_world(seed);
    timeouts.insert(options.election_timeout);
    links.emplace(options.config.transport, options.config.notary != nullptr);
  }

  EXPECT_EQ(*timeouts.begin(), 50ms);
  EXPECT_EQ(*timeouts.rbegin(), 1min);
  EXPECT_EQ(links.size(), 8U);
}

/// That drawn trials reach what they are for.
TEST(AgreementTrialReach, FaultsLeadToElectionsSnapshotsExpiriesAndCuts) {
  TrialCounts sum;
  Tallies tallies;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    const TrialResult result = run_drawn_trial(seed);
    const TrialCounts& counts = result.counts;
    add_tallies(tallies, result.tallies);
    sum.committed += counts.committed;
    sum.terms += counts.terms;
    sum.restored += counts.restored;
    sum.expired += counts.expired;
    sum.cuts += counts.cuts;
    sum.acknowledged += counts.acknowledged;
    sum.renewed += counts.renewed;
    sum.reads += counts.reads;
    sum.changes += counts.changes;
  }

  EXPECT_EQ(never_judged(tallies), std::vector<std::string>());
  EXPECT_GT(sum.committed, 2000U);
  EXPECT_GT(sum.terms, 50U);
  EXPECT_GT(sum.restored, 30U);
  EXPECT_GT(sum.expired, 15U);
  EXPECT_GT(sum.cuts, 30U);
  EXPECT_GT(sum.acknowledged, 800U);
  EXPECT_GT(sum.renewed, 200U);
  EXPECT_GT(sum.reads, 500U);
  EXPECT_GT(sum.changes, 200U);
}

}  // namespace
}  // namespace rollcall::sim::agreement
