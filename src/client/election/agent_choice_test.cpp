// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/election/agent_choice.hpp"

#include <gtest/gtest.h>

namespace rollcall::election {
namespace {

using namespace std::chrono_literals;

/// A client with four agents.
class AgentChoiceTest : public testing::Test {
 protected:
  void fail(std::size_t agent, ErrorCode code = ErrorCode::timeout) {
    choice_.on_failure(agent, code, (agent + 1) % 4, now_);
  }
  std::vector<AgentChoice::Probe> probes_after(Duration time) {
    return choice_.take_probes(4, now_ += time);
  }

  Instant now_{24h};
  AgentChoice choice_;
};

TEST_F(AgentChoiceTest, TriesEveryAgentInTurn) {
  fail(0, ErrorCode::unreachable);
  EXPECT_EQ(choice_.current(), 1U);
  fail(1, ErrorCode::denied);
  EXPECT_EQ(choice_.current(), 2U);
  fail(2, ErrorCode::no_quorum);
  fail(3, ErrorCode::not_ready);
  EXPECT_EQ(choice_.current(), 0U);
}

TEST_F(AgentChoiceTest, MovesOnOnceWhenSeveralRequestsFailAtOneAgent) {
  fail(0);
  fail(0);

  EXPECT_EQ(choice_.current(), 1U);
}

TEST_F(AgentChoiceTest, StaysIfEveryAgentWouldAnswerTheSame) {
  using enum ErrorCode;
  for (const ErrorCode code : {invalid_option, unknown_member, not_allowed, gone}) {
    fail(0, code);
    EXPECT_EQ(choice_.current(), 0U);
  }
}

TEST_F(AgentChoiceTest, ReturnsToTheFirstAgentAfterAProbe) {
  fail(0);
  choice_.on_answer(1);
  const auto probes = probes_after(2s);
  ASSERT_EQ(probes.size(), 1U);

  choice_.on_probe_passed(probes[0], now_);

  EXPECT_EQ(choice_.current(), 0U);
  EXPECT_EQ(choice_.next_probe_at(), never);
}

TEST_F(AgentChoiceTest, TakesTheQuickestOfAllIfTheNextAgentIsSilentToo) {
  fail(0);
  const auto probes = probes_after(500ms);
  ASSERT_EQ(probes.size(), 3U);

  choice_.on_probe_passed(probes[2], now_);
  choice_.on_probe_passed(probes[1], now_);

  EXPECT_EQ(choice_.current(), 3U);
}

TEST_F(AgentChoiceTest, SearchesAgainSoonIfALateFailureSendsItBackToTheSilentAgent) {
  fail(0);
  choice_.on_probe_passed(probes_after(500ms).at(0), now_);
  ASSERT_EQ(choice_.current(), 0U);

  fail(0);

  EXPECT_EQ(probes_after(1s).size(), 3U);
}

TEST_F(AgentChoiceTest, StaysAtAStaleAgentUntilAnotherHasAMajority) {
  choice_.on_stale(now_);
  EXPECT_EQ(probes_after(0s).size(), 3U);
  choice_.on_stale(now_);
  EXPECT_TRUE(probes_after(1s).empty());
  EXPECT_EQ(choice_.current(), 0U);

  choice_.on_probe_passed(probes_after(1s).at(1), now_);

  EXPECT_EQ(choice_.current(), 2U);
}

}  // namespace
}  // namespace rollcall::election
