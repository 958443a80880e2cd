// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include <termios.h>

#include "system/terminal/screen_line.hpp"

namespace rollcall::terminal {

struct ScreenSize {
  std::size_t columns = 80;
  std::size_t lines = 24;

  bool operator==(const ScreenSize&) const = default;
};

/// The whole terminal, for the life of this object. What the user had on it comes back at the end,
/// and so do the terminal's settings.
///
/// Limits: ANSI codes only, as every terminal of today has them.
class FullScreen {
 public:
  /// Whether stdin and stdout are a terminal that can do it.
  static bool is_possible();

  FullScreen() { enter(); }
  ~FullScreen() { leave(); }
  FullScreen(const FullScreen&) = delete;
  FullScreen& operator=(const FullScreen&) = delete;

  /// As at the beginning and at the end, for a program that is stopped for a while.
  void enter();
  void leave();

  [[nodiscard]] static ScreenSize size();
  /// Shows these lines, of which only those are sent that have changed.
  void show(const std::vector<ScreenLine>& lines, Colours colours);
  /// Something else may have written on the screen, or its size is another: show() sends all.
  void forget() { shown_.clear(); }

 private:
  termios before_{};
  bool is_entered_ = false;
  std::vector<std::string> shown_;
};

}  // namespace rollcall::terminal
