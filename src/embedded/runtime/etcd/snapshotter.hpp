// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "base/bytes.hpp"
#include "base/ids.hpp"
#include "embedded/runtime/etcd/client.hpp"
#include "embedded/runtime/etcd/config.hpp"
#include "embedded/runtime/etcd/follower.hpp"
#include "embedded/runtime/etcd/layout.hpp"
#include "embedded/runtime/etcd/page_size.hpp"
#include "embedded/runtime/etcd/scope.hpp"
#include "embedded/runtime/etcd/snapshot_download.hpp"
#include "system/io/process/fail_stop.hpp"
#include "system/io/process/worker.hpp"

namespace rollcall::runtime::etcd {

/// Compacts the log: replaces its beginning by a snapshot when it has become long. Runs on the
/// leader.
///
/// The snapshot is built from the previous one in etcd and the entries after it, on a separate
/// thread, so no member keeps a second registry and no request waits. Its chunks are written one by
/// one; then a single transaction activates it and removes what it replaces. All of this is
/// conditional on still being the leader.
///
/// Errors:  a failed attempt is repeated when the log has grown by an entry; trouble() gives the
///          reason.
/// Limits:  one at a time; the entries between two snapshots in memory.
/// Threads: the io_context's; the registry is on the worker's.
class Snapshotter {
 public:
  Snapshotter(boost::asio::io_context& io, EtcdClient& client, const Keys& keys,
              const EtcdConfig& config, Follower& follower);

  void lead(std::uint64_t term) { term_ = term; }
  void stop_leading();
  void stop();
  /// After each entry.
  void consider();
  [[nodiscard]] const std::string& trouble() const { return trouble_; }

  /// What the worker needs, and what it gives back.
  struct Job {
    LifeId cluster;
    ByteVector base;  // empty: the log begins at its beginning
    std::vector<KeyValue> entries;
    std::uint64_t base_index = 0;
  };
  struct Made {
    Manifest manifest;
    ByteVector bytes;
  };

 private:
  using MadeOrWhy = std::expected<Made, std::string>;

  void on_manifest(const TxnResult& answer);
  void read_entries();
  void on_entries(TxnResult answer);
  void make();
  void write_piece();
  void write_manifest();
  void on_step_failed(const Failure& failure);
  void end(const std::string& why);
  /// Runs a step's transaction; anything but success ends the whole.
  void step(const Txn& txn, std::function<void(TxnResult)> then);
  [[nodiscard]] Txn while_leading(std::vector<Op> ops) const;

  boost::asio::io_context& io_;
  EtcdClient& client_;
  const Keys& keys_;
  const EtcdConfig& config_;
  Follower& follower_;
  Scope scope_;
  SnapshotDownload download_;
  io::Worker worker_{"rollcall-etcd", 1, io::Worker::AtEnd::finish, io::rethrow_on(io_)};

  std::uint64_t term_ = 0;  // 0: does not lead
  bool is_under_way_ = false;
  Follower::Since counted_;
  std::uint64_t target_ = 0;
  Job job_;
  Made made_;
  std::uint32_t piece_ = 0;
  PageSize page_size_;
  std::string trouble_;
};

/// Pure: the snapshot after all these entries.
std::expected<Snapshotter::Made, std::string> make_snapshot(const Snapshotter::Job& job);

}  // namespace rollcall::runtime::etcd
