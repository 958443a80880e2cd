// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <iostream>
#include <string>

#include "cli/client/agent_client.hpp"
#include "cli/commands.hpp"
#include "system/terminal/command_setup.hpp"
#include "system/terminal/table.hpp"
#include "system/terminal/text.hpp"

/// service drain, service resume, service drains.
namespace rollcall::cli {
namespace {

struct DrainOptions {
  AgentOptions agent;
  std::string id;
  bool is_all = false;
  std::string reason;

  [[nodiscard]] std::string subject() const {
    return is_all ? "this member" : "'" + printable(id) + "'";
  }
};

terminal::Outcome<terminal::ExitCode> unclear_drain(const std::string& what) {
  return terminal::bad_usage(what, "it needs either a service's id or --all",
                             "'rollcall service lookup NAME --all' shows the ids");
}

terminal::Outcome<terminal::ExitCode> run_drain(const DrainOptions& options) {
  const std::string what = "service drain";
  if (options.is_all != options.id.empty()) return unclear_drain(what);
  const api::DrainRequest body{options.reason};
  const auto answer = options.is_all ? ask(options.agent, what, api::drain_member, {.body = body})
                                     : ask(options.agent, what, api::drain_service,
                                           {.path = {options.id}, .body = body});
  return present_line(options.agent, answer, "drained " + options.subject());
}

terminal::Outcome<terminal::ExitCode> run_undrain(const DrainOptions& options) {
  const std::string what = "service resume";
  if (options.is_all != options.id.empty()) return unclear_drain(what);
  const auto answer = options.is_all
                          ? ask(options.agent, what, api::resume_member)
                          : ask(options.agent, what, api::resume_service, {.path = {options.id}});
  const std::string note = answer && !answer->note.empty() ? "; " + printable(answer->note) : "";
  return present_line(options.agent, answer, "resumed " + options.subject() + note);
}

void print_drains(const api::DrainList& list) {
  if (list.drains.empty()) {
    std::cout << "nothing is drained at this member\n";
    return;
  }
  terminal::Table table({{"ID"}, {"REGISTERED"}, {"EXPIRES"}, {"REASON"}});
  for (const DrainInForce& one : list.drains) {
    const std::string registered = one.expires ? "no" : "yes";
    table.add({one.id.empty() ? "(whole member)" : printable(one.id),
               one.id.empty() ? "-" : registered, one.expires ? time_text(*one.expires) : "never",
               printable(one.reason)});
  }
  std::cout << table.text(terminal::stdout_colours());
}

terminal::Outcome<terminal::ExitCode> run_drains(const DrainOptions& options) {
  return present(options.agent, ask(options.agent, "service drains", api::list_drains),
                 print_drains);
}

void add_drain_flags(CLI::App& command, DrainOptions& options, const char* all) {
  command.add_option("id", options.id, "The service's id; by default this is its name")
      ->type_name("ID");
  command.add_flag("--all", options.is_all, all);
  add_agent_flags(command, options.agent);
}

}  // namespace

void add_drain_commands(CLI::App& family, terminal::Invocation& invocation) {
  auto& drain =
      terminal::add_command(family, "drain", "Take a service or this member out of lookups");
  auto& options = on_run<DrainOptions>(drain, invocation, run_drain);
  drain.add_option("--reason", options.reason, "Why, in a few words")->type_name("TEXT");
  add_drain_flags(drain, options, "The whole member, with services that are registered later");

  auto& resume =
      terminal::add_command(family, "resume", "End the drain of a service or of this member");
  add_drain_flags(resume, on_run<DrainOptions>(resume, invocation, run_undrain),
                  "End 'drain --all'; drains of single services stay");

  auto& list =
      terminal::add_command(family, "drains", "List this member's drains, also of absent services");
  add_agent_flags(list, on_run<DrainOptions>(list, invocation, run_drains).agent);
}

}  // namespace rollcall::cli
