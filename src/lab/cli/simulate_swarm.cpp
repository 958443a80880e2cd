// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <fstream>
#include <iostream>
#include <map>
#include <random>

#include <nlohmann/json.hpp>

#include "base/phrases.hpp"
#include "lab/cli/progress.hpp"
#include "lab/cli/simulate_options.hpp"
#include "lab/cli/simulate_text.hpp"
#include "lab/runner.hpp"
#include "lab/scenario_yaml.hpp"
#include "lab/swarm.hpp"
#include "system/terminal/json.hpp"
#include "system/terminal/table.hpp"

namespace rollcall::lab::cli {
namespace {

/// Making a failure small takes hundreds of runs; after so many failures the rest is only told.
constexpr std::size_t shrunk_max = 3;
/// From this many seeds on, every checker must have judged. Fewer may lack a case for one by
/// chance.
constexpr std::size_t covering_seeds_min = 50;

struct SwarmFailure {
  lab::RunResult run;
  /// The small scenario's file; empty if it was not made.
  std::string file = {};
  std::size_t faults = 0;
  std::size_t members = 0;
};

struct SwarmResult {
  std::uint64_t first = 0;
  std::size_t count = 0;
  Duration simulated{};
  std::vector<SwarmFailure> failures;
  /// The names begin with the kind of cluster, as in "whole/ready".
  sim::Tallies tallies = {};
  /// The reason for each seed that a checker could not judge.
  std::map<std::uint64_t, std::string> undecided = {};

  [[nodiscard]] std::vector<std::string> idle_checkers() const {
    return count < covering_seeds_min ? std::vector<std::string>() : sim::never_judged(tallies);
  }
  [[nodiscard]] bool holds() const { return failures.empty() && idle_checkers().empty(); }
};

std::string replay_command(std::uint64_t seed) {
  return "rollcall simulate --swarm 1 --seed " + std::to_string(seed);
}

/// Cuts the scenario of a seed down to a small one and writes it.
terminal::Outcome<void> make_small(SwarmFailure& failure, const SimulateOptions& options,
                                   ProgressLine& progress) {
  const std::uint64_t seed = failure.run.seed;
  std::size_t tries = 0;
  lab::Scenario small = lab::shrink(
      lab::draw_scenario(seed), {.fails = [&](const lab::Scenario& candidate) {
        progress.show(0.5, "seed " + std::to_string(seed) + " fails; shrinking it, attempt " +
                               std::to_string(++tries));
        return !lab::run_scenario(candidate, {.seed = seed}).holds();
      }});
  small.summary =
      "Shrunk from: " + replay_command(seed) + ". Fails with --seed " + std::to_string(seed) + ".";
  failure.file = options.out + "/swarm-" + std::to_string(seed) + ".yaml";
  failure.faults = small.faults.size();
  failure.members = small.cluster.members;
  std::ofstream stream(failure.file);
  stream << lab::to_yaml(small) << std::flush;
  if (stream) return {};
  return std::unexpected(terminal::Failure{.what = "simulate",
                                           .why = "cannot write " + failure.file,
                                           .todo = "choose another directory with --out"});
}

void print_failure(const SwarmFailure& failure) {
  const std::string seed = std::to_string(failure.run.seed);
  std::cout << "seed " << seed << " does not hold:\n";
  print_objections(failure.run);
  std::cout << "replay: " << replay_command(failure.run.seed) << '\n';
  if (failure.file.empty()) return;
  std::cout << "small:  rollcall simulate " << shell_word(failure.file) << " --seed " << seed
            << "   (" << failure.members << " members, " << failure.faults << " faults)\n";
}

std::string swarm_verdict(const SwarmResult& result) {
  const std::string undecided =
      result.undecided.empty() ? "" : ", " + std::to_string(result.undecided.size()) + " undecided";
  if (!result.failures.empty()) {
    return std::to_string(result.failures.size()) + " do not hold" + undecided;
  }
  if (result.holds()) return undecided.empty() ? "all hold" : "no fault found" + undecided;
  return "not proven, because " + joined(result.idle_checkers()) + " never judged" + undecided;
}

void print_tallies(const sim::Tallies& tallies) {
  terminal::Table table(
      {{"checker"}, {"judged", terminal::Align::right}, {"excused", terminal::Align::right}});
  for (const auto& [checker, tally] : tallies) {
    table.add({checker, std::to_string(tally.judged), std::to_string(tally.excused)});
  }
  std::cout << table.text(terminal::stdout_colours()) << '\n';
}

void print_swarm(const SwarmResult& result, const std::string& only) {
  for (const auto& [seed, why] : result.undecided) {
    std::cout << "seed " << seed << " is undecided: " << why << '\n';
  }
  print_tallies(result.tallies);
  if (only.empty()) std::cout << result.count << " whole and ";
  std::cout << counted(result.count, (only.empty() ? "light" : only) + " cluster") << ", "
            << to_text_short(result.simulated) << " of virtual time, seeds " << result.first
            << " to " << result.first + result.count - 1 << ": " << swarm_verdict(result) << '\n';
}

terminal::Json swarm_json(const SwarmResult& result) {
  terminal::Json failures = terminal::Json::array();
  for (const SwarmFailure& failure : result.failures) {
    terminal::Json json{{"seed", failure.run.seed},
                        {"broken", failure.run.broken},
                        {"violations", lines_of(failure.run.violations)},
                        {"replay", replay_command(failure.run.seed)}};
    if (!failure.file.empty()) json["small"] = failure.file;
    failures.push_back(std::move(json));
  }
  terminal::Json undecided = terminal::Json::array();
  for (const auto& [seed, why] : result.undecided) {
    undecided.push_back({{"seed", seed}, {"why", why}});
  }
  terminal::Json checkers = terminal::Json::object();
  for (const auto& [checker, tally] : result.tallies) {
    checkers[checker] = {{"judged", tally.judged}, {"excused", tally.excused}};
  }
  return {{"first_seed", result.first},
          {"clusters", result.count},
          {"simulated_s", to_seconds(result.simulated)},
          {"holds", result.holds()},
          {"checkers", std::move(checkers)},
          {"failures", std::move(failures)},
          {"undecided", std::move(undecided)}};
}

/// Short enough to type.
std::uint64_t fresh_seed() {
  return std::random_device()() % 1'000'000'000 + 1;
}

/// Adds the run to the result. Returns its failure; null if it holds.
SwarmFailure* add_run(SwarmResult& result, const std::string& prefix, lab::RunResult run) {
  for (const auto& [checker, tally] : run.tallies) {
    sim::add_tallies(result.tallies, {{prefix + checker, tally}});
  }
  result.simulated += run.simulated;
  if (!run.undecided.empty()) result.undecided[run.seed] = run.undecided;
  return run.holds() ? nullptr : &result.failures.emplace_back(SwarmFailure{.run = std::move(run)});
}

void run_seed(std::uint64_t seed, const SimulateOptions& options, SwarmResult& result,
              ProgressLine& progress) {
  SwarmFailure* failure = nullptr;
  if (options.only != "light") failure = add_run(result, "whole/", lab::run_whole_members(seed));
  if (failure == nullptr && options.only != "whole") {
    failure =
        add_run(result, "light/", lab::run_scenario(lab::draw_scenario(seed), {.seed = seed}));
    const bool shrinks = failure != nullptr && result.failures.size() <= shrunk_max;
    const auto made = shrinks ? make_small(*failure, options, progress) : terminal::Outcome<void>();
    if (!made) {
      // What was found counts more than the file.
      failure->file.clear();
      progress.hide();
      std::cerr << "rollcall: simulate: " << made.error().why << "; " << made.error().todo << '\n';
    }
  }
  if (failure == nullptr) return;
  progress.hide();
  if (!options.json) print_failure(*failure);
}

}  // namespace

terminal::Outcome<terminal::ExitCode> simulate_swarm(const SimulateOptions& options) {
  SwarmResult result{.first = options.seed.value_or(fresh_seed()), .count = *options.swarm};
  ProgressLine progress;
  for (std::size_t i = 0; i < result.count; ++i) {
    const std::uint64_t seed = result.first + i;
    progress.show(static_cast<double>(i) / static_cast<double>(result.count),
                  "seed " + std::to_string(seed) + ", " + std::to_string(result.failures.size()) +
                      " failures");
    run_seed(seed, options, result, progress);
  }
  progress.hide();
  options.json ? terminal::print_json(swarm_json(result)) : print_swarm(result, options.only);
  return result.holds() ? terminal::ExitCode::done : terminal::ExitCode::refused;
}

}  // namespace rollcall::lab::cli
