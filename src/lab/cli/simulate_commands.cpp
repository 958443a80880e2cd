// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <limits>
#include <memory>

#include <CLI/App.hpp>
#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "lab/cli/commands.hpp"
#include "lab/cli/simulate_options.hpp"
#include "system/terminal/checks.hpp"

namespace rollcall::lab::cli {
namespace {

constexpr std::uint64_t seed_max = std::numeric_limits<std::uint64_t>::max() / 2;
constexpr std::uint64_t runs_max = 10'000'000;
constexpr std::uint64_t members_max = 1'000'000;

terminal::Outcome<terminal::ExitCode> run_experiment(const SimulateOptions& options) {
  if (!options.scenario.empty() || options.swarm || !options.transcript.empty()) {
    return simulate_misuse("an experiment does not take a scenario, --swarm or --transcript",
                           "give either one of them or --experiment");
  }
  return simulate_experiment(options);
}

terminal::Outcome<terminal::ExitCode> run_simulate(const SimulateOptions& options) {
  if (options.list_experiments || !options.experiment.empty()) return run_experiment(options);
  if (!options.report.empty() || !options.members.empty()) {
    return simulate_misuse("--report and --members need an experiment",
                           "choose one with --experiment");
  }
  const bool has_scenario = !options.scenario.empty();
  if (has_scenario && options.swarm) {
    return simulate_misuse("both a scenario and --swarm are given", "give only one of the two");
  }
  if (options.swarm && (options.repetitions || !options.transcript.empty())) {
    return simulate_misuse("--swarm takes neither --repetitions nor --transcript",
                           "to run a single seed, use --swarm 1 --seed N");
  }
  if (options.swarm) return simulate_swarm(options);
  if (has_scenario) return simulate_scenario(options);
  return simulate_misuse("a scenario is missing",
                         "give its file, or draw random ones with --swarm N");
}

void add_experiment_flags(CLI::App& simulate, SimulateOptions& options) {
  simulate
      .add_option("--experiment", options.experiment,
                  "Run a published experiment instead of a scenario, and compare with the paper's "
                  "figures; see --list-experiments")
      ->type_name("ID");
  simulate.add_flag("--list-experiments", options.list_experiments, "List the experiments");
  simulate
      .add_option("--report", options.report,
                  "Directory for the experiment's report (HTML with plots) and tables (CSV)")
      ->type_name("DIR");
  simulate
      .add_option("--members", options.members,
                  "Cluster sizes for the experiment, separated by commas")
      ->delimiter(',')
      ->check(terminal::whole_number(1, members_max))
      ->type_name("N,...");
}

}  // namespace

void add_simulate_commands(CLI::App& program, terminal::Invocation& invocation) {
  auto& simulate = terminal::add_command(program, "simulate",
                                         "Run a cluster in virtual time, with faults and checkers");
  auto options = std::make_shared<SimulateOptions>();
  simulate.add_option("scenario", options->scenario, "The scenario, YAML")->type_name("FILE");
  simulate
      .add_option("--seed", options->seed,
                  "The seed of the first run; default 1, and a random one with --swarm")
      ->check(terminal::whole_number(0, seed_max))
      ->type_name("N");
  simulate
      .add_option("--repetitions", options->repetitions,
                  "Number of runs, each with the next seed; default 1")
      ->check(terminal::whole_number(1, runs_max))
      ->type_name("N");
  simulate.add_flag("--json", options->json, "Print as JSON");
  simulate
      .add_option("--transcript", options->transcript,
                  "Write every datagram, fault and event of the run to this file")
      ->type_name("FILE");
  simulate
      .add_option("--swarm", options->swarm,
                  "Instead of a scenario, draw this many at random, one per seed")
      ->check(terminal::whole_number(1, runs_max))
      ->type_name("N");
  simulate
      .add_option("--only", options->only,
                  "With --swarm: only clusters of whole members, or only the larger light ones")
      ->check(CLI::IsMember({"whole", "light"}))
      ->needs("--swarm")
      ->type_name("KIND");
  simulate
      .add_option("--out", options->out,
                  "Directory for the shrunk scenarios of failing seeds; default: the current one")
      ->type_name("DIR");
  add_experiment_flags(simulate, *options);
  simulate.footer(
      "  rollcall simulate examples/scenarios/rolling-restart.yaml --seed 7\n"
      "  rollcall simulate --swarm 1000\n"
      "  rollcall simulate --experiment e5 --report report\n"
      "Exit codes: 0 every expectation holds; 1 one does not; 2 the scenario or a flag is wrong.");
  simulate.callback(
      [options, &invocation] { invocation.action = [options] { return run_simulate(*options); }; });
}

}  // namespace rollcall::lab::cli
