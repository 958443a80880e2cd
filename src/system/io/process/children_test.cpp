// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/io/process/children.hpp"

#include <cerrno>

#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

namespace rollcall::io {
namespace {

std::expected<pid_t, int> start_and_end() {
  const pid_t pid = ::fork();
  if (pid == 0) ::_exit(7);
  if (pid < 0) return std::unexpected(errno);
  return pid;
}

/// Waits until it has ended, and leaves its exit status where it is.
void await_end(pid_t pid) {
  siginfo_t ended{};
  ASSERT_EQ(::waitid(P_PID, static_cast<id_t>(pid), &ended, WEXITED | WNOWAIT), 0);
}

bool has_status(pid_t pid) {
  int status = 0;
  return ::waitpid(pid, &status, WNOHANG) == pid && WEXITSTATUS(status) == 7;
}

TEST(Children, AreReapedUnlessThisProgramStartedThem) {
  const pid_t inherited = start_and_end().value();
  await_end(inherited);

  reap_inherited_children();

  EXPECT_FALSE(has_status(inherited)) << "it is gone";
  reap_inherited_children();
}

TEST(Children, LeavesTheStatusOfAnOwnOneToItsOwner) {
  const OwnChild own(start_and_end);
  ASSERT_EQ(own.error(), 0);
  await_end(own.pid());

  reap_inherited_children();

  EXPECT_TRUE(has_status(own.pid()));
}

TEST(Children, ReapsAnOwnOneThatNobodyWaitsForAnyMore) {
  pid_t left = 0;
  {
    const OwnChild own(start_and_end);
    left = own.pid();
  }
  await_end(left);

  reap_inherited_children();

  EXPECT_FALSE(has_status(left));
}

}  // namespace
}  // namespace rollcall::io
