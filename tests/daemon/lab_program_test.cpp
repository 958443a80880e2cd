// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <csignal>
#include <filesystem>
#include <fstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "support/process.hpp"

/// `rollcall simulate` and `rollcall plan` run in `rollcall-lab`. Where both are installed, users
/// see no difference.
namespace rollcall::test {
namespace {

using testing::HasSubstr;
using testing::IsEmpty;

const std::filesystem::path rollcall_file = ROLLCALL_BINARY;
const std::filesystem::path lab_file = rollcall_file.parent_path() / "rollcall-lab";

using Words = std::vector<std::string>;

RunResult run_program(const std::filesystem::path& file, Words words) {
  words.insert(words.begin(), file.string());
  return run(words);
}

class LabProgramSoloTest : public testing::Test {
 protected:
  [[nodiscard]] const std::filesystem::path& directory() const { return directory_.path(); }

  std::string write_scenario(const std::string& text) {
    const auto file = directory() / "scenario.yaml";
    std::ofstream(file) << text;
    return file.string();
  }
  /// Runs `rollcall` from a directory of its own, with nothing beside it.
  RunResult run_alone(Words words, const std::string& path) {
    const auto alone = directory() / "rollcall";
    std::filesystem::copy_file(rollcall_file, alone, std::filesystem::copy_options::skip_existing);
    words.insert(words.begin(), {"env", "PATH=" + path, alone.string()});
    return run(words);
  }

 private:
  TempDirectory directory_;
};

TEST_F(LabProgramSoloTest, DoesTheSameThroughRollcall) {
  const std::string holds = write_scenario("cluster: {members: 3}\nduration: 5s\n");
  struct Case {
    Words words;
    int status;
  };
  for (const auto& [words, status] :
       {Case{{"plan", "--nodes", "100"}, 0}, Case{{"plan", "--nodes", "1"}, 2},
        Case{{"plan", "--help"}, 0}, Case{{"help", "plan"}, 0}, Case{{"help", "simulate"}, 0},
        Case{{"simulate", holds}, 0}, Case{{"simulate", holds, "--json", "--seed", "7"}, 0},
        Case{{"simulate", holds, "--sed", "7"}, 2}, Case{{"simulate", holds, "--", "x"}, 2},
        Case{{"simulate"}, 2}}) {
    const RunResult through_rollcall = run_program(rollcall_file, words);
    const RunResult directly = run_program(lab_file, words);

    EXPECT_EQ(through_rollcall.status, status) << testing::PrintToString(words);
    EXPECT_EQ(through_rollcall.status, directly.status);
    EXPECT_EQ(through_rollcall.out, directly.out);
    EXPECT_EQ(through_rollcall.err, directly.err);
  }
}

TEST_F(LabProgramSoloTest, HandsOnThatSomethingDoesNotHold) {
  const std::string file = write_scenario(
      "cluster: {members: 5}\nfaults: [{power-off: n3, at: 5s}]\n"
      "expect: {silence-known-within: 10ms}\n");

  const RunResult result = run_program(rollcall_file, {"simulate", file});

  EXPECT_EQ(result.status, 1);
  EXPECT_THAT(result.out, HasSubstr("does not hold"));
}

TEST_F(LabProgramSoloTest, IsEndedByASignalToRollcall) {
  Child child({.command = {rollcall_file.string(), "simulate", "--swarm", "10000000"},
               .out = directory() / "out",
               .err = directory() / "err"});
  const std::string name_file = "/proc/" + std::to_string(child.pid()) + "/comm";
  ASSERT_TRUE(eventually([&] { return read_file(name_file) == "rollcall-lab\n"; }));

  child.signal(SIGINT);

  EXPECT_EQ(child.wait(), 128 + SIGINT);
}

TEST_F(LabProgramSoloTest, IsFoundBesideTheFileThatALinkLeadsTo) {
  const auto link = directory() / "linked";
  std::filesystem::create_symlink(rollcall_file, link);

  const RunResult result = run({"env", "PATH=/nowhere", link.string(), "plan", "--nodes", "9"});

  EXPECT_EQ(result.status, 0) << result.err;
}

TEST_F(LabProgramSoloTest, IsFoundThroughThePath) {
  const RunResult result =
      run_alone({"plan", "--nodes", "9"}, "/nowhere:" + lab_file.parent_path().string());

  EXPECT_EQ(result.status, 0) << result.err;
}

TEST_F(LabProgramSoloTest, SaysWhereItWasLookedForIfItIsMissing) {
  for (const Words& words : {Words{"plan", "--nodes", "9"}, {"help", "plan"}}) {
    const RunResult result = run_alone(words, "/nowhere");

    EXPECT_EQ(result.status, 3);
    EXPECT_EQ(result.err,
              "rollcall: plan: this command needs the program rollcall-lab, which is neither in " +
                  directory().string() +
                  " nor in PATH; install it beside rollcall; its Debian package is "
                  "rollcall-lab\n");
    EXPECT_THAT(result.out, IsEmpty());
  }
  const RunResult overview = run_alone({"help"}, "/nowhere");
  EXPECT_EQ(overview.status, 0);
  EXPECT_THAT(overview.out, HasSubstr("\n  simulate "));
  EXPECT_THAT(overview.out, HasSubstr("\n  plan "));
}

TEST_F(LabProgramSoloTest, SaysWhyItCannotBeStarted) {
  std::filesystem::create_directory(directory() / "rollcall-lab");

  const RunResult result = run_alone({"simulate", "a.yaml"}, "/nowhere");

  EXPECT_EQ(result.status, 3);
  EXPECT_EQ(result.err, "rollcall: simulate: rollcall-lab cannot be started: Permission denied\n");
}

}  // namespace
}  // namespace rollcall::test
