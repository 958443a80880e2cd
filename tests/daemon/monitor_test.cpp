// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <csignal>
#include <fstream>

#include "daemon/agents.hpp"
#include "daemon/program.hpp"

/// `rollcall monitor` in a real terminal, which is one of tmux, beside real agents.
namespace rollcall::test {
namespace {

/// A terminal in which a shell runs the monitor, and says afterwards how it left the terminal.
class Terminal {
 public:
  Terminal(std::filesystem::path directory, const std::string& command)
      : directory_(std::move(directory)) {
    static int terminals = 0;
    socket_ = directory_ / ("tmux" + std::to_string(++terminals));
    std::ofstream(directory_ / "script")
        << "settings=$(stty -g)\n"
        << "echo 'before the monitor'\n"
        << "sh -c " << shell_word("echo $$ >" + (directory_ / "pid").string() + "; exec " + command)
        << "\n"
        << "echo \"ended with $?\"\n"
        << "[ \"$settings\" = \"$(stty -g)\" ] && echo 'as it was'\n"
        << "exec sleep 1000\n";
    tmux({"new-session", "-d", "-x", "80", "-y", "24", "sh " + (directory_ / "script").string()});
  }
  ~Terminal() { tmux({"kill-server"}); }
  Terminal(const Terminal&) = delete;
  Terminal& operator=(const Terminal&) = delete;

  void shows(const std::string& text) {
    EXPECT_TRUE(eventually([&] { return screen().contains(text); })) << text << "\n" << screen();
  }
  void shows_no_more(const std::string& text) {
    EXPECT_TRUE(eventually([&] { return !screen().contains(text); })) << text << "\n" << screen();
  }
  /// Keys by the names that tmux has for them.
  void gets(const std::string& key) { tmux({"send-keys", key}); }
  void resizes(int columns, int lines) {
    tmux({"resize-window", "-x", std::to_string(columns), "-y", std::to_string(lines)});
  }
  [[nodiscard]] int pid() const { return std::stoi(read_file(directory_ / "pid")); }
  void is_given_back() {
    shows("as it was");
    shows("before the monitor");
    shows_no_more("quit");
  }

 private:
  RunResult tmux(std::vector<std::string> words) const {
    words.insert(words.begin(),
                 {"/usr/bin/env", "tmux", "-u", "-f", "/dev/null", "-S", socket_.string()});
    return run(words);
  }
  [[nodiscard]] std::string screen() const { return tmux({"capture-pane", "-p"}).out; }

  std::filesystem::path directory_;
  /// Of its own: the server of the terminal before may still be ending.
  std::filesystem::path socket_;
};

class MonitorTest : public ProcessTest {
 protected:
  void SetUp() override {
    if (run({"/usr/bin/env", "tmux", "-V"}).status != 0) {
      GTEST_SKIP() << "there is no tmux; scripts/setup installs it";
    }
  }
  [[nodiscard]] Terminal monitor(const AgentProcess& agent, const std::string& flags = "") const {
    EXPECT_TRUE(eventually([&] { return agent.status_of("/healthz") == 200; }));
    return {directory(), program_for_shell() + " monitor --http " + agent.http() + " " + flags};
  }
};

TEST_F(MonitorTest, ShowsAMemberFailFiltersAndQuits) {
  const auto agents = start_cluster(3);
  Terminal terminal = monitor(*agents[0]);
  terminal.shows("3 members   3 alive");

  agents[2]->kill();
  terminal.shows("3 members   1 failed   2 alive");
  terminal.shows("\nx " + host_name(3) + " ");
  terminal.shows(host_name(3) + " failed, reported by");

  terminal.gets("/");
  terminal.gets("gke-prod");
  terminal.shows("1 match \"gke-prod\"");
  terminal.shows_no_more("\nx " + host_name(3));
  terminal.gets("Escape");
  terminal.shows("\nx " + host_name(3));

  terminal.gets("Enter");
  terminal.shows("  State       failed for");
  terminal.resizes(50, 10);
  terminal.shows_no_more("Events of " + host_name(3));
  terminal.resizes(100, 30);
  terminal.shows("Events of " + host_name(3));

  terminal.resizes(80, 24);
  terminal.gets("q");
  terminal.shows("ended with 0");
  terminal.is_given_back();
}

TEST_F(MonitorTest, OutlivesItsAgent) {
  const auto agents = start_cluster(2);
  Terminal terminal = monitor(*agents[1]);
  terminal.shows("2 members   2 alive");

  agents[1]->kill();
  agents[1]->wait();
  terminal.shows("! lost the agent at");

  agents[1]->start();
  terminal.shows_no_more("lost the agent");
  terminal.shows("the agent was restarted");
  terminal.shows("2 members   2 alive");
  agents[0]->kill();
  terminal.shows("\nx " + host_name(1) + " ");
}

TEST_F(MonitorTest, GivesTheTerminalBackWhateverEndsIt) {
  AgentProcess& agent = start({.name = host_name(1)});
  for (const int signal : {SIGTERM, SIGHUP, SIGINT}) {
    Terminal terminal = monitor(agent);
    terminal.shows("1 member   1 alive");
    ::kill(terminal.pid(), signal);
    terminal.shows("ended with 0");
    terminal.is_given_back();
  }
}

TEST_F(MonitorTest, EndsWithAMessageWhenItsTokenIsTakenAway) {
  const std::string created = rollcall({"token", "create", "read"}).out;
  const std::size_t end = created.find('\n');
  const auto file = directory() / "tokens";
  std::ofstream(file) << created.substr(end + 1);
  AgentProcess& agent = start({.name = host_name(1), .flags = {"--token-file", file.string()}});
  ASSERT_TRUE(eventually([&] { return agent.status_of("/healthz") == 200; }));
  EXPECT_EQ(rollcall({"monitor", "--http", agent.http()}).status, 1);
  Terminal terminal = monitor(agent, "--token " + created.substr(0, end));
  terminal.shows("1 member   1 alive");

  std::ofstream(file) << "# nobody\n";

  terminal.shows("rollcall: monitor:");
  terminal.shows("ended with 1");
  terminal.is_given_back();
}

TEST_F(MonitorTest, ShowsAThousandMembers) {
  if (run({"/usr/bin/env", "which", "node"}).status != 0) GTEST_SKIP() << "there is no Node.js";
  const FreePort port;
  const auto log = directory() / "mock.log";
  const Child made_up_agent(
      {.command = {"node", ROLLCALL_SOURCE_DIR "/web/mock/server.mjs", "--port",
                   std::to_string(port.number()), "--members", "1000", "--events-per-s", "0"},
       .out = log,
       .err = log});
  ASSERT_TRUE(eventually([&] { return read_file(log).contains("members"); })) << read_file(log);
  Terminal terminal(directory(), program_for_shell() + " monitor --http " + port.address());

  terminal.shows("1000 members   3 failed   4 suspected   993 alive");
  terminal.gets("End");
  terminal.shows("\n  node1000 ");
  terminal.gets("Home");
  terminal.shows("\nx node");
}

TEST_F(MonitorTest, EndsAtOnceBesideAnAgentThatHangs) {
  AgentProcess& agent = start({.name = host_name(1)});
  Terminal terminal = monitor(agent);
  terminal.shows("1 member   1 alive");
  agent.signal(SIGSTOP);
  terminal.shows("! lost the agent at");

  const auto asked = std::chrono::steady_clock::now();
  terminal.gets("q");
  terminal.is_given_back();

  EXPECT_LT(std::chrono::steady_clock::now() - asked, std::chrono::seconds(30))
      << "it waited for the stream";
  agent.signal(SIGCONT);
}

TEST_F(MonitorTest, PrintsLinesWhereThereIsNoTerminal) {
  const auto agents = start_cluster(3);
  const std::string summary = "cluster default: 3 members, 3 alive";
  const RunResult once = rollcall({"monitor", "--once", "--http", agents[0]->http()});
  EXPECT_EQ(once.status, 0) << once.err;
  EXPECT_TRUE(once.out.starts_with(summary)) << once.out;

  const auto out = directory() / "out";
  const Child monitor({.command = {program_under_test(), "monitor", "--http", agents[0]->http()},
                       .out = out,
                       .err = out});
  EXPECT_TRUE(eventually([&] { return read_file(out).starts_with(summary); })) << read_file(out);
  agents[2]->kill();
  EXPECT_TRUE(eventually([&] {
    return read_file(out).contains("  " + host_name(3) + " failed, reported by ");
  })) << read_file(out);
  EXPECT_FALSE(read_file(out).contains('\x1B'));
}

}  // namespace
}  // namespace rollcall::test
