// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <future>

#include "base/sample_names_test.hpp"
#include "embedded/runtime/test_support.hpp"
#include "rollcall/agent.hpp"

namespace rollcall::runtime {
namespace {

/// Real agents in this process that break their own network.
class AgentFaultsTest : public testing::Test {
 protected:
  AgentFaultsTest() {
    agents_.reserve(names_.size());
    for (const std::string& name : names_) {
      Options options;
      options.name = name;
      options.cluster = "test";
      options.bind = "127.0.0.1:0";
      options.allow_faults = true;
      options.probe_interval = 100ms;
      options.probe_timeout = 50ms;
      options.suspicion_time = suspicion_time;
      if (!agents_.empty()) options.seeds = {agents_.front().address()};
      auto agent = Agent::create(options);
      EXPECT_TRUE(agent) << agent.error().message;
      agents_.push_back(std::move(*agent));
    }
    EXPECT_TRUE(io::eventually([this] { return all_see_all(); }));
  }

  [[nodiscard]] static bool lists(const Agent& agent, const std::string& name, MemberState state) {
    const MemberList members = agent.members();
    const Member* const member = members.find(name);
    return member != nullptr && member->state == state;
  }
  [[nodiscard]] bool all_see_all() const {
    return std::ranges::all_of(agents_, [this](const Agent& agent) {
      return std::ranges::all_of(names_, [&agent](const std::string& name) {
        return lists(agent, name, MemberState::alive);
      });
    });
  }
  [[nodiscard]] static std::size_t count(const Agent& agent, EventType type,
                                         const std::string& text = {}) {
    const EventBatch batch = agent.events_since(0, 4096);
    return static_cast<std::size_t>(std::ranges::count_if(batch.events, [&](const auto& event) {
      return event->type == type && event->message.find(text) != std::string::npos;
    }));
  }
  static void set(Agent& agent, const FaultPlan& plan) {
    const auto done = agent.set_faults(plan);
    EXPECT_TRUE(done) << done.error().message;
  }

  static constexpr Duration suspicion_time = 1s;
  const std::vector<std::string> names_{"a"_host, "b"_host, "c"_host, "d"_host};
  std::vector<Agent> agents_;
};

TEST(AgentFaults, AreRefusedUnlessAllowed) {
  Options options;
  options.name = "a"_host;
  options.bind = "127.0.0.1:0";
  auto agent = Agent::create(options);
  ASSERT_TRUE(agent) << agent.error().message;

  const auto refused = agent->set_faults({.faults = {{.cut = true}}});

  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::not_allowed);
  EXPECT_EQ(agent->status().faults, 0U);
  EXPECT_TRUE(agent->faults().faults.empty());
}

TEST_F(AgentFaultsTest, APartitionHoldsAndHealsByItself) {
  for (const std::size_t one : {0U, 1U}) {
    set(agents_[one],
        {.faults = {{.peer = "c"_host, .cut = true}, {.peer = "d"_host, .cut = true}}});
  }
  for (const std::size_t other : {2U, 3U}) {
    set(agents_[other], {.faults = {{.peer = agents_[0].address(), .cut = true},
                                    {.peer = agents_[1].address(), .cut = true}}});
  }

  ASSERT_TRUE(io::eventually([this] {
    return lists(agents_[0], "c"_host, MemberState::failed) &&
           lists(agents_[1], "d"_host, MemberState::failed) &&
           lists(agents_[2], "a"_host, MemberState::failed) &&
           lists(agents_[3], "b"_host, MemberState::failed);
  }));
  EXPECT_TRUE(io::eventually([this] {
    return lists(agents_[0], "b"_host, MemberState::alive) &&
           lists(agents_[3], "c"_host, MemberState::alive);
  }));
  EXPECT_EQ(agents_[0].status().faults, 2U);
  EXPECT_GT(agents_[0].faults().counts.dropped, 0U);
  EXPECT_EQ(agents_[0].faults().faults.front().address, agents_[2].address());

  for (Agent& agent : agents_) set(agent, {});
  EXPECT_TRUE(io::eventually([this] { return all_see_all(); }));
}

TEST_F(AgentFaultsTest, EveryChangeIsAWarning) {
  set(agents_[0], {.faults = {{.peer = "b"_host, .drop = 0.1, .lasts = 50ms}}});
  EXPECT_EQ(count(agents_[0], EventType::protocol_warning,
                  "injected faults are active: drop 10% to and from <b> for 50ms"_named),
            1U);
  EXPECT_TRUE(io::eventually([this] { return agents_[0].status().faults == 0; }));
  EXPECT_TRUE(io::eventually(
      [this] { return count(agents_[0], EventType::protocol_warning, "expired: drop 10%") == 1; }));
  EXPECT_TRUE(agents_[0].faults().faults.empty());

  set(agents_[0], {.faults = {{.reorder = 0.1}}});
  EXPECT_FALSE(agents_[0].faults().faults.front().left);
  set(agents_[0], {});
  EXPECT_EQ(count(agents_[0], EventType::protocol_warning, "injected faults have ended"), 1U);
}

TEST_F(AgentFaultsTest, AFrozenMemberDoesNothingUntilItIsReleased) {
  set(agents_[2], {.freeze = Freeze{}});
  const std::uint64_t sent = agents_[2].status().datagrams_sent;

  const auto left = agents_[2].leave();
  const auto changed = agents_[2].change_settings({.suspicion = false});

  ASSERT_FALSE(left);
  EXPECT_EQ(left.error().code, ErrorCode::frozen);
  ASSERT_FALSE(changed);
  EXPECT_EQ(changed.error().code, ErrorCode::frozen);
  ASSERT_TRUE(io::eventually([this] { return lists(agents_[0], "c"_host, MemberState::failed); }));
  EXPECT_EQ(agents_[2].status().datagrams_sent, sent);

  set(agents_[2], {});
  EXPECT_TRUE(io::eventually([this] { return all_see_all(); }));
  EXPECT_EQ(agents_[2].settings()->version.number, 0U) << "what was refused does not come later";
  EXPECT_TRUE(agents_[2].leave());
}

TEST_F(AgentFaultsTest, WhatBecomesOfAFrozenMembersServicesIsToldLater) {
  ASSERT_TRUE(agents_[2].register_service({.name = "job", .ttl = 200ms}));
  set(agents_[2], {.freeze = Freeze{}});
  EXPECT_EQ(agents_[2].register_service({.name = "web"}).error().code, ErrorCode::frozen);
  // By then the job's time is over, too.
  ASSERT_TRUE(io::eventually([this] { return lists(agents_[0], "c"_host, MemberState::failed); }));

  set(agents_[2], {});
  EXPECT_TRUE(io::eventually([this] {
    const MemberList members = agents_[0].members();
    const Member* const thawed = members.find("c"_host);
    return thawed != nullptr && thawed->services.size() == 1 &&
           thawed->services.front().health == Health::critical;
  }));
}

TEST_F(AgentFaultsTest, AFrozenMemberCanBeClosed) {
  set(agents_[2], {.freeze = Freeze{}});

  agents_[2].close();

  EXPECT_EQ(agents_[2].set_faults({}).error().code, ErrorCode::closed);
}

TEST_F(AgentFaultsTest, OneRuleDropsDelaysDuplicatesAndReorders) {
  set(agents_[0],
      {.faults = {{.drop = 0.3, .delay = 5ms, .jitter = 10ms, .duplicate = 0.3, .reorder = 0.3}}});

  EXPECT_TRUE(io::eventually([&] {
    const FaultCounts counts = agents_[0].faults().counts;
    return counts.dropped > 0 && counts.delayed > 0 && counts.duplicated > 0 &&
           counts.reordered > 0;
  }));
  EXPECT_EQ(agents_[0].faults().counts.overflowed, 0U);
}

}  // namespace
}  // namespace rollcall::runtime
