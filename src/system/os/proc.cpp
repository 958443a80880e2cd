// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/os/proc.hpp"

#include <filesystem>
#include <fstream>

#include <unistd.h>

#include "base/whole_text.hpp"

namespace rollcall::os {

std::istringstream stat_fields(const std::string& process, int first) {
  constexpr int field_behind_name = 3;
  std::ifstream file("/proc/" + process + "/stat");
  const std::string text = whole_text(file);
  // The name of the program, in parentheses, may itself hold spaces and parentheses.
  const std::size_t name_end = text.rfind(')');
  std::istringstream fields(name_end == std::string::npos ? "" : text.substr(name_end + 1));
  std::string skipped;
  for (int field = field_behind_name; field < first; ++field) fields >> skipped;
  return fields;
}

std::optional<ProcStat> read_stat(int pid) {
  constexpr int state_field = 3;
  constexpr int fields_between_group_and_start = 16;
  std::istringstream fields = stat_fields(std::to_string(pid), state_field);
  ProcStat stat{.pid = pid};
  fields >> stat.state >> stat.parent >> stat.group;
  std::string skipped;
  for (int i = 0; i < fields_between_group_and_start; ++i) fields >> skipped;
  fields >> stat.start_ticks;
  return fields ? std::optional(stat) : std::nullopt;
}

const std::string& boot_id() {
  static const std::string id = [] {
    std::string word;
    std::ifstream("/proc/sys/kernel/random/boot_id") >> word;
    return word;
  }();
  return id;
}

bool is_proc_ours() {
  std::error_code error;
  return std::filesystem::read_symlink("/proc/self", error) == std::to_string(getpid());
}

}  // namespace rollcall::os
