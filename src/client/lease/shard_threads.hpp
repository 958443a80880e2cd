// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <condition_variable>
#include <map>
#include <mutex>
#include <stop_token>
#include <thread>

#include "client/lease/seat.hpp"
#include "rollcall/shards.hpp"

namespace rollcall::lease {

/// Runs the program's function for each shard of one worker, on a thread of its own. The worker's
/// election::ShardLedger decides when a function starts, stops and is tried again.
///
/// Threads: run() has the caller's. The other two are for those of the functions.
class ShardThreads {
 public:
  ShardThreads(Seat& seat, const ShardWork& work) : seat_(seat), work_(work) {}
  ShardThreads(const ShardThreads&) = delete;
  ShardThreads& operator=(const ShardThreads&) = delete;
  /// Stops all functions, and waits for them.
  ~ShardThreads();

  /// Returns after a stop request, or with an error that waiting does not help against.
  std::expected<void, Error> run(const std::stop_token& stop);

  [[nodiscard]] bool is_held(const OwnedShard& shard);
  [[nodiscard]] bool wait_stop(const OwnedShard& shard, Duration timeout);

 private:
  struct Task {
    std::thread thread;
    std::condition_variable stopping;
    Instant stopped_at = never;
    /// This is final, although the lease may come back with the same token.
    bool is_lost = false;
    bool has_ended = false;
  };

  void start(std::uint32_t shard, std::uint64_t token);
  void work_on(const OwnedShard& shard) noexcept;
  void end(std::uint32_t shard, const char* failure) noexcept;

  // These need the lock.
  static void request_stop(Task& task);
  void review_tasks();

  Seat& seat_;
  const ShardWork& work_;
  std::mutex mutex_;
  std::condition_variable ended_;
  std::map<std::uint32_t, Task> tasks_;
  Instant next_warning_at_{};
};

}  // namespace rollcall::lease
