// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "system/terminal/failure.hpp"

namespace rollcall::lab::cli {

/// What `rollcall simulate` was told.
struct SimulateOptions {
  /// The scenario's file; empty if something else is asked for.
  std::string scenario = {};
  std::optional<std::uint64_t> seed = {};
  std::optional<std::size_t> repetitions = {};
  bool json = false;
  std::string transcript = {};

  std::optional<std::size_t> swarm = {};
  /// "whole" or "light": the one kind of cluster that the swarm runs; empty: both.
  std::string only = {};
  /// Where the swarm writes the scenarios that fail.
  std::string out = ".";

  std::string experiment = {};
  bool list_experiments = false;
  /// Where an experiment's report goes; nowhere if empty.
  std::string report = {};
  std::vector<std::size_t> members = {};
};

inline std::unexpected<terminal::Failure> simulate_misuse(std::string why, std::string todo,
                                                          std::string what = "simulate") {
  return std::unexpected(terminal::Failure{.code = terminal::ExitCode::usage,
                                           .what = std::move(what),
                                           .why = std::move(why),
                                           .todo = std::move(todo)});
}

/// Runs the experiment (or all of them), shows what it found, and writes the report.
///
/// Errors: usage for an unknown experiment or sizes that it cannot have; refused when the report
///         cannot be written. A figure that is missed is a finding, and no failure.
terminal::Outcome<terminal::ExitCode> simulate_experiment(const SimulateOptions& options);

/// Runs one scenario, once or with several seeds in a row.
terminal::Outcome<terminal::ExitCode> simulate_scenario(const SimulateOptions& options);
/// Runs drawn scenarios, and cuts those that fail down to small ones.
terminal::Outcome<terminal::ExitCode> simulate_swarm(const SimulateOptions& options);

}  // namespace rollcall::lab::cli
