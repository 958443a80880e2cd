// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <iostream>
#include <limits>
#include <optional>
#include <span>

#include "base/phrases.hpp"
#include "cli/client/agent_client.hpp"
#include "cli/client/view_follower.hpp"
#include "cli/commands.hpp"
#include "cli/output/properties.hpp"
#include "system/terminal/checks.hpp"
#include "system/terminal/command_setup.hpp"
#include "system/terminal/table.hpp"

namespace rollcall::cli {
namespace {

struct ViewsOptions {
  AgentOptions agent;
  std::optional<std::uint64_t> since;
  bool follow = false;
};

void print_views(const api::Views& answer, const ViewsOptions& options) {
  constexpr std::size_t usual_rows = 20;
  const std::size_t count = answer.views.size();
  const std::size_t rows = options.since ? count : std::min(count, usual_rows);
  terminal::Table table({{"VIEW", terminal::Align::right},
                         {"CAUSE"},
                         {"LEADER"},
                         {"TERM", terminal::Align::right},
                         {"INDEX", terminal::Align::right},
                         {"MEMBERS"}});
  for (const auto& view : std::span(answer.views).last(rows)) {
    table.add({std::to_string(view->number), view->cause, view->leader, std::to_string(view->term),
               std::to_string(view->index), joined(view->members)});
  }
  std::cout << table.text(terminal::stdout_colours());
  if (rows < count) {
    terminal::remark("views", "only the latest views are shown; --since 0 lists them all");
  }
  tell_staleness(answer.freshness, "views");
}

terminal::Outcome<terminal::ExitCode> run_views(const ViewsOptions& options) {
  if (options.follow) {
    const auto target = client::target_of(api::list_views.pattern, {}, {{"follow", "true"}});
    return follow_views(options.agent, "views", target, options.since);
  }
  client::Request<> request;
  if (options.since) request.query.emplace_back("since", std::to_string(*options.since));
  return present(options.agent, ask(options.agent, "views", api::list_views, request),
                 [&options](const api::Views& list) { print_views(list, options); });
}

struct LeaderOptions : AgentOptions {
  std::string successor;
};

terminal::Outcome<terminal::ExitCode> run_leader(const LeaderOptions& options) {
  if (!options.successor.empty()) {
    const auto answer = ask(options, "leader", api::set_leader, {.body = {options.successor}});
    return present_line(options, answer, options.successor + " leads the cluster");
  }
  return present_properties(options, ask(options, "leader", api::get_leader));
}

}  // namespace

void add_view_commands(CLI::App& program, terminal::Invocation& invocation) {
  auto& views =
      terminal::add_command(program, "views", "Show the agreed views of the cluster's members");
  auto& options = on_run<ViewsOptions>(views, invocation, run_views);
  views.add_option("--since", options.since, "All those after this view, instead of the latest 20")
      ->check(terminal::whole_number(0, std::numeric_limits<std::uint64_t>::max()))
      ->type_name("VIEW");
  views.add_flag("--follow", options.follow,
                 "Keep following new views, starting from --since or from the current one");
  add_agent_flags(views, options.agent);

  auto& leader = terminal::add_command(
      program, "leader", "Show which member leads the cluster, or hand leadership over");
  auto& leader_options = on_run<LeaderOptions>(leader, invocation, run_leader);
  leader.add_option("--transfer-to", leader_options.successor, "Make this member the leader")
      ->check(terminal::check_name)
      ->type_name("NAME");
  add_agent_flags(leader, leader_options);
}

}  // namespace rollcall::cli
