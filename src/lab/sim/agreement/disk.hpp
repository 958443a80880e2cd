// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <utility>
#include <variant>

#include "base/bytes.hpp"
#include "base/prng.hpp"
#include "protocol/consensus/replica/replica.hpp"

namespace rollcall::sim::agreement {

namespace raft = consensus::raft;

/// A member's own snapshot, which the world was asked to take.
struct SaveSnapshot {
  raft::SnapshotMeta snapshot;  // with its size
  ByteVector data;
};
using DiskWrite = std::variant<consensus::KeepLog, raft::Store, raft::StoreChunk, SaveSnapshot,
                               registry::HistoryPage>;

/// What a data directory holds, and the writes on their way to it.
///
/// A write is durable whole or not at all. A crash finds some of those under way written, in the
/// order in which they were asked for; and perhaps the last one that was refused, for a disk that
/// fails to confirm may have written.
///
/// Order: put(), then one end_write() for each, in order.
class VirtualDisk {
 public:
  explicit VirtualDisk(raft::VoterId voter) : voter_(voter) {}

  [[nodiscard]] raft::VoterId voter() const { return voter_; }
  [[nodiscard]] consensus::ReplicaStored stored() const;
  [[nodiscard]] const consensus::LogId& log() const { return log_; }
  [[nodiscard]] const std::optional<raft::SnapshotMeta>& snapshot() const { return snapshot_; }
  /// Bytes of the snapshot; nothing if it is another one, or shorter.
  [[nodiscard]] std::optional<ByteVector> read(raft::Position last, std::uint64_t offset,
                                               std::uint64_t size) const;
  [[nodiscard]] const ByteVector& data() const { return data_; }

  /// The page of history that has this log index; empty if there is none.
  [[nodiscard]] SharedBytes history(std::uint64_t upto) const;

  /// No room: everything is refused until there is.
  void set_full(bool is_full) { is_full_ = is_full; }
  /// The chance that a write is refused.
  void set_failing(double chance) { failing_ = chance; }

  /// No write ends until it is over.
  void set_hanging(bool is_hanging) { is_hanging_ = is_hanging; }
  [[nodiscard]] bool is_hanging() const { return is_hanging_; }
  /// Each write takes this much longer.
  void set_delay(Duration delay) { delay_ = delay; }
  [[nodiscard]] Duration delay() const { return delay_; }
  [[nodiscard]] bool is_sound() const {
    return !is_full_ && !is_hanging_ && failing_ == 0 && delay_ == Duration::zero();
  }
  void mend() {
    is_full_ = is_hanging_ = false;
    failing_ = 0;
    delay_ = {};
  }
  [[nodiscard]] bool refuses(Prng& prng) const { return is_full_ || prng.chance(failing_); }

  void put(DiskWrite write) { under_way_.push_back(std::move(write)); }
  [[nodiscard]] bool is_idle() const { return under_way_.empty(); }
  struct Ended {
    DiskWrite write;
    bool is_stored = false;
  };
  [[nodiscard]] Ended end_write(Prng& prng);
  void crash(Prng& prng);

 private:
  void perform(const DiskWrite& write);
  void perform(const consensus::KeepLog& keep) {
    log_ = keep.log;
    fork_ = keep.fork;
  }
  void perform(const raft::Store& store);
  void perform(const raft::StoreChunk& chunk);
  void perform(const SaveSnapshot& save);
  void perform(const registry::HistoryPage& page) { history_[page.upto] = page; }

  raft::VoterId voter_;
  consensus::LogId log_;
  consensus::Reason fork_;
  raft::HardState hard_;
  std::map<raft::Index, raft::Entry> entries_;
  std::optional<raft::SnapshotMeta> snapshot_;
  ByteVector data_;
  std::map<std::uint64_t, registry::HistoryPage> history_;
  ByteVector received_;  // pieces of a snapshot that arrives; a crash takes them away

  bool is_full_ = false;
  bool is_hanging_ = false;
  double failing_ = 0;
  Duration delay_{};
  std::deque<DiskWrite> under_way_;
  std::optional<DiskWrite> refused_;
  std::optional<consensus::KeepLog> keep_first_;
};

}  // namespace rollcall::sim::agreement
