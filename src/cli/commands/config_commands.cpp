// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <iostream>

#include <nlohmann/json.hpp>

#include "base/documents/documents.hpp"
#include "base/text.hpp"
#include "base/unicode_controls.hpp"
#include "cli/client/agent_client.hpp"
#include "cli/commands.hpp"
#include "cli/commands/settings_change.hpp"
#include "cli/output/config_failure.hpp"
#include "cli/output/properties.hpp"
#include "daemon/agent/config/config.hpp"
#include "daemon/agent/config/founding.hpp"
#include "daemon/agent/config/hcl.hpp"
#include "daemon/agent/config/keyless.hpp"
#include "daemon/agent/config/own_address.hpp"
#include "daemon/agent/config/service_files.hpp"
#include "system/terminal/checks.hpp"
#include "system/terminal/command_setup.hpp"

namespace rollcall::cli {
namespace {

using KeyValues = api::Entries<api::RawJson>;

/// The agent's own names lead; aliases and underscores are understood as in a file.
const KeyValues::value_type* find_setting(const KeyValues& values, const std::string& name) {
  const schema::Key* const key = schema::find_key(name);
  const std::string canonical = key == nullptr ? name : std::string(key->name);
  const auto found = std::ranges::find(values, canonical, &KeyValues::value_type::first);
  return found == values.end() ? nullptr : &*found;
}

// --- get -----------------------------------------------------------------------------------------

struct GetOptions {
  AgentOptions agent;
  std::string key;
};

terminal::Outcome<terminal::ExitCode> run_get(const GetOptions& options) {
  const auto answer = ask(options.agent, "config get", api::get_config);
  if (!answer || options.key.empty()) return present_properties(options.agent, answer);
  const auto values = api::answer_or_default<KeyValues>(answer->body);
  const auto* const found = find_setting(values, options.key);
  if (found == nullptr) {
    return terminal::refused("config get", "the agent has no key '" + options.key + "'",
                             "'rollcall config get' lists all");
  }
  const std::string& json = found->second.text;
  if (options.agent.json) {
    print_body(json);
  } else {
    std::cout << (json.starts_with('"') ? api::answer_or_default<std::string>(json) : json) << '\n';
  }
  return terminal::ExitCode::done;
}

void add_get(CLI::App& family, terminal::Invocation& invocation) {
  auto& get = terminal::add_command(family, "get",
                                    "Show the settings that an agent uses, all of them or one");
  auto& options = on_run<GetOptions>(get, invocation, run_get);
  get.add_option("key", options.key, "Show only this key")->type_name("KEY");
  add_agent_flags(get, options.agent);
}

// --- set -----------------------------------------------------------------------------------------

struct SetOptions {
  ChangeOptions terms;
  std::vector<std::string> assignments;
};

std::string check_assignment(const std::string& text) {
  const std::string problem = terminal::check_pair(text);
  return problem.empty() ? "" : problem + ", such as drop-rate=0.05";
}

/// What came of the keys that were set.
void print_set(const api::ChangedSettings& answer, const api::Entries<std::string>& body) {
  KeyValues shown;
  for (const auto& [name, value] : body) {
    if (const auto* const found = find_setting(answer.settings, name)) shown.push_back(*found);
  }
  print_properties(api::to_json(shown));
  std::cout << version_text(answer.stamp) << '\n';
}

terminal::Outcome<terminal::ExitCode> run_set(const SetOptions& options) {
  api::Entries<std::string> body;
  for (const std::string& assignment : options.assignments) {
    const std::size_t equals = assignment.find('=');
    const std::string key = assignment.substr(0, equals);
    if (std::ranges::any_of(body, [&key](const auto& one) { return one.first == key; })) {
      return terminal::bad_usage("config set", "'" + key + "' is given twice",
                                 "give each key once");
    }
    body.emplace_back(key, assignment.substr(equals + 1));
  }
  const AgentOptions& agent = options.terms.agent;
  const auto answer =
      ask(agent, "config set", api::change_config, change_request(options.terms, body));
  return present(agent, answer, [&body](const auto& changed) { print_set(changed, body); });
}

void add_set(CLI::App& family, terminal::Invocation& invocation) {
  auto& set = terminal::add_command(family, "set", "Change settings of the running cluster");
  auto& options = on_run<SetOptions>(set, invocation, run_set);
  set.add_option("assignments", options.assignments,
                 "Settings of the cluster with their new values")
      ->required()
      ->check(check_assignment)
      ->type_name("KEY=VALUE");
  add_change_flags(set, options.terms);
}

// --- check and dump ------------------------------------------------------------------------------

/// What an agent with these settings will refuse, although it starts.
std::vector<std::string> limits_of(const schema::Settings& settings) {
  std::vector<std::string> notices;
  const AgreementOptions& agreement = settings.agreement;
  const bool may_vote =
      agreement.enabled && agreement.registry.empty() && agreement.vote != VotePolicy::never;
  const bool is_trial = agreement.is_introducer || agreement.bootstrap_expect > 0;
  const bool joins = !settings.seeds.empty() || !settings.hosts_file.empty();
  if (settings.data_dir.empty() && may_vote && !is_trial && joins) {
    notices.emplace_back(
        "without data-dir, this member gets no vote in a Raft log on disks, and refuses 'rollcall "
        "bootstrap'");
  }
  if (!settings.token_file.empty() || !settings.http_client_ca_file.empty()) return notices;
  for (const std::string& address : {settings.http, settings.consul_api}) {
    if (address.empty() || is_loopback_host(address)) continue;
    notices.push_back("without token-file, the API at " + address +
                      " answers only to IP addresses, localhost and this member's own names");
  }
  return notices;
}

terminal::Outcome<terminal::ExitCode> run_check(const std::string& file) {
  auto config =
      agent::load_config_file(file, agent::loopback_variables(agent::process_environment()));
  if (!config) return std::unexpected(failure_of(config.error(), "config check"));
  if (config->settings.key_file.empty()) {
    config->settings.keys = agent::process_environment()("ROLLCALL_KEY").value_or("");
  }
  agent::choose_default_bind(*config);
  auto problems = agent::problems_at_start(*config);
  if (problems.empty()) problems = agent::problems_of_saved_peers(*config);
  if (!problems.empty()) return std::unexpected(failure_of(problems, "config check"));
  for (const std::string& warning : config->warnings) terminal::remark("config check", warning);
  if (const std::string notice = agent::loopback_notice(*config); !notice.empty()) {
    terminal::remark("config check", notice);
  }
  for (const std::string& notice : limits_of(config->settings)) {
    terminal::remark("config check", notice);
  }
  if (agent::risks_second_log(*config)) {
    const std::string key =
        config->settings.agreement.is_introducer ? "is-introducer" : "bootstrap-expect";
    terminal::remark(
        "config check",
        to_text(config->origin_of(key)) + ": " + key +
            ": remove it once the cluster runs, or use 'rollcall bootstrap' instead; with it, "
            "members that start with empty disks can create a second Raft log");
  }
  std::cout << file << " is valid\n";
  return terminal::ExitCode::done;
}

void add_check(CLI::App& family, terminal::Invocation& invocation) {
  auto& check = terminal::add_command(family, "check", "Check a configuration file");
  auto& file = on_run<std::string>(check, invocation, run_check);
  check.add_option("file", file, "The file, YAML or JSON")->required()->type_name("FILE");
}

terminal::Outcome<terminal::ExitCode> run_dump(const std::vector<std::string>& arguments,
                                               bool as_json) {
  const auto config = agent::load_config(agent::parse_flags(arguments),
                                         agent::process_environment(), agent::own_variables());
  if (!config) return std::unexpected(failure_of(config.error(), "config dump"));
  for (const std::string& warning : config->warnings) terminal::remark("config dump", warning);
  if (as_json) {
    terminal::print_json(agent::config_json(*config));
  } else {
    std::cout << agent::dump_yaml(*config);
  }
  return terminal::ExitCode::done;
}

void add_dump(CLI::App& family, terminal::Invocation& invocation) {
  auto& dump = terminal::add_command(
      family, "dump", "Show the configuration that an agent would have with these flags");
  auto& as_json = on_run<bool>(
      dump, invocation, [&dump](bool is_json) { return run_dump(dump.remaining(), is_json); });
  dump.add_flag("--json", as_json, "Print as JSON");
  dump.allow_extras();
  dump.footer(
      "Takes every flag of 'rollcall agent', and reads the environment and --config FILE as it "
      "does:\n"
      "  rollcall config dump --config rollcall.yaml --probe-interval 2s");
}

// --- convert -------------------------------------------------------------------------------------

terminal::Outcome<terminal::ExitCode> run_convert(const std::string& file) {
  constexpr std::size_t hcl_bytes_max = std::size_t{1} << 20U;
  const auto text = documents::read_text(file, hcl_bytes_max);
  if (!text) return terminal::bad_usage("config convert", file + " " + text.error());
  const auto json = agent::parse_hcl(*text);
  if (!json) {
    return terminal::bad_usage("config convert", file + " is not valid HCL: " + json.error());
  }
  const std::string converted = escape_unicode_controls(json->dump(2)) + '\n';
  std::cout << converted << std::flush;
  const auto problems = agent::problems_of_service_file("output", converted);
  if (problems.empty()) return terminal::ExitCode::done;
  terminal::Failure failure{.what = "config convert",
                            .why = "an agent would refuse this JSON; correct it before you use it"};
  for (const agent::ConfigProblem& problem : problems) failure.details.push_back(to_text(problem));
  return std::unexpected(std::move(failure));
}

void add_convert(CLI::App& family, terminal::Invocation& invocation) {
  auto& convert =
      terminal::add_command(family, "convert", "Print a service file in Consul's HCL as JSON");
  auto& file = on_run<std::string>(convert, invocation, run_convert);
  convert.add_option("file", file, "The file in HCL")->required()->type_name("FILE");
}

}  // namespace

void add_config_commands(CLI::App& program, terminal::Invocation& invocation) {
  auto& family =
      terminal::add_command(program, "config", "Get, set, check, dump or convert a configuration");
  family.require_subcommand(1);
  add_get(family, invocation);
  add_set(family, invocation);
  add_check(family, invocation);
  add_dump(family, invocation);
  add_convert(family, invocation);
}

}  // namespace rollcall::cli
