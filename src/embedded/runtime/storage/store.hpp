// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <expected>
#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/address.hpp"
#include "embedded/runtime/storage/database.hpp"
#include "embedded/runtime/storage/store_tables.hpp"
#include "protocol/consensus/log.hpp"
#include "protocol/gossip/settings/cluster_settings.hpp"
#include "rollcall/error.hpp"
#include "system/io/process/unique_fd.hpp"

namespace rollcall::runtime {

/// What a member keeps over restarts: whose directory it is, the boot counter, known peers, the
/// settings in force, registered services, changes of the cluster's keys, and which log of the
/// agreement the directory has a part in.
///
/// Errors:  open() says which directory and what to do about it; nothing is changed then. After
///          that a write that fails leaves what was there before.
/// Limits:  peers_max addresses.
/// Threads: one at a time. Calls wait for the disk; keep them off the loop's thread.
class Store {
 public:
  static constexpr std::size_t peers_max = 64;
  static constexpr const char* lock_name = "rollcall.lock";

  struct Owner {
    std::string cluster;
    std::string name;
  };

  /// Makes the directory if it is missing, and keeps it locked against other agents for as long
  /// as the store lives.
  static std::expected<Store, Error> open(const std::filesystem::path& directory,
                                          const Owner& owner);
  /// The directory of an agent that does not run, whose ever it is; refused where there is none.
  static std::expected<Store, Error> open_stopped(const std::filesystem::path& directory);
  /// Whether an agent has ever opened the directory.
  static bool is_in(const std::filesystem::path& directory);
  /// The peers() of a directory that a running agent may hold, read from a temporary copy. Empty if
  /// they cannot be read. Not for a process that has the directory open: it would lose its locks.
  static std::vector<Address> peers_in(const std::filesystem::path& directory);
  /// Whether it has the founding_file, which save_log() removes.
  static bool may_found(const std::filesystem::path& directory);
  /// Keeps a directory locked that no member has owned yet; made if it is missing.
  static std::expected<io::UniqueFd, Error> lock(const std::filesystem::path& directory);

  /// Empty names: nobody has used the directory yet.
  [[nodiscard]] const Owner& owner() const { return owner_; }

  /// The boot counter of the newest life kept; 0 before the first.
  [[nodiscard]] std::uint64_t boot() const { return boot_; }
  /// Addresses of members that were alive when they were last saved.
  [[nodiscard]] const std::vector<Address>& peers() const { return peers_; }
  /// The settings in force when they were last saved; nothing if none were, or those kept cannot be
  /// understood.
  [[nodiscard]] const std::optional<gossip::VersionedSettings>& settings() const {
    return settings_;
  }
  /// What is wrong with settings that are kept but not understood; empty if nothing is.
  [[nodiscard]] const std::string& settings_trouble() const { return settings_trouble_; }

  /// Services that were registered while the member ran, encoded, by id.
  using ServiceRows = std::map<std::string, std::string, std::less<>>;
  [[nodiscard]] const ServiceRows& services() const { return services_; }

  /// What KeyKeeper knows of changes of the cluster's keys, encoded; empty: nothing.
  [[nodiscard]] const std::string& key_changes() const { return key_changes_; }

  /// member::PersistClone.
  [[nodiscard]] bool is_clone() const { return is_clone_; }
  /// gossip::Lineage::text(); empty: none.
  [[nodiscard]] const std::string& lineage() const { return lineage_; }
  /// The log that this directory last took part in; `nobody` if there was none. If this is set but
  /// there is no log, the log (raft.db) was lost.
  [[nodiscard]] const consensus::LogId& log() const { return log_; }

  /// On the disk when it returns.
  std::expected<void, Error> save_boot(std::uint64_t boot);
  std::expected<void, Error> save_peers(const std::vector<Address>& peers);
  std::expected<void, Error> save_settings(const gossip::VersionedSettings& settings);
  /// Changes these rows only; an empty one is deleted.
  std::expected<void, Error> save_services(const ServiceRows& services);
  std::expected<void, Error> save_key_changes(const std::string& changes);
  std::expected<void, Error> save_lineage(const std::string& lineage);
  std::expected<void, Error> save_clone(bool is_clone);
  std::expected<void, Error> save_log(const consensus::LogId& log);

 private:
  Store(std::filesystem::path directory, io::UniqueFd lock, Database database);
  using Done = Database::Done;

  static std::expected<Store, Error> open_file(const std::filesystem::path& directory);
  Done claim(const Owner& owner);
  std::expected<StoreTables, Error> read_tables();
  Done load();
  void load_settings(const CheckedTable::Content& content);
  Done set_fact(std::string_view key, std::string_view value);
  /// Empties a table and fills it again: all of that, or nothing of it.
  Done replace_rows(const std::string& table, const std::function<Done()>& fill);
  Done in_transaction(const std::function<Done()>& fill);

  std::filesystem::path directory_;
  io::UniqueFd lock_;
  Database database_;
  /// The tables of a file in an earlier format. The first commit includes them, so such a file also
  /// opens on a full disk, and stays as it is if it is only read.
  std::optional<StoreTables> unwritten_migration_;
  std::uint64_t boot_ = 0;
  std::vector<Address> peers_;
  std::optional<gossip::VersionedSettings> settings_;
  std::string settings_trouble_;
  ServiceRows services_;
  std::string key_changes_;
  std::string lineage_;
  bool is_clone_ = false;
  consensus::LogId log_;
  Owner owner_;
};

}  // namespace rollcall::runtime
