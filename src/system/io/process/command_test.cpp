// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/io/process/command.hpp"

#include <chrono>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <gmock/gmock.h>
#include <sys/eventfd.h>

#include "system/io/process/clock.hpp"
#include "system/io/process/command_pool.hpp"

namespace rollcall::io {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;

class CommandTest : public testing::Test {
 protected:
  [[nodiscard]] CommandResult run(const std::string& line, const std::string& input = {},
                                  Duration timeout = 20s) const {
    return run_command({.line = line, .timeout = timeout, .input = input}, stop_.get());
  }
  UniqueFd stop_{::eventfd(0, EFD_CLOEXEC)};
};

TEST_F(CommandTest, GivesItsExitCodeAndWhatItWrote) {
  const CommandResult well = run("echo fine; echo too >&2");
  EXPECT_EQ(well.exit_code, 0);
  EXPECT_EQ(well.output, "fine\ntoo\n");
  EXPECT_EQ(run("exit 7").exit_code, 7);
  EXPECT_EQ(run("no-such-program").exit_code, 127);
}

TEST_F(CommandTest, ReadsItsInputWhole) {
  const std::string long_text(1'000'000, 'x');
  EXPECT_EQ(run("wc -c", long_text).output, "1000000\n");
  EXPECT_EQ(run("exit 3", long_text).exit_code, 3) << "it need not read it";
}

TEST_F(CommandTest, EndsInTimeWithAllThatItStarted) {
  const Instant begin = current_instant();
  const CommandResult late = run("sleep 61 & sleep 61; echo no", {}, 100ms);
  EXPECT_FALSE(late.exit_code.has_value());
  EXPECT_THAT(late.output, HasSubstr("longer than 100ms"));
  EXPECT_LT(current_instant() - begin, 20s);
}

TEST_F(CommandTest, DoesNotWaitForWhatGoesOnBehindIt) {
  const Instant begin = current_instant();
  EXPECT_EQ(run("echo fine; sleep 31 & exit 0").exit_code, 0);
  EXPECT_LT(current_instant() - begin, 20s);
}

TEST_F(CommandTest, KeepsOnlyTheFirstOfWhatItWrites) {
  const CommandResult result = run("head -c 300000 /dev/zero | tr '\\0' x");
  EXPECT_EQ(result.exit_code, 0);
  EXPECT_EQ(result.output, std::string(output_bytes_max, 'x'));
}

TEST_F(CommandTest, HasNoDescriptorOfThisProcess) {
  const UniqueFd inherited(::eventfd(0, 0));
  EXPECT_EQ(run("ls /proc/self/fd").output, "0\n1\n2\n3\n") << "the last is that of ls itself";
}

TEST(CommandPool, RunsAFewAtOnceAndTheRestAfterThem) {
  boost::asio::io_context io;
  CommandPool pool(io);
  constexpr int count = 12;
  std::vector<int> codes;
  auto work = boost::asio::make_work_guard(io);
  for (int i = 0; i < count; ++i) {
    EXPECT_TRUE(pool.run({.line = "exit " + std::to_string(i), .timeout = 20s},
                         [&](const CommandResult& result) {
                           codes.push_back(result.exit_code.value_or(-1));
                           if (codes.size() == count) work.reset();
                         }));
  }
  io.run();
  std::ranges::sort(codes);
  EXPECT_EQ(codes, (std::vector<int>{0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11}));
}

TEST(CommandPool, KillsWhatRunsAtItsEnd) {
  const Instant begin = current_instant();
  boost::asio::io_context io;
  {
    CommandPool pool(io);
    for (std::size_t i = 0; i <= CommandPool::at_once_max; ++i) {
      EXPECT_TRUE(pool.run({.line = "sleep 61", .timeout = 100s},
                           [](const CommandResult&) { FAIL() << "after the end"; }));
    }
  }
  io.run();
  EXPECT_LT(current_instant() - begin, 30s);
}

TEST(CommandStreams, CanBeOpenedByName) {
  const CommandResult result =
      run_command({.line = "cat /dev/stdin >/dev/stdout && echo failed >/dev/stderr",
                   .timeout = std::chrono::seconds(20),
                   .input = "member-"},
                  -1);
  EXPECT_EQ(result.exit_code, 0);
  EXPECT_EQ(result.output, "member-failed\n");
}

}  // namespace
}  // namespace rollcall::io
