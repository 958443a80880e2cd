// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "election/agent_choice.hpp"

#include <gtest/gtest.h>

namespace rollcall::election {
namespace {

TEST(AgentChoiceTest, TriesEveryAgentInTurn) {
  AgentChoice choice(3);

  choice.on_failure(0, ErrorCode::unreachable);
  EXPECT_EQ(choice.current(), 1U);
  choice.on_failure(1, ErrorCode::denied);
  EXPECT_EQ(choice.current(), 2U);
  choice.on_failure(2, ErrorCode::no_quorum);
  EXPECT_EQ(choice.current(), 0U);
}

TEST(AgentChoiceTest, MovesOnOnceWhenSeveralRequestsFailAtOneAgent) {
  AgentChoice choice(3);

  choice.on_failure(0, ErrorCode::timeout);
  choice.on_failure(0, ErrorCode::timeout);

  EXPECT_EQ(choice.current(), 1U);
}

TEST(AgentChoiceTest, StaysIfEveryAgentWouldAnswerTheSame) {
  using enum ErrorCode;
  AgentChoice choice(2);

  for (const ErrorCode code : {invalid_option, unknown_member, not_allowed, gone}) {
    choice.on_failure(0, code);
    EXPECT_EQ(choice.current(), 0U);
  }
}

TEST(AgentChoiceTest, ReturnsToTheFirstAgentAfterAProbe) {
  AgentChoice choice(3);
  choice.on_failure(0, ErrorCode::not_ready);

  choice.on_probe_passed();

  EXPECT_EQ(choice.current(), 0U);
}

}  // namespace
}  // namespace rollcall::election
