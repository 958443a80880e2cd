// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "daemon/agent/logs/answer_jobs.hpp"
#include "daemon/agent/logs/log_scan.hpp"

namespace rollcall::agent {

/// Writes what a search finds as the parts of its answer, each a JSON object:
///   {"lines":[{"file","line","text"},…]}     for lines; "line" where they are counted, and
///                                            "cut":true where the text is not whole
///   {"counts":[{"file","count"},…]}          for counts
///
/// Order:  a part is sent when it is full, or after part_time_max.
/// Limits: text_bytes_max of a line.
class FoundLines {
 public:
  static constexpr std::size_t text_bytes_max = std::size_t{8} << 10U;
  static constexpr std::size_t part_bytes = std::size_t{16} << 10U;
  static constexpr std::chrono::milliseconds part_time_max{200};

  explicit FoundLines(PartSink& sink) : sink_(sink) {}

  /// These return false when nobody wants more.
  bool add_line(const std::string& file, const LogScan::Line& line);
  bool add_count(const std::string& file, std::uint64_t count);
  /// Sends what has waited for long.
  bool flush_old();
  bool flush();

 private:
  bool add(std::string_view kind, const std::string& entry);

  PartSink& sink_;
  std::string part_;
  std::chrono::steady_clock::time_point begun_;
};

}  // namespace rollcall::agent
