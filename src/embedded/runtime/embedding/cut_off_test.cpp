// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/embedding/cut_off.hpp"

#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include <gtest/gtest.h>

namespace rollcall::runtime {
namespace {

using namespace std::chrono_literals;
using enum MemberState;

/// What the member "a" says, whose others are "b", "c" and so on.
std::string verdict(const std::vector<MemberState>& others, const AgreementStatus& log = {}) {
  const auto all = std::make_shared<MemberList::Storage>();
  all->push_back(std::make_shared<Member>(Member{.name = "a", .state = alive}));
  char name = 'a';
  for (const MemberState state : others) {
    all->push_back(std::make_shared<Member>(Member{.name = {++name}, .state = state}));
  }
  const auto error = cut_off_error(MemberList("a", all), log);
  return error ? std::string(to_text(error->code)) : "none";
}

AgreementStatus stale_for(std::optional<std::chrono::nanoseconds> age) {
  return {.log = "1", .voters = {"a", "b", "c"}, .stale_for = age};
}

TEST(CutOffTest, AMemberThatIsUpToDateKnowsThatOthersHaveFailed) {
  EXPECT_EQ(verdict({alive, failed, failed, failed}, stale_for(0s)), "none");
}

TEST(CutOffTest, AStaleMemberDoubtsAndSoonerIfItMissesAnother) {
  EXPECT_EQ(verdict({alive, alive}, stale_for(1s)), "none");
  EXPECT_EQ(verdict({alive, alive}, stale_for(3s)), "no-quorum");
  EXPECT_EQ(verdict({alive, suspect}, stale_for(1s)), "no-quorum");
  EXPECT_EQ(verdict({}, stale_for(48h)), "no-quorum");
}

TEST(CutOffTest, TheSurvivorOfCleanStopsIsNotCutOff) {
  EXPECT_EQ(verdict({left, left}, stale_for(1h)), "none");
  EXPECT_EQ(verdict({left, alive}, stale_for(1h)), "no-quorum");
  EXPECT_EQ(verdict({left, left, failed}, stale_for(1h)), "no-quorum");
}

TEST(CutOffTest, AMemberThatHasNotCaughtUpIsNotReadyUnlessItIsAlone) {
  EXPECT_EQ(verdict({alive}, stale_for(std::nullopt)), "not-ready");
  EXPECT_EQ(verdict({}, stale_for(std::nullopt)), "none");
}

TEST(CutOffTest, WithoutALogOnlyAMemberThatHasLostAllOfSeveralDoubts) {
  EXPECT_EQ(verdict({}), "none");
  EXPECT_EQ(verdict({failed}), "none");
  EXPECT_EQ(verdict({left, left}), "none");
  EXPECT_EQ(verdict({failed, failed, alive}), "none");
  EXPECT_EQ(verdict({failed, suspect}), "no-quorum");
}

}  // namespace
}  // namespace rollcall::runtime
