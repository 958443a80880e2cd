// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <atomic>
#include <future>
#include <thread>

#include "base/sample_names_test.hpp"
#include "embedded/runtime/embedding/groups_rig_test.hpp"
#include "rollcall/groups.hpp"

namespace rollcall::runtime {
namespace {

TEST_F(GroupsTest, OneAgentAloneAgreesWithItself) {
  const Agent a = start(voter("a"_host));

  const auto joined = a.groups()->join("workers", client("w1"_id));

  ASSERT_TRUE(joined) << joined.error().message;
  EXPECT_TRUE(joined->changed);
  EXPECT_TRUE(joined->leads);
  EXPECT_EQ(joined->view, 1U);
  EXPECT_EQ(joined->group, "workers");
  EXPECT_TRUE(cluster_is(a, {"a"_host}));
  const auto leader = a.groups()->leader();
  ASSERT_TRUE(leader) << leader.error().message;
  EXPECT_EQ(leader->name, "a"_host);
  EXPECT_EQ(leader->address, a.address());
}

TEST_F(GroupsTest, IsNotThereWhereItIsNotAskedFor) {
  Options without = options("a"_host);
  without.agreement.enabled = false;

  const Agent a = start(without);

  EXPECT_EQ(a.groups(), nullptr);
}

/// One agent that votes alone.
class OneVoterTest : public GroupsTest {
 protected:
  OneVoterTest() : a_(start(settings())) { EXPECT_TRUE(cluster_is(a_, {"a"_host})); }
  [[nodiscard]] Options settings() const {
    Options with_faults = voter("a"_host);
    with_faults.allow_faults = true;
    return with_faults;
  }

  Agent a_;
};

TEST_F(OneVoterTest, SaysWhichFieldIsWrongBeforeAnythingIsProposed) {
  const auto field_of = [&](const std::string& group, const GroupMemberSpec& member) {
    const auto joined = a_.groups()->join(group, member);
    EXPECT_FALSE(joined);
    if (joined) return std::string("none");
    EXPECT_EQ(joined.error().code, ErrorCode::invalid_option);
    return joined.error().field;
  };
  GroupMemberSpec checked = client("w");
  checked.check.type = CheckType::http;
  checked.check.target = "ftp://somewhere";
  GroupMemberSpec wordy = client("w");
  wordy.meta["key"] = std::string(2000, 'x');

  const auto commit = a_.groups()->status().commit;
  EXPECT_EQ(field_of("no\tgroup", client("w")), "group");
  EXPECT_EQ(field_of("cluster", client("w")), "group");
  EXPECT_EQ(field_of("workers", client("no id")), "id");
  EXPECT_EQ(field_of("workers", client("w", 1ms)), "ttl");
  EXPECT_EQ(field_of("workers", wordy), "meta");
  EXPECT_EQ(field_of("workers", checked), "check.target");
  EXPECT_EQ(a_.groups()->status().commit, commit);
}

TEST_F(OneVoterTest, CallbacksThatWouldWaitAreToldSo) {
  std::promise<std::expected<GroupOutcome, Error>> inner;

  a_.groups()->join("workers", client("w1"_id), 5s, [&](const auto&) {
    inner.set_value(a_.groups()->join("workers", client("w2"_id)));
  });

  const auto result = inner.get_future().get();
  ASSERT_FALSE(result);
  EXPECT_EQ(result.error().code, ErrorCode::not_allowed);

  // On the protocol's thread, others would take this member for failed.
  std::promise<std::expected<GroupOutcome, Error>> on_protocol;
  a_.force_leave("nobody", [&](const auto&) {
    on_protocol.set_value(a_.groups()->join("workers", client("w3"_id)));
  });
  const auto refused = on_protocol.get_future().get();
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::not_allowed);
}

TEST_F(OneVoterTest, CanBeClosedFromACallback) {
  std::promise<void> closed;

  a_.groups()->join("workers", client("w1"_id), 5s, [&](const auto&) {
    a_.close();
    closed.set_value();
  });

  closed.get_future().wait();
  const auto late = a_.groups()->join("workers", client("w2"_id));
  ASSERT_FALSE(late);
  EXPECT_EQ(late.error().code, ErrorCode::closed);
}

TEST_F(OneVoterTest, EveryRequestIsAnsweredWhenTheAgentIsClosed) {
  std::atomic<int> answered = 0;
  constexpr int requests = 500;
  for (int i = 0; i < requests; ++i) {
    a_.groups()->join("workers", client(id_named("w" + std::to_string(i))), 5s,
                      [&](const auto&) { ++answered; });
  }

  a_.close();

  EXPECT_EQ(answered, requests);
}

TEST_F(OneVoterTest, KeepsWhatWasAgreedOverARestart) {
  ASSERT_TRUE(a_.groups()->join("workers", client("w1"_id)));
  const std::uint64_t number = a_.groups()->get("cluster")->view.number;

  a_.close();
  a_ = start(settings());

  EXPECT_TRUE(io::eventually([&] { return members(a_, "workers") == Names{"w1"_id}; }));
  EXPECT_TRUE(io::eventually([&] {
    const auto view = a_.groups()->get("cluster")->view;
    return view.number > number && view.members == Names{"a"_host};
  })) << "its new life is in the view";
}

TEST_F(OneVoterTest, FrozenItRefusesAndThawedItGoesOn) {
  FaultPlan frozen;
  frozen.freeze = Freeze{};
  ASSERT_TRUE(a_.set_faults(frozen));

  const auto refused = a_.groups()->join("workers", client("w1"_id));
  ASSERT_TRUE(a_.set_faults({}));

  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::frozen);
  const auto joined = a_.groups()->join("workers", client("w1"_id));
  EXPECT_TRUE(joined) << joined.error().message;
}

class LargeGroupTest : public OneVoterTest {
 protected:
  static constexpr std::size_t count = 6000;

  void SetUp() override {
    for (std::size_t i = 0; i < count; ++i) {
      a_.groups()->join("large", client(id_named("w" + std::to_string(i))), 20s,
                        [this](const auto& joined) {
                          EXPECT_TRUE(joined);
                          ++answered_;
                        });
    }
    ASSERT_TRUE(io::eventually([&] { return answered_ == count; }));
  }

  std::atomic<std::size_t> answered_ = 0;
};

TEST_F(LargeGroupTest, IsGivenWholeWhileItChanges) {
  std::promise<std::expected<Group, Error>> promise;
  a_.groups()->get("large", Consistency::local, 5s,
                   [&](auto result) { promise.set_value(std::move(result)); });
  ASSERT_TRUE(a_.groups()->leave("large", "w0"_id));
  const auto group = promise.get_future().get();

  ASSERT_TRUE(group);
  EXPECT_EQ(group->members.size(), count - (group->view.number - count));
  EXPECT_TRUE(std::ranges::equal(group->view.members, group->members, {}, {},
                                 [](const GroupMember& member) { return member.spec.id; }));
  EXPECT_EQ(group->view.leader, group->view.number == count ? "w0"_id : "w1"_id);
}

TEST_F(LargeGroupTest, LeavesTheAgreementManyTurnsWhileItIsCopied) {
  Groups& groups = *a_.groups();
  bool is_copied = false;
  std::size_t turns = 0;
  std::promise<void> ended;
  // Each answer uses up the time of a turn, so that the next one has to wait for a slice.
  Groups::Callback<Group> ask_again = [&](const auto&) {
    if (is_copied) return ended.set_value();
    if (turns++ == 0) {
      groups.get("large", Consistency::local, 5s, [&](const auto&) { is_copied = true; });
    }
    std::this_thread::sleep_for(3ms);
    groups.get("cluster", Consistency::local, 5s, ask_again);
  };

  groups.get("cluster", Consistency::local, 5s, ask_again);
  ended.get_future().wait();

  EXPECT_GE(turns, count / 256);
}

TEST_F(GroupsTest, WithoutADirectoryTheIntroducerAgreesFromMemory) {
  Options forgetful = options("a"_host);
  forgetful.agreement.is_introducer = true;

  const Agent a = start(forgetful);
  const auto joined = a.groups()->join("workers", client("w1"_id));

  EXPECT_TRUE(joined) << joined.error().message;
}

TEST_F(GroupsTest, ThreeBeginALogTogether) {
  const auto waiting = [&](const std::string& name, const std::string& seed) {
    Options together = voter(name, seed);
    together.agreement.is_introducer = false;
    together.agreement.bootstrap_expect = 3;
    return together;
  };
  const Agent a = start(waiting("a"_host, {}));
  const Agent b = start(waiting("b"_host, a.address()));
  EXPECT_TRUE(io::eventually([&] { return a.groups()->status().trouble.contains("2 are here"); }))
      << a.groups()->status().trouble;
  EXPECT_EQ(a.groups()->leader().error().code, ErrorCode::no_quorum);

  const Agent c = start(waiting("c"_host, b.address()));

  EXPECT_TRUE(cluster_is(a, {"a"_host, "b"_host, "c"_host}));
  EXPECT_TRUE(votes(b, 3));
  EXPECT_TRUE(c.groups()->join("workers", client("w1"_id)));
}

TEST_F(GroupsTest, RefusesOptionsThatCannotBe) {
  const auto field_of = [](const Options& options) {
    const auto agent = Agent::create(options);
    return agent ? std::string("none") : agent.error().field;
  };
  Options four = voter("a"_host);
  four.agreement.voters = 4;
  Options both = voter("a"_host);
  both.agreement.bootstrap_expect = 3;
  Options hasty = voter("a"_host);
  hasty.agreement.election_timeout = 1ms;

  EXPECT_EQ(field_of(four), "voters");
  EXPECT_EQ(field_of(both), "bootstrap-expect");
  EXPECT_EQ(field_of(hasty), "election-timeout");
}

}  // namespace
}  // namespace rollcall::runtime
