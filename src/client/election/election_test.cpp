// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/election/election.hpp"

#include <algorithm>
#include <array>

#include <gtest/gtest.h>

#include "base/prng.hpp"

namespace rollcall::election {
namespace {

using namespace std::chrono_literals;

/// The candidate has a TTL of 10 s and an id that others may have too. It joins with view 5.
class ElectionTest : public testing::Test {
 protected:
  using enum Action;
  using enum ErrorCode;

  static Instant at(Duration since_start) { return Instant(24h) + since_start; }
  static Answer failure(ErrorCode code) { return std::unexpected(Error{code}); }
  static Position absent() { return {.view = 4}; }
  static Position waiting(std::uint64_t view = 5) { return {.view = view, .incarnation = 5}; }
  static Position leading(std::uint64_t view = 5) {
    return {.view = view, .incarnation = 5, .leads = true};
  }
  static Position created_by(Creator creator, std::uint64_t view = 5) {
    return {.view = view, .incarnation = view, .leads = true, .creator = creator};
  }
  static Position renumbered(std::uint64_t incarnation = 900) {
    return {.view = 900, .incarnation = incarnation, .leads = true, .is_renumbered = true};
  }

  void restart(Duration ttl = 10s) {
    now_ = at(0s);
    election_ = Election({"jobs", "a", ttl}, now_);
  }
  void use_unique_id() {
    election_ = Election({.group = "jobs", .id = "a", .ttl = 10s, .is_id_unique = true}, now_);
  }
  /// Waits for the next request, which must be this one.
  Request send(Action action) {
    EXPECT_FALSE(is_idle());
    if (!is_idle()) now_ = std::max(now_, election_.next_request_at());
    const Request request = election_.send(now_);
    EXPECT_EQ(request.action, action);
    return request;
  }
  void receive(Action action, const Answer& answer) { election_.on_answer(action, answer, now_); }
  Request serve(Action action, const Answer& answer = {}, Duration delay = {}) {
    const Request request = send(action);
    now_ += delay;
    receive(action, answer);
    return request;
  }
  void enter(const Answer& answer_to_join, Duration delay = {}) {
    serve(read, absent());
    serve(join, answer_to_join, delay);
  }
  void see(const Position& position) { election_.on_position(position, now_); }

  [[nodiscard]] std::uint64_t token() const { return election_.token(now_); }
  [[nodiscard]] bool is_idle() const { return election_.next_request_at() == never; }
  [[nodiscard]] ErrorCode error() const { return election_.error().value_or(Error()).code; }

  Instant now_ = at(0s);
  Election election_{{"jobs", "a", 10s}, now_};
};

// --- Joining -------------------------------------------------------------------------------------

TEST_F(ElectionTest, TakesAFreeLockWithOneRequestIfItsIdIsUnique) {
  use_unique_id();
  EXPECT_FALSE(election_.has_tried());

  serve(join, leading());

  EXPECT_EQ(token(), 5U);
  EXPECT_TRUE(election_.has_tried());
}

TEST_F(ElectionTest, LeadsByAPositionThatOvertookTheAnswerToItsJoin) {
  serve(read, absent());
  send(join);
  election_.on_position(leading(7), now_);
  EXPECT_EQ(token(), 0U);

  receive(join, waiting());

  EXPECT_EQ(token(), 7U);
}

TEST_F(ElectionTest, DoesNotLeadByThePositionOfAnEarlierHolderOfItsId) {
  enter(waiting());

  election_.on_position({.view = 4, .incarnation = 2, .leads = true}, now_);

  EXPECT_EQ(token(), 0U);
  EXPECT_EQ(election_.incarnation(), 5U);
}

TEST_F(ElectionTest, WaitsWhileAnotherHolderHasItsId) {
  serve(read, created_by(Creator::other, 3));
  serve(read, created_by(Creator::unknown, 3));
  see(created_by(Creator::unknown, 3));
  EXPECT_EQ(token(), 0U);
  EXPECT_EQ(error(), name_in_use);
  EXPECT_TRUE(election_.has_tried());

  enter(leading());
  EXPECT_EQ(token(), 5U);
  EXPECT_FALSE(election_.error());
}

TEST_F(ElectionTest, DoesNotLeadWithAnIdThatAnotherClaimedAtTheSameTime) {
  enter(Position());
  see(leading());
  serve(read, created_by(Creator::other));

  EXPECT_EQ(token(), 0U);
  EXPECT_EQ(election_.incarnation(), 0U);
}

TEST_F(ElectionTest, WaitsForTheWinnerIfItsClaimIsRefused) {
  enter(failure(name_in_use));
  EXPECT_TRUE(election_.has_tried());
  serve(read, created_by(Creator::other, 3));
  EXPECT_EQ(error(), name_in_use);

  enter(leading());

  EXPECT_EQ(token(), 5U);
}

TEST_F(ElectionTest, AdoptsTheEntryOfAJoinWhoseAnswerWasLost) {
  enter(failure(timeout));

  serve(read, created_by(Creator::self));
  serve(renew, leading());
  EXPECT_EQ(token(), 0U);
  serve(read, created_by(Creator::self));

  EXPECT_EQ(token(), 5U);
  EXPECT_EQ(now_, at(250ms));
}

// --- Renewing ------------------------------------------------------------------------------------

TEST_F(ElectionTest, CountsTheLeaseFromBeforeTheRequestAndKeepsAMargin) {
  enter(leading(), 2s);
  EXPECT_EQ(election_.deadline(), at(9350ms));

  serve(renew, leading(), 2s);
  EXPECT_EQ(election_.token(at(11850ms) - 1ns), 5U);
  EXPECT_EQ(election_.token(at(11850ms)), 0U);
}

TEST_F(ElectionTest, RenewsAtMultiplesOfTheIntervalAndRetriesSooner) {
  now_ = at(1s);
  enter(leading());
  EXPECT_EQ(election_.next_request_at(), at(2500ms));

  serve(renew, failure(denied));
  EXPECT_EQ(election_.next_request_at(), at(2750ms));
  EXPECT_EQ(token(), 5U);
  serve(renew, leading());
  EXPECT_EQ(election_.next_request_at(), at(5s));
}

TEST_F(ElectionTest, LeadsByTheAnswerToARenewalAndKeepsThatToken) {
  enter(waiting());

  serve(renew, leading(9));
  see(waiting(6));
  serve(renew, waiting(7));
  serve(renew, leading(12));
  see(leading(13));

  EXPECT_EQ(token(), 9U);
}

TEST_F(ElectionTest, LeadsAgainAfterAnOutageOnceAReadShowsItsEntry) {
  enter(leading());
  serve(renew, failure(no_quorum), 60s);

  serve(renew, leading());
  EXPECT_EQ(token(), 0U);
  serve(read, leading());
  EXPECT_EQ(token(), 5U);
}

TEST_F(ElectionTest, DoesNotTrustALateRenewalThatMayHaveBeenOfAnotherHolder) {
  enter(leading());

  serve(renew, leading(), 8s);
  serve(read, created_by(Creator::unknown, 7));

  EXPECT_EQ(token(), 0U);
  EXPECT_EQ(election_.incarnation(), 0U);
}

TEST_F(ElectionTest, StopsLeadingAsSoonAsARenewalIsRefused) {
  enter(waiting());
  see(leading(6));

  serve(renew, failure(unknown_member));
  EXPECT_EQ(token(), 0U);
  EXPECT_EQ(error(), unknown_member);

  enter(created_by(Creator::self, 8));
  EXPECT_EQ(token(), 8U);
}

TEST_F(ElectionTest, DoesNotLeadWithAnEntryThatIsBeingEvicted) {
  enter(leading());

  serve(renew, failure(unknown_member));
  serve(read, leading());

  EXPECT_EQ(token(), 0U);
  EXPECT_EQ(election_.next_request_at(), now_ + 250ms);
}

TEST_F(ElectionTest, ReplacesAnEntryWithoutALeaseOnceItsOwnTimeIsOver) {
  enter(leading());

  while (election_.next_action() == renew && now_ < at(60s)) {
    serve(renew, std::unexpected(Error{not_allowed, "it has no lease", "id"}));
  }
  EXPECT_EQ(now_, at(10s));
  EXPECT_EQ(serve(release).incarnation, 5U);
  enter(created_by(Creator::self, 8));

  EXPECT_EQ(token(), 8U);
}

TEST_F(ElectionTest, LeadsWithoutAGapIfEveryOtherRenewalTimesOut) {
  for (const Duration ttl : {Duration(1s), Duration(10s), Duration(24h)}) {
    restart(ttl);
    enter(leading());
    for (int count = 0; count < 50; ++count) {
      const Instant deadline = election_.deadline();
      serve(renew, failure(timeout), LeaseTerms{ttl}.request_timeout());
      serve(renew, leading(), 10ms);
      ASSERT_LT(now_, deadline);
    }
  }
}

/// Requests and answers are delayed or lost, and the cluster's clock runs a twentieth faster.
TEST_F(ElectionTest, StopsLeadingBeforeTheClusterCanGiveTheLeaseToAnother) {
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    Prng prng(seed);
    const Duration ttl = prng.between(1s, 60s);
    const Duration ttl_in_cluster = scaled(ttl, 1 / 1.05);
    restart(ttl);
    enter(leading());

    for (Instant expires_at = at(ttl_in_cluster); now_ < std::min(expires_at, at(20 * ttl));) {
      const Action action = send(election_.next_action()).action;
      now_ += prng.between({}, ttl * 2 / 5);
      if (now_ >= expires_at) break;
      if (action == renew) expires_at = now_ + ttl_in_cluster;
      now_ += prng.between({}, ttl * 2 / 5);
      receive(action, prng.chance(0.3) ? failure(timeout) : leading());
      ASSERT_EQ(election_.token(expires_at), 0U) << "seed " << seed;
    }
  }
}

// --- Positions -----------------------------------------------------------------------------------

TEST_F(ElectionTest, NeverTakesTheTurnOfASuccessorWithItsIdInAnyOrderOfPositions) {
  std::array<Position, 6> views = {{{3, 2, true}, {4}, {5, 5}, {6}, {7, 7}, {8, 7, true}}};
  do {
    for (std::size_t early = 0; early < views.size(); ++early) {
      restart();
      serve(read, absent());
      send(join);
      for (std::size_t i = 0; i < views.size(); ++i) {
        if (i == early) receive(join, waiting());
        see(views.at(i));
        ASSERT_EQ(token(), 0U);
      }
      ASSERT_EQ(election_.incarnation(), 0U);
    }
  } while (std::ranges::next_permutation(views, {}, &Position::view).found);
}

TEST_F(ElectionTest, StopsLeadingWhenALaterViewHasAnotherLeader) {
  enter(leading());

  see({.view = 8});

  EXPECT_EQ(token(), 0U);
}

TEST_F(ElectionTest, DoesNotRepeatTheRenewalOfAnEntryThatHasLeft) {
  for (const Answer& answer : {failure(timeout), Answer(leading())}) {
    restart();
    enter(leading());
    send(renew);

    see({.view = 6});
    receive(renew, answer);

    EXPECT_EQ(token(), 0U);
    EXPECT_EQ(election_.next_action(), read);
  }
}

// --- Recovery ------------------------------------------------------------------------------------

TEST_F(ElectionTest, GoesOnWithANewTokenAfterARecovery) {
  enter(leading());

  serve(renew, failure(unknown_member));
  serve(read, renumbered());
  EXPECT_EQ(serve(renew, renumbered()).incarnation, 900U);
  serve(read, renumbered());

  EXPECT_EQ(token(), 900U);
}

TEST_F(ElectionTest, KeepsItsTokenWhenOnlyTheViewsAreRenumbered) {
  enter(leading());

  serve(renew, renumbered(5));
  EXPECT_EQ(token(), 5U);

  serve(renew, failure(unknown_member));
  serve(read, renumbered(7));
  EXPECT_EQ(election_.incarnation(), 0U) << "that is another holder of its id";
}

TEST_F(ElectionTest, DoesNotAdoptARenumberedEntryAfterItsLeaseHasRunOut) {
  enter(leading());

  serve(renew, failure(unknown_member), 10s);
  serve(read, renumbered());

  EXPECT_EQ(election_.incarnation(), 0U);
}

TEST_F(ElectionTest, ReleasesARenumberedEntryIfItsIdIsUnique) {
  use_unique_id();
  serve(join, leading());
  election_.resign(now_);

  serve(release, failure(unknown_member));
  serve(read, renumbered());

  EXPECT_EQ(serve(release).incarnation, 900U);
  EXPECT_TRUE(election_.has_ended());
}

// --- Answers without a position ------------------------------------------------------------------

TEST_F(ElectionTest, RenewsAtOnceIfTheAnswerToItsJoinHasNoView) {
  enter(Position{.incarnation = 5});
  EXPECT_FALSE(election_.has_tried());

  serve(renew, leading());

  EXPECT_EQ(token(), 5U);
  EXPECT_EQ(now_, at(0s));
}

TEST_F(ElectionTest, LeadsByReadsIfItsWritesAreAnsweredWithoutAPosition) {
  enter(Position());
  serve(read, {Position{.view = 5, .incarnation = 5, .creator = Creator::self}});

  serve(renew);
  serve(read, leading(6));

  EXPECT_EQ(token(), 6U);
}

TEST_F(ElectionTest, DoesNotOwnAnEntryThatItsJoinOnlyUpdated) {
  enter(Position());

  serve(read, leading(6));

  EXPECT_EQ(error(), name_in_use);
}

TEST_F(ElectionTest, DoesNotLetASlowReadPostponeTheNextRenewal) {
  enter(leading());

  serve(renew);
  serve(read, failure(timeout), 5s);
  serve(read, leading());

  EXPECT_EQ(election_.next_request_at(), now_);
}

// --- The end -------------------------------------------------------------------------------------

TEST_F(ElectionTest, ReleasesWithoutWaitingForAnOpenRenewal) {
  enter(leading());
  send(renew);

  election_.resign(now_);
  EXPECT_EQ(send(release).incarnation, 5U);
  receive(renew, leading());
  EXPECT_EQ(token(), 0U);
  receive(release, {});

  EXPECT_TRUE(election_.has_ended());
  EXPECT_TRUE(is_idle());
}

TEST_F(ElectionTest, RepeatsAReleaseBeyondTheTtl) {
  enter(leading());
  election_.resign(now_);

  for (const ErrorCode code : {unreachable, denied, no_quorum, timeout}) {
    serve(release, failure(code), 10s);
  }
  serve(release, failure(unknown_member));

  EXPECT_TRUE(election_.has_ended());
  EXPECT_FALSE(election_.error());
}

TEST_F(ElectionTest, GivesUpAReleaseThatCannotSucceed) {
  for (const ErrorCode code : {closed, unreachable}) {
    restart();
    enter(leading());
    election_.resign(now_);

    serve(release, failure(code), code == closed ? 0s : Election::release_time_max);

    EXPECT_TRUE(election_.has_ended());
    EXPECT_EQ(error(), code);
  }
}

TEST_F(ElectionTest, EndsAtOnceIfItHasSentNoJoin) {
  send(read);

  election_.resign(now_);
  receive(read, absent());

  EXPECT_TRUE(election_.has_ended());
}

TEST_F(ElectionTest, ReleasesTheEntryOfAJoinThatWasOpen) {
  serve(read, absent());
  send(join);

  election_.resign(now_);
  receive(join, leading());

  EXPECT_EQ(token(), 0U);
  EXPECT_EQ(serve(release).incarnation, 5U);
}

TEST_F(ElectionTest, WaitsOneRequestTimeoutForAJoinThatTimedOut) {
  enter(failure(timeout));
  election_.resign(now_);

  while (!is_idle() && now_ < at(10s)) serve(read, absent());

  EXPECT_TRUE(election_.has_ended());
  EXPECT_EQ(now_, at(2500ms));
}

TEST_F(ElectionTest, ReleasesTheEntryOfAnEarlierJoinThatArrivesAfterItsRelease) {
  enter(failure(timeout));
  enter(leading());
  election_.resign(now_);

  serve(release);
  serve(read, created_by(Creator::self, 7));

  EXPECT_EQ(serve(release).incarnation, 7U);
}

TEST_F(ElectionTest, DoesNotRegainAFinalLeadership) {
  enter(leading());
  election_.make_leadership_final(now_);
  send(renew);

  now_ = election_.deadline();
  election_.make_leadership_final(now_);
  receive(renew, leading());
  see(leading(6));

  EXPECT_EQ(token(), 0U);
  EXPECT_TRUE(is_idle());
}

TEST_F(ElectionTest, OnlyReleasesAfterAFinalLeadershipHasRunOut) {
  enter(leading());
  election_.make_leadership_final(now_);

  serve(renew, failure(timeout), 6800ms);
  EXPECT_TRUE(is_idle());

  election_.resign(now_);
  EXPECT_EQ(serve(release).incarnation, 5U);
}

TEST_F(ElectionTest, StopsWhenItIsDrainedButKeepsItsEntryWhileWorkMayGoOn) {
  enter(leading());
  const Instant deadline = election_.deadline();
  Position drained = leading();
  election_.on_position(drained, now_);
  drained.is_draining = true;

  election_.on_position(drained, now_);

  EXPECT_EQ(token(), 0U);
  EXPECT_EQ(election_.error().value_or(Error()).message, "a was drained from jobs");
  // Its program has not said that the work has stopped, so 'group drain --wait' must not succeed.
  EXPECT_TRUE(send(release).has_lapsed);
  EXPECT_GT(now_, deadline);
}

TEST_F(ElectionTest, ReleasesADrainedEntryInTheOrdinaryWayOnceItsProgramHasStopped) {
  enter(leading());
  Position drained = leading();
  drained.is_draining = true;
  election_.on_position(drained, now_);

  election_.resign(now_);

  EXPECT_FALSE(send(release).has_lapsed);
}

TEST_F(ElectionTest, GetsNoTokenFromARenewalThatOvertakesItsDrain) {
  enter(leading());
  send(renew);
  election_.on_position({.view = 5, .incarnation = 5, .leads = true, .is_draining = true}, now_);

  receive(renew, leading());

  EXPECT_EQ(token(), 0U);
  EXPECT_EQ(election_.next_action(), release);
}

TEST_F(ElectionTest, GivesUpItsPlaceAtOnceIfItIsDrainedAsAWaiter) {
  enter(waiting());
  serve(renew, std::unexpected(Error{unknown_member, "", std::string(drained_field)}));
  const Instant drained_at = now_;

  serve(release);
  enter(waiting(7));

  EXPECT_EQ(now_, drained_at);
}

TEST_F(ElectionTest, GivesTheLastErrorAsTheReasonOfALapseAndTellsTheCluster) {
  enter(leading());
  serve(renew, std::unexpected(Error{denied, "the token is not valid"}));
  now_ = election_.deadline() - 2s;

  EXPECT_EQ(election_.on_lapse(now_), "the token is not valid");
  election_.resign(now_);
  EXPECT_TRUE(send(release).has_lapsed);
}

TEST_F(ElectionTest, TellsAPauseFromARemoval) {
  enter(leading());
  now_ += 14500ms;

  election_.on_position({.view = 6}, now_);

  EXPECT_EQ(
      election_.error().value_or(Error()).message,
      "a could not renew its lease in jobs in time: this process was paused for at least 12s");
}

TEST_F(ElectionTest, TellsAPauseFromARemovalWithoutAStream) {
  enter(leading());

  serve(renew, failure(unknown_member), 12s);

  EXPECT_EQ(
      election_.error().value_or(Error()).message,
      "a could not renew its lease in jobs in time: this process was paused for at least 12s");
}

TEST_F(ElectionTest, KeepsAPauseAsTheReasonWhenTheRefusalOfItsRenewalArrivesLast) {
  enter(leading());
  send(renew);
  now_ += 12s;

  election_.on_position({.view = 6}, now_);
  receive(renew, failure(unknown_member));

  EXPECT_EQ(
      election_.error().value_or(Error()).message,
      "a could not renew its lease in jobs in time: this process was paused for at least 12s");
}

TEST_F(ElectionTest, ReportsALapseOnceEvenIfItsLeaseComesBack) {
  enter(leading());
  send(renew);
  now_ = election_.deadline();
  EXPECT_EQ(election_.on_lapse(now_), "the agent has not answered for 6900ms");
  receive(renew, leading());

  EXPECT_TRUE(serve(renew, failure(timeout)).has_lapsed);
  EXPECT_TRUE(serve(renew, leading()).has_lapsed);
  EXPECT_FALSE(serve(renew, leading()).has_lapsed);
  election_.resign(now_);
  EXPECT_FALSE(send(release).has_lapsed);
}

TEST_F(ElectionTest, KeepsItsLeaseAndTheReasonWhenItIsHalted) {
  enter(leading());

  election_.halt({closed});
  EXPECT_EQ(token(), 5U);
  see({.view = 6});

  EXPECT_TRUE(is_idle());
  EXPECT_EQ(error(), closed);
}

}  // namespace
}  // namespace rollcall::election
