// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <string>

#include <gtest/gtest.h>

#include "daemon/program.hpp"
#include "support/process.hpp"

namespace rollcall::test {
namespace {

/// Over real ssh, to machines of network namespaces (tests/manual/rollout.py).
class RemoteClusterTest : public testing::TestWithParam<const char*> {};

TEST_P(RemoteClusterTest, EndsUpToDateWithoutAFailedMember) {
  if (const std::string why = why_no_namespaces(); !why.empty()) GTEST_SKIP() << why;

  const RunResult result = run({"/usr/bin/python3", ROLLCALL_SOURCE_DIR "/tests/manual/rollout.py",
                                GetParam(), "--program", program_under_test()});

  EXPECT_EQ(result.status, 0) << result.out << result.err;
}

INSTANTIATE_TEST_SUITE_P(OverSsh, RemoteClusterTest,
                         testing::Values("broken_setup", "late_setup", "upgrade",
                                         "interrupted_upgrade", "failed_upgrade",
                                         "skipped_release"),
                         [](const auto& scenario) { return std::string(scenario.param); });

}  // namespace
}  // namespace rollcall::test
