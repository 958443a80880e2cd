// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <cstdint>
#include <format>
#include <iostream>
#include <string>
#include <vector>

#include "base/phrases.hpp"
#include "cli/client/agent_client.hpp"
#include "cli/commands.hpp"
#include "cli/commands/group_options.hpp"
#include "cli/commands/service_watch.hpp"
#include "system/terminal/checks.hpp"
#include "system/terminal/command_setup.hpp"
#include "system/terminal/table.hpp"
#include "system/terminal/text.hpp"

/// services, service: what members offer, and where it is.
namespace rollcall::cli {
namespace {

constexpr std::uint64_t service_port_max = 65'535;

struct ServiceOptions : ClientOptions {
  std::string name;
  std::uint64_t port = 0;
  std::uint16_t weight = 1;
  std::uint16_t warning_weight = 1;
  std::vector<std::string> tags;
  bool wants_passing = false;
  bool wants_all = false;
  bool is_near = false;
  std::string near;
  std::string remove_after;
  std::string health;
  std::string note;
};

terminal::Paint paint_of(Health health) {
  if (health == Health::passing) return terminal::Paint::none;
  return health == Health::warning ? terminal::Paint::yellow : terminal::Paint::red;
}

void print_services(const api::ServiceList& list) {
  terminal::Table table({{"SERVICE"},
                         {"INSTANCES", terminal::Align::right},
                         {"PASSING", terminal::Align::right},
                         {"TAGS"}});
  for (const api::ServiceSummary& one : list.services) {
    table.add({printable(one.service), std::to_string(one.count), std::to_string(one.passing),
               joined(one.tags, " ")});
  }
  std::cout << table.text(terminal::stdout_colours());
}

terminal::Outcome<terminal::ExitCode> run_services(const ServiceOptions& options) {
  return present(options.agent, ask(options.agent, "services", api::list_services), print_services);
}

/// What narrows a look-up.
client::Parameters query_of(const ServiceOptions& options) {
  client::Parameters query = {{"passing", options.wants_passing ? "true" : "false"}};
  if (options.wants_all) query.emplace_back("critical", "true");
  if (options.is_near) query.emplace_back("near", "self");
  if (!options.near.empty()) query.emplace_back("near", options.near);
  for (const std::string& tag : options.tags) query.emplace_back("tag", tag);
  return query;
}

/// Critical ones are no answer, but whoever looks wants to know of them where there are no others.
terminal::Failure nobody(const ServiceOptions& options,
                         const std::vector<api::Instance>& critical) {
  const std::string& name = options.name;
  if (critical.empty()) {
    std::string why = "no member offers '" + printable(name) + "'";
    for (const std::string& tag : options.tags) why += " with the tag '" + printable(tag) + "'";
    if (options.wants_passing) why += " (counting only instances that pass their checks)";
    return {.what = "service lookup", .why = why, .todo = "'rollcall services' lists all services"};
  }
  const api::Instance& first = critical.front();
  std::string why = "all instances of '" + printable(name) +
                    "' are critical: " + endpoint_text(first) + " on " + printable(first.member);
  const std::string note = printable(first.note);
  if (!note.empty()) why.append(" (").append(note).append(")");
  if (critical.size() > 1) why += ", and " + std::to_string(critical.size() - 1) + " more";
  return {.what = "service lookup",
          .why = why,
          .todo = first.drained ? "'rollcall service resume ID' or '--all' there ends the drain"
                                : "repair them, or their checks"};
}

terminal::Outcome<terminal::ExitCode> run_lookup(const ServiceOptions& options) {
  client::Request<> request{.path = {options.name}, .query = query_of(options)};
  if (!options.agent.json && !options.wants_passing && !options.wants_all) {
    request.query.emplace_back("critical", "true");
  }
  const auto answer = ask(options.agent, "service lookup", api::look_up_service, request);
  if (!answer) return std::unexpected(answer.error());
  if (options.agent.json) {
    print_body(answer->body);
    return answer->instances.empty() ? terminal::ExitCode::refused : terminal::ExitCode::done;
  }
  const auto is_hidden = [&options](const api::Instance& one) {
    return !options.wants_all && one.health == Health::critical;
  };
  if (std::ranges::all_of(answer->instances, is_hidden)) {
    return std::unexpected(nobody(options, answer->instances));
  }
  std::vector<terminal::Column> columns{{"ADDRESS"}, {"MEMBER"}, {"HEALTH"}, {"TAGS"}, {"NOTE"}};
  if (options.wants_all) columns.insert(columns.begin(), {.title = "ID"});
  terminal::Table table(std::move(columns));
  for (const api::Instance& one : answer->instances) {
    if (is_hidden(one)) continue;
    const bool is_suspected = one.state == MemberState::suspect;
    std::vector<terminal::Cell> row(
        {endpoint_text(one), printable(one.member) + (is_suspected ? " (suspected)" : ""),
         terminal::Cell(std::string(to_text(one.health)), paint_of(one.health)),
         joined(one.tags, " "), printable(one.note)});
    if (options.wants_all) row.emplace(row.begin(), printable(one.id));
    table.add(std::move(row));
  }
  std::cout << table.text(terminal::stdout_colours());
  return terminal::ExitCode::done;
}

terminal::Outcome<terminal::ExitCode> run_watch(const ServiceOptions& options) {
  return watch_service(options.agent, client::target_of(api::watch_service.pattern,
                                                        {&options.name, 1}, query_of(options)));
}

/// Of several checks, each gets the --check-… flags that its type has.
ServiceOptions with_check(ServiceOptions options, std::size_t index) {
  if (options.checks.size() < 2) return options;
  options.checks = {options.checks[index]};
  if (options.checks.front().starts_with("http")) return options;
  options.check_headers.clear();
  for (const char* const name : {"status", "method", "body"}) options.check_fields.erase(name);
  return options;
}

terminal::Outcome<terminal::ExitCode> run_register(const ServiceOptions& options) {
  const std::string id = options.id.empty() ? options.name : options.id;
  const auto details = details_of(with_check(options, 0), "service register");
  if (!details) return std::unexpected(details.error());
  Service service{.name = options.name,
                  .address = details->address,
                  .port = static_cast<std::uint16_t>(options.port),
                  .tags = options.tags,
                  .meta = details->meta,
                  .check = details->check,
                  .ttl = details->ttl,
                  .remove_after = parse_duration(options.remove_after).value_or(Duration{0}),
                  .weight = options.weight,
                  .warning_weight = options.warning_weight};
  for (std::size_t i = 0; options.checks.size() > 1 && i < options.checks.size(); ++i) {
    const auto one = details_of(with_check(options, i), "service register");
    if (!one) return std::unexpected(one.error());
    service.check = {};
    service.checks.push_back({.name = std::format("check {} ({})", i + 1, to_text(one->check.type)),
                              .check = one->check});
  }
  const auto answer = ask(options.agent, "service register", api::register_service,
                          {.path = {id}, .body = service});
  return present_line(
      options.agent, answer,
      printable("registered " + options.name + (id == options.name ? "" : " as '" + id + "'")));
}

terminal::Outcome<terminal::ExitCode> run_report(const ServiceOptions& options) {
  const api::Report report{.health = api::Codec<Health>::parse(options.health),
                           .note = options.note};
  const auto answer = ask(options.agent, "service report", api::report_service,
                          {.path = {options.id}, .body = report});
  return present_line(options.agent, answer,
                      std::format("'{}' is {}", printable(options.id), options.health));
}

terminal::Outcome<terminal::ExitCode> run_deregister(const ServiceOptions& options) {
  const auto answer =
      ask(options.agent, "service deregister", api::deregister_service, {.path = {options.id}});
  return present_line(options.agent, answer,
                      std::format("deregistered '{}'", printable(options.id)));
}

using RunService = terminal::Outcome<terminal::ExitCode> (*)(const ServiceOptions&);

ServiceOptions& prepare_service(CLI::App& command, terminal::Invocation& invocation,
                                RunService run) {
  auto& options = on_run<ServiceOptions>(command, invocation, run);
  add_agent_flags(command, options.agent);
  return options;
}

void add_wanted(CLI::App& command, ServiceOptions& options) {
  command.add_option("name", options.name, "The service's name")->required()->type_name("NAME");
  command.add_option("--tag", options.tags, "Only instances with this tag; repeatable")
      ->allow_extra_args(false)
      ->type_name("TAG");
  command.add_flag("--passing", options.wants_passing, "Only instances that pass their checks");
  command.add_flag("--all", options.wants_all, "Also critical and drained instances")
      ->excludes("--passing");
}

void add_own_id(CLI::App& command, ServiceOptions& options) {
  command.add_option("id", options.id, "The service's id; by default this is its name")
      ->required()
      ->type_name("ID");
}

void add_offer_flags(CLI::App& offer, ServiceOptions& offered) {
  offer.add_option("name", offered.name, "The service's name")->required()->type_name("NAME");
  offer.add_option("--port", offered.port, "The service's port")
      ->check(terminal::whole_number(1, service_port_max))
      ->type_name("PORT");
  offer
      .add_option("--address", offered.address, "The service's host; default: the member's address")
      ->type_name("HOST");
  offer
      .add_option("--id", offered.id,
                  "Id that distinguishes several services of one name; default: the name")
      ->type_name("ID");
  offer.add_option("--tag", offered.tags, "A tag to find it by; repeatable")
      ->allow_extra_args(false)
      ->type_name("TAG");
  offer.add_option("--weight", offered.weight, "Its share of the traffic; default: 1")
      ->check(terminal::whole_number(1, UINT16_MAX))
      ->type_name("NUMBER");
  offer
      .add_option("--warning-weight", offered.warning_weight,
                  "Its share during a warning; default: 1")
      ->check(terminal::whole_number(0, UINT16_MAX))
      ->type_name("NUMBER");
  terminal::add_duration(offer, "--ttl", offered.ttl,
                         "The service must report within this time, or lookups leave it out");
  add_check_flags(offer, offered, CheckOf::service,
                  "Have the agent check that the service answers; lookups leave it out if it does "
                  "not. Repeatable. Defaults: every 5s, timeout 2s, 3 misses");
  terminal::add_duration(offer, "--remove-after", offered.remove_after,
                         "The service is deregistered when it has been critical for this long");
}

}  // namespace

void add_service_commands(CLI::App& program, terminal::Invocation& invocation) {
  prepare_service(terminal::add_command(program, "services", "List what members offer"), invocation,
                  run_services);

  auto& family = terminal::add_command(program, "service", "Find a service, or offer one");
  family.require_subcommand(1);

  auto& lookup = terminal::add_command(family, "lookup", "Show where a service is");
  auto& wanted = prepare_service(lookup, invocation, run_lookup);
  add_wanted(lookup, wanted);
  auto* const near = lookup.add_flag(
      "--near", wanted.is_near, "List first those with the shortest round trip from this agent");
  lookup.add_option("--near-to", wanted.near, "List first those nearest to this member")
      ->type_name("MEMBER")
      ->excludes(near);

  auto& watch =
      terminal::add_command(family, "watch", "Follow the changes of a service's instances");
  add_wanted(watch, prepare_service(watch, invocation, run_watch));

  auto& offer =
      terminal::add_command(family, "register", "Register a service with the agent, or change it");
  auto& offered = on_run<ServiceOptions>(offer, invocation, run_register);
  add_offer_flags(offer, offered);
  add_agent_flags(offer, offered.agent);
  offer.footer("Example: rollcall service register web --port 8080 --check http:///healthz");

  auto& word =
      terminal::add_command(family, "report", "Report the health of a service that has no check");
  auto& reported = prepare_service(word, invocation, run_report);
  add_own_id(word, reported);
  word.add_option("health", reported.health, "passing, warning or critical")
      ->required()
      ->check(terminal::one_of({"passing", "warning", "critical"}))
      ->type_name("HEALTH");
  word.add_option("--note", reported.note, "The reason, in a few words")->type_name("TEXT");

  add_drain_commands(family, invocation);

  auto& withdrawal =
      terminal::add_command(family, "deregister", "Deregister a service from the agent");
  add_own_id(withdrawal, prepare_service(withdrawal, invocation, run_deregister));
}

}  // namespace rollcall::cli
