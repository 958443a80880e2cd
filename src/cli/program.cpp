// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/program.hpp"

#include <algorithm>
#include <iostream>

#include "cli/client/local_agent.hpp"
#include "cli/cmd_flag.hpp"
#include "cli/commands.hpp"
#include "cli/help.hpp"
#include "cli/lab_program.hpp"
#include "daemon/agent/config/config_sources.hpp"
#include "daemon/agent/lifecycle/agent_command.hpp"
#include "system/terminal/program.hpp"
#include "system/terminal/tree_commands.hpp"

namespace rollcall::cli {
namespace {

void add_all_commands(CLI::App& program, terminal::Invocation& invocation) {
  agent::add_flags(terminal::add_command(program, "agent", "Run one member"));
  add_init_command(program, invocation);
  add_cluster_commands(program, invocation);
  add_member_commands(program, invocation);
  add_status_commands(program, invocation);
  add_health_command(program, invocation);
  add_event_commands(program, invocation);
  add_monitor_command(program, invocation);
  add_query_command(program, invocation);
  add_log_commands(program, invocation);
  add_view_commands(program, invocation);
  add_group_commands(program, invocation);
  add_join_commands(program, invocation);
  add_bootstrap_command(program, invocation);
  add_voters_command(program, invocation);
  add_rescue_commands(program, invocation);
  add_switch_command(program, invocation);
  add_config_commands(program, invocation);
  add_key_commands(program, invocation);
  add_keys_command(program, invocation);
  add_identity_command(program, invocation);
  add_service_commands(program, invocation);
  add_report_command(program, invocation);
  add_doctor_command(program, invocation);
  terminal::add_command(program, "simulate",
                        "Run a cluster in virtual time, with faults and checkers");
  terminal::add_command(program, "plan",
                        "Predict detection times, load and mistakes of a planned cluster");
  terminal::add_tree_commands(program, invocation);
}

/// The agent's flags are keys of its configuration too.
terminal::Outcome<int> run_agent(terminal::Line line) {
  return agent::run_agent(static_cast<int>(line.size()), line.data());
}

}  // namespace

int run_rollcall(int argc, const char* const* argv) {
  const terminal::Program program{
      .overview = overview,
      .add_commands = add_all_commands,
      .own_readers = {
          {"agent", run_agent}, {"simulate", run_in_lab_program}, {"plan", run_in_lab_program}}};
  const auto words = without_cmd_flag({argv + std::min(argc, 1), argv + argc}, has_default_agent);
  const bool has_node_id = agent::process_environment()("NODE_ID").has_value();
  const auto checked =
      words ? refuse_foreign_line(*words, has_node_id) : std::unexpected(words.error());
  if (!checked) {
    std::cerr << to_text(checked.error());
    return static_cast<int>(checked.error().code);
  }
  std::vector<const char*> line{"rollcall"};
  for (const std::string& word : *words) line.push_back(word.c_str());
  return terminal::run_program(program, static_cast<int>(line.size()), line.data());
}

}  // namespace rollcall::cli
