// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <cstdint>
#include <iostream>
#include <memory>
#include <string>
#include <vector>

#include <CLI/App.hpp>
#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>
#include <nlohmann/json.hpp>

#include "cli/client/agent_client.hpp"
#include "cli/commands.hpp"
#include "cli/commands/group_options.hpp"
#include "cli/commands/service_watch.hpp"
#include "http/client.hpp"
#include "terminal/checks.hpp"
#include "terminal/table.hpp"
#include "terminal/text.hpp"

/// services, service: what members offer, and where it is.
namespace rollcall::cli {
namespace {

constexpr std::uint64_t service_port_max = 65'535;

struct ServiceOptions : ClientOptions {
  std::string name;
  std::uint64_t port = 0;
  std::vector<std::string> tags;
  bool wants_passing = false;
  bool is_near = false;
  std::string near;
  std::string remove_after;
  std::string health;
  std::string note;
};

std::string words_in(const Json& object, const std::string& key) {
  std::string text;
  for (const Json& word : object.value(key, Json::array())) {
    if (word.is_string()) text += (text.empty() ? "" : " ") + printable(word.get<std::string>());
  }
  return text;
}

Paint paint_of(const std::string& health) {
  if (health == "passing") return Paint::none;
  return health == "warning" ? Paint::yellow : Paint::red;
}

Outcome<ExitCode> run_services(const ServiceOptions& options) {
  const auto answer = ask(options.agent, {.what = "services", .target = "/v1/services"});
  if (!answer) return std::unexpected(answer.error());
  if (options.agent.json) {
    print_json(*answer);
    return ExitCode::done;
  }
  Table table({{"SERVICE"}, {"INSTANCES", Align::right}, {"PASSING", Align::right}, {"TAGS"}});
  for (const Json& service : answer->value("services", Json::array())) {
    table.add({printable(field_text(service, "service")), field_text(service, "count"),
               field_text(service, "passing"), words_in(service, "tags")});
  }
  std::cout << table.text(stdout_colours());
  return ExitCode::done;
}

/// What narrows a look-up, behind the name.
std::string query_of(const ServiceOptions& options) {
  std::string query = options.wants_passing ? "?passing=true" : "?passing=false";
  if (options.is_near) query += "&near=self";
  if (!options.near.empty()) query += "&near=" + http::percent_encoded(options.near);
  for (const std::string& tag : options.tags) query += "&tag=" + http::percent_encoded(tag);
  return query;
}

/// Critical ones are no answer, but whoever looks wants to know of them where there are no others.
Failure nobody(const ServiceOptions& options, const Json& critical) {
  const std::string& name = options.name;
  if (critical.empty()) {
    std::string why = "no member offers '" + printable(name) + "'";
    for (const std::string& tag : options.tags) why += " with the tag '" + printable(tag) + "'";
    if (options.wants_passing) why += " (counting only instances that pass their checks)";
    return {.what = "service lookup", .why = why, .todo = "'rollcall services' lists all services"};
  }
  const Json& first = critical.front();
  std::string why = "all instances of '" + printable(name) +
                    "' are critical: " + endpoint_text(first) + " on " +
                    printable(field_text(first, "member"));
  const std::string note = printable(field_text(first, "note"));
  if (!note.empty()) why.append(" (").append(note).append(")");
  if (critical.size() > 1) why += ", and " + std::to_string(critical.size() - 1) + " more";
  return {.what = "service lookup", .why = why, .todo = "repair them, or their checks"};
}

Outcome<ExitCode> run_lookup(const ServiceOptions& options) {
  const std::string target =
      "/v1/services/" + http::percent_encoded(options.name) + query_of(options);
  const std::string all = options.agent.json || options.wants_passing ? "" : "&critical=true";
  const auto answer = ask(options.agent, {.what = "service lookup", .target = target + all});
  if (!answer) return std::unexpected(answer.error());
  if (options.agent.json) {
    print_json(*answer);
    const bool is_empty = answer->value("instances", Json::array()).empty();
    return is_empty ? ExitCode::refused : ExitCode::done;
  }
  Json critical = Json::array();
  Table table({{"ADDRESS"}, {"MEMBER"}, {"HEALTH"}, {"TAGS"}, {"NOTE"}});
  bool is_found = false;
  for (const Json& instance : answer->value("instances", Json::array())) {
    const std::string health = field_text(instance, "health");
    if (health == "critical") {
      critical.push_back(instance);
      continue;
    }
    is_found = true;
    const bool is_suspected = field_text(instance, "state") == "suspect";
    const std::string member = printable(field_text(instance, "member"));
    table.add({endpoint_text(instance), member + (is_suspected ? " (suspected)" : ""),
               Cell(printable(health), paint_of(health)), words_in(instance, "tags"),
               printable(field_text(instance, "note"))});
  }
  if (!is_found) return std::unexpected(nobody(options, critical));
  std::cout << table.text(stdout_colours());
  return ExitCode::done;
}

Outcome<ExitCode> run_watch(const ServiceOptions& options) {
  return watch_service(options.agent, "/v1/services/" + http::percent_encoded(options.name) +
                                          "/watch" + query_of(options));
}

Outcome<ExitCode> run_register(const ServiceOptions& options) {
  const std::string id = options.id.empty() ? options.name : options.id;
  auto body = details_of(options, "service register");
  if (!body) return std::unexpected(body.error());
  (*body)["name"] = options.name;
  (*body)["port"] = options.port;
  (*body)["tags"] = options.tags;
  if (!options.remove_after.empty()) (*body)["remove_after"] = options.remove_after;
  const auto answer =
      ask(options.agent, {.what = "service register",
                          .method = "PUT",
                          .target = "/v1/self/services/" + http::percent_encoded(id),
                          .body = body->dump(-1, ' ', false, Json::error_handler_t::replace)});
  if (!answer) return std::unexpected(answer.error());
  if (options.agent.json) {
    print_json(*answer);
  } else {
    std::cout << "offers " << printable(options.name) << " as '" << printable(id) << "'\n";
  }
  return ExitCode::done;
}

Outcome<ExitCode> run_report(const ServiceOptions& options) {
  const Json body = {{"health", options.health}, {"note", options.note}};
  const auto answer =
      ask(options.agent,
          {.what = "service report",
           .method = "PUT",
           .target = "/v1/self/services/" + http::percent_encoded(options.id) + "/health",
           .body = body.dump(-1, ' ', false, Json::error_handler_t::replace)});
  if (!answer) return std::unexpected(answer.error());
  if (options.agent.json) {
    print_json(*answer);
  } else {
    std::cout << "'" << printable(options.id) << "' is " << options.health << '\n';
  }
  return ExitCode::done;
}

Outcome<ExitCode> run_deregister(const ServiceOptions& options) {
  const auto answer =
      ask(options.agent, {.what = "service deregister",
                          .method = "DELETE",
                          .target = "/v1/self/services/" + http::percent_encoded(options.id)});
  if (!answer) return std::unexpected(answer.error());
  if (options.agent.json) {
    print_json(*answer);
  } else {
    std::cout << "no longer offers '" << printable(options.id) << "'\n";
  }
  return ExitCode::done;
}

using RunService = Outcome<ExitCode> (*)(const ServiceOptions&);

std::shared_ptr<ServiceOptions> prepare_service(CLI::App& command, Invocation& invocation,
                                                RunService run) {
  auto options = std::make_shared<ServiceOptions>();
  command.callback([&invocation, options, run] {
    invocation.action = [options, run] { return run(*options); };
  });
  add_agent_flags(command, options->agent);
  return options;
}

void add_wanted(CLI::App& command, ServiceOptions& options) {
  command.add_option("name", options.name, "The service's name")->required()->type_name("NAME");
  command.add_option("--tag", options.tags, "Only instances with this tag; repeatable")
      ->allow_extra_args(false)
      ->type_name("TAG");
  command.add_flag("--passing", options.wants_passing, "Only instances that pass their checks");
}

void add_own_id(CLI::App& command, ServiceOptions& options) {
  command.add_option("id", options.id, "The service's id; by default this is its name")
      ->required()
      ->type_name("ID");
}

void add_offer_flags(CLI::App& offer, ServiceOptions& offered) {
  offer.add_option("name", offered.name, "The service's name")->required()->type_name("NAME");
  offer.add_option("--port", offered.port, "The service's port")
      ->check(whole_number(1, service_port_max))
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
  offer
      .add_option("--ttl", offered.ttl,
                  "The service must register again within this time, or lookups leave it out")
      ->check(check_duration)
      ->type_name("DURATION");
  add_check_flags(
      offer, offered,
      "Have the agent check that the service answers; lookups leave it out if it does not");
  constexpr std::uint64_t successes_max = 100;
  constexpr std::uint64_t status_min = 200;
  constexpr std::uint64_t status_max = 599;
  offer
      .add_option("--check-successes", offered.check_successes,
                  "How many checks in a row must succeed before it is passing again; default: 1")
      ->check(whole_number(1, successes_max))
      ->type_name("NUMBER");
  offer
      .add_option("--check-status", offered.check_status,
                  "The status that a check by HTTP expects; default: any from 200 to 399")
      ->check(whole_number(status_min, status_max))
      ->type_name("STATUS");
  offer
      .add_option("--remove-after", offered.remove_after,
                  "The service is deregistered when it has been critical for this long")
      ->check(check_duration)
      ->type_name("DURATION");
}

}  // namespace

void add_service_commands(CLI::App& program, Invocation& invocation) {
  prepare_service(add_command(program, "services", "List what members offer"), invocation,
                  run_services);

  auto& family = add_command(program, "service", "Find a service, or offer one");
  family.require_subcommand(1);

  auto& lookup = add_command(family, "lookup", "Show where a service is");
  const auto wanted = prepare_service(lookup, invocation, run_lookup);
  add_wanted(lookup, *wanted);
  auto* const near = lookup.add_flag(
      "--near", wanted->is_near, "List first those with the shortest round trip from this agent");
  lookup.add_option("--near-to", wanted->near, "List first those nearest to this member")
      ->type_name("MEMBER")
      ->excludes(near);

  auto& watch = add_command(family, "watch", "Follow the changes of a service's instances");
  add_wanted(watch, *prepare_service(watch, invocation, run_watch));

  auto& offer = add_command(family, "register", "Register a service with the agent, or change it");
  const auto offered = prepare_service(offer, invocation, run_register);
  add_offer_flags(offer, *offered);

  auto& word = add_command(family, "report", "Report the health of a service that has no check");
  const auto reported = prepare_service(word, invocation, run_report);
  add_own_id(word, *reported);
  word.add_option("health", reported->health, "passing, warning or critical")
      ->required()
      ->check(one_of({"passing", "warning", "critical"}))
      ->type_name("HEALTH");
  word.add_option("--note", reported->note, "The reason, in a few words")->type_name("TEXT");

  auto& withdrawal = add_command(family, "deregister", "Deregister a service from the agent");
  add_own_id(withdrawal, *prepare_service(withdrawal, invocation, run_deregister));
}

}  // namespace rollcall::cli
