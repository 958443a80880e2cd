// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <array>
#include <string>
#include <vector>

#include "lab/experiments/all.hpp"
#include "lab/experiments/silent_losses.hpp"

namespace rollcall::lab {
namespace e12 {
namespace {

constexpr std::array drop_percents = {0, 5, 10, 20, 30};
constexpr Duration watch = 10min;

struct Setting {
  std::string name;
  gossip::DetectorKind detector{};
  bool suspicion = true;
};

std::vector<Setting> four_settings() {
  using gossip::DetectorKind;
  return {{"pingack, suspicion on", DetectorKind::pingack, true},
          {"pingack, suspicion off", DetectorKind::pingack, false},
          {"gossip, suspicion on", DetectorKind::gossip, true},
          {"gossip, suspicion off", DetectorKind::gossip, false}};
}

SilentLossFindings measure(const Study& study, const Setting& setting, int percent,
                           std::size_t members) {
  gossip::Config config;
  config.detector = setting.detector;
  config.suspicion = setting.suspicion;
  config.drop_rate = static_cast<double>(percent) / 100;
  return measure_silent_losses({.members = members,
                                .config = config,
                                .seed = study.seed,
                                .settling = 30s,
                                .watch = watch,
                                .losses = study.repetitions});
}

void add_rows(const Rows& rows, const Setting& setting, const SilentLossFindings& found) {
  const Summary all = summarize(found.times.all);
  // Without suspicion a member that loses so much is on its own: how often, is what is shown.
  const auto none = setting.suspicion ? std::optional(at_most(0)) : std::nullopt;
  rows.count("failed though they ran", "members", found.false_failures, none);
  rows.add("suspected, in a member's hour", "times",
           static_cast<double>(found.suspicions) / found.member_hours);
  rows.add("everybody knows, median", "s", all.p50);
  rows.add("everybody knows, p99", "s", all.p99);
  rows.count("losses not known in 2 min", "losses", found.times.missed, at_most(0));
  rows.add("sent by a member", "B/s", found.bytes);
}

constexpr std::array notes = {
    "Dropped is what arrives at each member, as its setting drop-rate says: of a ping and its "
    "answer at 30 % only 49 % get through. Streams are not touched."};

void run(Study& study) {
  Findings& findings = study.findings;
  const std::vector<std::size_t>& sizes = study.sizes;
  const auto settings = four_settings();
  study.steps = sizes.size() * settings.size() * drop_percents.size();
  Plot plot{.id = "loss",
            .title = "From a silent loss until every survivor knows, " +
                     std::to_string(sizes.front()) + " members",
            .caption = "Lines: median. Bands: 10th to 90th percentile.",
            .x = {"datagrams dropped by each member (%)"},
            .y = {"seconds"}};
  for (const Setting& setting : settings) {
    for (const std::size_t members : sizes) {
      for (const int percent : drop_percents) {
        const std::string name = setting.name + ", " + std::to_string(percent) + " % dropped";
        study.next(name, members);
        const SilentLossFindings found = measure(study, setting, percent, members);
        add_rows({findings, name, members}, setting, found);
        if (members != sizes.front()) continue;
        add_point(plot, setting.name, point_of(percent, summarize(found.times.all)));
      }
    }
  }
  findings.plots.push_back(std::move(plot));
  const auto told = [&](const char* setting) {
    return findings.told(std::string(setting) + ", 30 % dropped", "everybody knows, median",
                         sizes.back());
  };
  findings.seen =
      "Where each member drops 30 % of what it is sent, everybody knows of a silent loss "
      "after " +
      told("pingack, suspicion on") + " with pingack and " + told("gossip, suspicion on") +
      " with gossip; with suspicion off, after " + told("pingack, suspicion off") + " and " +
      told("gossip, suspicion off") + ".";
}

}  // namespace
}  // namespace e12

Experiment four_settings_under_loss() {
  return {
      .id = "e12",
      .title = "Four settings under loss",
      .question = "What does each setting of detector and suspicion cost, and gain, under loss?",
      .method =
          "Each member drops a share of its incoming datagrams. The cluster is watched for ten "
          "minutes, then loses members in silence, one after another.",
      .members = {30},
      .members_min = 8,
      .members_max = 1000,
      .repetitions = 20,
      .repetition_word = "silent losses for each setting and drop rate",
      .notes = e12::notes,
      .run = e12::run};
}

}  // namespace rollcall::lab
