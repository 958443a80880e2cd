// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/monitor/screen_monitor.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <csignal>
#include <optional>
#include <utility>

#include <poll.h>
#include <unistd.h>

#include "cli/monitor/agent_watch.hpp"
#include "cli/monitor/drawing.hpp"
#include "cli/signal_queue.hpp"
#include "system/terminal/full_screen.hpp"
#include "system/terminal/keys.hpp"

namespace rollcall::cli::monitor {
namespace {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;
using std::chrono::milliseconds;

/// However much happens, the screen is drawn no more often than this,
constexpr milliseconds draw_interval_min = 50ms;
/// and at least this often, for the ages on it.
constexpr milliseconds draw_interval_max = 1000ms;
/// The bytes of one key come closer together.
constexpr milliseconds key_pause = 50ms;

/// The loop between the user, the terminal and the agent.
class ScreenMonitor {
 public:
  explicit ScreenMonitor(const AgentOptions& agent) : watch_(agent) { picture_.agent = agent.http; }

  terminal::Outcome<terminal::ExitCode> run() {
    while (!choices_.wants_end && !refusal_) {
      if (Clock::now() >= draw_at_) draw_now();
      wait();
      take_signals();
      take_keys();
      take_news();
    }
    screen_.leave();
    if (refusal_) return std::unexpected(*refusal_);
    return terminal::ExitCode::done;
  }

 private:
  void draw_now() {
    const terminal::ScreenSize size = terminal::FullScreen::size();
    if (std::exchange(size_, size) != size) screen_.forget();
    scroll(choices_, rows_of(picture_, choices_), rows_in_sight(picture_, size_));
    screen_.show(draw(picture_, choices_, size_, std::chrono::system_clock::now()), colours_);
    drawn_at_ = Clock::now();
    draw_at_ = drawn_at_ + draw_interval_max;
  }

  void draw_soon() { draw_at_ = std::min(draw_at_, drawn_at_ + draw_interval_min); }

  void wait() {
    const auto left = std::chrono::ceil<milliseconds>(draw_at_ - Clock::now());
    const milliseconds longest = keys_.is_within_key() ? key_pause : draw_interval_max;
    const auto time = std::clamp(left, 0ms, longest);
    for (pollfd& source : sources_) source.revents = 0;
    poll(sources_.data(), sources_.size(), static_cast<int>(time.count()));
  }

  void take_signals() {
    while (const std::optional<int> signal = signals_.next()) {
      if (*signal == SIGTSTP) {
        screen_.leave();
        kill(getpid(), SIGSTOP);
        screen_.enter();  // the user has come back
      } else if (*signal != SIGWINCH) {
        choices_.wants_end = true;
      }
      draw_at_ = Clock::now();
    }
  }

  void take_keys() {
    std::vector<terminal::Key> keys;
    if (sources_[0].revents != 0) {
      std::array<char, 1024> bytes{};
      const ssize_t size = read(STDIN_FILENO, bytes.data(), bytes.size());
      if (size <= 0) choices_.wants_end = true;  // the terminal has gone
      if (size > 0) keys = keys_.read({bytes.data(), static_cast<std::size_t>(size)});
    } else if (keys_.is_within_key()) {
      keys = keys_.finish();
    }
    for (const terminal::Key& key : keys) {
      if (key.kind == terminal::KeyKind::redraw) screen_.forget();
      press(choices_, key, picture_, rows_in_sight(picture_, size_));
      draw_at_ = Clock::now();
    }
    const bool has_details = choices_.page == Page::details;
    watch_.want(has_details ? AgentWatch::Services::wanted : AgentWatch::Services::unwanted);
  }

  void take_news() {
    for (const News& news : watch_.take()) {
      take(picture_, news, std::chrono::system_clock::now());
      const auto* const lost = std::get_if<Lost>(&news);
      if (lost != nullptr && lost->is_refusal) refusal_ = lost->failure;
      draw_soon();
    }
  }

  // First, so that the other threads leave the signals alone; the screen last, so that it is given
  // back before anything else is waited for.
  // A signal that has come must not end the program before it has said its last word.
  SignalQueue signals_{{SIGINT, SIGTERM, SIGHUP, SIGQUIT, SIGTSTP, SIGWINCH},
                       SignalQueue::Unread::dropped};
  AgentWatch watch_;
  Picture picture_;
  Choices choices_;
  terminal::KeyReader keys_;
  terminal::Colours colours_ = terminal::stdout_colours();
  terminal::ScreenSize size_;
  Clock::time_point drawn_at_;
  Clock::time_point draw_at_;
  std::optional<terminal::Failure> refusal_;
  std::array<pollfd, 3> sources_{{{.fd = STDIN_FILENO, .events = POLLIN, .revents = 0},
                                  {.fd = signals_.descriptor(), .events = POLLIN, .revents = 0},
                                  {.fd = watch_.descriptor(), .events = POLLIN, .revents = 0}}};
  terminal::FullScreen screen_;
};

}  // namespace

terminal::Outcome<terminal::ExitCode> run_on_screen(const AgentOptions& agent) {
  return ScreenMonitor(agent).run();
}

}  // namespace rollcall::cli::monitor
