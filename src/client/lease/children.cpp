// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/lease/children.hpp"

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <string_view>

#include <sys/wait.h>

#include "base/text.hpp"
#include "base/whole_text.hpp"
#include "system/os/proc.hpp"

namespace rollcall::lease {
namespace {

bool has_child(idtype_t kind, pid_t pid) {
  siginfo_t child{};
  const int flags = WEXITED | WNOHANG | WNOWAIT | __WALL;
  return ::waitid(kind, static_cast<id_t>(pid), &child, flags) == 0 || errno != ECHILD;
}

/// Each argument ends with a null byte.
std::string command_line_of(const std::string& process) {
  std::ifstream file("/proc/" + process + "/cmdline");
  return whole_text(file);
}

/// Python's multiprocessing starts it for any lock. It only removes leaked semaphores and shared
/// memory, and starts no process. python/rollcall/_children.py knows the same command.
bool is_resource_tracker(std::string_view line) {
  using namespace std::string_view_literals;
  constexpr auto before = "\0-c\0from multiprocessing.resource_tracker import main;main("sv;
  const std::size_t at = line.find(before);
  if (at == std::string_view::npos) return false;
  const std::size_t after = line.find_first_not_of("0123456789", at + before.size());
  return after != std::string_view::npos && line.substr(after) == ")\0"sv;
}

std::optional<WorkingChild> as_working_child(pid_t pid) {
  std::string line = command_line_of(std::to_string(pid));
  if (is_resource_tracker(line)) return std::nullopt;
  if (line.empty()) return WorkingChild{.pid = pid};
  const bool is_copy = line == command_line_of("self");
  line.erase(0, line.rfind('/', line.find('\0')) + 1);  // the program's directory
  line.erase(line.find_last_not_of('\0') + 1);
  std::ranges::replace(line, '\0', ' ');
  return WorkingChild{.pid = pid, .command = shown(line), .is_copy = is_copy};
}

}  // namespace

std::optional<std::vector<pid_t>> listed_children() {
  std::error_code error;
  if (!os::is_proc_ours()) return std::nullopt;
  std::optional<std::vector<pid_t>> children;
  for (std::filesystem::directory_iterator thread("/proc/self/task", error), end;
       !error && thread != end; thread.increment(error)) {
    std::ifstream file(thread->path() / "children");
    if (!file && errno != ENOENT && errno != ESRCH) return std::nullopt;
    if (file && !children) children.emplace();
    for (pid_t pid = 0; file >> pid;) children->push_back(pid);
  }
  return error ? std::nullopt : children;
}

std::optional<WorkingChild> find_working_child(pid_t likely) {
  if (!has_child(P_ALL, 0)) return std::nullopt;
  if (likely != 0 && has_child(P_PID, likely)) {
    if (auto child = as_working_child(likely)) return child;
  }
  const auto children = listed_children();
  if (!children || children->empty()) return WorkingChild();
  for (const pid_t pid : *children) {
    if (auto child = as_working_child(pid)) return child;
  }
  // The list can skip a child while another is reaped, or while a thread ends.
  return listed_children() == children ? std::nullopt : std::optional(WorkingChild());
}

}  // namespace rollcall::lease
