// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/lease_server/hold_call.hpp"

#include <gtest/gtest.h>

#include "base/samples.hpp"
#include "embedded/lease_server/position_news.hpp"

/// The paths that a running cluster seldom takes. tests/simulation/hold_test.cpp has the others.
namespace rollcall::lease_server {
namespace {

using namespace std::chrono_literals;

class HoldCallTest : public testing::Test {
 protected:
  static constexpr const char* group = "billing/partitions";

  void apply(const auto& action) {
    const ByteVector bytes = registry::encode(registry::Command{{}, action});
    const auto applied = copy_.apply({1, copy_.index() + 1, bytes});
    ASSERT_EQ(applied.value().result.status, registry::Status::done);
  }
  void join(Duration ttl = 10s, registry::Terms terms = {}) {
    apply(registry::Join{group, {.id = id_, .ttl = ttl}, terms});
  }
  [[nodiscard]] HoldCall call_with(const Ticket& ticket,
                                   std::vector<HeldShard> released = {}) const {
    return HoldCall::of({group, {.id = id_}, ticket_text(ticket, group, id_), std::move(released)})
        .value();
  }
  [[nodiscard]] HoldCall first_call() const { return HoldCall::of({group, {.id = id_}}).value(); }

  static Action action_of(const HoldCall::Step& step) {
    return std::get<Call>(step).request.action;
  }
  static Holding holding_of(const HoldCall::Step& step) {
    return std::get<Holding>(std::get<HoldAnswer>(step).value());
  }
  static HoldEnd::Reason reason_of(const HoldCall::Step& step) {
    return std::get<HoldEnd>(std::get<HoldAnswer>(step).value()).reason;
  }
  static ErrorCode error_of(const HoldCall::Step& step) {
    return std::get<HoldAnswer>(step).error().code;
  }
  static Answer failure(ErrorCode code) { return std::unexpected(Error{code}); }

  std::string id_ = sample::client_id(1);
  registry::Registry copy_{LifeId{1, 1}};
};

TEST_F(HoldCallTest, RenewsALeaderAtAnAgentThatHasNoCopyYet) {
  HoldCall call = call_with({.incarnation = 7, .view = 9, .token = 8, .ttl = 10s});
  ASSERT_EQ(action_of(call.start(nullptr)), Action::renew);

  const Holding answer = holding_of(call.on_answer(Position(), nullptr));

  EXPECT_EQ(answer.grants, (std::vector<HeldShard>{{.token = 8}}));
  EXPECT_EQ(parse_ticket(answer.ticket, group, id_), (Ticket{7, 9, 8, 10s}));
}

TEST_F(HoldCallTest, NeverTellsAWaiterOfNoGrantIfItDoesNotKnow) {
  for (const Answer& read : {Answer(), failure(ErrorCode::no_quorum)}) {
    HoldCall call = call_with({.incarnation = 7, .view = 9, .ttl = 10s});
    call.start(nullptr);

    ASSERT_EQ(action_of(call.on_answer(Position(), nullptr)), Action::read);
    EXPECT_EQ(error_of(call.on_answer(read, nullptr)), ErrorCode::no_quorum);
  }
}

TEST_F(HoldCallTest, RenewsAfterAJoinWhoseEntryItCouldNotSee) {
  HoldCall call = first_call();
  ASSERT_EQ(action_of(call.start(nullptr)), Action::join);
  ASSERT_EQ(action_of(call.on_answer(Position(), nullptr)), Action::read);
  join();

  ASSERT_EQ(action_of(call.on_answer(Position(), &copy_)), Action::renew);
  EXPECT_EQ(holding_of(call.on_answer(Position(), &copy_)).grants.size(), 1U);
}

TEST_F(HoldCallTest, CountsWithTheEntrysTtlIfThatIsShorter) {
  join(2s);
  HoldCall call = first_call();
  ASSERT_EQ(action_of(call.start(&copy_)), Action::renew);

  EXPECT_EQ(holding_of(call.on_answer(Position(), &copy_)).valid_for, 1750ms);
}

TEST_F(HoldCallTest, ALongTtlDelaysOnlyTheCallsOfAHolder) {
  const auto again_after = [this](const std::string& name, registry::Terms terms) {
    apply(registry::Join{name, {.id = id_, .ttl = 10min}, terms});
    HoldCall call = HoldCall::of({name, {.id = id_, .ttl = 10min}}).value();
    call.start(&copy_);
    return holding_of(call.on_answer(Position(), &copy_)).again_after;
  };
  apply(registry::Join{"taken", {.id = sample::client_id(2), .ttl = 10min}});

  EXPECT_EQ(again_after("free", {}), 150s);
  EXPECT_EQ(again_after("taken", {}), 2500ms);
  EXPECT_EQ(again_after(group, {.shards = 2, .hand_over_time = 30s}), 2500ms);
}

TEST_F(HoldCallTest, LeavesOnlyIfALeaderReleasesItsPresentGrant) {
  const auto action_for = [this](HeldShard released) {
    const Ticket ticket{.incarnation = 7, .view = 9, .token = 8, .ttl = 10s};
    return action_of(call_with(ticket, {released}).start(nullptr));
  };

  EXPECT_EQ(action_for({.shard = 0, .token = 8}), Action::release);
  EXPECT_EQ(action_for({.shard = 0, .token = 5}), Action::renew) << "that of an earlier turn";
  EXPECT_EQ(action_for({.shard = 3, .token = 8}), Action::renew);
}

TEST_F(HoldCallTest, KeepsTheLeaseAndAsksAgainSoonIfAReleaseFails) {
  join(10s, {.shards = 2, .hand_over_time = 30s});
  HoldCall call = call_with({1, 1, 0, 10s}, {{1, 1}, {0, 99}, {4000, 1}});
  call.start(&copy_);
  const HoldCall::Step release = call.on_answer(Position(), &copy_);
  ASSERT_EQ(std::get<Call>(release).request.shards, (std::vector<HeldShard>{{1, 1}}));

  const Holding answer = holding_of(call.on_answer(failure(ErrorCode::timeout), &copy_));

  EXPECT_EQ(answer.grants.size(), 2U);
  EXPECT_EQ(answer.again_after, 250ms);
}

TEST_F(HoldCallTest, DrainsAWorkerOnceAndBeforeItsRelease) {
  join(10s, {.shards = 2, .hand_over_time = 30s});
  const auto call_that_drains = [this] {
    HoldCall call =
        HoldCall::of({group, {.id = id_}, ticket_text({1, 1, 0, 10s}, group, id_), {{1, 1}}, true})
            .value();
    call.start(&copy_);
    return call;
  };
  HoldCall first = call_that_drains();
  ASSERT_EQ(action_of(first.on_answer(Position(), &copy_)), Action::drain);
  apply(registry::SetWorker{{group, id_, 1}, registry::WorkerState::draining});

  EXPECT_EQ(action_of(first.on_answer(Position(), &copy_)), Action::hand_over);
  EXPECT_EQ(action_of(call_that_drains().on_answer(Position(), &copy_)), Action::hand_over);
}

TEST_F(HoldCallTest, CatchesUpToSayWhyItWasRefusedButEndsInAnyCase) {
  join();
  HoldCall drained = call_with({1, 1, 1, 10s});
  HoldCall unexplained = drained;
  for (HoldCall* const call : {&drained, &unexplained}) {
    call->start(&copy_);
    ASSERT_EQ(action_of(call->on_answer(failure(ErrorCode::unknown_member), &copy_)), Action::read);
  }

  EXPECT_EQ(reason_of(unexplained.on_answer(failure(ErrorCode::timeout), &copy_)),
            HoldEnd::Reason::lost);
  apply(registry::Drain{{group, id_, 1}});
  EXPECT_EQ(reason_of(drained.on_answer(Position(), &copy_)), HoldEnd::Reason::drained);
}

TEST_F(HoldCallTest, GivesNoGrantToAWaiterThatWasDrainedAfterItsRenewal) {
  join();
  HoldCall call = call_with({.incarnation = 1, .view = 1, .token = 0, .ttl = 10s});
  call.start(&copy_);
  apply(registry::Drain{{group, id_, 1}});

  EXPECT_EQ(reason_of(call.on_answer(Position(), &copy_)), HoldEnd::Reason::drained);
}

TEST_F(HoldCallTest, AnEndSaysWhetherItHasFoundTheLease) {
  const auto reason_after = [this](HoldRequest request, const Answer& release) {
    request.is_end = true;
    HoldCall call = HoldCall::of(std::move(request)).value();
    call.start(&copy_);
    return reason_of(call.on_answer(release, &copy_));
  };
  const HoldRequest held{group, {.id = id_}, ticket_text({1, 1, 1, 10s}, group, id_)};
  const Answer gone = failure(ErrorCode::unknown_member);

  EXPECT_EQ(reason_after(held, Position()), HoldEnd::Reason::left);
  EXPECT_EQ(reason_after(held, gone), HoldEnd::Reason::lost);
  EXPECT_EQ(reason_after({group, {.id = id_}}, gone), HoldEnd::Reason::left);
}

TEST_F(HoldCallTest, EndsIfALateJoinHasTakenThePlaceOfItsEntry) {
  join();
  apply(registry::Leave{group, id_, {}});
  join();
  HoldCall call = call_with({1, 1, 1, 10s});
  call.start(&copy_);

  EXPECT_EQ(reason_of(call.on_answer(Position(), &copy_)), HoldEnd::Reason::lost);
}

TEST_F(HoldCallTest, TheBellRingsForAnEntryThatTheCopyHasNeverShown) {
  const ToldPosition told({group, id_, 1}, &copy_);
  EXPECT_FALSE(told.is_outdated(&copy_));

  join();
  apply(registry::Leave{group, id_, {}});

  EXPECT_TRUE(told.is_outdated(&copy_));
}

}  // namespace
}  // namespace rollcall::lease_server
