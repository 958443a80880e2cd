// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/election/candidacy.hpp"

#include <gtest/gtest.h>

namespace rollcall::election {
namespace {

using namespace std::chrono_literals;

/// A cluster that grants every request. The candidate joins with view 5.
class CandidacyTest : public testing::Test {
 protected:
  void stand(CandidateOptions options) {
    options.group = "nightly-backup";
    options.id = "billing-7f9c4d-x2k8p.4711.1llgox50lp7yy";
    candidacy_ = std::make_unique<Candidacy>(std::move(options), "", 1, now_);
    run_for(1s);
  }
  void run_for(Duration time) {
    const Instant end = now_ + time;
    for (auto due = candidacy_->agenda(now_); due.request_at <= end;
         due = candidacy_->agenda(now_)) {
      now_ = std::max(now_, due.request_at);
      const Action action = candidacy_->take_call(due.lane, now_).value_or(Call()).request.action;
      if (action == Action::join) position_.incarnation = ++position_.view;
      candidacy_->on_answer(action, position_, now_);
    }
    now_ = end;
  }
  void remove() {
    position_.incarnation = 0;
    ++position_.view;
    candidacy_->election().on_position(position_, now_);
  }
  [[nodiscard]] bool is_in_group() const { return position_.incarnation != 0; }
  [[nodiscard]] bool leads() const { return candidacy_->election().token(now_) != 0; }

  Instant now_{24h};
  Position position_{.view = 4, .leads = true};
  std::unique_ptr<Candidacy> candidacy_;
};

TEST_F(CandidacyTest, ALeaderJoinsAgainOnlyAfterItsProgramHasSeenTheLoss) {
  stand({});
  ASSERT_EQ(candidacy_->show_token(now_), 5U);

  remove();
  run_for(1h);
  EXPECT_FALSE(is_in_group());

  EXPECT_EQ(candidacy_->show_token(now_), 0U);
  run_for(1s);
  EXPECT_TRUE(leads());
}

TEST_F(CandidacyTest, AWaiterOutstaysItsTimeoutOnlyWhileItsAgentAnswers) {
  position_.leads = false;
  candidacy_ = std::make_unique<Candidacy>(
      CandidateOptions{.group = "nightly-backup", .id = "billing-7f9c4d"}, "", 1, now_ - 10ms);
  run_for(1s);
  ASSERT_GT(candidacy_->overtime(5s), 0s);

  const auto due = candidacy_->agenda(now_);
  ASSERT_TRUE(candidacy_->take_call(due.lane, due.request_at));
  candidacy_->on_answer(Action::renew, std::unexpected(Error{ErrorCode::no_quorum}),
                        due.request_at);

  EXPECT_EQ(candidacy_->overtime(5s), 0s);
}

TEST_F(CandidacyTest, AWorkerJoinsAgainOnlyAfterItsProgramHasTakenEvents) {
  stand({.needs_turn = false, .shards = 64});
  ASSERT_NE(candidacy_->show_token(now_), 0U);

  for (int removal = 0; removal < 2; ++removal) {
    remove();
    run_for(1h);
    EXPECT_FALSE(is_in_group());
    EXPECT_TRUE(candidacy_->ledger().has_events(now_)) << "this wakes a program that waits";

    candidacy_->ledger().take(now_);
    run_for(1s);
    EXPECT_TRUE(is_in_group());
  }
}

TEST_F(CandidacyTest, AWorkerJoinsAgainOnlyAfterAFunctionHasReturned) {
  position_.shards = {{7, 5}};
  stand({.needs_turn = false, .shards = 64});
  ShardLedger& ledger = candidacy_->ledger();
  ledger.take(now_);
  ledger.begin_work(7, 5, now_);

  remove();
  ASSERT_EQ(ledger.take(now_).size(), 1U);
  run_for(1h);
  EXPECT_FALSE(is_in_group());

  ledger.end_work(7, now_);
  run_for(1s);
  EXPECT_TRUE(is_in_group());
}

TEST_F(CandidacyTest, AWorkerWhoseProgramStillWaitsForTheJoinJoinsAgainByItself) {
  stand({.needs_turn = false, .shards = 64});

  remove();
  run_for(1s);

  EXPECT_TRUE(is_in_group());
}

TEST_F(CandidacyTest, AskingForTheLeaseDoesNotExcuseAFunctionThatHangs) {
  position_.shards = {{7, 5}};
  stand({.needs_turn = false, .shards = 64, .progress_timeout = 5s});
  candidacy_->ledger().take(now_);
  candidacy_->ledger().begin_work(7, 5, now_);

  for (int second = 0; second < 15; ++second) {
    candidacy_->show_token(now_);
    run_for(1s);
  }

  EXPECT_FALSE(leads());
}

TEST_F(CandidacyTest, AStandbyJoinsAgainByItself) {
  position_.leads = false;
  stand({.progress_timeout = 1s});
  ASSERT_EQ(candidacy_->show_token(now_), 0U);
  run_for(1min);

  remove();
  run_for(1s);

  EXPECT_TRUE(is_in_group());
}

TEST_F(CandidacyTest, APlainMemberJoinsAgainByItself) {
  stand({.needs_turn = false});
  ASSERT_NE(candidacy_->show_token(now_), 0U);

  remove();
  run_for(1s);

  EXPECT_TRUE(is_in_group());
}

TEST_F(CandidacyTest, TheProgressTimeoutBeginsWithTheTurn) {
  position_.leads = false;
  stand({.progress_timeout = 20s});
  run_for(1h);

  position_.leads = true;
  run_for(25s);
  EXPECT_TRUE(leads());

  run_for(10s);
  EXPECT_EQ(candidacy_->show_token(now_), 0U);
  EXPECT_TRUE(candidacy_->election().error().value_or(Error()).message.contains(
      "made no progress for 20s"));
}

TEST_F(CandidacyTest, ALeaderThatKeepsAskingKeepsItsLease) {
  stand({.progress_timeout = 1s});

  for (int round = 0; round < 100; ++round) {
    ASSERT_EQ(candidacy_->show_token(now_), 5U);
    run_for(900ms);
  }
}

TEST_F(CandidacyTest, ARunningJobCountsAsProgress) {
  stand({.progress_timeout = 1s});

  candidacy_->begin_job();
  run_for(1h);
  EXPECT_TRUE(leads());

  candidacy_->end_job(now_);
  run_for(11s);
  EXPECT_FALSE(leads());
}

}  // namespace
}  // namespace rollcall::election
