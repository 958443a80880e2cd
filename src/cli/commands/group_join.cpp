// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <csignal>
#include <iostream>

#include <fmt/format.h>

#include "cli/commands/group_options.hpp"
#include "cli/signal_queue.hpp"
#include "terminal/command_setup.hpp"
#include "terminal/text.hpp"

namespace rollcall::cli {
namespace {

using namespace std::chrono_literals;

constexpr const char* ttl_default = "10s";
constexpr auto retry_pause = 500ms;

void print_joined(const client::Answer<api::GroupChange>& joined, const AgentOptions& agent) {
  if (agent.json) return print_body(joined.body);
  std::cout << printable(fmt::format("{} is in {}{} (view {})", joined.id, joined.group,
                                     joined.leads.value_or(false) ? " and leads it" : "",
                                     joined.view))
            << '\n';
}

/// Stays until a signal ends it; joins again when it was lost.
Outcome<ExitCode> keep(GroupLease& lease, const std::string& what, const SignalQueue& signals) {
  while (!signals.wait(retry_pause)) {
    if (!lease.is_lost()) continue;
    remark(what, "it was removed; joining again");
    if (const auto joined = lease.join(); !joined) {
      std::cerr << to_text(joined.error());
    }
  }
  const auto left = lease.leave();
  if (!left && left.error().agent_code != "unknown-member") return std::unexpected(left.error());
  return ExitCode::done;
}

struct GroupJoinOptions : ClientOptions {
  bool keeps = false;
};

Outcome<ExitCode> run_group_join(GroupJoinOptions& options) {
  if (options.keeps && options.ttl.empty()) options.ttl = ttl_default;
  const auto place = place_of(options, "group join");
  if (!place) return std::unexpected(place.error());
  if (!options.keeps) {
    const auto answer = take_place(options.agent, *place);
    if (!answer) return std::unexpected(answer.error());
    print_joined(*answer, options.agent);
    return ExitCode::done;
  }
  const SignalQueue signals({SIGTERM, SIGINT, SIGHUP});
  GroupLease lease(options.agent, *place, [] {});
  const auto answer = lease.join();
  if (!answer) return std::unexpected(answer.error());
  print_joined(*answer, options.agent);
  std::cout << std::flush;
  return keep(lease, place->what, signals);
}

}  // namespace

void add_group_join_command(CLI::App& family, Invocation& invocation) {
  auto& join = add_command(family, "join", "Add a client to a group, or update its details");
  auto& options = on_run<GroupJoinOptions>(join, invocation, run_group_join);
  add_client_flags(join, options);
  join.add_flag("--keep", options.keeps,
                "Keep running and send heartbeats; leave when a signal arrives (--ttl is then 10s "
                "by default)");
  join.footer("The group 'auto' stands for the group with the fewest members.");
}

}  // namespace rollcall::cli
