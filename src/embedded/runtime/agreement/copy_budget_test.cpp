// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/agreement/copy_budget.hpp"

#include <gtest/gtest.h>

namespace rollcall::runtime {
namespace {

TEST(CopyBudget, RefusesOnlyLargeCopiesAndOnlyWhileOthersAreHeld) {
  CopyBudget budget;
  CopyBudget::Share largest = budget.take(2 * CopyBudget::bytes_max);
  ASSERT_TRUE(largest);

  EXPECT_FALSE(budget.take(100 * CopyBudget::bytes_of_item(60)));
  EXPECT_TRUE(budget.take(3 * CopyBudget::bytes_of_item(60)));

  largest.reset();
  EXPECT_TRUE(budget.take(100 * CopyBudget::bytes_of_item(60)));
}

}  // namespace
}  // namespace rollcall::runtime
