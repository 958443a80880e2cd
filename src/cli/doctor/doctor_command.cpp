// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <iostream>
#include <optional>
#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "base/schema/key.hpp"
#include "base/schema/values.hpp"
#include "cli/client/agent_client.hpp"
#include "cli/commands.hpp"
#include "cli/doctor/agent_report.hpp"
#include "cli/doctor/data_directory.hpp"
#include "cli/doctor/judgement.hpp"
#include "cli/doctor/machine.hpp"
#include "cli/install/machine_user.hpp"
#include "cli/output/config_failure.hpp"
#include "daemon/agent/config/config.hpp"
#include "daemon/agent/config/founding.hpp"
#include "daemon/agent/config/own_address.hpp"
#include "daemon/agent/config/start_check.hpp"
#include "system/os/pidfd.hpp"
#include "system/terminal/command_setup.hpp"
#include "system/terminal/table.hpp"
#include "system/terminal/text.hpp"

/// doctor: what is wrong here, and what to type.
namespace rollcall::cli::doctor {
namespace {

struct Options {
  AgentOptions agent;
  /// Whether --http was given, or is to be taken from the configuration.
  bool has_http = false;
  /// Flags of an agent, --config among them.
  std::vector<std::string> flags;
};

// --- Looking -------------------------------------------------------------------------------------

/// The configuration that an agent with these flags would have; nothing if there are none.
terminal::Outcome<std::optional<agent::Config>> config_of(const Options& options) {
  if (options.flags.empty()) return std::nullopt;
  std::vector<std::string> flags = options.flags;
  if (options.has_http) flags.insert(flags.end(), {"--http", options.agent.http});
  auto config = agent::load_config(agent::parse_flags(flags), agent::process_environment(),
                                   agent::own_variables());
  if (!config) return std::unexpected(failure_of(config.error(), "doctor"));
  agent::choose_default_bind(*config);
  agent::appoint_introducer(*config);
  return std::move(*config);
}

/// Root reads everything, but the agent runs as the owner of its data.
std::vector<std::string> unreadable_files(const agent::Config& config) {
  const schema::Settings& settings = config.settings;
  const auto user = machine_user("").value_or(std::nullopt);
  if (!user || agent_credentials(settings.data_dir, AgentRuns::no).user != user->id) return {};
  std::vector<std::string> files = settings.service_files;
  files.push_back(config.file);
  for (const schema::Key& key : schema::all_keys()) {
    if (std::holds_alternative<schema::PathField>(key.field)) {
      files.push_back(schema::value_text(settings, key));
    }
  }
  std::vector<std::string> problems;
  for (const std::string& file : files) {
    if (!file.empty() && is_denied(*user, file)) {
      problems.push_back("the user " + user->name + " may not read " + file);
    }
  }
  return problems;
}

StartFacts look_at_start(const agent::Config& config) {
  const schema::Settings& settings = config.settings;
  StartFacts facts{
      .problems = unreadable_files(config),
      .sealed = !settings.key_file.empty() || !settings.keys.empty(),
      .http = settings.http,
      .http_tls = !settings.http_cert_file.empty(),
      .http_asks = !settings.token_file.empty() || !settings.http_client_ca_file.empty(),
      .risks_second_log = agent::risks_second_log(config),
      .skipped_files = config.skipped_files};
  for (const agent::ConfigProblem& problem : agent::problems_at_start(config)) {
    facts.problems.push_back(to_text(problem));
  }
  const auto address = agent::own_address(config);
  if (!address) {
    if (facts.problems.empty()) facts.problems.push_back(address.error());
    return facts;
  }
  facts.address = *address;
  facts.is_own_address = interface_of(*address).has_value();
  agent::StartCheck check = agent::check_start(config);
  facts.port_troubles = std::move(check.port_troubles);
  for (const auto& [seed, trouble] : check.seeds) facts.seeds.push_back({seed, trouble});
  const AgreementOptions& agreement = settings.agreement;
  facts.begins_alone =
      agreement.is_introducer || agreement.bootstrap_expect > 0 || agent::is_founder(settings);
  return facts;
}

/// What can be seen of this machine; an agent on another one keeps its data there.
void look_at_machine(DoctorFacts& facts, const std::string& address, const std::string& data) {
  facts.clock_synchronised = is_clock_synchronised();
  facts.lacks_pidfd = !os::open_pidfd(::getpid()).is_open();
  facts.interface = interface_of(address);
  // One that is named from where the agent was started cannot be found.
  const bool is_seen = data.empty() || data.starts_with('/') || !facts.agent;
  if (!facts.interface || !is_seen) return;
  const AgentRuns runs = facts.agent ? AgentRuns::yes : AgentRuns::no;
  facts.data = look_at_directory(data, agent_credentials(data, runs));
}

terminal::Outcome<DoctorFacts> look(Options options) {
  const auto config = config_of(options);
  if (!config) return std::unexpected(config.error());
  if (*config && !options.has_http && !(*config)->settings.http.empty()) {
    const schema::Settings& settings = (*config)->settings;
    options.agent.http = (settings.http_cert_file.empty() ? "" : "https://") + settings.http;
  }
  DoctorFacts facts{.http = options.agent.http};
  auto report = ask_agent(options.agent);
  if (report) {
    facts.agent = std::move(report->facts);
    look_at_machine(facts, facts.agent->address, report->data_directory);
    return facts;
  }
  const terminal::Failure& failure = report.error();
  if (failure.code == terminal::ExitCode::usage) return std::unexpected(failure);
  if (failure.agent_code == "outside-prefix") {
    return terminal::refused("doctor",
                             "this token is limited to prefixes, so it cannot examine the agent",
                             "use a token without prefixes");
  }
  if (*config && failure.code == terminal::ExitCode::no_agent && !failure.answers) {
    facts.start = look_at_start(**config);
    look_at_machine(facts, facts.start->address, (*config)->settings.data_dir);
  } else {
    facts.agent_trouble = failure.why;
    facts.agent_todo = failure.todo;
    facts.agent_refuses = failure.code == terminal::ExitCode::refused || failure.answers;
    facts.clock_synchronised = is_clock_synchronised();
    facts.lacks_pidfd = !os::open_pidfd(::getpid()).is_open();
  }
  return facts;
}

// --- Telling -------------------------------------------------------------------------------------

terminal::Paint paint_of(Verdict verdict) {
  if (verdict == Verdict::ok) return terminal::Paint::green;
  return verdict == Verdict::warning ? terminal::Paint::yellow : terminal::Paint::red;
}

void print_findings(const std::vector<Finding>& findings) {
  const terminal::Colours colours = terminal::stdout_colours();
  terminal::Table table({{"RESULT"}, {"CHECK"}, {"FOUND"}});
  for (const Finding& finding : findings) {
    table.add({terminal::Cell(std::string(to_text(finding.verdict)), paint_of(finding.verdict)),
               finding.check, finding.text});
  }
  std::cout << table.text(colours);
  for (const Finding& finding : findings) {
    if (finding.advice.empty()) continue;
    std::cout << '\n' << terminal::painted(finding.check, terminal::Paint::bold, colours) << '\n';
    for (const Advice& advice : finding.advice) {
      std::cout << "  " << printable(advice.what) << (advice.command.empty() ? "" : ":") << '\n';
      if (!advice.command.empty()) std::cout << "    " << printable(advice.command) << '\n';
    }
  }
}

/// {"result","checks":[{"check","result","found","advice":[{"what","command"}]}]}
terminal::Json findings_json(const std::vector<Finding>& findings, Verdict worst) {
  terminal::Json checks = terminal::Json::array();
  for (const Finding& finding : findings) {
    terminal::Json advice = terminal::Json::array();
    for (const Advice& one : finding.advice) {
      advice.push_back({{"what", one.what}, {"command", one.command}});
    }
    checks.push_back({{"check", finding.check},
                      {"result", to_text(finding.verdict)},
                      {"found", finding.text},
                      {"advice", std::move(advice)}});
  }
  return {{"result", to_text(worst)}, {"checks", std::move(checks)}};
}

terminal::Outcome<terminal::ExitCode> run(const Options& options) {
  const auto facts = look(options);
  if (!facts) return std::unexpected(facts.error());
  const std::vector<Finding> findings = judge(*facts);
  const Verdict worst = std::ranges::max(findings, {}, &Finding::verdict).verdict;
  if (options.agent.json) {
    terminal::print_json(findings_json(findings, worst));
  } else {
    print_findings(findings);
  }
  return worst == Verdict::wrong ? terminal::ExitCode::refused : terminal::ExitCode::done;
}

}  // namespace
}  // namespace rollcall::cli::doctor

namespace rollcall::cli {

void add_doctor_command(CLI::App& program, terminal::Invocation& invocation) {
  auto& command = terminal::add_command(
      program, "doctor", "Check this machine and its agent, and say how to fix problems");
  auto& options =
      on_run<doctor::Options>(command, invocation, doctor::run, [&command](doctor::Options& given) {
        given.flags = command.remaining();
        given.has_http = command.count("--http") > 0;
      });
  add_agent_flags(command, options.agent);
  command.get_option("--json")->description("Print the findings as JSON");
  command.allow_extras();
  command.footer(
      "Also takes every flag of 'rollcall agent'. If no agent runs yet, it checks whether one "
      "with\n"
      "these flags could start:\n"
      "  rollcall doctor --config /etc/rollcall/rollcall.yaml");
}

}  // namespace rollcall::cli
