// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/agent/logs/line_matcher.hpp"
#include "daemon/agent/logs/line_time.hpp"
#include "daemon/agent/logs/log_reader.hpp"

namespace rollcall::agent {

/// Finds the lines of a log that match, in their order.
///
/// Limits:  of a line longer than buffer_bytes only the beginning is searched. Memory is the
/// buffer,
///          whatever the log; it is kept from one log to the next.
/// Threads: one at a time; run() may wait for a disk.
class LogScan {
 public:
  static constexpr std::size_t buffer_bytes = std::size_t{1} << 20U;

  struct Options {
    bool counts_lines = false;  // to know their numbers
    std::optional<LogTime> since;
    std::optional<LogTime> until;
    LogTime now;  // what a time without a year is before
  };
  struct Line {
    std::uint64_t number = 0;  // from 1; 0 where lines are not counted
    std::string_view text;
  };
  struct Result {
    std::uint64_t bytes = 0;
    std::uint64_t long_lines = 0;  // were cut
    std::uint64_t untimed_lines =
        0;  // match, but nothing says whether they are in the time asked for
  };
  /// Returns whether to go on.
  using OnLine = std::function<bool(const Line& line)>;

  LogScan(const LineMatcher& matcher, const Options& options);

  /// `is_wanted` is asked between pieces of the log.
  std::expected<Result, std::string> run(LogReader& log, const OnLine& on_line,
                                         const std::function<bool()>& is_wanted);

 private:
  enum class Flow : std::uint8_t { go_on, stop };

  void begin();
  Flow search(std::string_view lines, const OnLine& on_line);
  Flow on_match(std::string_view lines, std::size_t begin, std::string_view text,
                const OnLine& on_line);
  void count_up_to(std::string_view lines, std::size_t place);
  void look_for_time(std::string_view lines, std::size_t end);
  [[nodiscard]] bool has_period() const { return options_.since || options_.until; }

  const LineMatcher& matcher_;
  Options options_;
  std::vector<char> buffer_;

  // Of the log that is being searched.
  Result result_;
  std::uint64_t number_ = 1;     // of the line at counted_
  std::size_t counted_ = 0;      // in the lines being searched
  std::optional<LogTime> time_;  // of the line before timed_
  std::size_t timed_ = 0;        // in the lines being searched
};

}  // namespace rollcall::agent
