// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <memory>
#include <span>
#include <string>

#include "daemon/agent/logs/allowed_logs.hpp"

namespace rollcall::agent {

/// The text of a log from its beginning to where it ended when it was opened. What gzip has
/// compressed is read as it was.
///
/// Threads: one at a time; read() may wait for a disk.
class LogReader {
 public:
  /// Errors: why it cannot be read, as a part of a sentence.
  static std::expected<LogReader, std::string> create(OpenLog log);
  LogReader(LogReader&&) noexcept;
  ~LogReader();

  /// Fills as much as there is; 0 at the end.
  std::expected<std::size_t, std::string> read(std::span<char> into);

 private:
  struct Gzip;

  LogReader(io::UniqueFd fd, std::uint64_t bytes);

  io::UniqueFd fd_;
  std::uint64_t left_ = 0;
  std::unique_ptr<Gzip> gzip_;  // null: the text is there as it is
};

}  // namespace rollcall::agent
