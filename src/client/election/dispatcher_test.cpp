// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/election/dispatcher.hpp"

#include <gtest/gtest.h>

#include "client/election/participant_test.hpp"

namespace rollcall::election {
namespace {

using namespace std::chrono_literals;

class DispatcherTest : public testing::Test {
 protected:
  Candidacy& add(Duration ttl = 10s, const std::string& group = {}) {
    const CandidateOptions options{
        .group = group.empty() ? "orders/" + std::to_string(all_.size()) : group,
        .id = "billing-7f9c4d-x2k8p.4711.1llgox50lp7yy",
        .ttl = ttl};
    all_.push_back(std::make_shared<PlainParticipant>(options, "", 2, now_));
    dispatcher_.add(Dispatcher::Key{all_.size()}, *all_.back(), now_);
    return all_.back()->candidacy;
  }
  std::optional<Batch> take(Lane lane) {
    auto batch = dispatcher_.take_batch(lane, {256, 2}, now_);
    if (batch) latest_ = batch->number;
    return batch;
  }
  /// Grants all calls that are due, and returns the number of their batches.
  int serve(Lane lane) {
    int batches = 0;
    for (; const auto batch = take(lane); ++batches) {
      dispatcher_.on_answers(lane, latest_, Answers(batch->calls.size(), leading_), now_);
    }
    return batches;
  }
  void wait(Duration time) {
    dispatcher_.on_deadline(now_ += time);
    dispatcher_.review_streams(now_);
  }

  const Position leading_{.view = 5, .incarnation = 5, .leads = true};
  Instant now_{24h};
  std::vector<std::shared_ptr<PlainParticipant>> all_;
  int streams_ = 0;
  std::uint64_t latest_ = 0;
  Dispatcher dispatcher_{{.follow =
                              [this](auto, const auto&) {
                                ++streams_;
                                return Subscription();
                              },
                          .on_ended = [](auto) {}}};
};

TEST_F(DispatcherTest, RenewsHundredsOfLeasesInAFewBatches) {
  for (int count = 0; count < 500; ++count) {
    add();
    serve(Lane::claims);
    wait(1ms);
  }

  wait(2s);

  EXPECT_EQ(serve(Lane::renewals), 4);
  for (const auto& one : all_) EXPECT_EQ(one->candidacy.election().token(now_ + 9s), 5U);
}

TEST_F(DispatcherTest, AnOutageEndsTheAttemptOfAllClaimsInTheQueue) {
  for (int count = 0; count < 2000; ++count) add();

  for (int agent = 0; agent < 2; ++agent) {
    EXPECT_FALSE(all_.back()->candidacy.election().has_tried());
    ASSERT_LT(take(Lane::claims).value_or(Batch()).calls.size(), 200U);
    wait(2500ms);
    dispatcher_.fail_batch(Lane::claims, latest_, {ErrorCode::no_quorum}, now_);
  }

  for (const auto& one : all_) {
    ASSERT_TRUE(one->candidacy.election().has_tried());
    ASSERT_EQ(one->candidacy.election().error().value_or(Error()).code, ErrorCode::no_quorum);
  }
}

TEST_F(DispatcherTest, AWaitBehindAnAbandonedAttemptDoesNotShowThatOthersHoldTheLock) {
  Candidacy& first = add(10s, "backup");
  ASSERT_TRUE(take(Lane::claims));
  dispatcher_.fail_batch(Lane::claims, latest_, {ErrorCode::timeout}, now_);
  first.resign(now_);
  dispatcher_.update_all(now_);
  Candidacy& second = add(10s, "backup");
  const Candidacy& unrelated = add();

  const Answers waiting(take(Lane::claims).value_or(Batch()).calls.size(),
                        Position{.view = 6, .incarnation = 6});
  dispatcher_.on_answers(Lane::claims, latest_, waiting, now_);

  EXPECT_EQ(second.election().error().value_or(Error()).code, ErrorCode::timeout);
  EXPECT_FALSE(unrelated.election().error());
  second.election().on_position(Position{.view = 7, .incarnation = 6, .leads = true}, now_);
  EXPECT_EQ(second.take_token(now_), 7U);
  EXPECT_FALSE(second.election().error());
}

TEST_F(DispatcherTest, ARefusalOfOneClaimSaysNothingAboutTheNext) {
  add();
  ASSERT_TRUE(take(Lane::claims));
  const Candidacy& next = add();

  dispatcher_.fail_batch(Lane::claims, latest_, {ErrorCode::denied}, now_);

  EXPECT_FALSE(next.election().error());
}

TEST_F(DispatcherTest, ARenewalDoesNotWaitForAJoin) {
  add();
  serve(Lane::claims);
  add();
  ASSERT_TRUE(take(Lane::claims));

  wait(2500ms);

  EXPECT_EQ(serve(Lane::renewals), 1);
}

TEST_F(DispatcherTest, GivesLongLeasesTheirTimeOnceEveryAgentHasFailedTheShortOne) {
  add(1s);
  add(10s);
  serve(Lane::claims);
  wait(2500ms);

  for (const Duration timeout : {250ms, 250ms, 2500ms}) {
    EXPECT_EQ(take(Lane::renewals).value_or(Batch()).timeout, timeout);
    dispatcher_.fail_batch(Lane::renewals, latest_, {ErrorCode::timeout}, now_);
    wait(250ms);
  }
}

TEST_F(DispatcherTest, IgnoresTheAnswerToABatchThatWasOverdue) {
  const Candidacy& lock = add();
  serve(Lane::claims);
  wait(2500ms);
  ASSERT_TRUE(take(Lane::renewals));
  const std::uint64_t overdue = latest_;
  wait(9s);
  wait(250ms);
  ASSERT_TRUE(take(Lane::renewals));

  dispatcher_.on_answers(Lane::renewals, overdue, {leading_}, now_);

  EXPECT_EQ(lock.agenda(now_).request_at, never);
}

TEST_F(DispatcherTest, OpensNoStreamForAShortTurn) {
  Candidacy& brief = add();
  add();
  serve(Lane::claims);

  brief.resign(now_);
  dispatcher_.update_all(now_);
  serve(Lane::releases);
  wait(200ms);

  EXPECT_EQ(streams_, 1);
}

TEST_F(DispatcherTest, AClaimWaitsOnlyBrieflyForTheAnswerToAnother) {
  for (int open = 0; open < 8; ++open) {
    add();
    EXPECT_EQ(dispatcher_.next_deadline(), now_ + (open == 0 ? 0ms : 10ms));
    wait(10ms);
    ASSERT_TRUE(take(Lane::claims));
  }
  add();
  wait(1s);
  EXPECT_FALSE(take(Lane::claims));

  dispatcher_.on_answers(Lane::claims, latest_, {leading_}, now_);

  EXPECT_EQ(all_[7]->candidacy.take_token(now_), 5U);
  EXPECT_EQ(all_[0]->candidacy.take_token(now_), 0U);
  EXPECT_TRUE(take(Lane::claims));
}

TEST_F(DispatcherTest, HoldersLeaveRoomForTheStreamsOfWaiters) {
  for (int count = 0; count < 13'000; ++count) add();
  serve(Lane::claims);
  wait(200ms);
  EXPECT_EQ(streams_, 12'288);

  add();
  ASSERT_TRUE(take(Lane::claims));
  dispatcher_.on_answers(Lane::claims, latest_, {Position{.view = 6, .incarnation = 6}}, now_);

  EXPECT_EQ(streams_, 12'289);
}

}  // namespace
}  // namespace rollcall::election
