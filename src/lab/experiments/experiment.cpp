// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "lab/experiments/experiment.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "lab/experiments/all.hpp"

namespace rollcall::lab {

std::span<const Experiment> experiments() {
  static const std::array all = {
      first_detection(), dissemination(),           uniform_loss(), slow_members(),
      crash_latency(),   bootstrap_storm(),         gray_links(),   scale_and_churn(),
      heartbeats(),      four_settings_under_loss()};
  return all;
}

const Experiment* find_experiment(std::string_view id) {
  const auto found = std::ranges::find(experiments(), id, &Experiment::id);
  return found == experiments().end() ? nullptr : &*found;
}

std::vector<std::size_t> sizes_of(const Experiment& experiment, const ExperimentOptions& options) {
  return options.members.empty() ? experiment.members : options.members;
}

std::size_t repetitions_of(const Experiment& experiment, const ExperimentOptions& options) {
  return options.repetitions.value_or(experiment.repetitions);
}

Findings run_experiment(const Experiment& experiment, const ExperimentOptions& options) {
  Study study{.seed = options.seed,
              .sizes = sizes_of(experiment, options),
              .repetitions = repetitions_of(experiment, options),
              .progress = options.progress};
  experiment.run(study);
  study.findings.notes.assign(experiment.notes.begin(), experiment.notes.end());
  study.findings.group();
  return std::move(study.findings);
}

void Study::next(std::string_view doing) {
  if (progress) progress(static_cast<double>(steps_done) / static_cast<double>(steps), doing);
  ++steps_done;
}

void Study::next(const std::string& doing, std::size_t members) {
  next(doing + ", " + std::to_string(members) + " members");
}

}  // namespace rollcall::lab
