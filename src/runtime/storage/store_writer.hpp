// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "runtime/storage/store.hpp"
#include "runtime/system/worker.hpp"

namespace rollcall::runtime {

/// Writes to a store on the disk thread, without blocking the caller. Only the newest value of each
/// kind is written.
///
/// Errors:  a failed write is reported to on_failed, on the disk thread. Its value waits, and is
///          tried again with the next save, retry() or close().
/// Limits:  one value of each kind waits; a newer one replaces it.
/// Threads: any.
class StoreWriter : public std::enable_shared_from_this<StoreWriter> {
 public:
  using Result = std::expected<void, Error>;
  using OnFailed = std::function<void(const Error&)>;
  using OnResult = std::function<void(const Result&)>;

  StoreWriter(Store store, Worker& disk);

  /// Set before the first save.
  void on_failed(OnFailed on_failed) { on_failed_ = std::move(on_failed); }
  void save_boot(std::uint64_t boot);
  void save_peers(std::vector<Address> peers);
  void save_settings(core::VersionedSettings settings);
  /// Calls back on the disk thread after each attempt, and not at all if newer rows replace these.
  void save_services(Store::ServiceRows services, OnResult on_result);
  void save_key_changes(std::string changes);
  void save_log(const consensus::LogId& log);
  void retry();
  /// Writes what waits, gives the directory back, and calls done on the disk thread.
  void close(std::function<void()> done);

 private:
  enum class Kind : std::uint8_t { boot, peers, settings, services, key_changes, log };
  using Write = std::function<Result(Store&)>;

  void enqueue(Kind kind, Write write);
  void schedule();
  void write_all();

  Worker& disk_;
  OnFailed on_failed_;
  std::mutex mutex_;
  bool is_scheduled_ = false;
  std::map<Kind, Write> waiting_;
  std::optional<Store> store_;  // the disk thread only
};

}  // namespace rollcall::runtime
