// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "rollcall/groups.hpp"

#include <future>
#include <memory>
#include <mutex>

#include "base/sample_names_test.hpp"
#include "embedded/runtime/embedding/groups_rig_test.hpp"

namespace rollcall::runtime {
namespace {

/// a begins the log, b and c follow; all may vote.
class ThreeVotersTest : public GroupsTest {
 protected:
  ThreeVotersTest()
      : a_(start(voter("a"_host))),
        b_(start(voter("b"_host, a_.address()))),
        c_(start(voter("c"_host, a_.address()))) {
    for (const Agent* agent : {&a_, &b_, &c_}) {
      EXPECT_TRUE(cluster_is(*agent, {"a"_host, "b"_host, "c"_host}));
      EXPECT_TRUE(votes(*agent, 3));
    }
  }

  Agent a_;
  Agent b_;
  Agent c_;
};

TEST_F(ThreeVotersTest, AnyOfThemJoinsAndReadsWhatWasJoinedElsewhere) {
  ASSERT_TRUE(a_.groups()->join("workers", client("w1"_id)));
  const auto second = b_.groups()->join("workers", client("w2"_id));
  const auto again = c_.groups()->join("workers", client("w1"_id));

  ASSERT_TRUE(second) << second.error().message;
  EXPECT_EQ(second->view, 2U);
  EXPECT_FALSE(second->leads);
  ASSERT_TRUE(again) << again.error().message;
  EXPECT_FALSE(again->changed);
  EXPECT_TRUE(again->leads);
  for (const Agent* agent : {&a_, &b_, &c_}) {
    EXPECT_EQ(members(*agent, "workers"), (Names{"w1"_id, "w2"_id}));
  }
}

TEST_F(ThreeVotersTest, TheNextLeadsAGroupWhenTheFirstLeaves) {
  ASSERT_TRUE(a_.groups()->join("workers", client("w1"_id)));
  ASSERT_TRUE(b_.groups()->join("workers", client("w2"_id)));

  const auto left = c_.groups()->leave("workers", "w1"_id);
  const auto again = c_.groups()->leave("workers", "w1"_id);
  const auto group = c_.groups()->get("workers");

  ASSERT_TRUE(left) << left.error().message;
  EXPECT_TRUE(left->changed);
  ASSERT_FALSE(again);
  EXPECT_EQ(again.error().code, ErrorCode::unknown_member);
  EXPECT_EQ(again.error().field, "id");
  ASSERT_TRUE(group);
  EXPECT_EQ(group->view.leader, "w2"_id);
  EXPECT_EQ(group->view.cause, "left");
  EXPECT_EQ(group->view.number, 3U);
}

TEST_F(ThreeVotersTest, AMemberThatShowsTheLatestViewDoesNotSayThatItIsBehind) {
  const auto view_of = [](const Agent& agent) {
    const auto cluster = agent.groups()->get("cluster");
    return cluster ? cluster->view : View{};
  };
  for (int round = 0; round < 4; ++round) {
    Agent* leader = nullptr;
    ASSERT_TRUE(io::eventually([&] {
      for (Agent* const agent : {&a_, &b_, &c_}) {
        if (agent->groups()->status().role == "leader") leader = agent;
      }
      return leader != nullptr;
    }));
    const Agent& other = leader == &a_ ? b_ : a_;
    leader->close();
    ASSERT_TRUE(io::eventually([&] { return view_of(other).members.size() == 2; }));
    const std::uint64_t without_it = view_of(other).number;

    *leader = start(voter(leader->options().name, other.address()));
    ASSERT_TRUE(io::eventually([&] { return view_of(*leader).number > without_it; }));

    EXPECT_TRUE(leader->groups()->status().stale_for) << "round " << round;
  }
}

/// When a lease expires is tested in virtual time (tests/simulation/lease_test.cpp).
TEST_F(ThreeVotersTest, AnyOfThemRenewsALeaseUntilItsHolderIsGone) {
  ASSERT_TRUE(a_.groups()->join("workers", client("w1"_id, 1h)));
  for (const Agent* agent : {&a_, &b_, &c_}) {
    const auto renewed = agent->groups()->heartbeat("workers", "w1"_id);
    EXPECT_TRUE(renewed) << renewed.error().message;
  }

  ASSERT_TRUE(a_.groups()->leave("workers", "w1"_id));
  const auto late = b_.groups()->heartbeat("workers", "w1"_id);

  ASSERT_FALSE(late);
  EXPECT_EQ(late.error().code, ErrorCode::unknown_member);
}

TEST_F(ThreeVotersTest, AWatcherHearsOfEveryViewOnceAndInOrder) {
  std::mutex mutex;
  std::vector<std::string> told;
  const Subscription watch = c_.groups()->on_change([&](const auto& change) {
    if (change == nullptr || change->view.group != "workers") return;
    const std::lock_guard lock(mutex);
    std::string line = std::to_string(change->view.number) + " " + change->view.cause + ":";
    for (const std::string& member : change->view.members) line += " " + member;
    for (const auto& one : change->left) line += " -" + one.id;
    told.push_back(line);
  });

  ASSERT_TRUE(a_.groups()->join("workers", client("w1"_id)));
  ASSERT_TRUE(b_.groups()->join("workers", client("w2"_id)));
  ASSERT_TRUE(a_.groups()->leave("workers", "w1"_id));

  EXPECT_TRUE(io::eventually([&] {
    const std::lock_guard lock(mutex);
    return told.size() >= 3;
  }));
  const std::lock_guard lock(mutex);
  EXPECT_EQ(told, (Names{"1 joined: <#w1>"_named, "2 joined: <#w1> <#w2>"_named,
                         "3 left: <#w2> -<#w1>"_named}));
}

TEST_F(ThreeVotersTest, GivesTheChangesAfterAView) {
  ASSERT_TRUE(a_.groups()->join("workers", client("w1"_id)));
  ASSERT_TRUE(a_.groups()->join("workers", client("w2"_id)));
  ASSERT_TRUE(a_.groups()->leave("workers", "w1"_id));
  using Changes = std::vector<std::shared_ptr<const ViewChange>>;
  const auto changes_after = [&](const std::string& group, std::uint64_t after) {
    std::promise<std::expected<Changes, Error>> promise;
    a_.groups()->changes(group, after, [&](auto result) { promise.set_value(std::move(result)); });
    return promise.get_future().get();
  };

  const auto all = changes_after("workers", 0);
  const auto last = changes_after("workers", 2);
  const auto unknown = changes_after("nobodys", 0);

  ASSERT_TRUE(all) << all.error().message;
  EXPECT_EQ(all->size(), 3U);
  ASSERT_TRUE(last);
  ASSERT_EQ(last->size(), 1U);
  EXPECT_EQ(last->front()->view.number, 3U);
  EXPECT_EQ(last->front()->left.front().id, "w1"_id);
  EXPECT_EQ(unknown.error().code, ErrorCode::unknown_member);
}

TEST_F(ThreeVotersTest, AnotherLeadsWhenTheLeaderIsGoneAndNothingIsLost) {
  ASSERT_TRUE(b_.groups()->join("workers", client("w1"_id)));
  std::mutex mutex;
  Names leaders;
  const Subscription news = b_.groups()->on_leader([&](const auto& leader) {
    const std::lock_guard lock(mutex);
    leaders.push_back(leader ? leader->name : "nobody");
  });

  a_.close();

  const auto joined = b_.groups()->join("workers", client("w2"_id), 15s);
  ASSERT_TRUE(joined) << joined.error().message;
  EXPECT_EQ(members(c_, "workers"), (Names{"w1"_id, "w2"_id}));
  EXPECT_TRUE(cluster_is(b_, {"b"_host, "c"_host}));
  EXPECT_TRUE(io::eventually([&] {
    const std::lock_guard lock(mutex);
    return leaders == Names{"b"_host};
  }));
  EXPECT_EQ(b_.groups()->leader()->name, "b"_host);
  EXPECT_EQ(b_.groups()->leader()->address, b_.address());
}

TEST_F(ThreeVotersTest, AnAgentWithoutADirectoryReadsAndWrites) {
  Options guest = options("guest"_host);
  guest.seeds = {c_.address()};
  const Agent d = start(guest);
  ASSERT_TRUE(cluster_is(d, {"a"_host, "b"_host, "c"_host, "guest"_host}));

  const auto joined = d.groups()->join("workers", client("w1"_id));

  ASSERT_TRUE(joined) << joined.error().message;
  EXPECT_EQ(members(d, "workers"), Names{"w1"_id});
  EXPECT_EQ(members(a_, "workers"), Names{"w1"_id});
  EXPECT_EQ(d.groups()->status().role, "follower");
}

TEST_F(ThreeVotersTest, WithoutAQuorumWritesAreRefusedAndLocalReadsGoOn) {
  ASSERT_TRUE(a_.groups()->join("workers", client("w1"_id)));
  ASSERT_EQ(members(c_, "workers"), Names{"w1"_id});

  a_.close();
  b_.close();

  ASSERT_TRUE(io::eventually([&] { return !c_.groups()->status().trouble.empty(); }));
  const auto joined = c_.groups()->join("workers", client("w2"_id), 300ms);
  const auto exact = c_.groups()->get("workers", Consistency::linearizable, 300ms);
  ASSERT_FALSE(joined);
  EXPECT_EQ(joined.error().code, ErrorCode::no_quorum) << joined.error().message;
  ASSERT_FALSE(exact);
  EXPECT_EQ(exact.error().code, ErrorCode::no_quorum) << exact.error().message;
  EXPECT_EQ(members(c_, "workers", Consistency::local), Names{"w1"_id});
  EXPECT_TRUE(io::eventually([&] {
    const auto stale = c_.groups()->status().stale_for;
    return stale && *stale > Duration::zero();
  }));
}

TEST_F(ThreeVotersTest, ALiveMemberThatIsRemovedComesBackAsANewLife) {
  const std::string before = b_.members().self().id;
  std::promise<std::expected<GroupOutcome, Error>> promise;

  a_.groups()->remove("cluster", "b"_host, 5s, [&](auto result) { promise.set_value(result); });

  const auto removed = promise.get_future().get();
  ASSERT_TRUE(removed) << removed.error().message;
  EXPECT_TRUE(io::eventually([&] { return b_.members().self().id != before; }));
  EXPECT_TRUE(cluster_is(a_, {"a"_host, "b"_host, "c"_host}));
  const auto view = a_.groups()->get("cluster")->view;
  EXPECT_EQ(view.members.back(), "b"_host) << "it is the newest now";
}

TEST_F(ThreeVotersTest, AClientThatMissesItsChecksIsRemovedWhoeverLooksAfterIt) {
  const BoundSockets served = bound();  // the kernel takes connections for it
  GroupMemberSpec checked = client("w1"_id);
  checked.address = to_text(served.address);
  checked.check = {.type = CheckType::tcp, .interval = 100ms, .timeout = 100ms, .misses = 2};
  ASSERT_TRUE(a_.groups()->join("workers", checked));
  GroupMemberSpec deserted = checked;
  deserted.id = "w2"_id;
  deserted.address = to_text(deserted_address());
  ASSERT_TRUE(a_.groups()->join("workers", deserted));

  EXPECT_TRUE(io::eventually([&] { return members(c_, "workers") == Names{"w1"_id}; }));

  const auto group = c_.groups()->get("workers");
  ASSERT_TRUE(group);
  EXPECT_EQ(group->view.cause, "check-failed");
  EXPECT_EQ(group->members.front().spec.check.target, checked.address);
  const std::string& responsible = group->members.front().responsible;
  EXPECT_TRUE(responsible == "a"_host || responsible == "b"_host || responsible == "c"_host)
      << responsible;
}

TEST_F(ThreeVotersTest, WhoLeavesHandsOverAndIsOutOfTheView) {
  ASSERT_TRUE(a_.leave());

  EXPECT_TRUE(cluster_is(b_, {"b"_host, "c"_host}));
  EXPECT_EQ(b_.groups()->get("cluster")->view.cause, "left");
  const auto joined = c_.groups()->join("workers", client("w1"_id));
  EXPECT_TRUE(joined) << joined.error().message;
}

TEST_F(ThreeVotersTest, ViewsAndLeadersAreEventsToo) {
  const auto events_of = [](const Agent& agent, EventType type) {
    std::vector<std::shared_ptr<const Event>> found;
    for (const auto& event : agent.events_since(0, 1000).events) {
      if (event->type == type) found.push_back(event);
    }
    return found;
  };

  EXPECT_TRUE(io::eventually([&] {
    const auto views = events_of(a_, EventType::view);
    return !views.empty() && views.back()->view->members.size() == 3;
  }));
  const auto views = events_of(a_, EventType::view);
  for (std::size_t i = 0; i < views.size(); ++i) {
    EXPECT_EQ(views[i]->view->number, i + 1);
    EXPECT_EQ(views[i]->view->group, "cluster");
    EXPECT_EQ(views[i]->member.name, "a"_host);
  }
  const auto leaders = events_of(a_, EventType::leader_changed);
  ASSERT_EQ(leaders.size(), 1U);
  EXPECT_EQ(leaders.front()->view->leader, "a"_host);
}

TEST_F(ThreeVotersTest, HowAMemberVotesIsNoTagForUsers) {
  const auto shown = [&](const Agent& agent) { return agent.members().find("b"_host)->tags; };
  EXPECT_TRUE(shown(a_).empty());

  ASSERT_TRUE(b_.set_tags({{"role", "web"}}));
  const auto refused = b_.set_tags({{"rollcall.vote", "0"}});

  EXPECT_TRUE(io::eventually([&] { return shown(a_) == Tags{{"role", "web"}}; }));
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::invalid_option);
  EXPECT_EQ(refused.error().field, "tag");
  EXPECT_NE(refused.error().message.find("'rollcall.'"), std::string::npos);
  EXPECT_TRUE(votes(a_, 3)) << "b is still known to be able to";
}

}  // namespace
}  // namespace rollcall::runtime
