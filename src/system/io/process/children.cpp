// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/io/process/children.hpp"

#include <csignal>
#include <mutex>
#include <set>

#include <sys/wait.h>

namespace rollcall::io {
namespace {

struct OwnChildren {
  std::mutex mutex;
  std::set<pid_t> pids;
};

OwnChildren& own_children() {
  static OwnChildren children;
  return children;
}

}  // namespace

OwnChild::OwnChild(const std::function<std::expected<pid_t, int>()>& start) {
  OwnChildren& own = own_children();
  // Held while it starts: it may end before its number is known here.
  const std::lock_guard lock(own.mutex);
  child_ = start();
  if (child_) own.pids.insert(*child_);
}

OwnChild::~OwnChild() {
  if (!child_) return;
  OwnChildren& own = own_children();
  const std::lock_guard lock(own.mutex);
  own.pids.erase(*child_);
}

void reap_inherited_children() {
  OwnChildren& own = own_children();
  const std::lock_guard lock(own.mutex);
  for (;;) {
    siginfo_t ended{};
    const int found = ::waitid(P_ALL, 0, &ended, WEXITED | WNOHANG | WNOWAIT);
    if (found != 0 || ended.si_pid == 0 || own.pids.contains(ended.si_pid)) return;
    ::waitpid(ended.si_pid, nullptr, WNOHANG);
  }
}

}  // namespace rollcall::io
