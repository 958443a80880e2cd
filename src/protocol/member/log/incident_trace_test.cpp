// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/log/incident_trace.hpp"

#include <algorithm>

#include <gmock/gmock.h>

#include "base/samples.hpp"
#include "protocol/member/log/read_gate.hpp"

namespace rollcall::member {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class IncidentTraceTest : public testing::Test {
 protected:
  using enum Incident::Kind;
  using Why = consensus::Reason::Kind;

  void run_for(Duration time, Duration step = 250ms) {
    for (const Instant end = now_ + time; now_ < end; now_ += step) {
      std::ranges::move(trace_.on_status(status_, peers_, now_), std::back_inserter(found_));
    }
  }
  void serve() {
    run_for(IncidentTrace::start_time);
    found_.clear();
  }
  void fail_for(Duration time, Why why = Why::no_quorum) {
    status_.trouble = {why};
    run_for(time);
    status_.trouble = {};
    status_.stale_for = {};
    run_for(1s);
  }
  void stop_on_purpose(const std::string& name) {
    consensus::Peer peer;
    peer.name = name;
    peer.is_stopping = true;
    peers_ = {peer};
  }
  void miss_voter() {
    status_.voters_lack = {.kind = Why::voters_silent, .absentees = {{other_}}, .needed = 3};
  }
  [[nodiscard]] std::vector<Incident::Kind> kinds() const {
    std::vector<Incident::Kind> all(found_.size());
    std::ranges::transform(found_, all.begin(), &Incident::kind);
    return all;
  }

  std::string self_ = sample::host_name(0);
  std::string leader_ = sample::host_name(1);
  std::string other_ = sample::host_name(2);
  consensus::LogStatus status_{.engine = "raft",
                               .log = {.high = 1, .low = 2},
                               .role = "voter",
                               .term = 2,
                               .leader = leader_,
                               .voters = {},
                               .learners = {}};
  consensus::Peers peers_;
  Instant now_{1h};
  IncidentTrace trace_{self_};
  Incidents found_;
};

TEST_F(IncidentTraceTest, ReportsOnlyTheLeaderAfterAnOrdinaryStart) {
  const consensus::LogStatus serving = status_;
  status_.log = {};
  status_.leader = {};
  status_.stale_for = stale_forever;
  status_.trouble = {Why::no_founder};
  run_for(1h);
  status_.log = serving.log;
  status_.trouble = {Why::electing};
  run_for(5s);
  status_ = serving;
  run_for(1h);

  EXPECT_THAT(kinds(), ElementsAre(election));
  EXPECT_EQ(trace_.totals().elections, 0U);
  EXPECT_EQ(trace_.totals().outages, 0U);
}

TEST_F(IncidentTraceTest, ReportsARestartThatFindsNoMajority) {
  status_.leader = {};
  status_.stale_for = stale_forever;
  fail_for(15s);

  ASSERT_THAT(kinds(), ElementsAre(outage_began, outage_ended));
  EXPECT_EQ(found_[1].length, 15s);
}

TEST_F(IncidentTraceTest, ReportsAnOutageWithItsReasonAndLength) {
  serve();
  fail_for(15s);

  ASSERT_THAT(kinds(), ElementsAre(outage_began, outage_continues, outage_ended));
  EXPECT_THAT(found_[0].reason, HasSubstr("more than half"));
  EXPECT_EQ(found_[2].length, 15s);
  EXPECT_EQ(trace_.totals().outages, 1U);
  EXPECT_EQ(trace_.totals().outage_time, 15s);
}

TEST_F(IncidentTraceTest, DatesAnOutageFromWhenTheMemberWasLastUpToDate) {
  serve();
  status_.stale_for = 3s;
  fail_for(500ms, Why::fallen_behind);

  ASSERT_THAT(kinds(), ElementsAre(outage_began, outage_ended));
  EXPECT_EQ(found_[1].length, 3500ms);
}

TEST_F(IncidentTraceTest, DoesNotTakeAnElectionForAnOutage) {
  serve();
  status_.leader = {};
  fail_for(500ms, Why::electing);
  status_.leader = other_;
  status_.term = 3;
  run_for(1s);

  ASSERT_THAT(kinds(), ElementsAre(election));
  EXPECT_EQ(found_[0].leader, other_);
  EXPECT_EQ(found_[0].previous_leader, leader_);
  EXPECT_EQ(found_[0].term, 3U);
  EXPECT_EQ(trace_.totals().elections, 1U);
}

TEST_F(IncidentTraceTest, DoesNotTakeCatchingUpAfterAPauseForAnOutage) {
  serve();
  now_ += 12s;
  status_.stale_for = 12s;
  fail_for(250ms, Why::fallen_behind);

  EXPECT_THAT(kinds(), IsEmpty());
}

TEST_F(IncidentTraceTest, ReportsAFullDiskOnlyIfItStopsWrites) {
  serve();
  fail_for(5s, Why::disk_refuses);
  EXPECT_THAT(kinds(), IsEmpty());

  status_.role = "leader";
  fail_for(5s, Why::disk_refuses);
  EXPECT_THAT(kinds(), ElementsAre(outage_began, outage_ended));
}

TEST_F(IncidentTraceTest, ReportsNoOutageWhileTheMemberStops) {
  serve();
  stop_on_purpose(self_);
  fail_for(1min);

  EXPECT_THAT(kinds(), IsEmpty());
}

TEST_F(IncidentTraceTest, RemindsOfALongOutageAboutOnceAnHour) {
  serve();
  status_.trouble = {Why::no_quorum};
  run_for(24h, 1s);

  EXPECT_THAT(found_.size(), testing::AllOf(testing::Ge(24U), testing::Le(35U)));
  EXPECT_EQ(trace_.totals().outage_time, 24h - 1s) << "it is counted while it lasts";
}

TEST_F(IncidentTraceTest, BoundsTheLinesOfAFlappingWeekAndAccountsForAllOthers) {
  serve();
  constexpr std::uint64_t minutes = 7UL * 24 * 60;
  for (std::uint64_t flap = 0; flap < 10 * minutes; ++flap) {
    status_.trouble = {Why::writes_wait};
    run_for(4s, 2s);
    status_.trouble = {};
    run_for(2s, 2s);
  }
  run_for(IncidentThrottle::interval);

  EXPECT_LE(found_.size(), minutes + IncidentThrottle::burst + 1);
  std::uint64_t lines = found_.size();
  for (const Incident& one : found_) lines += one.omitted;
  EXPECT_EQ(lines, 20 * minutes);
  EXPECT_EQ(found_.back().kind, outage_ended);
  EXPECT_EQ(found_.at(found_.size() - 2).longest_omitted, 4s);
  EXPECT_EQ(trace_.totals().outages, 10 * minutes);
}

TEST_F(IncidentTraceTest, ReportsAnOutageAmidAFloodOfElections) {
  serve();
  for (; status_.term < 1000; ++status_.term) run_for(250ms);
  found_.clear();
  fail_for(2s);

  EXPECT_THAT(kinds(), testing::IsSupersetOf({outage_began, outage_ended}));
}

TEST_F(IncidentTraceTest, OnlyTheLeaderReportsAMissingVoterAndOnlyOnce) {
  serve();
  miss_voter();
  run_for(1min);
  EXPECT_THAT(kinds(), IsEmpty());

  status_.role = "leader";
  run_for(1min);
  status_.voters_lack = {};
  run_for(1s);

  ASSERT_THAT(kinds(), ElementsAre(voters_missing, voters_complete));
  EXPECT_THAT(found_[0].reason, HasSubstr(other_));
  EXPECT_FALSE(found_[0].is_planned);
  EXPECT_EQ(found_[1].length, 1min);
}

TEST_F(IncidentTraceTest, IgnoresABriefAbsenceAndKnowsAPlannedOne) {
  status_.role = "leader";
  serve();
  miss_voter();
  run_for(1s);
  status_.voters_lack = {};
  run_for(5s);
  EXPECT_THAT(kinds(), IsEmpty());

  stop_on_purpose(other_);
  miss_voter();
  run_for(5s);
  ASSERT_THAT(kinds(), ElementsAre(voters_missing));
  EXPECT_TRUE(found_[0].is_planned);
}

TEST_F(IncidentTraceTest, ReportsADetourOnlyWhileTheLeaderIsNotHeardDirectly) {
  serve();
  trace_.on_frame(leader_, other_, now_);
  trace_.on_frame(leader_, leader_, now_);
  run_for(5s);
  EXPECT_THAT(kinds(), IsEmpty());

  trace_.on_frame(leader_, other_, now_);
  run_for(5s);
  trace_.on_frame(leader_, leader_, now_);
  run_for(1s);

  ASSERT_THAT(kinds(), ElementsAre(detour_began, detour_ended));
  EXPECT_EQ(found_[0].through, other_);
  EXPECT_EQ(found_[1].length, 5s);
}

}  // namespace
}  // namespace rollcall::member
