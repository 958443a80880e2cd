// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/group_options.hpp"

#include <algorithm>
#include <concepts>

#include <nlohmann/json.hpp>

#include "base/text.hpp"
#include "system/terminal/checks.hpp"
#include "system/terminal/command_setup.hpp"

namespace rollcall::cli {
namespace {

std::string check_check(const std::string& text) {
  const auto check = api::from_json<GroupCheck>(text, api::Source::request);
  return check ? "" : check.error().message;
}

/// As the agent will read it.
std::expected<GroupCheck, FieldProblem> check_of(const ClientOptions& options) {
  auto word = api::from_json<GroupCheck>(options.checks.front(), api::Source::request);
  if (!word) return word;
  terminal::Json json = terminal::Json::parse(api::to_json(*word));
  for (const auto& [name, value] : options.check_fields) {
    if (!value.empty()) json[name] = value;
  }
  for (const std::string& pair : options.check_headers) {
    json["headers"][pair.substr(0, pair.find('='))] = pair.substr(pair.find('=') + 1);
  }
  return api::from_json<GroupCheck>(json, api::Source::configuration);
}

bool has_flag(CheckOf checked, std::string_view name) {
  if (name == "type" || name == "target") return false;  // --check gives both
  const auto& of_clients = api::Codec<api::MemberCheck>::fields();
  return checked == CheckOf::service || std::ranges::count(of_clients, name, &api::Field::name) > 0;
}

template <class Value>
void add_check_flag(CLI::App& command, ClientOptions& options, const api::Field& field) {
  const std::string name(field.name);
  if (name == "headers") {
    command
        .add_option("--check-header", options.check_headers,
                    "A header that a check by HTTP sends; repeatable")
        ->check(terminal::check_pair)
        ->allow_extra_args(false)
        ->type_name("NAME=VALUE");
    return;
  }
  auto* const flag =
      command.add_option("--check-" + name, options.check_fields[name], std::string(field.help));
  if constexpr (std::same_as<Value, Duration>) {
    flag->check(terminal::check_duration)->type_name("DURATION");
  } else if constexpr (std::unsigned_integral<Value>) {
    flag->check(terminal::whole_number(field.min, field.max))->type_name("NUMBER");
  }
}

}  // namespace

void add_group_word(CLI::App& command, std::string& group) {
  CLI::Option* const word = command.add_option("group", group, "The group's name")
                                ->required()
                                ->check(terminal::check_group_name)
                                ->type_name("GROUP");
  add_group_flag(command, *word);
}

void add_group_flag(CLI::App& command, CLI::Option& word) {
  command
      .add_option_function<std::string>(
          "--group", [&word](const std::string& name) { word.add_result(name); },
          "Write --group=NAME in the place of a name that begins with '-'")
      ->trigger_on_parse()
      ->type_name("NAME");
}

void add_id_word(CLI::App& command, std::string& id) {
  command.add_option("id", id, "The client's id in it")
      ->required()
      ->check(terminal::check_name)
      ->type_name("ID");
}

void add_check_flags(CLI::App& command, ClientOptions& options, CheckOf checked, const char* help) {
  command.add_option("--meta", options.meta, "A detail that others see with the id; repeatable")
      ->check(terminal::check_pair)
      ->allow_extra_args(false)
      ->type_name("K=V");
  command.add_option("--check", options.checks, help)
      ->allow_extra_args(false)
      ->check(check_check)
      ->type_name("tcp://…|https://…|grpc://…");
  api::for_each_field<GroupCheck>([&]<class Descriptor>(Descriptor) {
    constexpr api::Field field = api::field_of<GroupCheck, Descriptor>();
    if (!has_flag(checked, field.name)) return;
    add_check_flag<api::Fields<GroupCheck>::Value<Descriptor>>(command, options, field);
  });
}

void add_client_flags(CLI::App& command, ClientOptions& options) {
  add_group_word(command, options.group);
  add_id_word(command, options.id);
  command.add_option("--address", options.address, "Where others reach the client")
      ->type_name("ADDRESS");
  terminal::add_duration(command, "--ttl", options.ttl,
                         "The client is removed when it sends no heartbeat for this long");
  add_check_flags(
      command, options, CheckOf::client,
      "Have a member of the cluster check that the client answers; it is removed if it does not");
  add_agent_flags(command, options.agent);
}

terminal::Outcome<GroupMemberSpec> details_of(const ClientOptions& options,
                                              const std::string& what) {
  const bool has_details = std::ranges::any_of(options.check_fields,
                                               [](const auto& one) { return !one.second.empty(); });
  if (options.checks.empty() && (has_details || !options.check_headers.empty())) {
    return terminal::bad_usage(what, "--check-… is given without --check",
                               "say what to check with --check tcp://HOST:PORT");
  }
  GroupMemberSpec spec{.address = options.address,
                       .ttl = parse_duration(options.ttl).value_or(Duration{0})};
  for (const std::string& pair : options.meta) {
    const std::size_t equals = pair.find('=');
    const std::string key = pair.substr(0, equals);
    if (!spec.meta.emplace(key, pair.substr(equals + 1)).second) {
      return terminal::bad_usage(what, "--meta: '" + key + "' is given twice",
                                 "give each key once");
    }
  }
  if (options.checks.empty()) return spec;
  const auto check = check_of(options);
  if (!check) {
    return terminal::bad_usage(what,
                               "--check-" + check.error().field + ": " + check.error().message);
  }
  spec.check = *check;
  return spec;
}

terminal::Outcome<GroupPlace> place_of(const ClientOptions& options, const std::string& what) {
  if (options.checks.size() > 1) {
    return terminal::bad_usage(what, "--check is given more than once",
                               "a client of a group has one check");
  }
  const auto body = details_of(options, what);
  if (!body) return std::unexpected(body.error());
  return GroupPlace{.what = what, .group = options.group, .id = options.id, .spec = *body};
}

}  // namespace rollcall::cli
