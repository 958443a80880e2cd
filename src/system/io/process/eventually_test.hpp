// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <condition_variable>
#include <mutex>

#include <gtest/gtest.h>

namespace rollcall::io {

using namespace std::chrono_literals;

inline constexpr auto test_deadline = 20s;

/// Waits until the condition, which other threads bring about, holds.
template <class Condition>
testing::AssertionResult eventually(Condition condition) {
  const auto end = std::chrono::steady_clock::now() + test_deadline;
  std::mutex mutex;
  std::condition_variable nobody_signals;
  std::unique_lock lock(mutex);
  while (!condition()) {
    if (std::chrono::steady_clock::now() > end) return testing::AssertionFailure() << "timed out";
    nobody_signals.wait_for(lock, 1ms);
  }
  return testing::AssertionSuccess();
}

}  // namespace rollcall::io
