// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <csignal>
#include <format>
#include <iostream>
#include <utility>

#include "base/leading.hpp"
#include "cli/commands/group_options.hpp"
#include "cli/output/group_name.hpp"
#include "cli/signal_queue.hpp"
#include "client/lease_requests.hpp"
#include "system/terminal/command_setup.hpp"
#include "system/terminal/text.hpp"

namespace rollcall::cli {
namespace {

constexpr const char* ttl_default = "10s";

void print_joined(const client::Answer<api::GroupChange>& joined, const AgentOptions& agent) {
  if (agent.json) return print_body(joined.body);
  std::cout << printable(
                   std::format("{} is in {}{} (view {})", joined.id, shown_group(joined.group),
                               joined.leads.value_or(false) ? " and leads it" : "", joined.view))
            << '\n';
}

/// Whether the client has a lease now. It joins again if it was removed, with a new incarnation.
bool renew_or_rejoin(const AgentOptions& agent, const GroupPlace& place, std::uint64_t& incarnation,
                     std::string& last_error) {
  const auto renewed = ask(agent, place.what, api::renew_lease,
                           client::renewal_request({place.group, place.id},
                                                   LeaseTerms{place.spec.ttl}.request_timeout()));
  if (renewed || renewed.error().agent_code != "unknown-member") return renewed.has_value();
  if (last_error.empty()) terminal::remark(place.what, "it was removed; joining again");
  const auto joined = take_place(agent, place);
  if (joined) incarnation = joined->incarnation;
  const std::string error = joined ? "" : to_text(joined.error());
  if (std::exchange(last_error, error) != error) std::cerr << error;
  return joined.has_value();
}

/// Stays until a signal ends it. This is no election: it shares an id that is in use.
terminal::Outcome<terminal::ExitCode> keep(const AgentOptions& agent, const GroupPlace& place,
                                           std::uint64_t incarnation, const SignalQueue& signals) {
  const LeaseTerms terms{place.spec.ttl};
  bool is_held = true;
  std::string last_error;
  while (!signals.wait(is_held ? terms.heartbeat_interval() : terms.retry_interval())) {
    is_held = renew_or_rejoin(agent, place, incarnation, last_error);
  }
  auto left = give_up_place(agent, place, incarnation, ReleaseCause::left);
  // A recovery, or a join whose answer was lost, has given it another incarnation.
  if (!left && left.error().agent_code == "unknown-member" && incarnation != 0) {
    left = give_up_place(agent, place, 0, ReleaseCause::left);
  }
  if (!left && left.error().agent_code != "unknown-member") return std::unexpected(left.error());
  return terminal::ExitCode::done;
}

struct GroupJoinOptions : ClientOptions {
  bool keeps = false;
};

terminal::Outcome<terminal::ExitCode> run_group_join(GroupJoinOptions& options) {
  if (options.keeps && options.ttl.empty()) options.ttl = ttl_default;
  auto place = place_of(options, "group join");
  if (!place) return std::unexpected(place.error());
  if (!options.keeps) {
    const auto answer = take_place(options.agent, *place);
    if (!answer) return std::unexpected(answer.error());
    print_joined(*answer, options.agent);
    return terminal::ExitCode::done;
  }
  const SignalQueue signals({SIGTERM, SIGINT, SIGHUP});
  const auto answer = take_place(options.agent, *place);
  if (!answer) return std::unexpected(answer.error());
  print_joined(*answer, options.agent);
  std::cout << std::flush;
  if (!answer->group.empty()) place->group = answer->group;
  return keep(options.agent, *place, answer->incarnation, signals);
}

}  // namespace

void add_group_join_command(CLI::App& family, terminal::Invocation& invocation) {
  auto& join =
      terminal::add_command(family, "join", "Add a client to a group, or update its details");
  auto& options = on_run<GroupJoinOptions>(join, invocation, run_group_join);
  add_client_flags(join, options);
  join.add_flag("--keep", options.keeps,
                "Keep running and send heartbeats; leave when a signal arrives (--ttl is then 10s "
                "by default)");
  join.footer("The group 'auto' stands for the group with the fewest members.");
}

}  // namespace rollcall::cli
