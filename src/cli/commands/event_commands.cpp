// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <limits>

#include "base/text.hpp"
#include "cli/client/agent_client.hpp"
#include "cli/client/event_follower.hpp"
#include "cli/commands.hpp"
#include "system/terminal/checks.hpp"
#include "system/terminal/command_setup.hpp"

namespace rollcall::cli {
namespace {

struct EventsOptions {
  AgentOptions agent;
  FollowPlan plan;
  std::string retry = "1m";
};

terminal::Outcome<terminal::ExitCode> run_events(EventsOptions& options) {
  const auto retry = parse_duration(options.retry);
  if (!retry) {
    return terminal::bad_usage("events", "--retry: '" + options.retry + "' is not a duration",
                               "write it as 500ms, 30s or 10m");
  }
  options.plan.retry = std::chrono::duration_cast<std::chrono::milliseconds>(*retry);
  return print_events(options.agent, options.plan);
}

struct SendOptions {
  AgentOptions agent;
  std::string name;
  std::string payload;
};

terminal::Outcome<terminal::ExitCode> run_send(const SendOptions& options) {
  const auto answer = ask(options.agent, "event", api::send_event,
                          {.path = {options.name}, .body = {options.payload}});
  return present(options.agent, answer, [](const api::Sent&) {});
}

void add_event_command(CLI::App& program, terminal::Invocation& invocation) {
  auto& event =
      terminal::add_command(program, "event", "Send an event to the handlers on all members");
  auto& options = on_run<SendOptions>(
      event, invocation, run_send,
      [&invocation](SendOptions& given) { terminal::take_text_behind(invocation, given.payload); });
  event.add_option("name", options.name, "The event's name")->required()->type_name("NAME");
  event.add_option("payload", options.payload, "The event's payload")->type_name("TEXT");
  add_agent_flags(event, options.agent);
  event.footer("A text that begins with '-' goes after '--': rollcall event deploy -- -v7");
}

}  // namespace

void add_event_commands(CLI::App& program, terminal::Invocation& invocation) {
  add_event_command(program, invocation);
  auto& events =
      terminal::add_command(program, "events", "Follow the events of the cluster, in order");
  auto& options = on_run<EventsOptions>(events, invocation, run_events);
  events
      .add_option("--since", options.plan.since,
                  "Start after the event with this index; 0 shows all that the agent still has")
      ->check(terminal::whole_number(0, std::numeric_limits<std::uint64_t>::max()))
      ->type_name("INDEX");
  events.add_flag("!--no-follow,--follow", options.plan.follow,
                  "Keep following new events (the default), or stop after the past ones");
  events
      .add_option("--retry", options.retry,
                  "How long to keep retrying when the agent stops answering")
      ->type_name("DURATION")
      ->capture_default_str();
  add_agent_flags(events, options.agent);
}

}  // namespace rollcall::cli
