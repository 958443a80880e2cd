// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <filesystem>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "protocol/consensus/log.hpp"
#include "protocol/member/log/witness_rules.hpp"
#include "protocol/registry/commands.hpp"
#include "system/io/process/worker.hpp"

namespace rollcall::runtime {

/// The leases of this very process, noted in its data directory, so that a restart after a crash
/// can end them. The note counts only until the next boot, so it is not synced; if it is lost or
/// damaged, the leases run out.
///
/// A restart says nothing about children, so there is no note while the process may have any. The
/// thread that starts a child removes it first.
///
/// Errors:  a note that cannot be removed is reported on standard error.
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
  /// Does not wait for the disk. It replaces a note that is not written yet.
  void note(const consensus::LogId& log, const Holders& holders);
  /// Whether the latest note was dropped because of a child, so that it must be given again.
  [[nodiscard]] bool is_withdrawn() const;
  /// Removes the note, because the process goes on without its member.
  void close();

 private:
  class File;

  void read_earlier();

  std::filesystem::path file_;
  member::LockName lock_;
  std::string earlier_log_;
  Holders earlier_;
  std::shared_ptr<File> note_;  // from the first note until close()
  std::shared_ptr<void> child_hook_;
  std::optional<io::Worker> writer_;
};

}  // namespace rollcall::runtime
