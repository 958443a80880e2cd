// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <expected>
#include <filesystem>
#include <string>

#include "base/bytes.hpp"
#include "protocol/consensus/log.hpp"
#include "protocol/registry/registry.hpp"
#include "rollcall/error.hpp"

namespace rollcall::runtime {

/// Names a cluster in the registry's snapshots: the same on all members, and another for another
/// cluster.
LifeId agreed_cluster_id(std::string_view cluster);

/// Everything that was agreed, at one moment, in a file. For `rollcall restore`, and for people who
/// look up what a log held that gave way to another.
struct BackupHead {
  std::string cluster;
  consensus::LogId log;
  std::chrono::seconds taken{};  // since 1970
  /// One member's copy, which no majority has confirmed.
  bool is_possibly_old = false;
};
struct Backup {
  BackupHead head;
  registry::Registry registry;
  /// The files of 0.2.0 have none, and an agent of 0.4.0 sends none to `rollcall backup`.
  bool has_checksum = false;
};

inline constexpr std::size_t backup_checksum_bytes = 8;

/// Layout (big-endian): "rollcall-backup\n", version (1 byte), cluster (text), log (16 bytes),
/// taken (8), size (4), the registry's snapshot, a checksum of all that (8). Version 2 has
/// the layout of version 1, and means is_possibly_old.
ByteVector encode_backup(const BackupHead& head, const registry::Registry& registry);
/// The same, taken now.
ByteVector backup_now(const std::string& cluster, const consensus::LogId& log,
                      const registry::Registry& registry);
/// Errors: a sentence about the bytes, to follow the name of the file.
std::expected<Backup, std::string> decode_backup(Bytes bytes);
/// Completes a backup that has come without its checksum.
void append_backup_checksum(ByteVector& bytes);
std::expected<Backup, Error> read_backup(const std::filesystem::path& file);

/// In a data directory: what was agreed in a log that gave way to another.
std::filesystem::path given_up_file(const std::filesystem::path& directory,
                                    const consensus::LogId& log);

}  // namespace rollcall::runtime
