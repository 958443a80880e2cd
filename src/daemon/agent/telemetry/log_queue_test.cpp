// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/telemetry/log_queue.hpp"

#include <gtest/gtest.h>

namespace rollcall::agent {
namespace {

TEST(LogQueue, CountsTheLinesThatItDropsWhileTheDiskHangs) {
  std::vector<LogLine> written;
  std::vector<std::function<void()>> jobs;
  const auto queue =
      std::make_shared<LogQueue>([&](const LogLine& line) { written.push_back(line); },
                                 [&](const auto& job) { jobs.push_back(job); });

  for (std::size_t i = 0; i < LogQueue::lines_max + 7; ++i) queue->add({.message = "audit"});
  ASSERT_EQ(jobs.size(), 1U);
  jobs.front()();

  ASSERT_EQ(written.size(), LogQueue::lines_max + 1);
  EXPECT_EQ(written.back().fields.at("lines"), 7);
}

}  // namespace
}  // namespace rollcall::agent
