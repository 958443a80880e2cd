// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <iostream>

#include "base/peer_address.hpp"
#include "base/text.hpp"
#include "cli/client/agent_client.hpp"
#include "cli/commands.hpp"
#include "system/terminal/command_setup.hpp"
#include "system/terminal/table.hpp"
#include "system/terminal/text.hpp"

namespace rollcall::cli {
namespace {

using namespace std::chrono_literals;

/// Joining tries every seed with time-outs of its own; leaving waits for acknowledgements.
constexpr auto join_timeout = 60s;
constexpr auto leave_timeout = 30s;
constexpr std::uint16_t member_port = 7420;

struct JoinOptions {
  AgentOptions agent;
  std::vector<std::string> seeds;
  bool cancel = false;
};

void print_attempts(const api::Joined& answer) {
  if (answer.attempts.empty()) {
    std::cout << "joined\n";
    return;
  }
  terminal::Table table({{"SEED"}, {"OUTCOME"}});
  for (const JoinAttempt& attempt : answer.attempts) {
    table.add(
        {attempt.seed, terminal::Cell(attempt.outcome, attempt.joined ? terminal::Paint::green
                                                                      : terminal::Paint::yellow)});
  }
  std::cout << table.text(terminal::stdout_colours());
}

terminal::Outcome<terminal::ExitCode> cancel_join(const AgentOptions& options) {
  return present_line(
      options, ask(options, "join", api::cancel_join, {.timeout = leave_timeout}),
      "the agent has stopped looking for other members; 'rollcall join ADDRESS' starts again");
}

terminal::Outcome<terminal::ExitCode> run_join(const JoinOptions& options) {
  if (options.cancel) return cancel_join(options.agent);
  if (options.seeds.empty()) {
    return terminal::bad_usage("join", "no address is given",
                               "give the HOST:PORT of a member, or --cancel");
  }
  const auto answer = ask(options.agent, "join", api::join_cluster,
                          {.body = {options.seeds}, .timeout = join_timeout});
  return present(options.agent, answer, print_attempts);
}

void print_left(const api::Left& answer) {
  std::cout << "the agent has left the cluster but keeps running; 'rollcall join HOST:PORT' "
               "brings it back\n";
  if (!answer.keeps_vote.value_or(false)) return;
  std::cout
      << "it is still a voter, because no other member has replaced it yet. Until one does, the "
         "cluster tolerates one failure less; 'rollcall voters' reduces the number of voters\n";
}

terminal::Outcome<terminal::ExitCode> run_leave(const AgentOptions& options) {
  const auto answer = ask(options, "leave", api::leave_cluster, {.timeout = leave_timeout});
  if (answer && answer->still_needed) {
    if (options.json) print_body(answer->body);
    return terminal::refused(
        "leave",
        "the agent has left, but it is still a voter, and the voters that stay are no majority",
        "keep its data directory, and bring it back with 'rollcall join HOST:PORT'; add a member "
        "or run 'rollcall voters 1' before it leaves again");
  }
  return present(options, answer, print_left);
}

/// The agent knows nothing of commands; its user wants to know which one helps.
terminal::Failure explained(terminal::Failure failure, const std::string& name) {
  if (failure.agent_code == "unknown-member") {
    failure.why = "no member named '" + name + "' is known";
    failure.todo = "'rollcall members' lists them";
  } else if (failure.agent_code == "not-allowed") {
    failure.why = name + " cannot be forced out: only a failed or suspected member can be";
    failure.todo = "to remove a live one, run 'rollcall leave' on its machine";
  }
  return failure;
}

struct ForceOptions : AgentOptions {
  std::string name;
};

terminal::Outcome<terminal::ExitCode> run_force_leave(const ForceOptions& options) {
  const std::string& name = options.name;
  if (!is_valid_name(name)) {
    return terminal::bad_usage("force-leave", "'" + name + "' is not a valid member name",
                               "a name is " + std::string(name_rule));
  }
  const auto answer =
      ask(options, "force-leave", api::force_leave, {.path = {name}, .timeout = leave_timeout});
  if (!answer) return std::unexpected(explained(answer.error(), name));
  return present_line(options, answer, name + " is now marked as left on all members");
}

std::string check_seed(const std::string& seed) {
  return parse_peer_address(seed, member_port) ? ""
                                               : "'" + seed + "' is not the HOST:PORT of a member";
}

}  // namespace

void add_join_commands(CLI::App& program, terminal::Invocation& invocation) {
  auto& join = terminal::add_command(program, "join", "Join a cluster through any of its members");
  auto& join_options = on_run<JoinOptions>(join, invocation, run_join);
  auto* const addresses = join.add_option("addresses", join_options.seeds,
                                          "Members to join; one that answers is enough");
  addresses->check(check_seed)->type_name("HOST:PORT");
  auto* const cancel =
      join.add_flag("--cancel", join_options.cancel, "Stop all attempts to join instead");
  addresses->excludes(cancel);
  add_agent_flags(join, join_options.agent);

  auto& leave =
      terminal::add_command(program, "leave", "Leave the cluster, but keep the agent running");
  add_agent_flags(leave, on_run<AgentOptions>(leave, invocation, run_leave));

  auto& force = terminal::add_command(program, "force-leave", "Mark a failed member as left");
  auto& force_options = on_run<ForceOptions>(force, invocation, run_force_leave);
  force.add_option("name", force_options.name, "The failed member")->required()->type_name("NAME");
  add_agent_flags(force, force_options);
}

}  // namespace rollcall::cli
