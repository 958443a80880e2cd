// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "lab/cli/progress.hpp"

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <iostream>
#include <string_view>
#include <utility>

#include <unistd.h>

namespace rollcall::lab::cli {
namespace {

using namespace std::chrono_literals;
using Reader = ProgressLine::Reader;

constexpr int bar_width = 30;
constexpr std::string_view erase_line = "\r\x1B[K";

struct Pace {
  std::chrono::milliseconds first;
  std::chrono::milliseconds next;
};
constexpr Pace terminal_pace{.first = 1s, .next = 100ms};
constexpr Pace file_pace{.first = 10s, .next = 10s};

Reader stderr_reader() {
  const char* const kind = std::getenv("TERM");
  const bool can_erase = kind == nullptr || std::string_view(kind) != "dumb";
  return isatty(STDERR_FILENO) == 1 && can_erase ? Reader::terminal : Reader::file;
}

std::string bar_of(double share) {
  const auto filled = static_cast<int>(std::lround(share * bar_width));
  std::string bar;
  for (int i = 0; i < bar_width; ++i) bar += i < filled ? "█" : "░";
  return bar;
}

}  // namespace

ProgressLine::ProgressLine() : ProgressLine(std::cerr, stderr_reader(), Clock::now) {}

ProgressLine::ProgressLine(std::ostream& out, Reader reader, std::function<Clock::time_point()> now)
    : out_(out),
      reader_(reader),
      now_(std::move(now)),
      next_(now_() + (reader == Reader::terminal ? terminal_pace : file_pace).first) {}

void ProgressLine::show(double share, const std::string& what) {
  const auto now = now_();
  if (now < next_) return;
  const double done = std::clamp(share, 0.0, 1.0);
  const std::string text = std::to_string(std::lround(done * 100)) + "% " + what;
  if (reader_ == Reader::file) {
    next_ = now + file_pace.next;
    out_ << "rollcall: simulate: " << text << std::endl;
    return;
  }
  next_ = now + terminal_pace.next;
  is_shown_ = true;
  out_ << erase_line << bar_of(done) << ' ' << text << std::flush;
}

void ProgressLine::hide() {
  if (std::exchange(is_shown_, false)) out_ << erase_line << std::flush;
}

}  // namespace rollcall::lab::cli
