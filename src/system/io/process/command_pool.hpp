// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <deque>
#include <functional>
#include <memory>

#include <boost/asio/io_context.hpp>

#include "system/io/process/command.hpp"
#include "system/io/process/unique_fd.hpp"
#include "system/io/process/worker.hpp"

namespace rollcall::io {

/// Runs command lines beside a loop, which never waits for them.
///
/// Order:   they begin in the order of run().
/// Limits:  at_once_max run at one time, each on a thread of its own that begins with the first;
///          waiting_max wait.
/// Threads: the io_context's, which outlives it. The destructor kills what runs.
class CommandPool {
 public:
  static constexpr std::size_t at_once_max = 64;
  static constexpr std::size_t waiting_max = 1024;
  using Done = std::function<void(const CommandResult&)>;

  explicit CommandPool(boost::asio::io_context& io) : io_(io) {}
  ~CommandPool();
  CommandPool(const CommandPool&) = delete;
  CommandPool& operator=(const CommandPool&) = delete;

  /// Calls done later; never after stop(). False when too many wait: then nothing happens.
  [[nodiscard]] bool run(CommandPlan plan, Done done);
  /// Kills what runs, and drops what waits.
  void stop();
  [[nodiscard]] bool has_waiting() const { return !waiting_.empty(); }

 private:
  struct Line {
    Worker worker{"rollcall-command", 2, Worker::AtEnd::finish};
    bool is_busy = false;
  };
  struct Job {
    CommandPlan plan;
    Done done;
  };

  void begin_next();
  Line* free_line();
  void begin(Line& line, Job job);

  boost::asio::io_context& io_;
  std::shared_ptr<std::atomic<bool>> is_alive_ = std::make_shared<std::atomic<bool>>(true);
  std::shared_ptr<UniqueFd> stop_;  // readable when all are to end
  std::deque<Job> waiting_;
  std::array<std::unique_ptr<Line>, at_once_max> lines_;
};

}  // namespace rollcall::io
