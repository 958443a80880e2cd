// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <utility>

#include "base/leading.hpp"
#include "base/text.hpp"
#include "cli/commands/group_options.hpp"
#include "cli/lead/group_lead.hpp"
#include "cli/lead/group_lead_memory.hpp"
#include "client/agent_link.hpp"
#include "system/terminal/checks.hpp"
#include "system/terminal/command_setup.hpp"

namespace rollcall::cli {
namespace {

using namespace std::chrono_literals;

constexpr const char* lead_ttl_default = "10s";
/// Of a lease: what a command gets to end by itself, and the most that it can be given.
constexpr int grace_share = 4;
constexpr int grace_share_max = 2;
/// Less tells no two machines apart from two runs.
constexpr std::chrono::nanoseconds once_for_min = 1s;
constexpr std::uint32_t lead_limit_max = 4096;

struct LeadOptions {
  ClientOptions client;
  std::string grace;
  std::string wait;
  std::string once_for;
  std::uint32_t limit = 1;
  bool ends_with_member = false;
  std::vector<std::string> command;
};

terminal::Outcome<LeadPlan> lead_plan(const LeadOptions& options) {
  ClientOptions client = options.client;
  if (client.id.empty()) client.id = client::default_candidate_id();
  const std::string key = std::string(auto_meta_key) + "=";
  const auto is_given = [&key](const std::string& pair) { return pair.starts_with(key); };
  if (std::ranges::none_of(client.meta, is_given)) {
    client.meta.push_back(key + std::string(auto_meta_off));
  }
  auto place = place_of(client, "group lead");
  if (!place) return std::unexpected(place.error());
  if (options.command.empty()) {
    return terminal::bad_usage(
        "group lead", "no command was given",
        "put it after '--', as in 'rollcall group lead db $HOSTNAME -- ./serve'");
  }
  if (options.client.group == "auto") {
    return terminal::bad_usage("group lead", "the group to lead must be named",
                               "give its name instead of 'auto'");
  }
  if (place->spec.ttl < LeaseTerms::ttl_min) {
    return terminal::bad_usage("group lead", "--ttl: found '" + options.client.ttl +
                                                 "'; allowed: at least " +
                                                 duration_text(LeaseTerms::ttl_min));
  }
  place->spec.ends_with_member = options.ends_with_member;
  place->spec.limit = options.limit;
  LeadPlan plan{
      .agent = options.client.agent, .place = std::move(*place), .command = options.command};
  plan.grace = plan.place.spec.ttl / grace_share;
  if (!options.grace.empty()) plan.grace = parse_duration(options.grace).value_or(plan.grace);
  if (plan.grace > plan.place.spec.ttl / grace_share_max) {
    return terminal::bad_usage(
        "group lead", "--grace: found '" + options.grace + "'; allowed: at most half of --ttl, " +
                          duration_text(plan.place.spec.ttl / grace_share_max));
  }
  if (!options.wait.empty()) plan.wait = parse_duration(options.wait);
  if (options.once_for.empty()) return plan;
  if (options.limit > 1) {
    return terminal::bad_usage("group lead",
                               "--once-for runs a command once, but --limit runs several at once",
                               "leave out one of them");
  }
  plan.once_for = parse_duration(options.once_for);
  if (plan.once_for < once_for_min) {
    return terminal::bad_usage("group lead", "--once-for: found '" + options.once_for +
                                                 "'; allowed: at least " +
                                                 duration_text(once_for_min));
  }
  if (const std::string memory = RunMemory::group_of(plan.place.group);
      !is_valid_group_name(memory)) {
    return terminal::bad_usage(
        "group lead", "--once-for needs a group '" + memory + "', whose name is too long",
        "give the group a name of at most " +
            std::to_string(group_name_bytes_max - last_run_suffix.size()) + " bytes");
  }
  return plan;
}

terminal::Outcome<terminal::ExitCode> run_lead(const LeadOptions& options) {
  const auto plan = lead_plan(options);
  if (!plan) return std::unexpected(plan.error());
  return lead(*plan);
}

}  // namespace

void add_group_lead_command(CLI::App& family, terminal::Invocation& invocation) {
  auto& command =
      terminal::add_command(family, "lead", "Run a command while this client leads a group");
  auto& options = on_run<LeadOptions>(
      command, invocation, run_lead,
      [&invocation](LeadOptions& given) { given.command = invocation.take_rest(); });
  add_client_flags(command, options.client);
  command.get_option("id")->required(false)->description(
      "The client's id in it; default: a unique one that begins with the host's name");
  command
      .add_option("--limit", options.limit,
                  "How many clients run their commands at once; all must give the same")
      ->check(terminal::whole_number(1, lead_limit_max))
      ->type_name("NUMBER")
      ->capture_default_str();
  options.client.ttl = lead_ttl_default;
  command.get_option("--ttl")->default_str(lead_ttl_default);
  terminal::add_duration(
      command, "--grace", options.grace,
      "Time between SIGTERM and SIGKILL when the command must stop; default: a quarter "
      "of --ttl");
  terminal::add_duration(command, "--wait", options.wait,
                         "How long to wait for leadership; default: forever");
  terminal::add_duration(command, "--once-for", options.once_for,
                         "Skip the command if it succeeded on any machine within this time");
  command.add_flag("--ends-with-member", options.ends_with_member,
                   "End the lease when the agent is declared failed. The command may still run "
                   "then, so its storage must check the fencing token");
  command.footer(
      "Put the command after '--'. It runs with ROLLCALL_GROUP, ROLLCALL_ID and ROLLCALL_VIEW "
      "set.\n"
      "ROLLCALL_VIEW is a fencing token: it is higher than that of every leader that has left.\n"
      "Exit code: that of the command, or 75 if leadership was lost and the command was stopped.\n"
      "  rollcall group lead db $HOSTNAME -- ./serve-as-primary\n"
      "  rollcall group lead restarts --limit 2 -- ./restart\n"
      "  rollcall group lead backup $HOSTNAME --once-for 12h -- ./backup");
}

}  // namespace rollcall::cli
