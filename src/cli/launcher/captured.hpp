// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <expected>
#include <limits>
#include <string>
#include <vector>

namespace rollcall::launcher {

/// A program to run to its end, without a terminal.
struct CapturePlan {
  /// The first is the program, found by find_program().
  std::vector<std::string> command;
  /// "NAME=value", complete.
  std::vector<std::string> environment;
  /// A descriptor to read from; -1 for none.
  int input = -1;
  /// A descriptor that the program keeps open, as itself; -1 for none.
  int kept = -1;
  /// What is printed beyond this is read, and dropped.
  std::size_t out_max = std::numeric_limits<std::size_t>::max();
};

struct Captured {
  /// The exit status, or 128 plus the signal that ended it.
  int status = 0;
  std::string out;
  /// Whether more was printed than is kept.
  bool is_cut = false;
  /// The end of what it said on stderr.
  std::string complaint;
};

/// Runs it in the network of the calling thread.
///
/// Errors:  half a sentence; nothing was run then.
/// Threads: any.
std::expected<Captured, std::string> capture(const CapturePlan& plan);

/// A file without a name, which is gone when it is closed, with this text to be read from it.
/// -1, and errno, if there is none to be had.
int memory_file(const std::string& text);

}  // namespace rollcall::launcher
