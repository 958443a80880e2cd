// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <expected>
#include <filesystem>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "embedded/runtime/storage/database.hpp"
#include "embedded/runtime/storage/raft_writes.hpp"
#include "protocol/consensus/raft/raft.hpp"
#include "rollcall/error.hpp"

namespace rollcall::runtime {

/// The persistent state of a replica, in raft.db of the data directory: the id of the log, term and
/// vote, the log itself, the snapshot, and the older changes of groups.
///
/// Order:   open(), load(), then the others.
/// Errors:  open() and load() say which file, what is wrong and what to do; nothing is changed. A
///          failed write() has stored nothing and may be retried. If the process ends before that,
///          the data may exist after all, because a disk that fails to confirm may have written;
///          for the log, that is a write that was never acknowledged. A write that violates the
///          rules of effects.hpp is a bug and ends the process.
/// Limits:  data that a snapshot or keep_from makes obsolete is deleted in steps of sweep_rows_max
///          rows, so that no commit waits for it. A snapshot has at most snapshot_bytes_max.
/// Threads: one at a time; every call waits for the disk. Store locks the directory, SQLite the
///          file itself.
/// Source:  what must be stable: Ongaro and Ousterhout, "In Search of an Understandable Consensus
///          Algorithm", ATC 2014, figure 2.
class RaftStore {
 public:
  static constexpr const char* file_name = "raft.db";
  static constexpr int sweep_rows_max = 512;
  static constexpr int sweep_pieces_max = 4;
  static constexpr std::uint64_t snapshot_bytes_max = std::uint64_t{1} << 32U;

  /// The voter id is the file's: drawn with a new one, kept from then on. A member that lost its
  /// file is another voter, which cannot give the lost one's vote a second time. Without a name the
  /// file is the first member's who opens it.
  struct Owner {
    std::string cluster;
    std::string name;
    raft::VoterId voter_if_new{};
  };

  static std::expected<RaftStore, Error> open(const std::filesystem::path& directory,
                                              const Owner& owner);
  /// The same without a file: what a member that votes from memory has. It ends with the store.
  static std::expected<RaftStore, Error> open_in_memory(const Owner& owner);
  /// The cluster whose log is in the directory; empty if there is none, or it cannot be read.
  static std::string cluster_in(const std::filesystem::path& directory);
  /// Whether open() refused because the file is another member's or cluster's, or another
  /// version's.
  [[nodiscard]] static bool is_foreign(const Error& error) {
    return error.code == ErrorCode::not_allowed;
  }
  /// What there is to say of a directory's file whose content makes no sense.
  static Error damage_of(const std::filesystem::path& directory, std::string_view what);

  [[nodiscard]] raft::VoterId voter() const { return voter_; }
  /// Which log this is a replica of; nobody: of none yet.
  [[nodiscard]] const consensus::LogId& log() const { return now_.log; }
  /// As consensus::ReplicaStored::fork.
  [[nodiscard]] const consensus::Reason& fork() const { return now_.fork; }
  /// Logs that gave way to others while this member took part in them, the latest last; at most
  /// ended_max are kept.
  static constexpr std::size_t ended_max = 16;
  std::expected<std::vector<consensus::EndedLog>, Error> ended();
  std::expected<void, Error> keep_ended(const std::vector<consensus::EndedLog>& ended);

  /// Everything that was confirmed, and checked to be undamaged; so is the snapshot's data.
  std::expected<raft::Stored, Error> load();

  /// All of it in one commit, in order; on the disk when it returns.
  std::expected<void, Error> write(std::span<const RaftWrite> writes);

  /// Up to size bytes of the snapshot; fewer at its end. None if this is not the snapshot any more.
  std::expected<ByteVector, Error> read_snapshot(raft::Position last, std::uint64_t offset,
                                                 std::uint64_t size);

  /// The deltas of the history's page that has this log index; empty if it is missing or damaged.
  std::expected<SharedBytes, Error> read_history(std::uint64_t index);

  [[nodiscard]] bool has_garbage() const { return now_.has_garbage; }
  /// One step of taking away what is of no use any more, in a commit of its own.
  std::expected<void, Error> sweep() { return write({}); }
  /// Leaves the rest of it until there is more.
  void postpone_sweep() { now_.has_garbage = false; }

 private:
  using Done = Database::Done;

  /// Those that commits use.
  struct Statements {
    Database::Statement begin;
    Database::Statement commit;
    Database::Statement write_row;
    Database::Statement add_entry;
    Database::Statement add_entries;  // prepared at its first use
    Database::Statement cut_entries;
    Database::Statement add_snapshot;
    Database::Statement add_piece;
    Database::Statement sweep_entries;
    Database::Statement sweep_pieces;
  };

  /// The pieces of a snapshot; the number is their name in the file, 0 for none.
  struct Pieces {
    std::uint64_t number = 0;
    raft::Position last;
    std::uint64_t size = 0;
  };
  /// What the disk has, or will have with the commit in the making.
  struct Mirror {
    consensus::LogId log;
    consensus::Reason fork = {};
    raft::HardState hard;
    raft::Index keep_from{};
    raft::Index last{};  // of the log; the snapshot's end if that is empty
    Pieces snapshot;
    Pieces incoming;  // on its way from a leader
    Pieces own;       // being saved
    std::uint64_t newest_number = 0;
    bool is_row_changed = false;
    bool has_garbage = false;
  };

  explicit RaftStore(Database database) : database_(std::move(database)) {}
  Done prepare(const Owner& owner);
  Done settle();
  Done take_format();
  Done check_facts();
  Done set_checked_fact(std::string_view key, std::string_view value);
  Done write_facts_checksum();
  Done check_owner(const Owner& owner);
  std::expected<std::string, Error> fact(std::string_view key, const std::string& if_new);

  static std::expected<RaftStore, Error> open_file(const std::filesystem::path& file,
                                                   const Owner& owner);
  Done read_log();
  Done read_row(raft::Stored& stored);
  Done read_meta(raft::Stored& stored);
  Done check_pieces();
  Done read_entries(raft::Stored& stored);
  Done look_for_garbage();

  Done write_all(std::span<const RaftWrite> writes);
  Done perform(const raft::Store& store);
  Done perform(const raft::StoreChunk& chunk);
  Done perform(const SaveSnapshotPiece& piece);
  Done perform(const consensus::KeepLog& keep);
  Done perform(const registry::HistoryPage& page);
  void keep(const raft::HardState& hard);
  Done install(const raft::SnapshotMeta& meta);
  Done cut(raft::Index from);
  Done append(std::span<const raft::Entry> entries);
  Done add_piece(Pieces& pieces, raft::Position last, std::uint64_t offset, Bytes data);
  Done make_current(Pieces& pieces, const raft::SnapshotMeta& meta);
  Done write_row();
  Done sweep_some();

  [[nodiscard]] std::unexpected<Error> damaged(const std::string& what) const;

  Database database_;
  Statements statements_;  // goes before the database
  raft::VoterId voter_{};
  bool is_loaded_ = false;
  std::uint64_t pages_added_ = 0;
  Mirror now_;
};

}  // namespace rollcall::runtime
