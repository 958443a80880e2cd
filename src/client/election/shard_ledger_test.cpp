// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/election/shard_ledger.hpp"

#include <gtest/gtest.h>

namespace rollcall::election {
namespace {

using namespace std::chrono_literals;

/// The worker has joined with view 5, and owns shards 0 and 1.
class ShardLedgerTest : public testing::Test {
 protected:
  using Held = std::map<std::uint32_t, std::uint64_t>;
  using Events = std::vector<ShardEvent>;
  using enum ShardEvent::Type;

  ShardLedgerTest() {
    serve(owning(5, {{0, 5}, {1, 5}}));
    while (ledger_.has_events(now_)) ledger_.take(now_);
  }

  static Position owning(std::uint64_t view, std::vector<HeldShard> shards) {
    return {.view = view, .incarnation = 5, .shards = std::move(shards)};
  }
  void serve(const Answer& answer) {
    now_ = std::max(now_, election_.next_request_at());
    election_.on_answer(election_.send(now_).action, answer, now_);
  }

  /// Lets time pass, in which the lease is renewed.
  void wait(Duration time) {
    const Instant end = now_ + time;
    while (election_.next_request_at() <= end) serve(Position(election_.position()));
    now_ = end;
  }
  void grant_all() {
    Position all = owning(6, {{0, 5}, {1, 5}});
    for (std::uint32_t shard = 2; shard < 64; ++shard) all.shards.push_back({shard, 6});
    election_.on_position(all, now_);
  }
  /// The sizes of the batches that a program takes, if it needs these times.
  std::vector<std::size_t> batches(Duration load_time, Duration other_work = {}) {
    std::vector<std::size_t> sizes;
    while (ledger_.has_events(now_)) {
      sizes.push_back(ledger_.take(now_).size());
      wait(other_work + static_cast<int>(sizes.back()) * load_time);
    }
    return sizes;
  }

  Instant now_{24h};
  Election election_{{.group = "billing",
                      .id = "a",
                      .ttl = 10s,
                      .is_id_unique = true,
                      .needs_turn = false,
                      .progress_timeout = 1min},
                     now_};
  ShardLedger ledger_{election_, {.shards = 64, .progress_timeout = 1min}};
};

TEST_F(ShardLedgerTest, ReportsOnlyWhatDiffersFromTheLastTime) {
  election_.on_position(owning(6, {{0, 5}, {1, 5, true}, {2, 6}}), now_);
  election_.on_position(owning(9, {{0, 9}, {1, 5, true}}), now_);

  EXPECT_EQ(ledger_.take(now_), (Events{{lost, 0, 5}, {asked, 1, 5}, {gained, 0, 9}}));
  EXPECT_FALSE(ledger_.has_events(now_));
}

TEST_F(ShardLedgerTest, LosesAllShardsBeforeTheLeaseEnds) {
  EXPECT_EQ(ledger_.held(now_ + 9s), (Held{{0, 5}, {1, 5}}));

  EXPECT_EQ(ledger_.token(0, now_ + 9500ms), 0U);
  EXPECT_EQ(ledger_.take(now_ + 9500ms), (Events{{lost, 0, 5}, {lost, 1, 5}}));
}

TEST_F(ShardLedgerTest, RepeatsAReleaseUntilAPositionConfirmsIt) {
  EXPECT_TRUE(ledger_.release(1, 0, now_));
  EXPECT_EQ(ledger_.held(now_), (Held{{0, 5}}));
  EXPECT_FALSE(ledger_.has_events(now_));

  EXPECT_EQ(ledger_.send().shards, (std::vector<HeldShard>{{1, 5}}));
  EXPECT_EQ(ledger_.next_request_at(), never);
  ledger_.on_answer(std::unexpected(Error{ErrorCode::timeout}), now_);
  EXPECT_EQ(ledger_.next_request_at(), now_ + 250ms);
  ledger_.send();
  ledger_.on_answer(owning(6, {{0, 5}}), now_);

  EXPECT_EQ(ledger_.next_request_at(), never);
}

TEST_F(ShardLedgerTest, DoesNotTakeAReleasedShardBackFromAnAgentThatIsBehind) {
  ledger_.release(1, 0, now_);
  election_.on_position(owning(6, {{0, 5}}), now_);
  serve(std::unexpected(Error{ErrorCode::unknown_member}));
  serve(owning(6, {{0, 5}}));

  serve(owning(5, {{0, 5}, {1, 5}}));

  EXPECT_EQ(ledger_.token(1, now_), 0U);
}

TEST_F(ShardLedgerTest, DoesNotReleaseAGrantThatTheProgramHasNotSeen) {
  election_.on_position(owning(9, {{0, 9}, {1, 5}}), now_);

  EXPECT_FALSE(ledger_.release(0, 0, now_));
  EXPECT_FALSE(ledger_.release(1, 4, now_));
  EXPECT_FALSE(ledger_.release(2, 0, now_));

  EXPECT_EQ(ledger_.held(now_), (Held{{0, 9}, {1, 5}}));
}

TEST_F(ShardLedgerTest, DrainsBeforeItReleases) {
  ledger_.release(1, 0, now_);
  ledger_.drain();

  EXPECT_EQ(ledger_.send().action, Action::drain);
  Position draining = owning(6, {{0, 5, true}, {1, 5, true}});
  draining.is_draining = true;
  ledger_.on_answer(draining, now_);

  EXPECT_EQ(ledger_.send().action, Action::hand_over);
}

TEST_F(ShardLedgerTest, LosesAllShardsWhenAPositionLacksTheWorker) {
  election_.on_position({.view = 4}, now_);
  EXPECT_EQ(ledger_.held(now_).size(), 2U);

  election_.on_position({.view = 6}, now_);

  EXPECT_EQ(ledger_.held(now_), Held());
}

TEST_F(ShardLedgerTest, StopsRenewingWhileTheProgramHangs) {
  const Instant begun = now_;
  while (election_.next_request_at() != never && now_ < begun + 1h) serve(owning(5, {{0, 5}}));
  EXPECT_EQ(now_, begun + 1min);

  election_.on_progress(now_);

  EXPECT_NE(election_.next_request_at(), never);
}

TEST_F(ShardLedgerTest, ACondemnedWorkerHasTheRestOfItsLeaseToReleaseItsShards) {
  const Instant deadline = election_.deadline();

  serve(std::unexpected(Error{ErrorCode::unknown_member}));
  serve(owning(6, {{0, 5, true}, {1, 5, true}}));
  serve(std::unexpected(Error{ErrorCode::unknown_member}));

  EXPECT_EQ(ledger_.take(now_), (Events{{asked, 0, 5}, {asked, 1, 5}}));
  EXPECT_TRUE(ledger_.release(0, 5, now_));
  EXPECT_EQ(ledger_.send().shards, (std::vector<HeldShard>{{0, 5}}));
  EXPECT_EQ(ledger_.take(deadline), (Events{{lost, 1, 5}}));
}

TEST_F(ShardLedgerTest, AWorkerWhoseEntryIsGoneLosesItsShardsAtOnce) {
  serve(std::unexpected(Error{ErrorCode::unknown_member}));
  serve(Position{.view = 6});

  EXPECT_EQ(ledger_.take(now_), (Events{{lost, 0, 5}, {lost, 1, 5}}));
}

TEST_F(ShardLedgerTest, GivesASlowLoaderOneShardAtATime) {
  grant_all();

  EXPECT_EQ(batches(29s), std::vector<std::size_t>(62, 1));
}

TEST_F(ShardLedgerTest, GivesALoopWithOtherWorkAllShardsInAFewRounds) {
  grant_all();

  EXPECT_EQ(batches(0s, 5s).size(), 17U);
}

TEST_F(ShardLedgerTest, DoesNotTakeALongRoundOfOtherWorkForASlowLoad) {
  grant_all();

  int rounds = 0;
  for (; ledger_.has_events(now_); ++rounds) {
    ledger_.take(now_);
    ledger_.show_token(0, now_);
    wait(16s);
  }

  EXPECT_EQ(rounds, 17);
}

TEST_F(ShardLedgerTest, ReleasesAnAskedShardThatTheProgramHasNotSeen) {
  election_.on_position(owning(7, {{0, 5}, {1, 5, true}, {2, 6, true}}), now_);

  EXPECT_EQ(ledger_.show_token(2, now_), 0U);
  EXPECT_EQ(ledger_.take(now_), (Events{{asked, 1, 5}}));
  EXPECT_EQ(ledger_.send().shards, (std::vector<HeldShard>{{2, 6}}));

  serve(std::unexpected(Error{ErrorCode::unknown_member}));
  serve(owning(7, {{0, 5}, {1, 5}, {2, 6}}));
  EXPECT_EQ(ledger_.token(2, now_), 0U);
}

TEST_F(ShardLedgerTest, LeavesAShardThatTheProgramKnowsFromHeldToTheProgram) {
  election_.on_position(owning(6, {{0, 5}, {1, 5}, {2, 6}, {3, 6}}), now_);
  ledger_.show_held(now_);

  election_.on_position(owning(7, {{0, 5}, {1, 5}, {2, 6}, {3, 6, true}}), now_);

  EXPECT_EQ(ledger_.next_request_at(), never);
  EXPECT_EQ(ledger_.take(now_), (Events{{gained, 3, 6}, {asked, 3, 6}}));
}

TEST_F(ShardLedgerTest, SlowsAShardThatKeepsComingBack) {
  std::vector<Duration> waits;
  for (std::uint64_t view = 6; view < 17; ++view) {
    ASSERT_TRUE(ledger_.release(1, 0, now_));
    election_.on_position(owning(view, {{0, 5}, {1, view}}), now_);
    ASSERT_FALSE(ledger_.has_events(now_));
    waits.push_back(ledger_.next_event_at(now_) - now_);
    wait(waits.back());
    ASSERT_EQ(ledger_.take(now_), (Events{{gained, 1, view}}));
  }

  EXPECT_EQ(waits, (std::vector<Duration>{100ms, 200ms, 400ms, 800ms, 1600ms, 3200ms, 6400ms,
                                          12800ms, 25600ms, 30s, 30s}));
}

TEST_F(ShardLedgerTest, ReleasesAShardWhoseWorkHasFailedAndPausesIfItComesBack) {
  ledger_.begin_work(1, 5, now_);
  EXPECT_EQ(ledger_.end_work(1, now_), 100ms);
  EXPECT_EQ(ledger_.send().shards, (std::vector<HeldShard>{{1, 5}}));

  ledger_.on_answer(owning(6, {{0, 5}, {1, 6}}), now_);

  EXPECT_EQ(ledger_.take(now_), Events());
  wait(100ms);
  EXPECT_EQ(ledger_.take(now_), (Events{{gained, 1, 6}}));
  ledger_.begin_work(1, 6, now_);
  EXPECT_EQ(ledger_.end_work(1, now_), 200ms);
}

TEST_F(ShardLedgerTest, TheReturnOfTheWorkIsTheRelease) {
  ledger_.begin_work(1, 5, now_);
  election_.on_position(owning(6, {{0, 5}, {1, 5, true}}), now_);
  EXPECT_EQ(ledger_.next_request_at(), never);

  EXPECT_EQ(ledger_.end_work(1, now_), 0s);

  EXPECT_EQ(ledger_.send().shards, (std::vector<HeldShard>{{1, 5}}));
}

TEST_F(ShardLedgerTest, AfterAnOutageAShardIsGainedAgainOnlyWhenItsWorkHasEnded) {
  ledger_.begin_work(1, 5, now_);
  now_ += 11s;
  ASSERT_EQ(ledger_.take(now_), (Events{{lost, 0, 5}, {lost, 1, 5}}));
  wait(1s);
  EXPECT_EQ(ledger_.take(now_), (Events{{gained, 0, 5}}));
  EXPECT_FALSE(ledger_.has_events(now_));

  ledger_.end_work(1, now_);

  EXPECT_EQ(ledger_.take(now_), (Events{{gained, 1, 5}}));
  EXPECT_EQ(ledger_.next_request_at(), never);
}

TEST_F(ShardLedgerTest, OneFunctionThatHangsIsALackOfProgress) {
  ledger_.begin_work(0, 5, now_);
  ledger_.begin_work(1, 5, now_);

  for (int round = 0; round < 15; ++round) {
    wait(5s);
    ledger_.take(now_);
    EXPECT_EQ(ledger_.show_token(0, now_), round < 13 ? 5U : 0U) << round;
  }
}

TEST_F(ShardLedgerTest, GoesOnWithoutOneFunctionThatHangsAndGivesItsShardUp) {
  ledger_.begin_work(0, 5, now_);
  ledger_.begin_work(1, 5, now_);
  wait(70s);
  ASSERT_EQ(ledger_.take(now_), (Events{{lost, 0, 5}, {lost, 1, 5}}));
  ASSERT_TRUE(ledger_.may_hang());

  ledger_.end_work(0, now_);
  EXPECT_FALSE(ledger_.may_hang());
  wait(1s);
  EXPECT_EQ(ledger_.take(now_), (Events{{gained, 0, 5}}));
  ledger_.begin_work(0, 5, now_);
  for (int round = 0; round < 20; ++round) {
    wait(5s);
    ASSERT_EQ(ledger_.show_token(0, now_), 5U);
    ASSERT_EQ(ledger_.take(now_), Events());
  }

  EXPECT_EQ(ledger_.send().shards, (std::vector<HeldShard>{{1, 5}}));
}

TEST_F(ShardLedgerTest, KnowsThatOnlyOneFunctionHangsIfAnotherHeededTheSameAsk) {
  ledger_.begin_work(0, 5, now_);
  ledger_.begin_work(1, 5, now_);
  election_.on_position(owning(6, {{0, 5, true}, {1, 5, true}}), now_);
  ASSERT_EQ(ledger_.take(now_), (Events{{asked, 0, 5}, {asked, 1, 5}}));
  ASSERT_TRUE(ledger_.may_hang());

  ledger_.end_work(0, now_);

  EXPECT_FALSE(ledger_.may_hang());
}

TEST_F(ShardLedgerTest, LearnsNothingAboutALaterHangFromAFinishedHandOver) {
  ledger_.begin_work(0, 5, now_);
  ledger_.begin_work(1, 5, now_);
  election_.on_position(owning(6, {{0, 5, true}, {1, 5}}), now_);
  ASSERT_EQ(ledger_.take(now_), (Events{{asked, 0, 5}}));

  ledger_.end_work(0, now_);

  EXPECT_TRUE(ledger_.may_hang());
}

TEST_F(ShardLedgerTest, IgnoresAShardNumberThatTheGroupCannotHave) {
  election_.on_position(owning(6, {{4096, 6}}), now_);

  EXPECT_EQ(ledger_.take(now_), (Events{{lost, 0, 5}, {lost, 1, 5}}));
  EXPECT_FALSE(ledger_.release(4096, 6, now_));
}

}  // namespace
}  // namespace rollcall::election
