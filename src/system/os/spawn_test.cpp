// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/os/spawn.hpp"

#include <array>
#include <cerrno>
#include <string>

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "system/os/unique_fd.hpp"

namespace rollcall::os {
namespace {

class SpawnTest : public testing::Test {
 protected:
  /// Both outputs go to output().
  [[nodiscard]] SpawnOptions shell(const std::string& script) const {
    return {.program = "/bin/sh",
            .arguments = {"sh", "-c", script},
            .input = null_fd,
            .output = file_.get(),
            .error = file_.get()};
  }
  static int run(const SpawnOptions& options) { return wait_for_exit(spawn(options).value()); }
  [[nodiscard]] std::string output() const {
    std::array<char, 4096> bytes{};
    const ssize_t size = ::pread(file_.get(), bytes.data(), bytes.size(), 0);
    return {bytes.data(), static_cast<std::size_t>(size)};
  }
  static std::string has_open(const UniqueFd& file) {
    return "test -e /proc/$$/fd/" + std::to_string(file.get());
  }
  static bool has_children() { return ::waitpid(-1, nullptr, WNOHANG) >= 0; }

 private:
  UniqueFd file_{::memfd_create("output", MFD_CLOEXEC)};
};

TEST_F(SpawnTest, PassesTheEnvironmentAndRedirectsTheStandardStreams) {
  SpawnOptions options = shell("read line; echo $WORD$line; echo again >&2; exit 3");
  options.environment = {"WORD=hello"};

  EXPECT_EQ(run(options), 3);
  EXPECT_EQ(output(), "hello\nagain\n");
}

TEST_F(SpawnTest, LooksUpTheProgramInThePathOfTheChild) {
  const SpawnOptions found{.arguments = {"sh", "-c", "kill -9 $$"}, .environment = {"PATH=/bin"}};
  const SpawnOptions missing{.arguments = {"sh"}, .environment = {"PATH=/nowhere"}};

  EXPECT_EQ(run(found), 128 + SIGKILL);
  EXPECT_EQ(spawn(missing), std::unexpected(ENOENT));
}

TEST_F(SpawnTest, ReturnsTheErrorOfExecAndLeavesNoChild) {
  for (const Isolation isolation : {Isolation::none, Isolation::full}) {
    const auto child = spawn({.program = "/dev/null", .arguments = {"x"}, .isolation = isolation});

    EXPECT_EQ(child, std::unexpected(EACCES));
    EXPECT_FALSE(has_children());
  }
}

TEST_F(SpawnTest, LetsTheChildPrintTheErrorOfExecAsAShellDoes) {
  SpawnOptions options = shell("");
  options.program.clear();
  options.exec_failure = ExecFailure::printed;

  options.arguments = {"/nowhere"};
  EXPECT_EQ(run(options), 127);
  options.arguments = {"/dev/null"};
  EXPECT_EQ(run(options), 126);

  EXPECT_EQ(output(), "/nowhere: no such command\n/dev/null: Permission denied\n");
}

TEST_F(SpawnTest, PassesOnADescriptorThatIsCloseOnExecOnlyIfAsked) {
  const UniqueFd file(::open("/dev/null", O_RDONLY | O_CLOEXEC));
  SpawnOptions options = shell(has_open(file));

  EXPECT_EQ(run(options), 1);
  options.passed_fd = file.get();
  EXPECT_EQ(run(options), 0);
}

TEST_F(SpawnTest, AnIsolatedChildInheritsNoDescriptor) {
  const UniqueFd file(::open("/dev/null", O_RDONLY));
  SpawnOptions options = shell(has_open(file));

  EXPECT_EQ(run(options), 0);
  options.isolation = Isolation::full;
  EXPECT_EQ(run(options), 1);
}

TEST_F(SpawnTest, AnIsolatedChildIgnoresNoSignal) {
  const auto before = std::signal(SIGUSR1, SIG_IGN);
  SpawnOptions options = shell("kill -USR1 $$");

  EXPECT_EQ(run(options), 0);
  options.isolation = Isolation::full;
  EXPECT_EQ(run(options), 128 + SIGUSR1);

  EXPECT_EQ(std::signal(SIGUSR1, before), SIG_IGN) << "the parent's own is unchanged";
}

TEST_F(SpawnTest, GivesTheChildAGroupOrSessionOfItsOwn) {
  for (const ProcessGroup group : {ProcessGroup::own, ProcessGroup::session}) {
    const pid_t child = spawn({.arguments = {"sleep", "1000"}, .group = group}).value();

    EXPECT_EQ(::getpgid(child), child);
    EXPECT_EQ(::getsid(child) == child, group == ProcessGroup::session);

    ::kill(child, SIGKILL);
    wait_for_exit(child);
  }
}

TEST_F(SpawnTest, ExecutesNothingWithoutApproval) {
  SpawnOptions options = shell("echo ran");

  options.approve = [](pid_t) { return false; };
  EXPECT_EQ(spawn(options), std::unexpected(ECANCELED));
  EXPECT_FALSE(has_children());
  options.approve = [](pid_t) { return true; };
  EXPECT_EQ(run(options), 0);

  EXPECT_EQ(output(), "ran\n");
}

}  // namespace
}  // namespace rollcall::os
