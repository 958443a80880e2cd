// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <iosfwd>
#include <string>

namespace rollcall::lab::cli {

/// Says on stderr how far a long run has come. On a terminal that is one line, written anew each
/// time, of which nothing remains; in a file or a pipe it is now and then a line more.
///
/// Limits: nothing for what is over within a second, or elsewhere than on a terminal within ten.
class ProgressLine {
 public:
  using Clock = std::chrono::steady_clock;
  enum class Reader : std::uint8_t { terminal, file };

  ProgressLine();
  /// Tests have a reader and a clock of their own.
  ProgressLine(std::ostream& out, Reader reader, std::function<Clock::time_point()> now);
  ~ProgressLine() { hide(); }
  ProgressLine(const ProgressLine&) = delete;
  ProgressLine& operator=(const ProgressLine&) = delete;

  /// The share that is done, from 0 to 1, and what is being done.
  void show(double share, const std::string& what);
  /// Makes room on the terminal for other output.
  void hide();

 private:
  std::ostream& out_;
  Reader reader_;
  std::function<Clock::time_point()> now_;
  Clock::time_point next_;
  bool is_shown_ = false;
};

}  // namespace rollcall::lab::cli
