// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string>
#include <vector>

#include <sys/types.h>

/// The children of this process.
namespace rollcall::lease {

/// Those of all threads, including ended ones until they are reaped. Nothing if the kernel keeps no
/// such list, or if /proc is not that of this pid namespace.
std::optional<std::vector<pid_t>> listed_children();

struct WorkingChild {
  /// 0 if there is a child, but /proc does not show it.
  pid_t pid = 0;
  /// For a message. Empty if the child has ended or is not shown.
  std::string command = {};
  /// It has executed no other program, or not yet.
  bool is_copy = false;
};

/// A child that could run the program's work, which is any but Python's resource tracker. It is
/// `likely` if that still qualifies, which saves the search.
std::optional<WorkingChild> find_working_child(pid_t likely);

}  // namespace rollcall::lease
