// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <array>
#include <set>
#include <string>

#include "lab/experiments/all.hpp"
#include "lab/experiments/profiles.hpp"
#include "lab/experiments/stage.hpp"

namespace rollcall::lab {
namespace e3 {
namespace {

using sim::HostId;

struct Setting {
  double loss;
  std::size_t helpers;
  /// Failed probes of a live member, a probe; (1-q²)(1-q⁴)^k with q the chance that one packet
  /// arrives. The figures of SWIM, section 3.1, are 1.58 times these: they count for each expected
  /// detection time, and not for each period.
  double figure;
  double tolerance;
};

/// One percent with three helpers (1.2e-6) would need some ten million probes.
constexpr std::array settings = {Setting{0.01, 1, 7.8e-4, 0.35}, Setting{0.05, 1, 1.8e-2, 0.10},
                                 Setting{0.10, 1, 6.5e-2, 0.10}, Setting{0.20, 1, 2.13e-1, 0.10},
                                 Setting{0.05, 3, 6.2e-4, 0.35}, Setting{0.10, 3, 7.7e-3, 0.15},
                                 Setting{0.20, 3, 7.41e-2, 0.10}};
constexpr std::array rollcall_losses = {0.05, 0.10, 0.20};

/// The published rows need no more: 100 failed probes in the rarest case. More periods go to
/// rollcall, which must make no mistake in a million member-periods.
constexpr std::size_t published_periods_max = 800;

constexpr std::size_t joiners = 17;  // SWIM, figure 4
constexpr Duration join_period = 2s;
constexpr int join_periods = 100;

std::string percent(double share) {
  return figure_text(100 * share) + " %";
}

struct Rates {
  double failed_probes = 0;  // a probe
  double false_ends = 0;     // lives
  double suspicions = 0;     // a member and period
  double bytes = 0;          // a member and second
};

Rates measure(const gossip::Config& config, std::size_t members, double loss, std::size_t periods,
              std::uint64_t seed) {
  Stage stage({.members = members, .config = config, .seed = seed, .link = {.loss = loss}});
  // NOLINTNEXTLINE(misc-const-correctness): it notes what it is told
  MistakeWatch ends(stage.world(), MistakeWatch::Lives::all);
  const Totals before = stage.totals();
  stage.world().run_for(config.probe_interval * static_cast<int>(periods));
  const Totals after = stage.totals();
  const double member_periods = static_cast<double>(members) * static_cast<double>(periods);
  return {.failed_probes = static_cast<double>(after.probes_failed - before.probes_failed) /
                           static_cast<double>(std::max<std::uint64_t>(1, after.probes)),
          .false_ends = static_cast<double>(ends.failures()),
          .suspicions = static_cast<double>(ends.suspicions()) / member_periods,
          .bytes = static_cast<double>(after.bytes - before.bytes) / member_periods /
                   to_seconds(config.probe_interval)};
}

/// SWIM's own run: one member after another joins; whom somebody declares failed is out for good,
/// as in the prototype, and not, as in rollcall, back as a new life.
class JoinRun {
 public:
  JoinRun(gossip::Config config, std::uint64_t seed)
      : config_(std::move(config)),
        world_({.seed = seed, .link = {.loss = 0.10}}) {
    world_.observe([this](const sim::Observation& observation) {
      if (observation.event.kind == gossip::EventKind::member_failed) {
        if (const auto host = world_.host_of(observation.event.life.id)) failed_.insert(*host);
      }
    });
  }

  /// The number of members that were never declared failed, period by period.
  std::vector<double> sizes(bool is_final) {
    std::vector<double> result;
    for (int period = 0; period < join_periods; ++period) {
      if (world_.host_count() < joiners) join_one();
      world_.run_for(join_period);
      if (is_final) remove_failed();
      result.push_back(static_cast<double>(world_.host_count() - removed_.size()));
    }
    return result;
  }
  [[nodiscard]] std::size_t failed() const { return failed_.size(); }

 private:
  void join_one() {
    const HostId host = add_member(world_, config_);
    std::vector<HostPort> seeds;
    for (const HostId other : world_.running_hosts()) seeds.push_back(world_.seed_of(other));
    world_.start(host, seeds);
  }
  void remove_failed() {
    for (const HostId host : failed_) {
      if (removed_.insert(host).second) world_.power_off(host);
    }
  }

  gossip::Config config_;
  sim::World world_;
  std::set<HostId> failed_;
  std::set<HostId> removed_;
};

gossip::Config join_config(bool suspicion) {
  gossip::Config config = swim_config();
  config.probe_interval = join_period;
  config.probe_timeout = join_period / 4;
  config.indirect_probes = 1;
  config.suspicion = suspicion;
  config.swim.growth = gossip::SwimTuning::Growth::rounds;
  config.swim.suspicion_multiplier = 3;
  config.swim.targets = gossip::SwimTuning::Targets::round_robin;
  config.swim.gossip_ticks = false;
  return config;
}

struct JoinVariant {
  const char* name;
  gossip::Config config;
  bool is_final;
  std::optional<Anchor> anchor;
};

void published_loss(Study& study, std::size_t members, const Setting& setting, Plot& plot) {
  const std::string helpers = "k " + std::to_string(setting.helpers);
  const std::string name = "swim, " + helpers + ", loss " + percent(setting.loss);
  study.next(name);
  gossip::Config config = swim_config();
  config.indirect_probes = setting.helpers;
  config.swim.buddy = true;  // so that a suspect is cleared and the cluster stays whole
  const Rates rates = measure(config, members, setting.loss,
                              std::min(study.repetitions, published_periods_max), study.seed);
  study.findings.add({name, members, "live members found dead", "a probe", rates.failed_probes,
                      published(setting.figure, setting.tolerance, "SWIM, section 3.1, a period")});
  add_point(plot, helpers, point_of(100 * setting.loss, rates.failed_probes));
  add_point(plot, helpers + ", formula", point_of(100 * setting.loss, setting.figure));
}

std::string mistakes_in(std::size_t member_periods) {
  return "lives declared over by mistake in " + std::to_string(member_periods) + " member-periods";
}

void own_loss(Study& study, std::size_t members, double loss) {
  const Rows rows{study.findings, "rollcall, loss " + percent(loss), members};
  study.next(rows.configuration);
  const Rates rates = measure({}, members, loss, study.repetitions, study.seed);
  rows.add(mistakes_in(members * study.repetitions), "lives", rates.false_ends, at_most(0));
  rows.add("live members suspected", "a member and period", rates.suspicions);
  rows.add("bytes sent", "B/s a member", rates.bytes);
}

Series join_series(Study& study, const JoinVariant& variant) {
  constexpr std::uint64_t runs = 20;
  std::vector<std::vector<double>> by_period(join_periods);
  std::vector<double> never_failed;
  for (std::uint64_t i = 0; i < runs; ++i) {
    JoinRun run(variant.config, hash_combine(study.seed, i));
    const std::vector<double> sizes = run.sizes(variant.is_final);
    for (std::size_t p = 0; p < sizes.size(); ++p) by_period[p].push_back(sizes[p]);
    never_failed.push_back(static_cast<double>(joiners - run.failed()));
  }
  Series series{.name = variant.name};
  for (std::size_t p = 0; p < by_period.size(); ++p) {
    series.points.push_back(point_of(static_cast<double>(p + 1), summarize(by_period[p])));
  }
  study.findings.add({variant.name, joiners, "members never declared failed, 100 periods, median",
                      "members", summarize(never_failed).p50, variant.anchor});
  return series;
}

void joins(Study& study) {
  // SWIM, figure 4, stops at 12 of 17 with suspicion and at 4 without. How long its prototype
  // ran on is not said, and without suspicion the group only ever shrinks.
  const std::string source = "SWIM, figure 4";
  const std::vector<JoinVariant> all = {
      {"swim, suspicion", join_config(true), true, beside(12, source)},
      {"swim, no suspicion", join_config(false), true, beside(4, source)},
      {"rollcall", gossip::Config{}, false, at_least(joiners)}};
  Plot plot{.id = "joins",
            .title = "17 members join one after another, 10 % loss",
            .caption = "Median of the runs, with the 10th to 90th percentile.",
            .x = {"periods of 2 s"},
            .y = {.label = "members never declared failed", .step_min = 1}};
  for (const JoinVariant& variant : all) {
    study.next(std::string("17 joins, ") + variant.name);
    plot.series.push_back(join_series(study, variant));
  }
  study.findings.plots.push_back(std::move(plot));
}

constexpr std::array notes = {
    "Failed probes are counted with suspicion on: without it every mistake would take a member "
    "out and change the cluster that is measured. TCP probes and local health are off.",
    "A million member-periods of rollcall: --repetitions 7813, with 128 members.",
    "1 % loss with three helpers (1.2e-6) is not measured: it takes ten million probes.",
    "The run of 17 joins: the paper does not say how long its groups were left to run, and a "
    "group without suspicion shrinks for as long as it runs; so its sizes stand beside ours "
    "and are not judged. Its third variant (2 members) multicasts failures, which no profile "
    "does."};

void run(Study& study) {
  study.steps = study.sizes.size() * (settings.size() + rollcall_losses.size()) + 3;
  Plot plot{.id = "failed-probes",
            .title = "Live members found dead by one round of SWIM",
            .caption = "Measured with real nodes; dashed: (1-q²)(1-q⁴)^k.",
            .x = {"packets lost, each way (%)"},
            .y = {"failed probes, share of all", Scale::logarithmic},
            .series = {{.name = "k 1"},
                       {.name = "k 3"},
                       {.name = "k 1, formula", .mark = Mark::reference},
                       {.name = "k 3, formula", .mark = Mark::reference}}};
  for (const std::size_t members : study.sizes) {
    for (const Setting& setting : settings) published_loss(study, members, setting, plot);
    for (const double loss : rollcall_losses) own_loss(study, members, loss);
  }
  if (study.sizes.size() == 1) study.findings.plots.push_back(std::move(plot));
  joins(study);
  const std::size_t member_periods = study.sizes.back() * study.repetitions;
  study.findings.seen =
      "The share of live members that a single round of SWIM finds dead follows the formula. "
      "rollcall at 20 % loss declared " +
      study.findings.told("rollcall, loss 20 %", mistakes_in(member_periods)) + " over in " +
      std::to_string(member_periods) + " member-periods.";
}

}  // namespace
}  // namespace e3

Experiment uniform_loss() {
  return {.id = "e3",
          .title = "Uniform loss",
          .question = "How often is a live member taken for dead when every link loses packets?",
          .method =
              "All links lose packets at random, each way. Published: the share of probes "
              "that fail with one and with three helpers, then SWIM's run of 17 joins. "
              "rollcall: lives declared over by mistake; there must be none.",
          .members = {128},
          .members_min = 8,
          .members_max = 5000,
          .repetitions = 800,
          .repetition_word = "periods of every setting, 800 of the published ones at the most",
          .notes = e3::notes,
          .run = e3::run};
}

}  // namespace rollcall::lab
