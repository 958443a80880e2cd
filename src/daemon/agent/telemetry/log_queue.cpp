// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/telemetry/log_queue.hpp"

namespace rollcall::agent {

void LogQueue::add(LogLine line) {
  {
    const std::lock_guard lock(mutex_);
    if (lines_.size() == lines_max) {
      ++dropped_;
      return;
    }
    lines_.push_back(std::move(line));
    if (lines_.size() > 1) return;
  }
  run_later_([self = shared_from_this()] { self->flush(); });
}

void LogQueue::flush() {
  std::unique_lock lock(mutex_);
  const std::vector<LogLine> lines = std::exchange(lines_, {});
  const std::size_t dropped = std::exchange(dropped_, 0);
  lock.unlock();
  for (const LogLine& line : lines) write_(line);
  if (dropped == 0) return;
  write_({LogLevel::warn,
          "lines about requests and groups were lost, because the log is too slow",
          {{"lines", dropped}}});
}

}  // namespace rollcall::agent
