// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "election/shard_ledger.hpp"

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
    ledger_.take(now_);
  }

  static Position owning(std::uint64_t view, std::vector<HeldShard> shards) {
    return {.view = view, .incarnation = 5, .shards = std::move(shards)};
  }
  void serve(const Answer& answer) {
    now_ = std::max(now_, election_.next_request_at());
    election_.on_answer(election_.send(now_).action, answer, now_);
  }

  Instant now_{24h};
  Election election_{{.group = "billing",
                      .id = "a",
                      .ttl = 10s,
                      .is_id_unique = true,
                      .needs_turn = false,
                      .progress_timeout = 1min},
                     now_};
  ShardLedger ledger_{election_, 10s};
};

TEST_F(ShardLedgerTest, ReportsOnlyWhatDiffersFromTheLastTime) {
  election_.on_position(owning(6, {{0, 5}, {1, 5, true}, {2, 6}}), now_);
  election_.on_position(owning(9, {{0, 9}, {1, 5, true}}), now_);

  EXPECT_EQ(ledger_.take(now_), (Events{{lost, 0, 5}, {gained, 0, 9}, {asked, 1, 5}}));
  EXPECT_FALSE(ledger_.has_events(now_));
}

TEST_F(ShardLedgerTest, LosesAllShardsBeforeTheLeaseEnds) {
  EXPECT_EQ(ledger_.held(now_ + 9s), (Held{{0, 5}, {1, 5}}));

  EXPECT_EQ(ledger_.token(0, now_ + 9500ms), 0U);
  EXPECT_EQ(ledger_.take(now_ + 9500ms), (Events{{lost, 0, 5}, {lost, 1, 5}}));
}

TEST_F(ShardLedgerTest, RepeatsAReleaseUntilAPositionConfirmsIt) {
  EXPECT_TRUE(ledger_.release(1, 0));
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
  ledger_.release(1, 0);
  election_.on_position(owning(6, {{0, 5}}), now_);
  serve(std::unexpected(Error{ErrorCode::unknown_member}));
  serve(owning(6, {{0, 5}}));

  serve(owning(5, {{0, 5}, {1, 5}}));

  EXPECT_EQ(ledger_.token(1, now_), 0U);
}

TEST_F(ShardLedgerTest, DoesNotReleaseAGrantThatTheProgramHasNotSeen) {
  election_.on_position(owning(9, {{0, 9}, {1, 5}}), now_);

  EXPECT_FALSE(ledger_.release(0, 0));
  EXPECT_FALSE(ledger_.release(1, 4));
  EXPECT_FALSE(ledger_.release(2, 0));

  EXPECT_EQ(ledger_.held(now_), (Held{{0, 9}, {1, 5}}));
}

TEST_F(ShardLedgerTest, DrainsBeforeItReleases) {
  ledger_.release(1, 0);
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
  EXPECT_TRUE(ledger_.release(0, 5));
  EXPECT_EQ(ledger_.send().shards, (std::vector<HeldShard>{{0, 5}}));
  EXPECT_EQ(ledger_.take(deadline), (Events{{lost, 1, 5}}));
}

TEST_F(ShardLedgerTest, AWorkerWhoseEntryIsGoneLosesItsShardsAtOnce) {
  serve(std::unexpected(Error{ErrorCode::unknown_member}));
  serve(Position{.view = 6});

  EXPECT_EQ(ledger_.take(now_), (Events{{lost, 0, 5}, {lost, 1, 5}}));
}

}  // namespace
}  // namespace rollcall::election
