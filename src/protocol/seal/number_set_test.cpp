// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/seal/number_set.hpp"

#include <unordered_set>

#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <rapidcheck/gtest.h>

namespace rollcall::seal {
namespace {

RC_GTEST_PROP(NumberSetTest, IsASet, (const std::vector<std::uint8_t>& numbers)) {
  NumberSet set;
  std::unordered_set<std::uint64_t> expected;
  for (const std::uint64_t number : numbers) {
    const std::uint64_t spread = number << 32U;  // all want the same place
    RC_ASSERT(set.contains(spread) == expected.contains(spread));
    RC_ASSERT(set.insert(spread) == expected.insert(spread).second);
    RC_ASSERT(set.size() == expected.size());
  }
}

}  // namespace
}  // namespace rollcall::seal
