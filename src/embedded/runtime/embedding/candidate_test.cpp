// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "rollcall/candidate.hpp"

#include <atomic>
#include <future>

#include "base/sample_names_test.hpp"
#include "embedded/runtime/embedding/groups_rig_test.hpp"
#include "system/os/spawn.hpp"

namespace rollcall::runtime {
namespace {

using namespace std::chrono_literals;

class CandidateTest : public GroupsTest {
 protected:
  CandidateTest() : a_(start(voter("a"_host))) { EXPECT_TRUE(cluster_is(a_, {"a"_host})); }
  /// Of a lease that a busy machine does not lose.
  static constexpr Duration lasting = 30s;
  Candidate stand(const std::string& id, Candidate::OnChange on_change = {}) {
    auto candidate = Candidate::create(*a_.groups(), {.group = "jobs", .id = id, .ttl = lasting},
                                       std::move(on_change));
    EXPECT_TRUE(candidate) << candidate.error().message;
    return std::move(*candidate);
  }
  static std::uint64_t token(const Candidate& candidate) {
    const auto leadership = candidate.leadership();
    return leadership ? leadership->token : 0;
  }

  Agent a_;
};

TEST_F(CandidateTest, LeadsUntilItLeavesAndTheNextOneHasAHigherToken) {
  std::atomic<int> news = 0;
  const Candidate next = [&] {
    const Candidate first = stand("x"_id, [&] { ++news; });
    EXPECT_TRUE(io::eventually([&] { return token(first) != 0; })) << first.trouble();
    EXPECT_TRUE(io::eventually([&] { return news == 1; }));
    Candidate second = stand("y"_id);
    EXPECT_TRUE(io::eventually([&] { return members(a_, "jobs").size() == 2; }));
    EXPECT_EQ(token(second), 0U);
    return second;
  }();

  EXPECT_TRUE(io::eventually([&] { return token(next) > 1; })) << next.trouble();
  EXPECT_EQ(members(a_, "jobs"), Names{"y"_id});
}

TEST_F(CandidateTest, TakesALockOrNamesItsHolder) {
  auto first = a_.lock("orders/42", {.ttl = lasting, .id = "x"_id});
  ASSERT_TRUE(first) << first.error().message;

  const auto refused = a_.lock("orders/42", {.timeout = 0s, .ttl = lasting});
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::timeout);
  EXPECT_EQ(refused.error().message, "did not get the lock orders/42 in time: <#x> holds it"_named);
  EXPECT_EQ(a_.lock("orders/42", {.limit = 2}).error().code, ErrorCode::not_allowed);

  auto waiter =
      std::async(std::launch::async, [this] { return a_.lock("orders/42", {.ttl = lasting}); });
  EXPECT_TRUE(first->release());
  EXPECT_GT(waiter.get()->token(), first->token());
  EXPECT_FALSE(first->is_held());
  EXPECT_FALSE(first->release());
}

TEST_F(CandidateTest, IsAMemberWithoutLeading) {
  const auto first = a_.member_of("jobs", {.id = "x"_id, .ttl = lasting});
  auto second = a_.member_of("jobs", {.id = "y"_id, .ttl = lasting});

  EXPECT_TRUE(first->is_held() && second->is_held());
  second->leave();
  EXPECT_TRUE(io::eventually([&] { return members(a_, "jobs") == Names{"x"_id}; }));
}

TEST_F(CandidateTest, HandsAShardToTheNextWorker) {
  auto first = a_.shards("billing", {.count = 2, .ttl = lasting});
  ASSERT_TRUE(first) << first.error().message;
  EXPECT_EQ(first->take(0s)->size(), 2U);
  auto second =
      a_.shards("billing", {.count = 2, .balance_after = 0s, .id = "y"_id, .ttl = lasting});

  const ShardEvent asked = first->take(1min)->at(0);
  EXPECT_EQ(asked.type, ShardEvent::Type::asked);
  EXPECT_TRUE(first->release(asked.shard));

  const ShardEvent gained = second->take(1min)->at(0);
  EXPECT_EQ(second->token(asked.shard), gained.token);
  EXPECT_EQ(first->held().size(), 1U);
  EXPECT_EQ(a_.shard_map("billing")->shards.at(asked.shard).owner, "y"_id);
  EXPECT_EQ(a_.shards("billing", {.count = 0}).error().field, "count");
}

/// How long that takes is tested in virtual time (tests/simulation/lease_test.cpp).
TEST_F(CandidateTest, WaitsForTheLeaseOfAnEarlierRunAndDoesNotRenewIt) {
  ASSERT_TRUE(a_.groups()->join("jobs", client("x"_id, 1h)));

  const Candidate again = stand("x"_id);

  EXPECT_TRUE(io::eventually([&] { return again.trouble().contains("in jobs already"); }))
      << again.trouble();
  EXPECT_EQ(token(again), 0U);
  EXPECT_EQ(a_.groups()->get("jobs", Consistency::linearizable)->members.front().spec.ttl, 1h);
  ASSERT_TRUE(a_.groups()->leave("jobs", "x"_id));
  EXPECT_TRUE(io::eventually([&] { return token(again) == 3; })) << again.trouble();
  EXPECT_EQ(again.trouble(), "");
}

TEST_F(CandidateTest, LeadsNoMoreWhenItIsTakenOutAndComesBackWithANewToken) {
  const Candidate candidate = stand("x"_id);
  ASSERT_TRUE(io::eventually([&] { return token(candidate) == 1; }));

  a_.groups()->remove_now("jobs", "x"_id, 5s, [](const auto&) {});

  EXPECT_TRUE(io::eventually([&] { return token(candidate) == 3; })) << candidate.trouble();
}

TEST_F(CandidateTest, LeadsNotByTheLeaseOfAnotherOfItsName) {
  const Candidate candidate = stand("x"_id);
  ASSERT_TRUE(io::eventually([&] { return token(candidate) == 1; }));

  // Before the candidate hears that it was removed.
  std::promise<bool> joined;
  a_.groups()->remove_now("jobs", "x"_id, 5s, [&](const auto&) {
    a_.groups()->join("jobs", client("x"_id, 10s), 5s,
                      [&](const auto& outcome) { joined.set_value(outcome.has_value()); });
  });
  ASSERT_TRUE(joined.get_future().get());

  EXPECT_TRUE(io::eventually([&] { return candidate.trouble().contains("in jobs already"); }))
      << candidate.trouble();
  EXPECT_EQ(token(candidate), 0U);
}

TEST_F(CandidateTest, NamesTheFieldThatIsWrong) {
  const auto field_of = [&](const CandidateOptions& options) {
    const auto candidate = Candidate::create(*a_.groups(), options);
    return candidate ? std::string("none") : candidate.error().field;
  };
  EXPECT_EQ(field_of({.group = "auto", .id = "x"_id}), "group");
  EXPECT_EQ(field_of({.group = "jobs", .id = "x y"}), "id");
  EXPECT_EQ(field_of({.group = "jobs", .id = "x"_id, .ttl = 100ms}), "ttl");
}

TEST_F(CandidateTest, CallbacksThatThrowEndNeitherTheProcessNorTheLease) {
  std::array<std::atomic<int>, 7> calls{};
  const auto thrower = [&](std::size_t place) {
    return [&calls, place](const auto&...) {
      ++calls.at(place);
      throw std::runtime_error("on purpose");
    };
  };
  const auto events = a_.subscribe(thrower(0));
  const auto kept = a_.watch_events(0, thrower(1));
  const auto group = a_.watch_group("jobs", thrower(2));
  const auto service = a_.watch("checkout-api", thrower(3));
  const Candidate candidate = stand("x"_id, thrower(4));
  a_.register_service({.name = "checkout-api"}, thrower(5));
  a_.groups()->join("others", client("y"_id), 5s, thrower(6));

  for (const auto& count : calls) EXPECT_TRUE(io::eventually([&] { return count > 0; }));
  EXPECT_TRUE(io::eventually([&] { return calls[1] > 1; }));
  EXPECT_EQ(token(candidate), 1U);
}

TEST_F(CandidateTest, StaysWithTheParentAfterFork) {
  std::optional<Candidate> candidate = stand("x"_id);
  auto watch = a_.watch_group("jobs", [](const Group&) {});
  ASSERT_TRUE(io::eventually([&] { return token(*candidate) == 1; }));

  const pid_t child = ::fork();
  if (child == 0) {
    const bool is_refused = token(*candidate) == 0 &&
                            a_.leave().error().code == ErrorCode::closed &&
                            a_.group("jobs").error().code == ErrorCode::closed;
    candidate.reset();
    *watch = {};
    a_.close();
    ::_exit(is_refused ? 0 : 1);
  }

  EXPECT_EQ(os::wait_for_exit(child), 0);
  EXPECT_EQ(members(a_, "jobs"), Names{"x"_id});
}

}  // namespace
}  // namespace rollcall::runtime
