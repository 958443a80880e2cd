// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <chrono>
#include <filesystem>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "daemon/program.hpp"
#include "support/process.hpp"

/// Short runs of real agents under faults, with a checked history (tests/nemesis).
namespace rollcall::test {
namespace {

/// This is just below ctest's limit, so that a run that hangs still shows its output.
constexpr std::chrono::seconds nemesis_time_max{175};

class NemesisTest : public testing::Test {
 protected:
  void SetUp() override {
    if (const std::string why = why_no_namespaces(); !why.empty()) GTEST_SKIP() << why;
    if (!std::filesystem::exists("/dev/loop-control")) GTEST_SKIP() << "there are no loop devices";
  }

  static void expect_to_pass(const std::vector<std::string>& arguments) {
    const TempDirectory directory;
    const auto log = directory.path() / "log";
    const std::string script = ROLLCALL_SOURCE_DIR "/scripts/nemesis";
    const auto library =
        std::filesystem::path(ROLLCALL_BINARY).replace_filename("librollcall.so.1");
    std::vector<std::string> command{script, "--program", program_under_test(), "--library",
                                     library.string()};
    command.insert(command.end(), arguments.begin(), arguments.end());

    Child nemesis({.command = command, .out = log, .err = log});

    EXPECT_EQ(nemesis.wait(nemesis_time_max), 0) << read_file(log);
  }
};

TEST_F(NemesisTest, AgentsKeepTheirPromisesUnderFaultsAndPowerCuts) {
  // The first five rounds of this seed have nine kinds of fault.
  expect_to_pass({"--seed", "70", "--seconds", "28"});
}

TEST_F(NemesisTest, WorkGoesOnWhileOneHostStaysBroken) {
  expect_to_pass({"--jobs", "3", "--lasting", "raft/full-disk/voter", "raft/deaf/leader",
                  "etcd/power/leader"});
}

}  // namespace
}  // namespace rollcall::test
