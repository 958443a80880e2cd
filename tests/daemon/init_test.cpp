// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <memory>

#include <gmock/gmock.h>
#include <unistd.h>

#include "daemon/agents.hpp"
#include "daemon/program.hpp"

/// `rollcall init`: what a new user does on one machine after the other.
namespace rollcall::test {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;
using testing::Not;

/// A machine of its own: a loopback address, and directories.
class Machine {
 public:
  Machine(int number, const std::filesystem::path& directory)
      : name_(host_name(static_cast<std::size_t>(number))),
        ip_("127.0.0." + std::to_string(number + 10)),
        directory_(directory / name_) {}

  /// What the user adds to the line that was printed, for all machines are one here.
  [[nodiscard]] std::vector<std::string> particulars() const {
    return {"--dir",  etc(), "--data-dir", directory_ / "data",
            "--name", name_, "--bind",     ip_ + ":" + std::to_string(member_.number()),
            "--http", http()};
  }
  void start() {
    child_ = std::make_unique<Child>(
        ChildPlan{.command = {program_under_test(), "agent", "--config", etc() / "rollcall.yaml"},
                  .out = directory_ / "log",
                  .err = directory_ / "log"});
  }
  void stop() {
    child_->signal(SIGTERM);
    EXPECT_EQ(child_->wait(), 0) << log();
  }
  /// As the output of init says.
  [[nodiscard]] RunResult ask(std::vector<std::string> words) const {
    words.insert(words.begin(), {"sh", "-c", "export ROLLCALL_TOKEN=$(cat \"$0\"); exec \"$@\"",
                                 etc() / "operator.token", program_under_test()});
    words.insert(words.end(), {"--http", http()});
    return run(words);
  }
  [[nodiscard]] std::size_t alive() const {
    const Json list =
        Json::parse(ask({"members", "--state", "alive", "--json"}).out, nullptr, false);
    return list.is_object() ? list.value("count", std::size_t{0}) : 0;
  }
  [[nodiscard]] std::filesystem::path etc() const { return directory_ / "etc"; }
  [[nodiscard]] std::string http() const { return ip_ + ":" + std::to_string(api_.number()); }
  [[nodiscard]] std::string log() const { return read_file(directory_ / "log"); }

 private:
  std::string name_;
  std::string ip_;
  std::filesystem::path directory_;
  FreePort member_;
  FreePort api_;
  std::unique_ptr<Child> child_;
};

/// The line of the output that begins so.
std::string line_with(const std::string& text, const std::string& beginning) {
  const std::size_t at = text.find(beginning);
  return at == std::string::npos ? "" : text.substr(at, text.find('\n', at) - at);
}

class InitTest : public ProcessTest {
 protected:
  static RunResult init(std::vector<std::string> words) {
    words.insert(words.begin(), "init");
    return rollcall(words);
  }
  static bool are_whole(const std::vector<std::unique_ptr<Machine>>& machines) {
    return std::ranges::all_of(machines,
                               [&](const auto& one) { return one->alive() == machines.size(); });
  }
};

TEST_F(InitTest, ThreeMachinesFormASealedClusterWithTheLineThatIsPrinted) {
  std::vector<std::unique_ptr<Machine>> machines;
  for (int number = 1; number <= 3; ++number) {
    machines.push_back(std::make_unique<Machine>(number, directory()));
  }
  const RunResult first = init(machines[0]->particulars());
  ASSERT_EQ(first.status, 0) << first.err;
  const std::string line = line_with(first.out, "rollcall init --join ");
  ASSERT_THAT(line, HasSubstr("127.0.0.11:"));
  const std::string show_key =
      line_with(first.out, "cat " + (machines[0]->etc() / "cluster.key").string());
  for (std::size_t i = 1; i < machines.size(); ++i) {
    std::string words;
    for (const std::string& word : machines[i]->particulars()) words += " '" + word + "'";
    const RunResult next =
        run({"sh", "-c", show_key + " | " + program_for_shell() + line.substr(8) + words});
    ASSERT_EQ(next.status, 0) << next.err;
    EXPECT_THAT(line_with(next.out, "rollcall init --join "), line);
  }

  for (const auto& machine : machines) machine->start();
  EXPECT_TRUE(eventually([&] { return are_whole(machines); })) << machines[0]->log();
  const Json status = Json::parse(machines[2]->ask({"status", "--json"}).out, nullptr, false);
  EXPECT_EQ(status["security"]["sealed"], true);
  EXPECT_EQ(status["security"]["tokens"], true);
  EXPECT_EQ(rollcall({"members", "--http", machines[0]->http()}).status, 1) << "without a token";

  for (const auto& machine : machines) machine->stop();
  std::ranges::reverse(machines);
  for (const auto& machine : machines) machine->start();
  EXPECT_TRUE(eventually([&] { return are_whole(machines); })) << machines[0]->log();
}

TEST_F(InitTest, WhatItWritesIsRightAndSecretsAreTheOwnersAlone) {
  const Machine machine(1, directory());
  std::vector<std::string> words = machine.particulars();
  words.insert(words.end(), {"--cluster", "null", "--systemd"});

  const RunResult result = init(words);

  ASSERT_EQ(result.status, 0) << result.err;
  const RunResult checked = rollcall({"config", "check", machine.etc() / "rollcall.yaml"});
  EXPECT_EQ(checked.status, 0) << checked.err;
  for (const char* name : {"cluster.key", "operator.token"}) {
    const auto status = std::filesystem::status(machine.etc() / name);
    EXPECT_EQ(status.permissions(), std::filesystem::perms(0600)) << name;
    std::string secret = read_file(machine.etc() / name);
    secret.pop_back();
    EXPECT_THAT(result.out, Not(HasSubstr(secret)));
    EXPECT_THAT(read_file(machine.etc() / "tokens"), Not(HasSubstr(secret)));
  }
  if (run({"sh", "-c", "command -v systemd-analyze"}).status == 0) {
    const RunResult unit =
        run({"systemd-analyze", "verify", "--man=no", machine.etc() / "rollcall.service"});
    EXPECT_THAT(unit.err, Not(HasSubstr("rollcall.service"))) << unit.err;
  }
}

TEST_F(InitTest, AnAgentWithAUserOwnsItsKeyAndItsData) {
  if (::geteuid() != 0) GTEST_SKIP() << "only root may give files away";
  const Machine machine(1, directory());
  std::vector<std::string> words = machine.particulars();
  words.insert(words.end(), {"--systemd", "--user", "daemon"});

  const RunResult result = init(words);

  ASSERT_EQ(result.status, 0) << result.err;
  const std::filesystem::path key = machine.etc() / "keys/cluster.key";
  EXPECT_EQ(std::filesystem::canonical(machine.etc() / "cluster.key"),
            std::filesystem::canonical(key));
  EXPECT_EQ(std::filesystem::status(key).permissions(), std::filesystem::perms(0600));
  const RunResult owners =
      run({"stat", "-c", "%U", key, key.parent_path(), directory() / host_name(1) / "data",
           machine.etc(), machine.etc() / "operator.token"});
  EXPECT_EQ(owners.out, "daemon\ndaemon\ndaemon\nroot\nroot\n");
  EXPECT_THAT(read_file(machine.etc() / "rollcall.service"), HasSubstr("\nUser=daemon\n"));

  const RunResult unknown = init({"--dir", directory() / "other", "--user", "nobody-there"});
  EXPECT_EQ(unknown.status, 1);
  EXPECT_THAT(unknown.err, HasSubstr("--user: this machine has no user nobody-there; create it"));
  EXPECT_FALSE(std::filesystem::exists(directory() / "other"));
}

TEST_F(InitTest, TheKeyIsAskedForWithoutBeingShown) {
  const Machine machine(1, directory());
  const std::string key = rollcall({"keygen"}).out;
  // Types the key at the prompt of a terminal, and prints all that the terminal has shown.
  const std::string typist =
      "import os, pty, sys\n"
      "child, terminal = pty.fork()\n"
      "if child == 0: os.execv(sys.argv[2], sys.argv[2:])\n"
      "shown = b''\n"
      "while b'is hidden): ' not in shown: shown += os.read(terminal, 4096)\n"
      "os.write(terminal, sys.argv[1].encode())\n"
      "try:\n"
      "    while piece := os.read(terminal, 4096): shown += piece\n"
      "except OSError: pass\n"
      "print(shown.decode())\n"
      "sys.exit(os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]))\n";
  std::vector<std::string> words = {"python3", "-c",     typist,         key, program_under_test(),
                                    "init",    "--join", "10.0.0.1:7420"};
  std::ranges::copy(machine.particulars(), std::back_inserter(words));

  const RunResult result = run(words);

  EXPECT_EQ(result.status, 0) << result.out << result.err;
  EXPECT_THAT(result.out, HasSubstr("ready to join"));
  EXPECT_THAT(result.out, Not(HasSubstr(key.substr(0, 8))));
  EXPECT_EQ(read_file(machine.etc() / "cluster.key"), key);
}

TEST_F(InitTest, NeverWritesOverWhatIsThere) {
  const Machine machine(1, directory());
  ASSERT_EQ(init(machine.particulars()).status, 0);
  const std::string key = read_file(machine.etc() / "cluster.key");
  std::filesystem::remove(machine.etc() / "rollcall.yaml");

  const RunResult again = init(machine.particulars());

  EXPECT_EQ(again.status, 1);
  EXPECT_THAT(again.err, HasSubstr("nothing was written, because there already is"));
  EXPECT_THAT(again.err, HasSubstr("cluster.key"));
  EXPECT_EQ(read_file(machine.etc() / "cluster.key"), key);
  EXPECT_FALSE(std::filesystem::exists(machine.etc() / "rollcall.yaml"));
}

TEST_F(InitTest, AWrongKeyOrValueLeavesNothingBehind) {
  const Machine machine(1, directory());
  std::vector<std::string> words = machine.particulars();
  words.insert(words.end(), {"--join", "10.0.0.1:7420", "--key-file", directory() / "wrong"});
  std::ofstream(directory() / "wrong") << "c2hvcnQ=\n";

  const RunResult wrong_key = init(words);
  EXPECT_EQ(wrong_key.status, 1);
  EXPECT_THAT(wrong_key.err, HasSubstr("the cluster's key: line 1: this is not a key"));
  const RunResult wrong_value = init({"--dir", machine.etc(), "--bind", "10.0.0.1:99999"});
  EXPECT_EQ(wrong_value.status, 2);
  EXPECT_THAT(wrong_value.err, HasSubstr("--bind: found '10.0.0.1:99999'"));
  EXPECT_FALSE(std::filesystem::exists(machine.etc()));
}

TEST_F(InitTest, TheFirstMachineFoundsNoSecondClusterAfterItHasLostItsDisk) {
  Machine machine(1, directory());
  ASSERT_EQ(init(machine.particulars()).status, 0);
  machine.start();
  ASSERT_EQ(machine.ask({"health", "serving", "--wait", "1m"}).status, 0) << machine.log();
  machine.stop();
  std::filesystem::remove_all(machine.etc().parent_path() / "data");

  machine.start();

  ASSERT_EQ(machine.ask({"health", "--wait", "1m"}).status, 0);
  EXPECT_THAT(machine.ask({"health", "serving"}).err, HasSubstr("If the cluster exists already"));
}

}  // namespace
}  // namespace rollcall::test
