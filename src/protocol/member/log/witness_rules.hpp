// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace rollcall::member {

/// One process, on whichever host.
struct ProcessName {
  std::string boot;
  std::uint64_t pid_namespace = 0;
  int pid = 0;
  std::uint64_t start_ticks = 0;

  bool operator==(const ProcessName&) const = default;
};

inline constexpr std::string_view process_name_rule = "BOOT_ID:PID_NAMESPACE:PID:START_TIME";
std::string process_text(const ProcessName& process);
std::optional<ProcessName> parse_process(std::string_view text);

/// Whether the end of `local`, which has the holder's pid here, proves the end of the holder.
bool may_witness(const ProcessName& holder, const ProcessName& local);

/// The lock of a data directory, as one kernel knows it.
struct LockName {
  std::string boot;
  std::uint64_t device = 0;
  std::uint64_t inode = 0;

  bool operator==(const LockName&) const = default;
};

/// Whether holding one lock proves the end of the process that held the other. A copy of the
/// directory has a lock of its own, and after a reboot a copy looks like the original.
bool proves_end(const LockName& held, const LockName& earlier);

}  // namespace rollcall::member
