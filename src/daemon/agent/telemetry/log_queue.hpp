// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <mutex>
#include <string_view>
#include <utility>
#include <vector>

#include "daemon/agent/telemetry/log.hpp"

namespace rollcall::agent {

struct LogLine {
  LogLevel level = LogLevel::info;
  std::string_view message;  // a constant
  LogFields fields;
};

/// Takes lines from threads that must not wait for the log's disk.
///
/// Limits:  lines_max lines wait. More are dropped, and a warning gives their number.
/// Threads: any.
class LogQueue : public std::enable_shared_from_this<LogQueue> {
 public:
  using Write = std::function<void(const LogLine&)>;
  using RunLater = std::function<void(std::function<void()>)>;
  static constexpr std::size_t lines_max = 4096;

  LogQueue(Write write, RunLater run_later)
      : write_(std::move(write)),
        run_later_(std::move(run_later)) {}

  void add(LogLine line);
  /// Writes the lines that wait, on the caller's thread.
  void flush();

 private:
  Write write_;
  RunLater run_later_;
  std::mutex mutex_;
  std::vector<LogLine> lines_;
  std::size_t dropped_ = 0;
};

}  // namespace rollcall::agent
