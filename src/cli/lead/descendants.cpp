// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/lead/descendants.hpp"

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>

#include <sys/prctl.h>
#include <unistd.h>

#include "launcher/process.hpp"

namespace rollcall::cli {
namespace {

using launcher::ProcStat;

using os::is_proc_ours;

std::vector<ProcStat> all_processes() {
  std::vector<ProcStat> list;
  for (const int pid : launcher::all_pids()) {
    if (const auto entry = launcher::read_stat(pid)) list.push_back(*entry);
  }
  return list;
}

/// Parents before their children.
std::vector<ProcStat> descendants() {
  const std::vector<ProcStat> all = all_processes();
  std::vector<ProcStat> found{{.pid = getpid()}};
  // Numbers given away anew while the list was made could name each other as parents.
  for (std::size_t i = 0; i < found.size() && i <= all.size(); ++i) {
    const pid_t parent = found[i].pid;
    std::ranges::copy_if(all, std::back_inserter(found),
                         [parent](const ProcStat& one) { return one.parent == parent; });
  }
  found.erase(found.begin());
  return found;
}

}  // namespace

void adopt_orphans() {
  prctl(PR_SET_CHILD_SUBREAPER, 1);
}

std::vector<pid_t> own_children() {
  std::vector<pid_t> children;
  if (!is_proc_ours()) return children;
  // The kernel's own list, which it may be built without.
  if (std::ifstream file("/proc/thread-self/children"); file) {
    children.assign(std::istream_iterator<pid_t>(file), {});
    return children;
  }
  for (const ProcStat& one : all_processes()) {
    if (one.parent == getpid()) children.push_back(one.pid);
  }
  return children;
}

bool kill_children(const std::vector<pid_t>& spared) {
  bool has_any = false;
  for (const pid_t pid : own_children()) {
    if (std::ranges::find(spared, pid) != spared.end()) continue;
    has_any = true;
    kill(pid, SIGKILL);
  }
  return has_any;
}

void terminate_descendants(pid_t outside_group) {
  if (!is_proc_ours()) return;
  for (const ProcStat& one : descendants()) {
    if (one.group == outside_group) continue;
    // Pinned, then compared: the number may have become another's since the list was made.
    launcher::signal_if(one.pid, {SIGTERM, SIGCONT}, [&one] {
      const auto now = launcher::read_stat(one.pid);
      return now && now->start_ticks == one.start_ticks;
    });
  }
}

}  // namespace rollcall::cli
