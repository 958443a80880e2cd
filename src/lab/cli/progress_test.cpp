// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "lab/cli/progress.hpp"

#include <sstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace rollcall::lab::cli {
namespace {

using namespace std::chrono_literals;

class ProgressLineTest : public testing::Test {
 protected:
  /// A run of that many seconds, which tells of each; what was written in the end.
  static std::string run(ProgressLine::Reader reader, int seconds) {
    ProgressLine::Clock::time_point now{};
    std::ostringstream out;
    {
      ProgressLine line(out, reader, [&now] { return now; });
      for (int i = 0; i < seconds; ++i, now += 1s) {
        line.show(static_cast<double>(i) / seconds, "second " + std::to_string(i));
      }
    }
    return out.str();
  }
};

TEST_F(ProgressLineTest, InAFileALineComesEveryTenSeconds) {
  EXPECT_EQ(run(ProgressLine::Reader::file, 10), "");
  EXPECT_EQ(run(ProgressLine::Reader::file, 25),
            "rollcall: simulate: 40% second 10\n"
            "rollcall: simulate: 80% second 20\n");
}

TEST_F(ProgressLineTest, OnATerminalOneLineIsWrittenAnewAndNothingRemains) {
  EXPECT_EQ(run(ProgressLine::Reader::terminal, 1), "");

  const std::string shown = run(ProgressLine::Reader::terminal, 4);

  EXPECT_THAT(shown, testing::HasSubstr("░ 25% second 1\r\x1B[K"));
  EXPECT_THAT(shown, testing::EndsWith("░ 75% second 3\r\x1B[K"));
  EXPECT_THAT(shown, testing::Not(testing::HasSubstr("\n")));
}

}  // namespace
}  // namespace rollcall::lab::cli
