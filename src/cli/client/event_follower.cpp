// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/client/event_follower.hpp"

#include <algorithm>
#include <iostream>
#include <optional>
#include <string>
#include <thread>

#include "base/unicode_controls.hpp"
#include "cli/output/event_text.hpp"
#include "client/event_origin.hpp"

namespace rollcall::cli {
namespace {

using namespace std::chrono_literals;

class EventFollower {
 public:
  EventFollower(const AgentOptions& agent, const FollowPlan& plan)
      : agent_(agent),
        plan_(plan),
        last_(plan.since) {}

  terminal::Outcome<terminal::ExitCode> run() {
    const auto client = client_of(agent_, "events");
    if (!client) return std::unexpected(client.error());
    if (auto first = look(); !first) return std::unexpected(first.error());
    while (!has_all()) {
      const std::uint64_t before = last_;
      const auto end = client->follow(
          api::follow_events, {.query = {{"since", std::to_string(last_)}}}, http::watch_timeouts,
          [this](const http::StreamEvent& event) { return on_event(event); });
      if (end && *end == http::StreamEnd::stopped) break;
      if (!end && end.error().code == http::ClientErrorCode::bad_status) {
        return std::unexpected(failure_of(end.error(), agent_, "events"));
      }
      // An agent that ends every stream at once is not asked in a tight circle.
      if (last_ == before) std::this_thread::sleep_for(retry_pause_min);
      if (auto again = look_again(); !again) return std::unexpected(again.error());
    }
    return terminal::ExitCode::done;
  }

 private:
  using Clock = std::chrono::steady_clock;

  [[nodiscard]] bool has_all() const { return !plan_.follow && last_ >= newest_; }

  /// Learns how far the agent is, and whether it is still the same process.
  terminal::Outcome<void> look() {
    const auto asked_at = LeaseClock::now();
    const auto status = ask(agent_, "events", api::get_status, {.timeout = 5s});
    if (!status) return std::unexpected(status.error());
    newest_ = status->event_index;
    if (const auto why = origin_ ? origin_->why_renumbered(*status) : std::nullopt) {
      terminal::remark("events", *why);
      last_ = origin_->is_new_process(*status) ? 0 : newest_;
    } else if (newest_ < last_) {
      terminal::remark("events", "the newest event is " + std::to_string(newest_) + ", not " +
                                     std::to_string(last_) +
                                     ", so all that the agent has are shown");
      last_ = 0;
    }
    origin_.emplace(*status, asked_at);
    return {};
  }

  terminal::Outcome<void> look_again() {
    const Clock::time_point deadline = Clock::now() + plan_.retry;
    std::chrono::milliseconds pause = retry_pause_min;
    terminal::Outcome<void> looked = look();
    if (!looked && plan_.retry > 0ms) {
      terminal::remark("events",
                       "the agent at " + agent_.http + " stopped answering; trying again");
    }
    while (!looked && looked.error().code == terminal::ExitCode::no_agent &&
           Clock::now() < deadline) {
      std::this_thread::sleep_for(pause);
      pause = std::min(pause * 2, retry_pause_max);
      looked = look();
      if (looked) terminal::remark("events", "the agent answers again");
    }
    return looked;
  }

  http::Flow on_event(const http::StreamEvent& event) {
    const std::uint64_t index = api::answer_or_default<api::Event>(event.data).index;
    if (index == 0) {  // not about a member: the agent's last word, or a hole in what it kept
      const auto gap = api::answer_or_default<api::Gap>(event.data);
      terminal::remark("events", gap.message.empty() ? event.data : gap.message);
      if (event.type == "gap") last_ = gap.until;
      return http::Flow::go_on;
    }
    if (index <= last_) return http::Flow::go_on;
    last_ = index;
    std::cout << (agent_.json ? escape_unicode_controls(event.data)
                              : event_line(event.data, colours_))
              << '\n';
    const http::Flow flow = flushed();
    return has_all() ? http::Flow::stop : flow;
  }

  const AgentOptions& agent_;
  FollowPlan plan_;
  terminal::Colours colours_ = terminal::stdout_colours();
  std::uint64_t last_ = 0;
  std::uint64_t newest_ = 0;
  std::optional<client::EventOrigin> origin_;
};

}  // namespace

terminal::Outcome<terminal::ExitCode> print_events(const AgentOptions& agent,
                                                   const FollowPlan& plan) {
  return EventFollower(agent, plan).run();
}

}  // namespace rollcall::cli
