// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <csignal>
#include <sstream>

#include <gmock/gmock.h>

#include "daemon/agents.hpp"
#include "daemon/program.hpp"

/// An agent as the first process of a container: nobody else there looks after processes.
namespace rollcall::test {
namespace {

class FirstProcessTest : public ProcessTest {
 protected:
  void SetUp() override {
    if (const std::string why = why_no_namespaces(); !why.empty()) GTEST_SKIP() << why;
  }
  static std::vector<int> children_of(int pid) {
    std::vector<int> children;
    const std::filesystem::path tasks = "/proc/" + std::to_string(pid) + "/task";
    std::error_code gone;
    for (const auto& task : std::filesystem::directory_iterator(tasks, gone)) {
      std::istringstream text(read_file(task.path() / "children"));
      for (int child = 0; text >> child;) children.push_back(child);
    }
    return children;
  }
  void start_with(const std::string& handler) {
    const auto log = directory() / "log";
    container_ = std::make_unique<Child>(
        ChildPlan{.command = {"unshare", "--pid", "--fork", "--mount-proc", "--kill-child",
                              program_under_test(), "agent", "--name", host_name(1), "--bind",
                              bind_.address(), "--http", http_.address(), "--is-introducer",
                              "--handler", handler},
                  .out = log,
                  .err = log});
    ASSERT_TRUE(eventually([&] {
      return rollcall({"health", "--http", http_.address()}).status == 0;
    })) << read_file(log);
    ASSERT_EQ(children_of(container_->pid()).size(), 1U);
    agent_ = children_of(container_->pid()).front();
  }

  FreePort bind_;
  FreePort http_;
  std::unique_ptr<Child> container_;
  int agent_ = 0;
};

TEST_F(FirstProcessTest, ReapsWhatHandlersLeaveBehind) {
  const auto file = directory() / "left";
  start_with("user:leave=(sleep 0.3; echo done > " + file.string() + ") & exit 0");
  ASSERT_EQ(rollcall({"event", "leave", "--http", http_.address()}).status, 0);

  ASSERT_TRUE(eventually([&] { return read_file(file) == "done\n"; }));

  EXPECT_TRUE(eventually([&] { return children_of(agent_).empty(); }, std::chrono::seconds(20)))
      << "what has ended is still in the list of processes";
}

TEST_F(FirstProcessTest, LeavesAndEndsWellOnSigterm) {
  start_with("user:nothing=true");

  ::kill(agent_, SIGTERM);

  EXPECT_EQ(container_->wait(), 0);
  EXPECT_THAT(read_file(directory() / "log"), testing::HasSubstr("agent stopped"));
}

}  // namespace
}  // namespace rollcall::test
