// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include "base/time.hpp"
#include "embedded/runtime/agreement/voters_log.hpp"
#include "embedded/runtime/storage/raft_writer.hpp"
#include "protocol/consensus/replica/replica.hpp"
#include "protocol/registry/registry.hpp"

namespace rollcall::runtime {

/// What a voter has besides the replica: its disk, on a thread of its own.
/// Confirms, on the io_context's thread, what was asked for.
///
/// Order:   results come in the order of what was asked for.
/// Threads: the io_context's.
class VotersLogDisk {
 public:
  /// A piece of an own snapshot is about this large: a commit takes 1 ms more for it on a disk that
  /// writes 64 MB in a second.
  static constexpr std::size_t piece_bytes = std::size_t{64} << 10U;
  /// So many pieces of snapshots for others are read at once; beyond it they have to ask again.
  static constexpr std::size_t pieces_read_max = 4096;

  // What happened, for the replica.
  struct Stored {
    raft::StoreId id{};
    bool is_done = false;
  };
  struct ChunkStored {
    raft::ChunkId id{};
    bool is_done = false;
  };
  struct SnapshotSaved {
    std::uint64_t size = 0;  // 0: it failed
  };
  using Result = std::variant<Stored, ChunkStored, SnapshotSaved>;
  struct Told {
    /// next_result() has some; called from within other calls, too.
    std::function<void()> have_result;
    /// What an operator should know.
    std::function<void(std::string)> warn;
  };

  VotersLogDisk(boost::asio::io_context& io, RaftStore store, const VotersLogSetup& setup,
                Told told);
  ~VotersLogDisk();
  VotersLogDisk(const VotersLogDisk&) = delete;
  VotersLogDisk& operator=(const VotersLogDisk&) = delete;

  void keep(const consensus::KeepLog& keep);
  /// From now on, warns if the file is removed.
  void watch_file();
  void store(raft::Store store);
  void store(raft::StoreChunk chunk);
  /// If the disk refuses it, it is tried again before the next snapshot.
  void store(const registry::HistoryPage& page);
  void read_history(std::uint64_t upto, const LogEngine::OnHistory& done);
  /// Nothing: there is none for now.
  [[nodiscard]] std::optional<Result> next_result();

  /// Fails without a registry.
  void take_snapshot(const raft::TakeSnapshot& take, const registry::Registry* state);
  using OnRead = std::function<void(std::expected<ByteVector, Error>)>;
  /// The whole snapshot, for the registry itself. Empty if it is not the replica's any more.
  void read(const raft::SnapshotMeta& snapshot, const OnRead& done);
  /// A piece of it; not called when it cannot be read.
  void read_piece(raft::Position last, std::uint64_t offset, std::uint64_t size,
                  std::function<void(ByteVector)> done);
  /// Why the disk refuses; empty: it does not.
  [[nodiscard]] const std::string& trouble() const { return trouble_; }
  /// A sentence when somebody has removed the file; empty: it is there.
  [[nodiscard]] const std::string& removed() const { return removed_; }
  [[nodiscard]] const VotersLog::SnapshotFigures& figures() const { return figures_; }
  /// Nothing comes after this. done is called, on any thread, when the file is free.
  void close(std::function<void()> done);

 private:
  struct KeptLog {
    consensus::KeepLog what;
  };
  struct PieceSaved {};
  using Purpose = std::variant<KeptLog, Stored, ChunkStored, PieceSaved, registry::HistoryPage>;
  struct UnderWay {
    std::uint64_t number = 0;
    Purpose purpose;
  };
  struct Saving {
    raft::SnapshotMeta meta;
    registry::SnapshotImage image;
    std::uint64_t offset = 0;
    Instant begun{};
  };

  template <class Job>
  auto on_io(Job job);
  void submit(RaftWrite write, const Purpose& purpose);
  void keep_pending();
  void on_written(std::uint64_t upto, const std::optional<Error>& error);
  void settle(const Purpose& purpose, bool is_done);
  void note_trouble(const std::optional<Error>& error);
  void read_on(const raft::SnapshotMeta& snapshot, const std::shared_ptr<ByteVector>& data,
               const OnRead& done);
  void save_next_piece();
  void fail_snapshot();
  void tell(Result result);
  void look_later();
  void on_looked(bool is_there);

  boost::asio::io_context& io_;
  Told told_;
  std::shared_ptr<RaftWriter> writer_;
  std::deque<UnderWay> under_way_;
  std::deque<Result> results_;
  std::deque<registry::HistoryPage> refused_pages_;
  std::string trouble_;
  std::filesystem::path file_;  // empty: what is kept is in memory
  std::string removed_;
  boost::asio::steady_timer look_timer_;

  /// Not on the disk yet; what comes after it waits for it.
  std::optional<consensus::KeepLog> log_to_keep_;
  bool is_keeping_ = false;
  std::optional<raft::Store> held_store_;

  std::size_t pieces_being_read_ = 0;
  bool is_watching_ = false;

  VotersLogSetup::BeforeRead before_read_;
  std::optional<Saving> saving_;
  VotersLog::SnapshotFigures figures_;
  /// Callbacks that were queued before the end find it gone.
  std::shared_ptr<std::atomic<bool>> alive_ = std::make_shared<std::atomic<bool>>(true);
  std::unique_ptr<io::Worker> disk_;
};

}  // namespace rollcall::runtime
