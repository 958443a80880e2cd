// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/monitor/line_monitor.hpp"

#include <iostream>

#include <poll.h>

#include "cli/monitor/agent_watch.hpp"
#include "cli/monitor/summary.hpp"
#include "system/terminal/text.hpp"

namespace rollcall::cli::monitor {
namespace {

void print_line(const std::string& text) {
  // Each at once: whoever waits for it may be a program.
  std::cout << printable(text) << '\n' << std::flush;
}

void print_summary(const Picture& picture, WallTime now) {
  print_line(summary_of(picture));
  for (const Sentence& alert : alerts_of(picture)) print_line(alert.text);
  for (const char* state : {"failed", "suspect"}) {
    for (const auto& [name, member] : picture.members) {
      if (member.state != state) continue;
      std::string line = name;
      line.append(" ").append(state);
      if (member.since) line += " for " + terminal::age_text(now - *member.since);
      print_line(line.append(", ").append(member.address));
    }
  }
}

void print_event(const api::Event& event) {
  print_line(terminal::clock_text(event.time) + "  " + sentence_of(event).text);
}

/// Prints what is new since the summary.
class LineMonitor {
 public:
  explicit LineMonitor(std::string agent) { picture_.agent = std::move(agent); }

  void on_news(const News& news) {
    const auto now = std::chrono::system_clock::now();
    const bool was_lost = picture_.why_lost.has_value();
    const bool had_begun = picture_.has_begun;
    take(picture_, news, now);
    if (!had_begun) {
      if (picture_.has_begun) print_summary(picture_, now);
      return;
    }
    if (const auto* const event = std::get_if<api::Event>(&news)) print_event(*event);
    if (const auto* const past = std::get_if<api::EventList>(&news)) {
      for (const api::Event& event : past->events) print_event(event);
    }
    if (std::holds_alternative<Restarted>(news)) print_line("the agent was restarted");
    const bool is_lost = picture_.why_lost.has_value();
    if (is_lost && !was_lost) print_line(alerts_of(picture_).front().text);
    if (was_lost && !is_lost) print_line("the agent answers again; " + summary_of(picture_));
  }
  [[nodiscard]] bool has_begun() const { return picture_.has_begun; }

 private:
  Picture picture_;
};

}  // namespace

terminal::Outcome<terminal::ExitCode> run_in_lines(const AgentOptions& agent, Until until) {
  AgentWatch watch(agent);
  LineMonitor monitor(agent.http);
  while (std::cout.good()) {
    pollfd source{.fd = watch.descriptor(), .events = POLLIN, .revents = 0};
    poll(&source, 1, /*timeout=*/-1);
    for (const News& news : watch.take()) {
      const auto* const lost = std::get_if<Lost>(&news);
      if (lost != nullptr && (lost->is_refusal || !monitor.has_begun())) {
        return std::unexpected(lost->failure);
      }
      monitor.on_news(news);
      if (monitor.has_begun() && until == Until::summary) return terminal::ExitCode::done;
    }
  }
  return terminal::ExitCode::done;
}

}  // namespace rollcall::cli::monitor
