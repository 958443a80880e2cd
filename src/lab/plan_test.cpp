// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "lab/plan.hpp"

#include <algorithm>
#include <fstream>
#include <string>

#include <gtest/gtest.h>

#include "lab/plan_traffic.hpp"

namespace rollcall::lab {
namespace {

PlanQuestion question_of(gossip::Profile profile, std::size_t members) {
  PlanQuestion question{.members = members};
  question.config.profile = profile;
  return question;
}

std::string advised(const Plan& plan, const std::string& key) {
  const auto found = std::ranges::find(plan.advice, key, &Advice::key);
  return found == plan.advice.end() ? "nothing" : found->value;
}

TEST(Plan, OfTheOwnProfileHardlyDependsOnTheNumberOfMembers) {
  for (const std::size_t members : {32U, 128U, 1000U, 10'000U, 100'000U}) {
    const Plan plan = predict(question_of(gossip::Profile::rollcall, members));

    EXPECT_LE(plan.silent_loss.median, 3s) << members;
    EXPECT_LE(plan.silent_loss.p99, 4s) << members;
    EXPECT_LE(plan.crash.median, 100ms) << members;
    EXPECT_LE(plan.bytes_per_second, 250) << members;
    EXPECT_EQ(plan.failures_per_member_year, 0) << members;
  }
}

/// Whoever is missed by push and repetitions alike hears by comparison, and looks for a whole pause
/// budget itself: where that befalls one loss in a hundred, it is the 99th percentile.
TEST(Plan, KnowsTheTailOfThoseWhomTheNewsMissed) {
  const Plan plan = predict(question_of(gossip::Profile::rollcall, 32));
  EXPECT_LE(plan.silent_loss.p99, 4s);

  PlanQuestion lossy = question_of(gossip::Profile::rollcall, 32);
  lossy.loss = 0.3;
  EXPECT_GE(predict(lossy).silent_loss.p99, plan.silent_loss.p99 + 2s);
}

TEST(Plan, SpreadsWithinTenMillisecondsAtAThousand) {
  PlanQuestion question = question_of(gossip::Profile::rollcall, 1000);
  question.rtt = 500us;

  EXPECT_LE(predict(question).spread.median, 10ms);
}

TEST(Plan, FollowsThePauseThatIsToBeTolerated) {
  PlanQuestion question = question_of(gossip::Profile::rollcall, 100);
  const Plan usual = predict(question);
  question.pause = 10s;
  const Plan patient = predict(question);

  EXPECT_NEAR(to_seconds(patient.silent_loss.median - usual.silent_loss.median), 8, 0.2);
  EXPECT_EQ(patient.pause_tolerated, 10s);
  EXPECT_EQ(advised(patient, "suspicion-time"), "10s");
  // A process that ends says so itself: its death is no pause.
  EXPECT_EQ(patient.crash.median, usual.crash.median);
}

TEST(Plan, GetsWorseWithLoss) {
  for (const gossip::Profile profile : {gossip::Profile::rollcall, gossip::Profile::swim}) {
    PlanQuestion question = question_of(profile, 100);
    Plan before = predict(question);
    for (const double loss : {0.01, 0.05, 0.2, 0.5}) {
      question.loss = loss;
      const Plan plan = predict(question);

      EXPECT_GT(plan.suspicions_per_member_hour, before.suspicions_per_member_hour);
      EXPECT_GT(plan.failures_per_member_year, before.failures_per_member_year);
      EXPECT_GT(plan.datagrams_per_second, before.datagrams_per_second);
      EXPECT_GE(plan.crash.median, before.crash.median);
      EXPECT_GE(plan.silent_loss.median, before.silent_loss.median);
      EXPECT_GE(plan.spread.p99, plan.spread.median);
      before = plan;
    }
  }
}

TEST(Plan, FailsNobodyInAMillionPeriodsAtAFifthLost) {
  PlanQuestion question = question_of(gossip::Profile::rollcall, 1000);
  question.loss = 0.2;

  const double periods_per_year = 365.25 * 24 * 3600;
  EXPECT_LT(predict(question).failures_per_member_year * 1e6 / periods_per_year, 0.01);
}

TEST(Plan, AsksForMoreHelpersAndMoreTimeWhereTheNetworkIsBad) {
  PlanQuestion question = question_of(gossip::Profile::rollcall, 1000);
  EXPECT_EQ(advised(predict(question), "indirect-probes"), "3");

  question.loss = 0.2;
  question.rtt = 250ms;
  const Plan plan = predict(question);

  EXPECT_GT(std::stoul(advised(plan, "indirect-probes")), 3U);
  EXPECT_EQ(advised(plan, "probe-timeout"), "800ms");
  EXPECT_EQ(advised(plan, "probe-interval"), "3s");
  EXPECT_EQ(advised(plan, "suspicion-time"), "10s");
}

TEST(Plan, AsksForASlowerSwimWhereThePauseIsLong) {
  PlanQuestion question = question_of(gossip::Profile::swim, 1000);
  question.pause = 30s;
  const Plan plan = predict(question);

  EXPECT_EQ(plan.pause_tolerated, 12s);
  EXPECT_EQ(advised(plan, "probe-interval"), "2500ms");
  EXPECT_EQ(advised(plan, "suspicion-time"), "nothing");
}

TEST(Plan, HasAnAnswerForTheSmallestAndTheLargestCluster) {
  for (const gossip::Profile profile : {gossip::Profile::rollcall, gossip::Profile::swim}) {
    for (const std::size_t members :
         {PlanQuestion::members_min, std::size_t{3}, std::size_t{4}, PlanQuestion::members_max}) {
      for (const double loss : {0.0, PlanQuestion::loss_max}) {
        PlanQuestion question = question_of(profile, members);
        question.loss = loss;
        const Plan plan = predict(question);

        EXPECT_GT(plan.silent_loss.median, 1s) << members;
        EXPECT_GE(plan.silent_loss.p99, plan.silent_loss.median) << members;
        EXPECT_GT(plan.crash.median, 0s) << members;
        EXPECT_LT(plan.silent_loss.p99, 10min) << members;
      }
    }
  }
}

/// For 50 members, from the table "At rest" in docs/benchmarks.md.
double benchmarked(const std::string& row) {
  std::ifstream file(ROLLCALL_SOURCE_DIR "/docs/benchmarks.md");
  for (std::string line; std::getline(file, line);) {
    if (line.starts_with("| " + row + " |")) return std::stod(line.substr(row.size() + 4));
  }
  return 0;
}

TEST(PlanTraffic, AgreesWithTheIdleAgentThatWasMeasured) {
  const Plan plan = predict(question_of(gossip::Profile::rollcall, 50));
  EXPECT_NEAR(plan.all_bytes_per_second / benchmarked("bytes a second"), 1, 0.1);
}

TEST(PlanProcessor, IsCalibratedByTheIdleAgentThatWasMeasured) {
  EXPECT_NEAR(100 * idle_agent.processor_share / benchmarked("% of a core"), 1, 0.15)
      << "the figure was measured anew: set IdleAgent in plan_traffic.hpp";

  const Plan plan = predict(question_of(gossip::Profile::rollcall, 100));
  EXPECT_NEAR(100 * plan.processor_share / benchmarked("% of a core"), 1, 0.3);
  EXPECT_NEAR(plan.processor_share, 2 * plan.datagrams_per_second * to_seconds(time_per_datagram),
              1e-9);
}

TEST(PlanTraffic, CountsWhatTheCodecWrites) {
  // PROTOCOL.md: 29 bytes of envelope; a ping of 29, an ack of 15; 28 of UDP and IP each.
  EXPECT_EQ(plain_probe_traffic(1).bytes, 29 + 29 + 28 + 29 + 15 + 28);
  EXPECT_EQ(plain_probe_traffic(0.5).datagrams, 1.5);
  EXPECT_EQ(probe_traffic(1, 3).datagrams, 2);
  EXPECT_GT(probe_traffic(0.9, 3).bytes, probe_traffic(0.9, 1).bytes);
  // Kind, a record with an address, a witness and a name of 13, in an envelope of 29.
  EXPECT_EQ(update_traffic({.copies = 3, .datagrams = 1}).bytes,
            28 + 29 + 3 * (1 + 32 + 4 + 16 + 13));
  EXPECT_GT(updates_per_datagram(), 15);
}

TEST(PlanForTheRaftLeader, GrowsWithTheMembersBeyondTheMeasuredCluster) {
  const double measured = predict({.members = 300}).leader_processor_share;
  EXPECT_GT(measured, 0);
  EXPECT_DOUBLE_EQ(predict({.members = 3000}).leader_processor_share, 10 * measured);
  EXPECT_DOUBLE_EQ(predict({.members = 30}).leader_processor_share, measured);
}

}  // namespace
}  // namespace rollcall::lab
