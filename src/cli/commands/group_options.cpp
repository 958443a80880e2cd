// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/group_options.hpp"

#include <CLI/App.hpp>
#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>
#include <nlohmann/json.hpp>

#include "agent/api/group_request.hpp"
#include "base/text.hpp"
#include "terminal/checks.hpp"

namespace rollcall::cli {
namespace {

constexpr std::uint64_t misses_max = 100;

std::string check_pair(const std::string& text) {
  const std::size_t equals = text.find('=');
  const bool is_pair = equals != std::string::npos && equals > 0;
  return is_pair ? "" : "'" + text + "' is not KEY=VALUE";
}

/// As the agent will read it.
std::expected<GroupCheck, http::Problem> parse_check(const std::string& text) {
  GroupCheck check;
  const auto read = agent::read_check({{"check", text}}, check, agent::CommandChecks::refused);
  if (!read) return std::unexpected(read.error());
  return check;
}

std::string check_check(const std::string& text) {
  const auto check = parse_check(text);
  return check ? "" : check.error().message;
}

Json check_json(const ClientOptions& options) {
  const GroupCheck asked = parse_check(options.check).value_or(GroupCheck());
  Json check = {{"type", to_text(asked.type)}};
  if (!asked.target.empty()) check["target"] = asked.target;
  if (!options.check_interval.empty()) check["interval"] = options.check_interval;
  if (!options.check_timeout.empty()) check["timeout"] = options.check_timeout;
  if (options.check_misses > 0) check["misses"] = options.check_misses;
  if (options.check_successes > 0) check["successes"] = options.check_successes;
  if (options.check_status > 0) check["status"] = options.check_status;
  return check;
}

}  // namespace

void add_group_word(CLI::App& command, std::string& group) {
  command.add_option("group", group, "The group's name")
      ->required()
      ->check(check_name)
      ->type_name("GROUP");
}

void add_id_word(CLI::App& command, std::string& id) {
  command.add_option("id", id, "The client's id in it")
      ->required()
      ->check(check_name)
      ->type_name("ID");
}

void add_check_flags(CLI::App& command, ClientOptions& options, const char* help) {
  command.add_option("--meta", options.meta, "A detail that others see with the id; repeatable")
      ->check(check_pair)
      ->allow_extra_args(false)
      ->type_name("K=V");
  command.add_option("--check", options.check, help)
      ->check(check_check)
      ->type_name("tcp://…|https://…|grpc://…");
  command.add_option("--check-interval", options.check_interval, "The time between two checks")
      ->check(check_duration)
      ->type_name("DURATION");
  command
      .add_option("--check-timeout", options.check_timeout, "How long a check waits for an answer")
      ->check(check_duration)
      ->type_name("DURATION");
  command.add_option("--check-misses", options.check_misses, "How many checks in a row must fail")
      ->check(whole_number(1, misses_max))
      ->type_name("NUMBER");
}

void add_client_flags(CLI::App& command, ClientOptions& options) {
  add_group_word(command, options.group);
  add_id_word(command, options.id);
  command.add_option("--address", options.address, "Where others reach the client")
      ->type_name("ADDRESS");
  command
      .add_option("--ttl", options.ttl,
                  "The client is removed when it sends no heartbeat for this long")
      ->check(check_duration)
      ->type_name("DURATION");
  add_check_flags(
      command, options,
      "Have a member of the cluster check that the client answers; it is removed if it does not");
  add_agent_flags(command, options.agent);
}

Outcome<Json> details_of(const ClientOptions& options, const std::string& what) {
  const bool has_details = !options.check_interval.empty() || !options.check_timeout.empty() ||
                           options.check_misses > 0 || options.check_successes > 0 ||
                           options.check_status > 0;
  if (options.check.empty() && has_details) {
    return std::unexpected(Failure{.code = ExitCode::usage,
                                   .what = what,
                                   .why = "--check-… is given without --check",
                                   .todo = "say what to check with --check tcp://HOST:PORT"});
  }
  Json body = Json::object();
  if (!options.address.empty()) body["address"] = options.address;
  if (!options.ttl.empty()) body["ttl"] = options.ttl;
  for (const std::string& pair : options.meta) {
    const std::size_t equals = pair.find('=');
    const std::string key = pair.substr(0, equals);
    if (body["meta"].contains(key)) {
      return std::unexpected(Failure{.code = ExitCode::usage,
                                     .what = what,
                                     .why = "--meta: '" + key + "' is given twice",
                                     .todo = "give each key once"});
    }
    body["meta"][key] = pair.substr(equals + 1);
  }
  if (!options.check.empty()) body["check"] = check_json(options);
  return body;
}

Outcome<GroupPlace> place_of(const ClientOptions& options, const std::string& what) {
  const auto body = details_of(options, what);
  if (!body) return std::unexpected(body.error());
  return GroupPlace{.what = what,
                    .group = options.group,
                    .id = options.id,
                    .body = body->dump(-1, ' ', false, Json::error_handler_t::replace),
                    .ttl = parse_duration(options.ttl).value_or(Duration{0})};
}

}  // namespace rollcall::cli
