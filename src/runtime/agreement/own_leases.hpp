// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <filesystem>
#include <optional>
#include <set>
#include <string>

#include "consensus/log.hpp"
#include "io/system/worker.hpp"
#include "member/log/witness_rules.hpp"
#include "registry/commands.hpp"

namespace rollcall::runtime {

/// The leases of this very process, noted in its data directory, so that a restart after a crash
/// can end them. The note counts only until the next boot, so it is not synced; if it is lost or
/// damaged, the leases run out.
///
/// Threads: one at a time, while the directory is locked.
class OwnLeases {
 public:
  using Holders = std::set<registry::MemberName>;
  static constexpr std::size_t count_max = 1024;
  static constexpr const char* file_name = "own-leases";

  /// Without a directory, nothing is noted.
  explicit OwnLeases(const std::filesystem::path& directory);

  /// Once: the leases in this log of the process that had the directory before.
  Holders take_earlier(const consensus::LogId& log);
  void note(const consensus::LogId& log, const Holders& holders);
  /// Removes the note, because the process goes on without its member.
  void close();

 private:
  void read_earlier();

  std::filesystem::path file_;
  member::LockName lock_;
  std::string earlier_log_;
  Holders earlier_;
  std::optional<Worker> writer_;
};

}  // namespace rollcall::runtime
