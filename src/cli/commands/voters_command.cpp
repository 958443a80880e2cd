// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <iostream>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include <CLI/App.hpp>
#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>
#include <nlohmann/json.hpp>

#include "cli/client/agent_client.hpp"
#include "cli/commands.hpp"
#include "terminal/table.hpp"
#include "terminal/text.hpp"

namespace rollcall::cli {
namespace {

struct VotersOptions {
  AgentOptions agent;
  unsigned wanted = 0;  // 0: only show
};

std::vector<std::string> names_in(const Json& agreement, const char* key) {
  std::vector<std::string> names;
  for (const Json& name : agreement.value(key, Json::array())) {
    if (name.is_string()) names.push_back(name.get<std::string>());
  }
  return names;
}

/// By name, as the agent asked sees them.
std::map<std::string, std::string> states_in(const Json& list) {
  std::map<std::string, std::string> states;
  for (const Json& member : list.value("members", Json::array())) {
    states.emplace(field_text(member, "name"), field_text(member, "state"));
  }
  return states;
}

void print_voters(const Json& agreement, const std::map<std::string, std::string>& states) {
  const std::string leader = field_text(agreement, "leader");
  const auto voters = names_in(agreement, "voters");
  if (field_text(agreement, "engine") == "etcd") {
    std::cout << "an etcd cluster keeps the log, so etcd's members vote\n";
    return;
  }
  const auto in_memory = names_in(agreement, "voters_in_memory");
  Table table({{"MEMBER"}, {"STATE"}, {"PART"}, {"KEEPS THE LOG"}});
  const auto state_of = [&states](const std::string& name) {
    const auto state = states.find(name);
    if (state == states.end()) return Cell("unknown", Paint::yellow);
    return Cell(state->second, state->second == "alive" ? Paint::green : Paint::yellow);
  };
  for (const std::string& name : voters) {
    const bool on_disk = std::ranges::find(in_memory, name) == in_memory.end();
    table.add({printable(name), state_of(name), name == leader ? "leads the log" : "votes",
               on_disk ? "on its disk" : "in memory"});
  }
  for (const std::string& name : names_in(agreement, "learners")) {
    table.add({printable(name), state_of(name), "learner", ""});
  }
  std::cout << table.text(stdout_colours());
  if (2 * in_memory.size() > voters.size()) {
    std::cout << "the replicated log is lost when "
              << (voters.size() == 1 ? "this voter stops" : "most voters stop at the same time")
              << ": start members with a --data-dir\n";
  }
  const auto wanted = agreement.value("voters_wanted", std::size_t{0});
  if (wanted > voters.size()) {
    std::cout << wanted
              << " voters are wanted; more members become voters as soon as they are available\n";
  }
  for (const char* const what : {"trouble", "unready", "voters_lack"}) {
    const std::string why = field_text(agreement, what);
    if (why.empty()) continue;
    std::cout << printable(why) << '\n';
    break;
  }
}

Outcome<ExitCode> run_voters(const VotersOptions& options) {
  if (options.wanted > 0) {
    const Json body{{"voters", options.wanted}};
    const auto answer =
        ask(options.agent,
            {.what = "voters", .method = "PUT", .target = "/v1/voters", .body = body.dump()});
    if (!answer) return std::unexpected(answer.error());
    if (options.agent.json) {
      print_json(*answer);
    } else {
      std::cout << "the cluster now aims for " << options.wanted
                << (options.wanted == 1 ? " voter" : " voters") << "\n";
    }
    return ExitCode::done;
  }
  const auto status = ask(options.agent, {.what = "voters", .target = "/v1/status"});
  if (!status) return std::unexpected(status.error());
  const Json agreement = status->value("agreement", Json::object());
  if (options.agent.json) {
    print_json(agreement);
    return ExitCode::done;
  }
  const auto members = ask(options.agent, {.what = "voters", .target = "/v1/members"});
  if (!members) return std::unexpected(members.error());
  print_voters(agreement, states_in(*members));
  return ExitCode::done;
}

std::string check_voters(const std::string& text) {
  return text == "1" || text == "3" || text == "5" ? ""
                                                   : "found '" + text + "'; allowed: 1, 3 or 5";
}

}  // namespace

void add_voters_command(CLI::App& program, Invocation& invocation) {
  auto& voters = add_command(program, "voters",
                             "Show which members vote on the replicated log, or set how many do");
  auto options = std::make_shared<VotersOptions>();
  voters.add_option("count", options->wanted, "The new number of voters")
      ->check(check_voters)
      ->type_name("1|3|5");
  add_agent_flags(voters, options->agent);
  voters.callback(
      [&invocation, options] { invocation.action = [options] { return run_voters(*options); }; });
}

}  // namespace rollcall::cli
