// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <cctype>
#include <fstream>
#include <string>

#include <gmock/gmock.h>

#include "daemon/program.hpp"
#include "support/process.hpp"

/// The commands of the manual, typed as its readers do (tests/manual/run.py).
namespace rollcall::test {
namespace {

class ManualTest : public testing::TestWithParam<const char*> {
 protected:
  void SetUp() override {
    if (const std::string why = why_no_namespaces(); !why.empty()) GTEST_SKIP() << why;
  }
  static RunResult type(const std::string& page) {
    return run({"/usr/bin/python3", ROLLCALL_SOURCE_DIR "/tests/manual/run.py", page, "--program",
                program_under_test()});
  }
};

TEST_P(ManualTest, EachCommandDoesWhatThePageSays) {
  const RunResult result = type(std::string(ROLLCALL_SOURCE_DIR "/") + GetParam());

  EXPECT_EQ(result.status, 0) << result.out << result.err;
}

/// Else the tests above would show nothing.
class WrongPageTest : public ManualTest {};

TEST_F(WrongPageTest, IsToldWithTheLineThatFails) {
  const TempDirectory directory;
  const std::string page = directory.path() / "wrong.md";
  std::ofstream(page) << "<!-- new machines -->\n```sh\ntrue\nls /nowhere\ntrue\n```\n";

  const RunResult result = type(page);

  EXPECT_EQ(result.status, 1) << result.err;
  EXPECT_THAT(result.out, testing::HasSubstr("wrong.md:4: on db1, this ended with code 2, not 0"));
  EXPECT_THAT(result.out, testing::HasSubstr("cannot access '/nowhere'"));
}

/// scripts/reference writes these pages.
TEST(ReferenceTest, HasWhatTheProgramSaysOfItself) {
  const std::string script = ROLLCALL_SOURCE_DIR "/scripts/reference";

  const RunResult result =
      run({"/usr/bin/python3", script, "--check", "--program", program_under_test()});

  EXPECT_EQ(result.status, 0) << result.err;
}

/// "docs/getting-started.md" as "docs_getting_started".
std::string page_name(const testing::TestParamInfo<const char*>& page) {
  std::string name = page.param;
  name.resize(name.rfind('.'));
  std::ranges::replace_if(name, [](unsigned char c) { return std::isalnum(c) == 0; }, '_');
  return name;
}

INSTANTIATE_TEST_SUITE_P(Pages, ManualTest,
                         testing::Values("docs/concepts.md", "docs/operations.md",
                                         "docs/troubleshooting.md", "docs/coming-from.md",
                                         "docs/services.md", "docs/cli.md", "docs/configuration.md",
                                         "docs/http.md", "docs/holds.md", "docs/metrics.md",
                                         "docs/registry-etcd.md", "docs/dashboard.md",
                                         "docs/rollout.md", "docs/logs.md", "docs/guarantees.md",
                                         "docs/networks.md", "SECURITY.md"),
                         page_name);

}  // namespace
}  // namespace rollcall::test
