// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/terminal/full_screen.hpp"

#include <csignal>
#include <cstdlib>
#include <string_view>
#include <utility>

#include <sys/ioctl.h>
#include <unistd.h>

#include "system/terminal/patient_output.hpp"

namespace rollcall::terminal {
namespace {

// Failed writes are ignored: the terminal has gone, and whoever reads its keys notices.

// The alternate screen; no cursor; what is too long is cut, not broken into two lines.
constexpr std::string_view enter_codes = "\x1B[?1049h\x1B[?25l\x1B[?7l\x1B[2J";
constexpr std::string_view leave_codes = "\x1B[0m\x1B[?7h\x1B[?25h\x1B[?1049l";
// Terminals that know these show everything between them at once.
constexpr std::string_view begin_codes = "\x1B[?2026h";
constexpr std::string_view end_codes = "\x1B[?2026l";
constexpr std::string_view clear_codes = "\x1B[0m\x1B[2J";

/// Also works when the program is in the background, where the kernel would stop it.
void restore_settings(const termios& settings) {
  sigset_t stopping;
  sigset_t before;
  sigemptyset(&stopping);
  sigaddset(&stopping, SIGTTOU);
  pthread_sigmask(SIG_BLOCK, &stopping, &before);
  tcsetattr(STDIN_FILENO, TCSAFLUSH, &settings);
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
}

}  // namespace

bool FullScreen::is_possible() {
  const char* kind = std::getenv("TERM");
  const bool is_able = kind != nullptr && *kind != '\0' && std::string_view(kind) != "dumb";
  return is_able && isatty(STDIN_FILENO) == 1 && isatty(STDOUT_FILENO) == 1;
}

void FullScreen::enter() {
  if (std::exchange(is_entered_, true)) return;
  tcgetattr(STDIN_FILENO, &before_);
  termios settings = before_;
  // Keys come at once and are not shown. Ctrl-C and Ctrl-Z stay signals.
  settings.c_lflag &= ~static_cast<tcflag_t>(ICANON | ECHO | IEXTEN);
  settings.c_iflag &= ~static_cast<tcflag_t>(IXON);
  settings.c_cc[VMIN] = 1;
  settings.c_cc[VTIME] = 0;
  tcsetattr(STDIN_FILENO, TCSAFLUSH, &settings);
  write_to_stdout(enter_codes);
  forget();
}

void FullScreen::leave() {
  if (!std::exchange(is_entered_, false)) return;
  write_to_stdout(leave_codes);
  restore_settings(before_);
}

ScreenSize FullScreen::size() {
  winsize size{};
  const bool is_known =
      ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 0 && size.ws_row > 0;
  return is_known ? ScreenSize{.columns = size.ws_col, .lines = size.ws_row} : ScreenSize{};
}

void FullScreen::show(const std::vector<ScreenLine>& lines, Colours colours) {
  std::string codes(begin_codes);
  if (shown_.size() != lines.size()) {
    codes += clear_codes;
    shown_.assign(lines.size(), "");
  }
  for (std::size_t i = 0; i < lines.size(); ++i) {
    std::string line = lines[i].codes(colours);
    if (line == shown_[i]) continue;
    codes += "\x1B[" + std::to_string(i + 1) + ";1H\x1B[2K" + line;
    shown_[i] = std::move(line);
  }
  write_to_stdout(codes.append(end_codes));
}

}  // namespace rollcall::terminal
