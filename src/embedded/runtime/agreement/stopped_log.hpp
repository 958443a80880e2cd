// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <expected>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "embedded/runtime/storage/backup.hpp"
#include "embedded/runtime/storage/key_file.hpp"
#include "embedded/runtime/storage/raft_store.hpp"
#include "embedded/runtime/storage/store.hpp"
#include "embedded/runtime/storage/whole_log.hpp"
#include "protocol/consensus/log.hpp"
#include "protocol/registry/registry.hpp"
#include "rollcall/error.hpp"

namespace rollcall::runtime {

/// The log in the data directory of a stopped agent, for an operator who has lost most of the
/// voters.
///
/// Order:   entries of this voter that it does not know to be committed are kept: they may have
///          been committed together with the lost voters, and answered.
/// Errors:  the message says what to do; nothing is changed.
/// Threads: waits for the disk and the network. Keeps the directory locked for as long as it lives.
class StoppedLog {
 public:
  static std::expected<StoppedLog, Error> open(const std::filesystem::path& directory);

  [[nodiscard]] const std::string& cluster() const { return store_.owner().cluster; }
  [[nodiscard]] const std::string& member() const { return store_.owner().name; }
  [[nodiscard]] const consensus::LogId& log() const { return raft_store_.log(); }
  [[nodiscard]] raft::Position last() const { return whole_.last; }
  /// As all entries make it.
  [[nodiscard]] const registry::Registry& registry() const { return whole_.registry; }
  /// The agent has stored evidence that the log has two histories.
  [[nodiscard]] bool has_forked() const { return static_cast<bool>(raft_store_.fork()); }
  [[nodiscard]] bool votes() const { return whole_.membership.is_voter(raft_store_.voter()); }

  [[nodiscard]] bool is_clone() const { return store_.is_clone(); }

  struct OtherVoter {
    std::string name;      // empty: not known
    bool answers = false;  // as this very voter
  };
  /// The log's other voters. Asks them, for so long, with the keys that members seal with.
  [[nodiscard]] std::expected<std::vector<OtherVoter>, Error> find_others(const KeySource& keys,
                                                                          Duration timeout) const;

  /// Makes this member the only voter of a log of another id, which outranks the one that it goes
  /// on from. The numbers of all views are lifted beyond what can have been lost. The file as it
  /// was stays beside the new one.
  std::expected<std::filesystem::path, Error> go_on_alone(std::chrono::seconds since_1970);

 private:
  StoppedLog(std::filesystem::path directory, Store store, RaftStore raft_store, WholeLog whole);

  std::filesystem::path directory_;
  Store store_;
  RaftStore raft_store_;
  WholeLog whole_;
};

/// Those members of the registry's cluster that answer as members of a cluster of this name, by
/// name: a restored log would take the place of theirs. Waits for the network.
std::expected<std::vector<std::string>, Error> running_members(const registry::Registry& registry,
                                                               const std::string& cluster,
                                                               const KeySource& keys,
                                                               Duration timeout);

/// Begins a log in a data directory that has none, with what the backup has agreed. Its voters are
/// the member that is started with the directory, and those that join it.
std::expected<void, Error> restore_log(const Backup& backup, const std::filesystem::path& directory,
                                       const std::string& cluster, std::chrono::seconds since_1970);

/// The present time since 1970, or a later one whose tokens are above the floor.
std::chrono::seconds time_above(std::uint64_t token_floor);

}  // namespace rollcall::runtime
