// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <chrono>
#include <iostream>

#include <nlohmann/json.hpp>

#include "base/phrases.hpp"
#include "base/version.hpp"
#include "lab/cli/progress.hpp"
#include "lab/cli/simulate_options.hpp"
#include "lab/experiments/experiment.hpp"
#include "lab/report.hpp"
#include "system/terminal/json.hpp"
#include "system/terminal/table.hpp"

namespace rollcall::lab::cli {
namespace {

using lab::Experiment;
using lab::Findings;
using lab::Row;

constexpr const char* experiment_words = "simulate --experiment";

std::string members_flag_text(const std::vector<std::size_t>& members) {
  return joined(members, ",", [](std::size_t count) { return std::to_string(count); });
}

terminal::Outcome<std::vector<const Experiment*>> chosen(const std::string& name) {
  std::vector<const Experiment*> list;
  for (const Experiment& experiment : lab::experiments()) {
    if (name == "all" || name == experiment.id) list.push_back(&experiment);
  }
  if (list.empty()) {
    const std::string names = joined(lab::experiments(), ", ", &Experiment::id);
    return simulate_misuse("unknown experiment '" + name + "'",
                           "it is one of " + names + ", or 'all'", experiment_words);
  }
  return list;
}

terminal::Outcome<void> check_sizes(const Experiment& experiment,
                                    const std::vector<std::size_t>& members) {
  for (const std::size_t count : members) {
    if (count >= experiment.members_min && count <= experiment.members_max) continue;
    return simulate_misuse(
        std::string(experiment.id) + " cannot have " + std::to_string(count) + " members",
        "allowed: " + std::to_string(experiment.members_min) + " to " +
            std::to_string(experiment.members_max),
        experiment_words);
  }
  return {};
}

std::string command_of(const Experiment& experiment, const SimulateOptions& options) {
  std::string command = "rollcall simulate --experiment " + std::string(experiment.id);
  if (!options.members.empty()) command += " --members " + members_flag_text(options.members);
  if (options.repetitions) command += " --repetitions " + std::to_string(*options.repetitions);
  return command + " --seed " + std::to_string(options.seed.value_or(1));
}

struct Done {
  Findings findings;
  lab::RunRecord record;
};

Done run_one(const Experiment& experiment, const SimulateOptions& options) {
  ProgressLine progress;
  const lab::ExperimentOptions asked{
      .seed = options.seed.value_or(1),
      .repetitions = options.repetitions,
      .members = options.members,
      .progress = [&](double share, std::string_view doing) {
        progress.show(share, std::string(experiment.id) + ": " + std::string(doing));
      }};
  const auto began = std::chrono::steady_clock::now();
  Done done{.findings = lab::run_experiment(experiment, asked), .record = {}};
  const std::chrono::duration<double> took = std::chrono::steady_clock::now() - began;
  done.record = {.seed = asked.seed,
                 .repetitions = lab::repetitions_of(experiment, asked),
                 .members = lab::sizes_of(experiment, asked),
                 .command = command_of(experiment, options),
                 .program = "rollcall " + std::string(version()),
                 .seconds = took.count()};
  return done;
}

terminal::Cell verdict_cell(const Row& row) {
  const auto within = row.is_within();
  if (!within) return {""};
  return *within ? terminal::Cell("met", terminal::Paint::green)
                 : terminal::Cell("not met", terminal::Paint::red);
}

void print_text(const Experiment& experiment, const Done& done) {
  terminal::Table table({{"CONFIGURATION"},
                         {"MEMBERS", terminal::Align::right},
                         {"WHAT"},
                         {"MEASURED", terminal::Align::right},
                         {"UNIT"},
                         {"FIGURE", terminal::Align::right},
                         {"VERDICT"},
                         {"OF"}});
  for (const Row& row : done.findings.rows) {
    table.add({row.configuration, std::to_string(row.members), row.metric,
               lab::figure_text(row.value), row.unit,
               row.anchor ? lab::anchor_text(*row.anchor) : "", verdict_cell(row),
               row.anchor ? row.anchor->source : ""});
  }
  std::cout << experiment.id << ": " << experiment.title << "\n\n"
            << table.text(terminal::stdout_colours()) << '\n'
            << done.findings.seen << '\n'
            << done.findings.met() << " of " << done.findings.judged() << " figures met in "
            << lab::figure_text(done.record.seconds) << " s. Again: " << done.record.command
            << '\n';
}

terminal::Json json_of_row(const Row& row) {
  terminal::Json json{{"configuration", row.configuration},
                      {"members", row.members},
                      {"metric", row.metric},
                      {"unit", row.unit},
                      {"value", row.value}};
  if (!row.anchor) return json;
  json["figure"] = row.anchor->value;
  json["source"] = row.anchor->source;
  json["rule"] = lab::rule_word(row.anchor->rule);
  json["tolerance"] = row.anchor->tolerance;
  if (const auto within = row.is_within()) json["met"] = *within;
  return json;
}

terminal::Json json_of_plot(const lab::Plot& plot) {
  terminal::Json series = terminal::Json::array();
  for (const lab::Series& one : plot.series) {
    terminal::Json points = terminal::Json::array();
    for (const lab::Point& point : one.points) {
      points.push_back(
          {{"x", point.x}, {"median", point.median}, {"low", point.low}, {"high", point.high}});
    }
    series.push_back({{"name", one.name}, {"points", points}});
  }
  return {{"id", plot.id},
          {"title", plot.title},
          {"x", plot.x.label},
          {"y", plot.y.label},
          {"series", series}};
}

terminal::Json experiment_json(const Experiment& experiment, const Done& done) {
  terminal::Json rows = terminal::Json::array();
  for (const Row& row : done.findings.rows) rows.push_back(json_of_row(row));
  terminal::Json plots = terminal::Json::array();
  for (const lab::Plot& plot : done.findings.plots) plots.push_back(json_of_plot(plot));
  return {{"experiment", experiment.id},
          {"title", experiment.title},
          {"seed", done.record.seed},
          {"repetitions", done.record.repetitions},
          {"members", done.record.members},
          {"command", done.record.command},
          {"seconds", done.record.seconds},
          {"figures", rows},
          {"plots", plots},
          {"seen", done.findings.seen},
          {"notes", done.findings.notes}};
}

terminal::Outcome<terminal::ExitCode> print_list(bool as_json) {
  if (as_json) {
    terminal::Json list = terminal::Json::array();
    for (const Experiment& experiment : lab::experiments()) {
      list.push_back({{"id", experiment.id},
                      {"title", experiment.title},
                      {"question", experiment.question},
                      {"members", experiment.members},
                      {"repetitions", experiment.repetitions}});
    }
    terminal::print_json(list);
    return terminal::ExitCode::done;
  }
  terminal::Table table({{"ID"}, {"TITLE"}, {"QUESTION"}, {"MEMBERS"}, {"REPETITIONS"}});
  for (const Experiment& experiment : lab::experiments()) {
    table.add(
        {std::string(experiment.id), std::string(experiment.title),
         std::string(experiment.question), members_flag_text(experiment.members),
         std::to_string(experiment.repetitions) + " " + std::string(experiment.repetition_word)});
  }
  std::cout << table.text(terminal::stdout_colours());
  return terminal::ExitCode::done;
}

terminal::Outcome<terminal::ExitCode> report(const Experiment& experiment, const Done& done,
                                             const SimulateOptions& options) {
  const auto written = lab::write_report(options.report, experiment, done.findings, done.record);
  if (!written) {
    return std::unexpected(terminal::Failure{.code = terminal::ExitCode::refused,
                                             .what = "report",
                                             .why = written.error(),
                                             .todo = "choose a writable directory with --report"});
  }
  if (!options.json) std::cout << "Report: " << written->back().string() << '\n';
  return terminal::ExitCode::done;
}

}  // namespace

terminal::Outcome<terminal::ExitCode> simulate_experiment(const SimulateOptions& options) {
  if (options.list_experiments) return print_list(options.json);
  const auto list = chosen(options.experiment);
  if (!list) return std::unexpected(list.error());
  for (const Experiment* experiment : *list) {
    const auto checked = check_sizes(*experiment, options.members);
    if (!checked) return std::unexpected(checked.error());
  }
  terminal::Json all = terminal::Json::array();
  terminal::Outcome<terminal::ExitCode> reported = terminal::ExitCode::done;
  for (const Experiment* experiment : *list) {
    const Done done = run_one(*experiment, options);
    if (options.json) {
      all.push_back(experiment_json(*experiment, done));
    } else {
      print_text(*experiment, done);
    }
    if (options.report.empty()) continue;
    reported = report(*experiment, done, options);
    if (!reported) break;
  }
  if (options.json) terminal::print_json(all.size() == 1 ? all.front() : all);
  return reported;
}

}  // namespace rollcall::lab::cli
