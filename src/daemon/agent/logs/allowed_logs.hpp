// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "daemon/agent/logs/line_time.hpp"
#include "system/io/process/unique_fd.hpp"

namespace rollcall::agent {

/// Device and number: the same behind any of a file's names.
using FileId = std::pair<std::uint64_t, std::uint64_t>;

/// A file that may be read.
struct OpenLog {
  io::UniqueFd fd;
  std::uint64_t bytes = 0;  // when it was opened
  LogTime changed;
  FileId file;
};

/// The files that `searchable-logs` allows to be searched.
///
/// A pattern is an absolute path, in which the last parts may have *, ? and […]. What matches and
/// is a directory allows every file below it.
///
/// Errors:  links and ".." do not lead out: what counts is where the opened file really is.
/// Limits:  files_max files; the answer says when there are more.
/// Threads: any; it changes nothing. All functions may wait for a disk.
class AllowedLogs {
 public:
  static constexpr std::size_t files_max = 10'000;

  explicit AllowedLogs(const std::vector<std::string>& patterns);

  struct Files {
    std::vector<std::string> paths;  // sorted
    bool is_cut = false;
    std::vector<std::string> notes;  // which directories cannot be read, and why
  };
  /// The files that are there and match one of `wanted`, by their path, or by their name where that
  /// has no '/'; all if it is empty. Ends early when `goes_on` says so.
  [[nodiscard]] Files list(const std::vector<std::string>& wanted,
                           const std::function<bool()>& goes_on) const;

  /// Errors: why it cannot be read, as a part of a sentence.
  [[nodiscard]] std::expected<OpenLog, std::string> open(const std::string& path) const;

 private:
  struct Rule {
    std::string directory;  // without links
    std::string rest;       // a pattern below it; empty: all
  };

  [[nodiscard]] bool allows(std::string_view path) const;

  std::vector<std::string> patterns_;
  std::vector<Rule> rules_;
};

}  // namespace rollcall::agent
