// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/io/process/background.hpp"

#include <atomic>
#include <new>

#include "system/io/process/eventually_test.hpp"

namespace rollcall::io {
namespace {

TEST(BackgroundTest, RunsWorkAgainAfterAnException) {
  std::atomic<int> runs = 0;

  const auto work = in_background({}, [&runs](const std::stop_token&) {
    if (++runs == 1) throw std::bad_alloc();
  });

  EXPECT_TRUE(eventually([&runs] { return runs == 2; }));
}

}  // namespace
}  // namespace rollcall::io
