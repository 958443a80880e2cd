// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <sstream>
#include <string>

namespace rollcall::os {

/// What /proc/PID/stat says of a process.
struct ProcStat {
  int pid = 0;
  char state = 'X';
  int parent = 0;
  int group = 0;
  std::uint64_t start_ticks = 0;
};
std::optional<ProcStat> read_stat(int pid);
/// The fields of /proc/PROCESS/stat from this one on, as proc(5) numbers them; 3 at least. Empty if
/// there is no such process.
std::istringstream stat_fields(const std::string& process, int first);

/// New at each boot of the machine; empty if it is not known.
const std::string& boot_id();
/// Numbers in the /proc of another pid namespace would name other processes.
bool is_proc_ours();

}  // namespace rollcall::os
