// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/client/view_follower.hpp"

#include <algorithm>
#include <format>
#include <iostream>
#include <thread>

#include "base/phrases.hpp"
#include "system/terminal/text.hpp"

namespace rollcall::cli {

BOOST_DESCRIBE_STRUCT(StreamMark, (), (view, index, message));

namespace {

using Clock = std::chrono::steady_clock;

/// What another try may mend: nobody answers, or nobody can decide now.
bool is_passing(const http::ClientError& error) {
  return error.code != http::ClientErrorCode::bad_status || error.status >= 500;
}

bool is_unknown_group(const http::ClientError& error) {
  return api::answer_or_default<api::Error>(error.body).error.code == "unknown-group";
}

/// The agent answers, and the watch can go on when it has a majority again.
bool awaits_majority(const client::ApiClient::Result<http::StreamEnd>& end) {
  if (end) return false;
  const std::string code = api::answer_or_default<api::Error>(end.error().body).error.code;
  return code == "no-quorum" || code == "timeout";
}

bool ends_as_stale(const http::StreamEvent& event) {
  return event.type == "closed" &&
         api::answer_or_default<api::StreamClosed>(event.data).reason == "no-quorum";
}

/// "…, -a, +b": of a group too large to be told whole each time.
std::string difference_text(const api::ViewChange& change) {
  std::string text = "…";
  for (const auto& member : change.left) text += ", -" + member.id;
  for (const auto& member : change.joined) text += ", +" + member.id;
  return text;
}

/// "view 12  joined  leader a  members a, b", of the JSON of a view or of a group.
std::string view_line(const std::string& data) {
  const auto change = api::answer_or_default<api::ViewChange>(data);
  const View& view = *change.view;
  std::vector<std::string> names = view.members;
  // The members of a whole group are objects, which were not read as names.
  if (!names.empty() && names.front().empty()) {
    const auto group = api::answer_or_default<api::Group>(data);
    std::ranges::transform(group.members, names.begin(), &api::GroupMember::id);
  }
  std::string members = joined(names);
  if (names.empty()) members = view.leader.empty() ? "-" : difference_text(change);
  return printable(std::format("view {}  {}  leader {}  members {}", view.number, view.cause,
                               view.leader.empty() ? "-" : view.leader, members));
}

std::string next_target(const ViewPlan& plan) {
  if (!plan.since) return plan.target;
  return std::format("{}{}since={}", plan.target, plan.target.contains('?') ? '&' : '?',
                     *plan.since);
}

/// Hands on a view, and has the plan go on after it.
http::Flow take_view(const http::StreamEvent& event, ViewPlan& plan, const OnView& on_view) {
  const auto mark = api::answer_or_default<StreamMark>(event.data);
  const std::optional<std::uint64_t> number = mark.*plan.number;
  if (!number || (event.type != plan.event && event.type != "reset")) {
    terminal::remark(plan.what, mark.message.empty() ? event.data : mark.message);
    return http::Flow::go_on;
  }
  if (event.type == "reset" && plan.since) {
    const std::string last = std::to_string(*plan.since);
    terminal::remark(plan.what,
                     (*plan.since > *number ? "there is no view " + last + " yet"
                                            : "the views after " + last + " are no longer kept") +
                         "; continuing with the current one");
  }
  plan.since = number;
  return on_view(event.data);
}

}  // namespace

terminal::Outcome<terminal::ExitCode> read_views(const AgentOptions& agent, ViewPlan plan,
                                                 const OnView& on_view) {
  const auto client = client_of(agent, plan.what);
  if (!client) return std::unexpected(client.error());
  std::chrono::milliseconds pause = retry_pause_min;
  Clock::time_point well_at = Clock::now();
  for (bool is_first = true;; is_first = false) {
    bool has_opened = false;
    bool is_stale = false;
    const auto on_event = [&](const http::StreamEvent& event) {
      is_stale = ends_as_stale(event);
      return take_view(event, plan, on_view);
    };
    const auto end =
        client->follow({.target = next_target(plan)}, http::watch_timeouts,
                       {.opened = [&has_opened] { has_opened = true; }, .event = on_event});
    if (end == http::StreamEnd::stopped) return terminal::ExitCode::done;
    if (!end && plan.awaits_group && is_unknown_group(end.error())) {
      if (is_first) terminal::remark(plan.what, "nobody has joined this group yet; waiting");
      well_at = Clock::now();
      std::this_thread::sleep_for(retry_pause_min);
      continue;
    }
    if (has_opened) pause = retry_pause_min;
    if (has_opened || awaits_majority(end)) well_at = Clock::now();
    const bool is_hopeless = (is_first && !has_opened) || Clock::now() - well_at >= plan.retry;
    if (!end && (is_hopeless || !is_passing(end.error()))) {
      return std::unexpected(failure_of(end.error(), agent, plan.what));
    }
    if (has_opened && !is_stale) {
      terminal::remark(plan.what,
                       "the agent at " + agent.http + " stopped answering; trying again");
    }
    // An agent that ends every stream at once is not asked in a tight circle.
    std::this_thread::sleep_for(pause);
    pause = std::min(pause * 2, retry_pause_max);
  }
}

terminal::Outcome<terminal::ExitCode> follow_views(const AgentOptions& agent,
                                                   const std::string& what,
                                                   const std::string& target,
                                                   std::optional<std::uint64_t> since) {
  const auto print = [&agent](const std::string& data) {
    std::cout << (agent.json ? data : view_line(data)) << '\n';
    return flushed();
  };
  return read_views(agent, {.what = what, .target = target, .since = since, .awaits_group = true},
                    print);
}

}  // namespace rollcall::cli
