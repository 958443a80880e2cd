// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <string>

#include <gmock/gmock.h>
#include <unistd.h>

#include "base/samples.hpp"
#include "process/program.hpp"
#include "support/process.hpp"

/// What a newcomer does first, with the names of real hosts.
namespace rollcall::test {
namespace {

class FirstStepsTest : public testing::Test {
 protected:
  void SetUp() override {
    if (::geteuid() != 0) GTEST_SKIP() << "only root may make network namespaces";
    const RunResult refused = run({"unshare", "--net", "--pid", "--fork", "true"});
    if (refused.status != 0) GTEST_SKIP() << "the kernel refuses: " << refused.err;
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
  const std::string script = ROLLCALL_SOURCE_DIR "/scripts/demo";

  const RunResult demo =
      run({"unshare", "--net", "--pid", "--fork", "--mount-proc", "--kill-child", "sh", "-c",
           R"(ip link set lo up; "$0" --program "$1")", script, program_under_test()});

  EXPECT_EQ(demo.status, 0) << demo.out << demo.err;
  EXPECT_THAT(demo.out, testing::HasSubstr("ip-172-31-20-105 lists ip-172-31-20-101 as failed"));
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
