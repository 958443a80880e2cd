// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <filesystem>
#include <fstream>
#include <string>

#include <gmock/gmock.h>

#include "daemon/program.hpp"
#include "support/process.hpp"

/// Shells that complete commands, and man(1): with the programs that users have.
namespace rollcall::test {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

class CompletionTest : public testing::Test {
 protected:
  static bool is_there(const std::string& program) {
    return run({"sh", "-c", "command -v " + program}).status == 0;
  }
  /// What `rollcall WORDS` prints, in a file.
  std::string printed(const std::string& words) {
    const std::string file = (directory_.path() / "printed").string();
    const RunResult result = run({"sh", "-c", program_for_shell() + " " + words + " > " + file});
    EXPECT_EQ(result.status, 0) << result.err;
    return file;
  }
  /// Types into a shell where `rollcall` only says how it was called.
  std::string typed(const std::string& shell, const std::string& lines) {
    const std::string input = (directory_.path() / "lines").string();
    std::ofstream(input) << "rollcall() { echo \"called: $*;\"; }\n" << lines;
    const RunResult result = run({"sh", "-c",
                                  "cd " + directory_.path().string() + " && python3 " +
                                      shell_word(ROLLCALL_SOURCE_DIR "/tests/daemon/typed.py") +
                                      " " + shell + " < " + input},
                                 {"TERM=xterm", "HOME=" + directory_.path().string()});
    EXPECT_EQ(result.status, 0) << result.err;
    return result.out;
  }

 private:
  TempDirectory directory_;
};

/// Each has only one way to go on.
constexpr const char* typed_lines =
    "rollcall clus\tup --nod\t3\n"
    "rollcall switch --suspicion en\tgoss\t\n"
    "rollcall help clus\tpart\t\n"
    "rollcall doct\t--probe-int\t2s\n"
    "rollcall config check prin\t\n";

auto is_completed() {
  return AllOf(HasSubstr("called: cluster up --nodes 3;"),
               HasSubstr("called: switch --suspicion enabled gossip;"),
               HasSubstr("called: help cluster partition;"),
               HasSubstr("called: doctor --probe-interval 2s;"),
               HasSubstr("called: config check printed;"));
}

TEST_F(CompletionTest, BashCompletes) {
  const std::string script = printed("completion bash");
  EXPECT_THAT(typed("bash --norc --noprofile -i", "source " + script + "\n" + typed_lines),
              is_completed());
}

TEST_F(CompletionTest, ZshCompletes) {
  if (!is_there("zsh")) GTEST_SKIP() << "zsh is not installed";
  const std::string script = printed("completion zsh");
  EXPECT_THAT(typed("zsh -f -i", "autoload -Uz compinit && compinit -D -u\nsource " + script +
                                     "\n" + typed_lines),
              is_completed());
}

TEST_F(CompletionTest, FishCompletes) {
  if (!is_there("fish")) GTEST_SKIP() << "fish is not installed";
  const std::string script = printed("completion fish");
  const auto completed = [&script](const std::string& line) {
    return run({"fish", "--no-config", "-c", "source " + script + "; complete -C '" + line + "'"})
        .out;
  };
  EXPECT_THAT(completed("rollcall clus"), HasSubstr("cluster\t"));
  EXPECT_THAT(completed("rollcall cluster up --nod"), HasSubstr("--nodes\t"));
  EXPECT_THAT(completed("rollcall cluster "), AllOf(HasSubstr("kill\t"), Not(HasSubstr("doctor"))));
  EXPECT_THAT(completed("rollcall switch --suspicion "),
              AllOf(HasSubstr("enabled"), HasSubstr("disabled"), Not(HasSubstr("gossip"))));
  EXPECT_THAT(completed("rollcall help cluster part"), HasSubstr("partition\t"));
}

TEST_F(CompletionTest, TheManualPageIsInOrder) {
  if (!is_there("man")) GTEST_SKIP() << "man is not installed";
  const std::string page = printed("man");
  const RunResult shown =
      run({"man", "--warnings", "-l", page}, {"LC_ALL=C.UTF-8", "MANWIDTH=100"});
  EXPECT_EQ(shown.status, 0);
  EXPECT_THAT(shown.err, IsEmpty());
  EXPECT_THAT(shown.out, AllOf(HasSubstr("rollcall cluster up"), HasSubstr("--probe-interval")));
}

}  // namespace
}  // namespace rollcall::test
