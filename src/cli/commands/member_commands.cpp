// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <chrono>
#include <format>
#include <iostream>

#include "base/phrases.hpp"
#include "cli/client/agent_client.hpp"
#include "cli/commands.hpp"
#include "cli/output/leftovers.hpp"
#include "cli/output/properties.hpp"
#include "cli/output/shown_pairs.hpp"
#include "system/terminal/checks.hpp"
#include "system/terminal/command_setup.hpp"
#include "system/terminal/table.hpp"
#include "system/terminal/text.hpp"

namespace rollcall::cli {
namespace {

struct MembersOptions {
  AgentOptions agent;
  std::string state;
  std::vector<std::string> tags;
  ShownPairs shown_tags;
  bool all = false;
};

std::string since_text(const Member& member) {
  return terminal::age_text(std::chrono::system_clock::now() - member.since);
}

std::string rtt_text(std::optional<Duration> rtt) {
  if (!rtt) return "-";
  return std::format("{:.2f} ms", std::chrono::duration<double, std::milli>(*rtt).count());
}

terminal::Cell state_cell(const Member& member) {
  return {std::string(to_text(member.state)), terminal::paint_of_state(to_text(member.state))};
}

std::string summary_of(const std::vector<api::Ref<Member>>& members) {
  std::string text = counted(members.size(), "member");
  for (const MemberState state :
       {MemberState::alive, MemberState::suspect, MemberState::failed, MemberState::left}) {
    const auto count =
        std::ranges::count_if(members, [state](const auto& one) { return one->state == state; });
    if (count > 0) text += std::format(", {} {}", count, to_text(state));
  }
  return text;
}

void print_members(const api::MemberList& list, const MembersOptions& options) {
  auto rows = list.members;
  std::string note;
  if (!options.all && options.state.empty()) {
    note = hide_leftovers(rows, "short-lived members that are gone",
                          [](const auto& one) { return is_short_lived_and_gone(*one); });
  }
  const terminal::Colours colours = terminal::stdout_colours();
  terminal::Table table({{"NAME"},
                         {"ADDRESS"},
                         {"STATE"},
                         {"FOR", terminal::Align::right},
                         {"INCARNATION", terminal::Align::right},
                         {"RTT", terminal::Align::right},
                         {"TAGS"}});
  for (const auto& member : rows) {
    table.add({terminal::Cell(member->name, member->name == list.self ? terminal::Paint::bold
                                                                      : terminal::Paint::none),
               member->address, state_cell(*member), since_text(*member),
               std::to_string(member->incarnation), rtt_text(member->rtt),
               options.shown_tags.text(member->tags)});
  }
  std::cout << table.text(colours);
  // People like a total; programs that read the table do not.
  if (colours == terminal::Colours::on) {
    std::cout << terminal::painted(summary_of(rows), terminal::Paint::dim, colours) << '\n';
  }
  if (!note.empty()) terminal::remark("members", note);
}

/// "3.5 s"; "-" for none.
std::string seconds_text(Duration time) {
  return time <= Duration::zero()
             ? "-"
             : std::format("{:.1f} s", std::chrono::duration<double>(time).count());
}

/// The suspects, and below them those that have flapped lately.
void print_suspects(const api::Suspects& answer) {
  const bool has_flapped = !answer.damped.empty();
  if (answer.members.empty()) {
    std::cout << "no member is suspected"
              << (has_flapped ? "; these have been flapping lately:\n" : "\n");
  }
  terminal::Table table({{"NAME"},
                         {"ADDRESS"},
                         {"STATE"},
                         {"FOR", terminal::Align::right},
                         {"FLAPS", terminal::Align::right},
                         {"PENALTY", terminal::Align::right},
                         {"HELD DOWN", terminal::Align::right},
                         {"MAY BE SILENT", terminal::Align::right}});
  for (const auto* const list : {&answer.members, &answer.damped}) {
    for (const Steadiness& one : *list) {
      table.add({one.member.name, one.member.address, state_cell(one.member),
                 since_text(one.member), std::to_string(one.flaps),
                 std::format("{:.1f}", one.penalty), seconds_text(one.hold_down),
                 seconds_text(one.time_allowed)});
    }
  }
  if (has_flapped || !answer.members.empty()) std::cout << table.text(terminal::stdout_colours());
}

terminal::Outcome<terminal::ExitCode> run_members(const MembersOptions& options) {
  client::Request<> request;
  if (!options.state.empty()) request.query.emplace_back("state", options.state);
  for (const std::string& tag : options.tags) request.query.emplace_back("tag", tag);
  return present(options.agent, ask(options.agent, "members", api::list_members, request),
                 [&options](const auto& list) { print_members(list, options); });
}

struct RttOptions {
  AgentOptions agent;
  std::string from;
  std::string to;
};

void print_round_trip(const api::RoundTrip& trip) {
  std::cout << std::format("{} between {} and {}, {}\n", rtt_text(trip.rtt_ms), trip.from, trip.to,
                           trip.measured ? "as last measured" : "estimated");
}

terminal::Outcome<terminal::ExitCode> run_rtt(const RttOptions& options) {
  client::Request<> request{.path = {options.from}};
  if (!options.to.empty()) request.query.emplace_back("to", options.to);
  return present(options.agent, ask(options.agent, "rtt", api::get_round_trip, request),
                 print_round_trip);
}

terminal::Outcome<terminal::ExitCode> run_self(const AgentOptions& options) {
  return present_properties(options, ask(options, "self", api::get_self));
}

terminal::Outcome<terminal::ExitCode> run_suspects(const AgentOptions& options) {
  return present(options, ask(options, "suspects", api::list_suspects), print_suspects);
}

}  // namespace

void add_member_commands(CLI::App& program, terminal::Invocation& invocation) {
  auto& members = terminal::add_command(program, "members", "List the members that an agent knows");
  auto& members_options = on_run<MembersOptions>(members, invocation, run_members);
  members.add_option("--state", members_options.state, "Only members in this state")
      ->check(terminal::one_of({"alive", "suspect", "failed", "left"}))
      ->type_name("alive|suspect|failed|left");
  members.add_option("--tag", members_options.tags, "Only members with this tag; repeatable")
      ->check(terminal::check_pair)
      ->allow_extra_args(false)
      ->type_name("K=V");
  members.add_flag("--all", members_options.all,
                   "List short-lived members that are gone, however many there are");
  members_options.shown_tags.add_flags(members, "tags");
  add_agent_flags(members, members_options.agent);

  auto& rtt = terminal::add_command(program, "rtt", "Show the round-trip time between two members");
  auto& rtt_options = on_run<RttOptions>(rtt, invocation, run_rtt);
  rtt.add_option("member", rtt_options.from, "The first member")->required()->type_name("MEMBER");
  rtt.add_option("other", rtt_options.to, "The other one; default: the agent's own member")
      ->type_name("MEMBER");
  add_agent_flags(rtt, rtt_options.agent);

  auto& self = terminal::add_command(program, "self", "Show the agent's own member");
  add_agent_flags(self, on_run<AgentOptions>(self, invocation, run_self));

  add_tags_command(program, invocation);

  auto& suspects = terminal::add_command(program, "suspects", "List the members under suspicion");
  add_agent_flags(suspects, on_run<AgentOptions>(suspects, invocation, run_suspects));
}

}  // namespace rollcall::cli
