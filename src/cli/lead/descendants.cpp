// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/lead/descendants.hpp"

#include <algorithm>
#include <charconv>
#include <csignal>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <optional>
#include <sstream>
#include <string>

#include <sys/prctl.h>
#include <unistd.h>

// Debian 12's header (glibc 2.36) forgets to say that these are C functions.
extern "C" {
#include <sys/pidfd.h>
}

#include "base/whole_text.hpp"
#include "launcher/system.hpp"

namespace rollcall::cli {
namespace {

struct ProcessEntry {
  pid_t pid = 0;
  pid_t parent = 0;
  pid_t group = 0;
  std::uint64_t start_ticks = 0;
};

/// Numbers in the /proc of another pid namespace would name other processes.
bool is_proc_ours() {
  std::error_code error;
  return std::filesystem::read_symlink("/proc/self", error) == std::to_string(getpid());
}

/// Of /proc/PID/stat. The program's name, in parentheses, may itself hold spaces and parentheses.
std::optional<ProcessEntry> process_entry(pid_t pid) {
  std::ifstream file("/proc/" + std::to_string(pid) + "/stat");
  const std::string text = whole_text(file);
  const std::size_t name_end = text.rfind(')');
  if (name_end == std::string::npos) return std::nullopt;
  constexpr int fields_between_group_and_start = 16;
  std::istringstream fields(text.substr(name_end + 1));
  ProcessEntry entry{.pid = pid};
  std::string skipped;
  fields >> skipped >> entry.parent >> entry.group;
  for (int i = 0; i < fields_between_group_and_start; ++i) fields >> skipped;
  fields >> entry.start_ticks;
  return fields ? std::optional(entry) : std::nullopt;
}

std::vector<ProcessEntry> all_processes() {
  std::vector<ProcessEntry> list;
  std::error_code error;
  for (std::filesystem::directory_iterator at("/proc", error), end; !error && at != end;
       at.increment(error)) {
    const std::string name = at->path().filename();
    pid_t pid = 0;
    const auto [stopped, problem] = std::from_chars(name.data(), name.data() + name.size(), pid);
    if (problem != std::errc() || stopped != name.data() + name.size()) continue;
    if (const auto entry = process_entry(pid)) list.push_back(*entry);
  }
  return list;
}

/// Parents before their children.
std::vector<ProcessEntry> descendants() {
  const std::vector<ProcessEntry> all = all_processes();
  std::vector<ProcessEntry> found{{.pid = getpid()}};
  // Numbers given away anew while the list was made could name each other as parents.
  for (std::size_t i = 0; i < found.size() && i <= all.size(); ++i) {
    const pid_t parent = found[i].pid;
    std::ranges::copy_if(all, std::back_inserter(found),
                         [parent](const ProcessEntry& one) { return one.parent == parent; });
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
  for (const ProcessEntry& one : all_processes()) {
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
  for (const ProcessEntry& one : descendants()) {
    if (one.group == outside_group) continue;
    // Pinned, then compared: the number may have become another's since the list was made.
    const launcher::Descriptor pin(pidfd_open(one.pid, 0));
    const auto now = process_entry(one.pid);
    if (!pin.is_open() || !now || now->start_ticks != one.start_ticks) continue;
    pidfd_send_signal(pin.get(), SIGTERM, nullptr, 0);
    pidfd_send_signal(pin.get(), SIGCONT, nullptr, 0);
  }
}

}  // namespace rollcall::cli
