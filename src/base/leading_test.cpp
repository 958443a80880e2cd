// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "base/leading.hpp"

#include <gtest/gtest.h>

namespace rollcall {
namespace {

/// In its group since view 5, which it leads from then on.
GroupStanding leading_since_5() {
  GroupStanding standing;
  standing.join(5, true);
  return standing;
}

TEST(GroupStandingTest, LeadsFromTheFirstViewThatNamesIt) {
  GroupStanding standing;
  standing.join(5, false);
  EXPECT_EQ(standing.leads_since(), 0U);
  standing.see({.view = 6, .leads = true});
  standing.see({.view = 7, .leads = true});
  EXPECT_EQ(standing.leads_since(), 6U);
  standing.see({.view = 8});
  EXPECT_EQ(standing.leads_since(), 0U);
}

TEST(GroupStandingTest, NewsMayComeBeforeTheAnswerAndInAnyOrder) {
  GroupStanding standing;
  standing.see({.view = 5, .leads = true, .joined = 5});
  standing.join(5, true);
  standing.see({.view = 4, .has_left = true});
  EXPECT_FALSE(standing.is_out());
  EXPECT_EQ(standing.leads_since(), 5U);
}

TEST(GroupStandingTest, IsOutWhenAnotherOfItsNameHasComeInItsPlace) {
  GroupStanding removed = leading_since_5();
  removed.see({.view = 6, .has_left = true});
  removed.see({.view = 7, .leads = true});
  EXPECT_TRUE(removed.is_out());
  EXPECT_EQ(removed.leads_since(), 0U);

  GroupStanding skipped = leading_since_5();
  skipped.see({.view = 9, .leads = true, .joined = 8});
  EXPECT_TRUE(skipped.is_out());
  skipped.join(12, true);
  EXPECT_FALSE(skipped.is_out());
  EXPECT_EQ(skipped.leads_since(), 12U);
}

TEST(GroupStandingTest, StaysInWhenAllNumbersAreRaised) {
  GroupStanding standing = leading_since_5();
  standing.see({.view = 1000, .leads = true, .is_renumbered = true});
  EXPECT_EQ(standing.leads_since(), 1000U) << "a new token, for old ones may have been given twice";
  standing.see({.view = 1002, .leads = true, .joined = 1000});
  EXPECT_FALSE(standing.is_out());
  EXPECT_EQ(standing.leads_since(), 1000U);
}

TEST(GroupStandingTest, KeepsItsTokenWhenTheNumbersAreRaisedAroundIt) {
  GroupStanding standing = leading_since_5();
  standing.see({.view = 1000, .leads = true, .joined = 5, .is_renumbered = true});
  EXPECT_EQ(standing.leads_since(), 5U);
  standing.see({.view = 2000, .leads = true, .joined = 1002, .is_renumbered = true});
  EXPECT_TRUE(standing.is_out()) << "another of its name";
}

}  // namespace
}  // namespace rollcall
