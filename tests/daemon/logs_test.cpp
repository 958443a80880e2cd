// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <csignal>
#include <filesystem>
#include <fstream>
#include <thread>

#include <gmock/gmock.h>

#include "daemon/agents.hpp"
#include "daemon/program.hpp"

/// `rollcall logs`: logs of several members, written and searched through one agent.
namespace rollcall::test {
namespace {

using namespace std::chrono_literals;
using testing::AllOf;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using testing::StartsWith;

class LogsTest : public ProcessTest {
 protected:
  void start_three() { agents_ = start_cluster(3, {"--generated-logs", directory().string()}); }
  [[nodiscard]] std::vector<std::string> command(std::vector<std::string> words) const {
    words.insert(words.begin(), "logs");
    words.insert(words.end(), {"--http", agents_.front()->http()});
    return words;
  }
  RunResult logs(const std::vector<std::string>& words) { return rollcall(command(words)); }
  [[nodiscard]] std::string file_of(const std::string& member) const {
    return (directory() / ("rollcall-generated-" + member + ".log")).string();
  }

  std::vector<AgentProcess*> agents_;
};

TEST_F(LogsTest, GrepFindsOnEveryMemberWhatGenerateWrote) {
  start_three();
  const RunResult written = logs({"generate", "--size", "2MB", "--text", "needle=70"});
  ASSERT_EQ(written.status, 0) << written.err;
  EXPECT_THAT(written.out, AllOf(HasSubstr("LINES  needle"), HasSubstr(file_of(host_name(3)))));

  const RunResult counts = logs({"grep", "-c", "needle"});
  EXPECT_EQ(counts.out,
            host_name(1) + ":70\n" + host_name(2) + ":70\n" + host_name(3) + ":70\ntotal:210\n")
      << counts.err;
  EXPECT_EQ(counts.status, 0);
  const RunResult lines = logs({"grep", "-n", "ne+dle$", "--member", host_name(2)});
  EXPECT_EQ(std::ranges::count(lines.out, '\n'), 70);
  EXPECT_THAT(lines.out, StartsWith(host_name(2) + ":" + file_of(host_name(2)) + ":"));
  const RunResult none = logs({"grep", "no such text"});
  EXPECT_EQ(none.status, 1);
  EXPECT_THAT(none.out + none.err, IsEmpty());

  // All lines of all members, which are many parts.
  const RunResult all = logs({"grep", ""});
  std::uintmax_t bytes = 0;
  for (const AgentProcess* const agent : agents_) {
    const std::string file = file_of(agent->name());
    const std::string log = read_file(file);
    const auto count = static_cast<std::uintmax_t>(std::ranges::count(log, '\n'));
    bytes += log.size() + count * (agent->name().size() + file.size() + 2);
  }
  EXPECT_EQ(all.out.size(), bytes);
}

TEST_F(LogsTest, SayWhichSettingIsMissingAndWhere) {
  agents_ = start_cluster(2);
  const RunResult search = logs({"grep", "x"});
  EXPECT_EQ(search.status, 1);
  EXPECT_THAT(search.err, AllOf(HasSubstr("rollcall: logs: " + host_name(1) + ": "),
                                HasSubstr("rollcall: logs: " + host_name(2) + ": "),
                                HasSubstr("set searchable-logs")));
  EXPECT_THAT(logs({"generate"}).err, HasSubstr("set generated-logs"));
}

/// A search that a member holds up with a stop, and does not answer any more.
TEST_F(LogsTest, NameTheMembersWhoseAnswerIsMissing) {
  start_three();
  ASSERT_EQ(logs({"generate", "--size", "1MB", "--text", "needle=5"}).status, 0);
  agents_[2]->signal(SIGSTOP);
  const RunResult result = logs({"grep", "needle", "-c"});
  agents_[2]->signal(SIGCONT);
  EXPECT_EQ(result.status, 1);
  EXPECT_EQ(result.out, host_name(1) + ":5\n" + host_name(2) + ":5\ntotal:10\n");
  EXPECT_THAT(result.err, HasSubstr("rollcall: logs: " + host_name(3) + ": "));
}

/// Who asks for a line at a time has the members wait, and they notice when he goes.
TEST_F(LogsTest, EndWithTheirReader) {
  start_three();
  ASSERT_EQ(logs({"generate", "--size", "50MB"}).status, 0);
  const std::string asking =
      program_for_shell() + " logs grep '' --http " + agents_.front()->http() + " | head -n 1";
  for (int i = 0; i < 6; ++i) {  // more than a member searches at a time
    EXPECT_THAT(run({"/bin/sh", "-c", asking}).out, HasSubstr("made by"));
  }
  EXPECT_TRUE(eventually([this] { return logs({"grep", "-c", "made by"}).status == 0; }));
}

TEST_F(LogsTest, AskForATokenThatMayOperate) {
  const std::filesystem::path file = directory() / "tokens";
  std::map<std::string, std::string> tokens;
  for (const std::string role : {"write", "operate"}) {
    const std::string printed = rollcall({"token", "create", role}).out;
    const std::size_t end = printed.find('\n');
    tokens[role] = printed.substr(0, end);
    std::ofstream(file, std::ios::app) << printed.substr(end + 1);
  }
  std::filesystem::permissions(file, std::filesystem::perms::owner_read);
  auto& agent = start({.name = host_name(1),
                       .flags = {"--token-file", file.string(), "--searchable-logs",
                                 (directory() / "*.log").string()}});
  std::ofstream(directory() / "a.log") << "secret\n";
  const auto ask = [&](std::vector<std::string> words, const std::string& role) {
    words.insert(words.end(), {"--http", agent.http(), "--token", tokens[role]});
    return rollcall(words);
  };
  EXPECT_TRUE(eventually([&] { return ask({"members"}, "write").status == 0; }));

  EXPECT_THAT(ask({"logs", "grep", "secret"}, "operate").out, HasSubstr("a.log:secret"));
  const RunResult refused = ask({"logs", "grep", "secret"}, "write");
  EXPECT_EQ(refused.status, 1);
  EXPECT_THAT(refused.out, IsEmpty());
  // Nor by the way of a query, which that token may send.
  const RunResult query = ask({"query", "rollcall-logs", R"({"pattern":"secret"})"}, "write");
  EXPECT_THAT(query.out + query.err, AllOf(Not(HasSubstr("a.log")), HasSubstr("no handler")));
  EXPECT_EQ(ask({"query", "rollcall-logs/parts", "{}"}, "write").status, 1);
}

}  // namespace
}  // namespace rollcall::test
