// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <array>
#include <csignal>
#include <fstream>
#include <iterator>
#include <memory>
#include <sstream>
#include <stdexcept>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <poll.h>
#include <pty.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/sample_names_test.hpp"
#include "daemon/agreement_cluster.hpp"
#include "daemon/program.hpp"

/// What `group lead` promises of the command that it runs: that nothing of it is left when another
/// may lead, whatever becomes of `group lead`, and that a job is done once.
namespace rollcall::test {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

/// In a session of its own, without a parent, deaf to SIGTERM; says its number. Should nobody end
/// it, it ends with the test.
constexpr const char* with_stray =
    "(setsid sh -c 'trap \"\" TERM HUP INT; echo stray $$; while [ -e $LOCK ]; do sleep 0.05; "
    "done' "
    "&); while :; do sleep 0.05; done";

/// The number behind a word of the text; 0 if it is not there yet.
std::uint64_t number_after(const std::string& word, const std::string& text) {
  const std::size_t at = text.find(word + " ");
  const std::size_t end = text.find('\n', at);
  if (at == std::string::npos || end == std::string::npos) return 0;
  return std::stoull(text.substr(at + word.size() + 1, end - at));
}

/// Ended ones too, until they have been waited for.
std::vector<int> children_of(int pid) {
  const std::string number = std::to_string(pid);
  std::ifstream file("/proc/" + number + "/task/" + number + "/children");
  return {std::istream_iterator<int>(file), {}};
}

/// A terminal with a command in front of it.
class LeadTerminal {
 public:
  LeadTerminal(std::vector<std::string> command, const std::string& http) {
    std::vector<char*> words;
    for (std::string& word : command) words.push_back(word.data());
    words.push_back(nullptr);
    pid_ = forkpty(&fd_, nullptr, nullptr, nullptr);
    if (pid_ < 0) throw std::runtime_error("no terminal can be made");
    if (pid_ != 0) return;
    setenv("ROLLCALL_HTTP", http.c_str(), 1);
    execvp(words[0], words.data());
    _exit(127);
  }
  ~LeadTerminal() {
    kill(pid_, SIGKILL);
    waitpid(pid_, nullptr, 0);
    close(fd_);
  }
  LeadTerminal(const LeadTerminal&) = delete;
  LeadTerminal& operator=(const LeadTerminal&) = delete;

  void type(const std::string& keys) const {
    ASSERT_EQ(write(fd_, keys.data(), keys.size()), static_cast<ssize_t>(keys.size()));
  }
  /// Reads until the text has been shown.
  bool shows(const std::string& text) {
    std::array<char, 4096> buffer{};
    while (shown_.find(text) == std::string::npos) {
      pollfd ready{.fd = fd_, .events = POLLIN, .revents = 0};
      if (poll(&ready, 1, static_cast<int>(std::chrono::milliseconds(patience).count())) <= 0) {
        return false;
      }
      const ssize_t size = read(fd_, buffer.data(), buffer.size());
      if (size <= 0) return false;
      shown_.append(buffer.data(), static_cast<std::size_t>(size));
    }
    return true;
  }
  [[nodiscard]] const std::string& shown() const { return shown_; }

 private:
  int fd_ = -1;
  int pid_ = -1;
  std::string shown_;
};

class GroupLeadTest : public AgreementTest {
 protected:
  struct Leader {
    std::unique_ptr<Child> child;
    std::filesystem::path out;
    std::filesystem::path err;
    [[nodiscard]] std::string said() const { return read_file(out); }
    [[nodiscard]] std::uint64_t token() const { return number_after("leads", said()); }
    [[nodiscard]] int stray() const { return static_cast<int>(number_after("stray", said())); }
  };

  /// `group lead job ID`, with a shell that says "overlap" if anything that another leader started
  /// is still there: all of it holds one lock, as long as it lives. `words` begin the command line.
  Leader lead(const std::string& id, const AgentProcess& agent, const std::string& script,
              const std::vector<std::string>& flags = {"--ttl", "5s"},
              std::vector<std::string> words = {}) {
    const std::string lock = (directory() / "lock").string();
    words.insert(words.end(), {program_under_test(), "group", "lead", "job", id});
    words.insert(words.end(), flags.begin(), flags.end());
    words.insert(words.end(),
                 {"--", "sh", "-c",
                  "export LOCK=" + lock + "; exec 9>>$LOCK; flock -n 9 || echo overlap; " +
                      "echo leads $ROLLCALL_VIEW; " + script});
    Leader leader{
        .child = nullptr, .out = directory() / (id + ".out"), .err = directory() / (id + ".err")};
    leader.child =
        std::make_unique<Child>(ChildPlan{.command = words,
                                          .out = leader.out,
                                          .err = leader.err,
                                          .environment = {"ROLLCALL_HTTP=" + agent.http()}});
    return leader;
  }

  /// A leader with a stray gets the signal; the next one must find nothing left.
  Leader expect_gone_after(int signal, const AgentProcess& agent) {
    Leader first = lead("a"_id, agent, with_stray);
    EXPECT_TRUE(eventually([&] { return first.stray() != 0; }));
    const Leader second = lead("b"_id, agent, "true");
    EXPECT_TRUE(eventually([&] { return ids(group(agent, "job")).size() == 2; }));

    first.child->signal(signal);

    EXPECT_EQ(second.child->wait(), 0);
    EXPECT_GT(second.token(), first.token());
    EXPECT_THAT(second.said(), Not(HasSubstr("overlap")));
    EXPECT_TRUE(has_ended(first.stray()));
    return first;
  }
};

TEST_F(GroupLeadTest, WhenItIsKilledNothingOfItsCommandIsLeftBeforeAnotherLeads) {
  const Agents agents = start_voters(1);

  expect_gone_after(SIGKILL, *agents[0]);
}

TEST_F(GroupLeadTest, WhenItIsStoppedNothingOfItsCommandIsLeftBeforeAnotherLeads) {
  const Agents agents = start_voters(1);

  const Leader first = expect_gone_after(SIGSTOP, *agents[0]);

  first.child->signal(SIGCONT);
  EXPECT_EQ(first.child->wait(), 75);
  EXPECT_THAT(read_file(first.err), HasSubstr("so the command was ended"));
}

TEST_F(GroupLeadTest, WhenItsGuardianIsKilledItEndsEverythingItself) {
  const Agents agents = start_voters(1);
  const Leader leader = lead("a"_id, *agents[0], with_stray, {"--ttl", "30s"});
  ASSERT_TRUE(eventually([&] { return leader.stray() != 0; }));
  const std::vector<int> guardian = children_of(leader.child->pid());
  ASSERT_EQ(guardian.size(), 1U);

  kill(guardian.front(), SIGKILL);

  EXPECT_EQ(leader.child->wait(), 128 + SIGKILL);
  EXPECT_TRUE(has_ended(leader.stray()));
  EXPECT_THAT(read_file(leader.err), HasSubstr("guards the command was killed"));
  EXPECT_THAT(ids(group(*agents[0], "job", "linearizable")), IsEmpty());
}

TEST_F(GroupLeadTest, WhenItsGuardianIsStoppedItEndsEverythingItselfBeforeAnotherLeads) {
  const Agents agents = start_voters(3);
  const Leader first = lead("a"_id, *agents[0], with_stray);
  ASSERT_TRUE(eventually([&] { return first.stray() != 0; }));
  const Leader second = lead("b"_id, *agents[1], "true");
  ASSERT_TRUE(eventually([&] { return ids(group(*agents[1], "job")).size() == 2; }));

  kill(children_of(first.child->pid()).at(0), SIGSTOP);
  agents[0]->signal(SIGSTOP);  // so that the lease cannot be renewed

  EXPECT_EQ(second.child->wait(), 0);
  EXPECT_THAT(second.said(), Not(HasSubstr("overlap")));
  EXPECT_NE(second.token(), 0U);
  EXPECT_EQ(first.child->wait(), 75);
  agents[0]->signal(SIGCONT);
}

TEST_F(GroupLeadTest, WhenItIsKilledTogetherWithItsGuardTheChildrenOfItsCommandEndToo) {
  const Agents agents = start_voters(1);
  const Leader leader =
      lead("a"_id, *agents[0],
           "trap '' TERM HUP; while [ -e $LOCK ]; do sleep 0.05; done & echo stray $!; wait");
  ASSERT_TRUE(eventually([&] { return leader.stray() != 0; }));
  const int guard = children_of(leader.child->pid()).at(0);

  leader.child->signal(SIGSTOP);  // so that it cannot act on the guard's death
  kill(guard, SIGKILL);
  leader.child->signal(SIGKILL);

  EXPECT_TRUE(eventually([&] { return has_ended(leader.stray()); }));
}

TEST_F(GroupLeadTest, WhatACommandLeavesBehindEndsWithIt) {
  const Agents agents = start_voters(1);

  const Leader leader = lead("a"_id, *agents[0], "setsid sleep 60 & echo stray $!; exit 3");

  EXPECT_EQ(leader.child->wait(), 3);
  ASSERT_NE(leader.stray(), 0);
  EXPECT_TRUE(has_ended(leader.stray()));
}

TEST_F(GroupLeadTest, AsTheFirstProcessOfAContainerItWaitsForOrphans) {
  if (const std::string why = why_no_namespaces(); !why.empty()) GTEST_SKIP() << why;
  const Agents agents = start_voters(1);
  const Leader leader = lead("a"_id, *agents[0], "while :; do sleep 0.05; done", {"--ttl", "30s"},
                             {"unshare", "--pid", "--fork", "--mount-proc", "--kill-child"});
  ASSERT_TRUE(eventually([&] { return leader.token() != 0; }));
  const int first = children_of(leader.child->pid()).at(0);
  const std::vector<int> before = children_of(first);

  const RunResult orphan = run({"nsenter", "--target", std::to_string(first), "--pid", "sh", "-c",
                                "(sleep 60 >/dev/null 2>&1 &)"});
  ASSERT_EQ(orphan.status, 0) << orphan.err;
  ASSERT_TRUE(eventually([&] { return children_of(first).size() == before.size() + 1; }));
  kill(children_of(first).back(), SIGKILL);

  EXPECT_TRUE(eventually([&] { return children_of(first) == before; }));
}

TEST_F(GroupLeadTest, ACommandAtATerminalIsStoppedContinuedAndInterrupted) {
  const Agents agents = start_voters(1);
  const auto script = directory() / "job.sh";
  std::ofstream(script) << "set -m\n"
                        << program_for_shell() << " group lead job " << "a"_id
                        << " --ttl 60s -- sh -c '"
                           "trap \"echo interrupted; exit 5\" INT; echo ready; read word; "
                           "echo got $word; while :; do sleep 0.05; done'\n"
                           "echo status $?\nfg\necho status $?\n";
  LeadTerminal terminal({"bash", script.string()}, agents[0]->http());
  ASSERT_TRUE(terminal.shows("ready")) << terminal.shown();

  terminal.type("\x1a");
  EXPECT_TRUE(terminal.shows("status " + std::to_string(128 + SIGTSTP))) << terminal.shown();
  terminal.type("hello\n");
  EXPECT_TRUE(terminal.shows("got hello")) << terminal.shown();
  terminal.type("\x03");
  EXPECT_TRUE(terminal.shows("interrupted")) << terminal.shown();
  EXPECT_TRUE(terminal.shows("status 5")) << terminal.shown();
}

/// Without its disk the only voter begins a log anew, in which views have low numbers again.
TEST_F(GroupLeadTest, WhoWaitsLeadsInAClusterThatWasBegunAnew) {
  const Agents agents = start_voters(1);
  for (const std::string& id : {"b"_id, "c"_id, "d"_id}) {
    ASSERT_TRUE(is_done(join(*agents[0], "job", id, {{"ttl", "1h"}, {"meta", {{"auto", "off"}}}})));
  }
  const Leader leader = lead("a"_id, *agents[0], "true");
  ASSERT_TRUE(eventually([&] { return ids(group(*agents[0], "job")).size() == 4; }));

  agents[0]->signal(SIGTERM);
  agents[0]->wait();
  std::filesystem::remove_all(agents[0]->data_directory());
  agents[0]->start();

  EXPECT_EQ(leader.child->wait(), 0) << read_file(leader.err);
  EXPECT_EQ(leader.token(), 1U);
}

TEST_F(GroupLeadTest, AJobThatBeginsEverywhereAtOnceIsDoneOnce) {
  const Agents agents = start_voters(3);
  const std::vector<std::string> once{"--once-for", "1h"};
  const Leader first = lead("a"_id, *agents[0], "true", once);
  const Leader second = lead("b"_id, *agents[1], "true", once);

  EXPECT_EQ(first.child->wait(), 0);
  EXPECT_EQ(second.child->wait(), 0);

  const bool is_first = first.token() != 0;
  EXPECT_NE(is_first, second.token() != 0);
  EXPECT_THAT(read_file(is_first ? second.err : first.err),
              HasSubstr(std::string("not run again: ") + (is_first ? "a"_id : "b"_id) + " ran it"));
  const Leader late = lead("c"_id, *agents[2], "true", once);
  EXPECT_EQ(late.child->wait(), 0);
  EXPECT_EQ(late.token(), 0U);
  EXPECT_THAT(ids(group(*agents[2], "job.done", "linearizable")), ElementsAre("last"));
}

TEST_F(GroupLeadTest, AJobThatFailedIsDoneByTheNext) {
  const Agents agents = start_voters(1);
  const std::vector<std::string> once{"--once-for", "1h"};

  EXPECT_EQ(lead("a"_id, *agents[0], "exit 7", once).child->wait(), 7);
  const Leader second = lead("b"_id, *agents[0], "true", once);
  EXPECT_EQ(second.child->wait(), 0);
  EXPECT_NE(second.token(), 0U);
  const Leader third = lead("c"_id, *agents[0], "true", once);
  EXPECT_EQ(third.child->wait(), 0);
  EXPECT_EQ(third.token(), 0U);
}

TEST_F(GroupLeadTest, AJobThatWasToldToStopIsDoneByTheNextEvenIfItExitsWithZero) {
  const Agents agents = start_voters(1);
  const auto stopped_by = [&](const std::string& id, int signal) {
    const Leader leader =
        lead(id, *agents[0], "trap 'exit 0' TERM INT QUIT USR1; echo ready 1; sleep 60 & wait",
             {"--once-for", "1h"}, {"env", "--default-signal"});
    EXPECT_TRUE(eventually([&] { return number_after("ready", leader.said()) != 0; }));
    leader.child->signal(signal);
    EXPECT_EQ(leader.child->wait(), 0);
    return read_file(leader.err);
  };

  EXPECT_THAT(stopped_by("a"_id, SIGTERM), HasSubstr("does not count"));
  EXPECT_THAT(stopped_by("b"_id, SIGINT), HasSubstr("does not count"));
  EXPECT_THAT(stopped_by("c"_id, SIGQUIT), HasSubstr("does not count"));
  EXPECT_THAT(stopped_by("d"_id, SIGUSR1), IsEmpty());

  EXPECT_THAT(ids(group(*agents[0], "job.done", "linearizable")), ElementsAre("last"));
}

TEST_F(GroupLeadTest, AJobThatTookLongerThanItCountsIsNotDoneAgainByWhoeverWaited) {
  const Agents agents = start_voters(1);
  const std::vector<std::string> once{"--once-for", "1s"};
  const auto waited_for = directory() / "waited_for";
  const Leader first =
      lead("a"_id, *agents[0],
           "sleep 1.1; until [ -e " + waited_for.string() + " ]; do sleep 0.05; done", once);
  ASSERT_TRUE(eventually([&] { return first.token() != 0; }));

  const Leader second = lead("b"_id, *agents[0], "true", once);
  ASSERT_TRUE(eventually([&] { return ids(group(*agents[0], "job")).size() == 2; }));
  std::ofstream(waited_for) << "";

  EXPECT_EQ(first.child->wait(), 0);
  EXPECT_EQ(second.child->wait(), 0);
  EXPECT_EQ(second.token(), 0U);
  const Leader later = lead("c"_id, *agents[0], "true", once);
  EXPECT_EQ(later.child->wait(), 0);
  EXPECT_NE(later.token(), 0U);
}

}  // namespace
}  // namespace rollcall::test
