// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <filesystem>
#include <string>

#include <gmock/gmock.h>

#include "base/samples.hpp"
#include "daemon/program.hpp"
#include "support/process.hpp"

/// What a newcomer does first, with the names of real hosts.
namespace rollcall::test {
namespace {

class FirstStepsTest : public testing::Test {
 protected:
  void SetUp() override {
    if (const std::string why = why_no_namespaces(); !why.empty()) GTEST_SKIP() << why;
  }
  static void expect_three_machines(const std::string& way) {
    const std::string script = ROLLCALL_SOURCE_DIR "/tests/manual/readme.py";
    const RunResult result =
        run({"/usr/bin/python3", script, way, sample::host_name(1), sample::host_name(2),
             sample::host_name(4), "--program", program_under_test()});
    EXPECT_EQ(result.status, 0) << result.out << result.err;
  }
};

TEST_F(FirstStepsTest, TheDemoRunsToItsEnd) {
  // A copy: the demo ends the agents that an earlier one has kept in the same checkout.
  const TempDirectory directory;
  const std::filesystem::path scripts = directory.path() / sample::folder / "scripts";
  std::filesystem::create_directories(scripts);
  for (const std::string file : {"demo", "lib.sh"}) {
    std::filesystem::copy(ROLLCALL_SOURCE_DIR "/scripts/" + file, scripts);
  }
  const std::string script = scripts / "demo";

  const RunResult demo =
      run({"unshare", "--net", "--pid", "--fork", "--mount-proc", "--kill-child", "sh", "-c",
           R"(ip link set lo up; "$0" --program "$1")", script, program_under_test()});

  EXPECT_EQ(demo.status, 0) << demo.out << demo.err;
  EXPECT_THAT(demo.out, testing::HasSubstr("ip-172-31-20-105 lists ip-172-31-20-101 as failed"));
  EXPECT_THAT(demo.out, testing::ContainsRegex("w3 +active +- +6 "));
}

TEST_F(FirstStepsTest, ThreeMachinesOverSsh) {
  expect_three_machines("over_ssh");
}

TEST_F(FirstStepsTest, ThreeMachinesWithInit) {
  expect_three_machines("with_init");
}

TEST_F(FirstStepsTest, ThreeMachinesWithTheSameLine) {
  expect_three_machines("same_line");
}

}  // namespace
}  // namespace rollcall::test
