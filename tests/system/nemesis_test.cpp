// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <chrono>
#include <filesystem>
#include <string>

#include <gtest/gtest.h>

#include "process/program.hpp"
#include "support/process.hpp"

/// One short run of real agents under faults, with a checked history (tests/nemesis).
namespace rollcall::test {
namespace {

/// This is just below ctest's limit, so that a run that hangs still shows its output.
constexpr std::chrono::seconds nemesis_time_max{175};

TEST(NemesisTest, AgentsKeepTheirPromisesUnderFaultsAndPowerCuts) {
  if (const std::string why = why_no_namespaces(); !why.empty()) GTEST_SKIP() << why;
  if (!std::filesystem::exists("/dev/loop-control")) GTEST_SKIP() << "there are no loop devices";
  const TempDirectory directory;
  const auto log = directory.path() / "log";
  const std::string script = ROLLCALL_SOURCE_DIR "/scripts/nemesis";
  const auto library = std::filesystem::path(ROLLCALL_BINARY).replace_filename("librollcall.so.1");

  // The first five rounds of this seed have nine kinds of fault.
  Child nemesis({.command = {script, "--seed", "70", "--seconds", "28", "--program",
                             program_under_test(), "--library", library.string()},
                 .out = log,
                 .err = log});

  EXPECT_EQ(nemesis.wait(nemesis_time_max), 0) << read_file(log);
}

}  // namespace
}  // namespace rollcall::test
