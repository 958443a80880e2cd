// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <iostream>
#include <map>
#include <string>
#include <vector>

#include "base/phrases.hpp"
#include "cli/client/agent_client.hpp"
#include "cli/commands.hpp"
#include "system/terminal/command_setup.hpp"
#include "system/terminal/table.hpp"
#include "system/terminal/text.hpp"

namespace rollcall::cli {
namespace {

struct VotersOptions {
  AgentOptions agent;
  unsigned wanted = 0;  // 0: only show
};

void print_voters(const api::Agreement& agreement, const api::MemberList& list) {
  if (agreement.engine == "etcd") {
    std::cout << "an etcd cluster keeps the log, so etcd's members vote\n";
    if (agreement.state && !agreement.state->trouble.empty()) {
      std::cout << printable(agreement.state->trouble) << '\n';
    }
    return;
  }
  const AgreementStatus log = agreement.state.value_or(AgreementStatus());
  const auto& voters = log.voters;
  const auto& in_memory = log.voters_in_memory;
  terminal::Table table({{"MEMBER"}, {"STATE"}, {"ROLE"}, {"STORAGE"}});
  const auto state_of = [&list](const std::string& name) {
    const auto member =
        std::ranges::find_if(list.members, [&name](const auto& one) { return one->name == name; });
    if (member == list.members.end()) return terminal::Cell("unknown", terminal::Paint::yellow);
    const MemberState state = (*member)->state;
    return terminal::Cell(std::string(to_text(state)), state == MemberState::alive
                                                           ? terminal::Paint::green
                                                           : terminal::Paint::yellow);
  };
  for (const std::string& name : voters) {
    if (std::ranges::count(log.voters_without_data, name) > 0) {
      table.add({printable(name), state_of(name), "cannot vote",
                 terminal::Cell("lost", terminal::Paint::red)});
      continue;
    }
    const bool on_disk = std::ranges::find(in_memory, name) == in_memory.end();
    table.add({printable(name), state_of(name), name == log.leader ? "leader" : "voter",
               on_disk ? "on disk" : "in memory"});
  }
  for (const std::string& name : log.learners) {
    table.add({printable(name), state_of(name), "learner", ""});
  }
  std::cout << table.text(terminal::stdout_colours());
  if (2 * in_memory.size() > voters.size()) {
    std::cout << "the Raft log is lost when "
              << (voters.size() == 1 ? "this voter stops" : "most voters stop at the same time")
              << ": start members with a --data-dir\n";
  }
  const auto wanted = log.voters_wanted;
  if (wanted > voters.size()) {
    std::cout << wanted
              << " voters are wanted; more members become voters as soon as they are available\n";
  }
  for (const std::string& why : {log.trouble, log.unready, log.voters_lack}) {
    if (why.empty()) continue;
    std::cout << printable(why) << '\n';
    break;
  }
}

terminal::Outcome<terminal::ExitCode> run_voters(const VotersOptions& options) {
  if (options.wanted > 0) {
    const auto answer = ask(options.agent, "voters", api::set_voters, {.body = {options.wanted}});
    return present_line(options.agent, answer,
                        "the cluster now aims for " + counted(options.wanted, "voter"));
  }
  const auto status = ask(options.agent, "voters", api::get_status);
  if (!status) return std::unexpected(status.error());
  if (options.agent.json) {
    auto fields = api::answer_or_default<std::map<std::string, api::RawJson>>(status->body);
    print_body(fields["agreement"].text);
    return terminal::ExitCode::done;
  }
  const auto members = ask(options.agent, "voters", api::list_members);
  if (!members) return std::unexpected(members.error());
  print_voters(status->agreement, *members);
  return terminal::ExitCode::done;
}

std::string check_voters(const std::string& text) {
  return text == "1" || text == "3" || text == "5" ? ""
                                                   : "found '" + text + "'; allowed: 1, 3 or 5";
}

}  // namespace

void add_voters_command(CLI::App& program, terminal::Invocation& invocation) {
  auto& voters = terminal::add_command(
      program, "voters", "Show which members vote on the Raft log, or set how many do");
  auto& options = on_run<VotersOptions>(voters, invocation, run_voters);
  voters.add_option("count", options.wanted, "The new number of voters")
      ->check(check_voters)
      ->type_name("1|3|5");
  add_agent_flags(voters, options.agent);
}

}  // namespace rollcall::cli
