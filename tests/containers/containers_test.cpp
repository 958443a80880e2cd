// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <chrono>
#include <string>

#include <gtest/gtest.h>

#include "daemon/program.hpp"
#include "support/process.hpp"

/// The image and the compose files of deploy/, run by podman (tests/containers/run.py).
namespace rollcall::test {
namespace {

/// A scenario takes most of a minute, and waits for several things in a row.
constexpr std::chrono::minutes check_time_max{5};

class ContainersTest : public testing::TestWithParam<const char*> {
 protected:
  void SetUp() override {
    if (const std::string why = why_no_namespaces(); !why.empty()) GTEST_SKIP() << why;
  }
};

TEST_P(ContainersTest, DoWhatTheManualSays) {
  const TempDirectory directory;
  const auto log = directory.path() / "log";
  Child check({.command = {"/usr/bin/python3", ROLLCALL_SOURCE_DIR "/tests/containers/run.py",
                           GetParam(), "--program", program_under_test()},
               .out = log,
               .err = log});

  EXPECT_EQ(check.wait(check_time_max), 0) << read_file(log);
}

INSTANTIATE_TEST_SUITE_P(Checks, ContainersTest,
                         testing::Values("image", "cluster", "gossip", "scenarios"),
                         [](const auto& check) { return std::string(check.param); });

}  // namespace
}  // namespace rollcall::test
