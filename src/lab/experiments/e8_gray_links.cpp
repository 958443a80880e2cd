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
namespace e8 {
namespace {

using sim::HostId;

constexpr std::size_t faulty_share = 100;  // one member in a hundred
constexpr Duration calm = 10s;             // before the fault
constexpr Duration deaf_time = 20s;        // then as long without the fault
constexpr Duration lossy_time = 180s;
constexpr Duration uniform_time = 60s;
constexpr Duration bridge_time = 60s;
constexpr Duration pair_time = 60s;
constexpr std::size_t bridge_members = 5;

/// What the healthy members said, and how many they listed, second by second.
class Audience {
 public:
  Audience(Stage& stage, std::set<HostId> faulty) : stage_(stage), faulty_(std::move(faulty)) {
    stage.world().observe([this](const sim::Observation& seen) { on_event(seen); });
  }

  /// Runs on, looking at the sizes once a second.
  void watch(Duration duration) {
    sim::World& world = stage_.world();
    for (const Instant end = world.now() + duration; world.now() < end;) {
      world.run_for(std::min<Duration>(1s, end - world.now()));
      const Summary sizes = summarize(sizes_now());
      size_ = sizes.p50;
      lowest_ = std::min(lowest_, sizes.min);
      curve_.push_back(
          {to_seconds(world.now().time_since_epoch()), sizes.p50, sizes.min, sizes.max});
    }
  }

  [[nodiscard]] double size() const { return size_; }
  [[nodiscard]] double lowest() const { return lowest_; }
  [[nodiscard]] const std::vector<Point>& curve() const { return curve_; }
  [[nodiscard]] std::size_t healthy_removed() const { return healthy_removed_.size(); }
  /// Faulty members that at least one healthy member declared failed.
  [[nodiscard]] std::size_t faulty_removed() const { return faulty_removed_.size(); }
  /// For each faulty member and healthy observer.
  [[nodiscard]] double removals() const { return per_pair(removals_); }
  [[nodiscard]] double returns() const { return per_pair(returns_); }

 private:
  void on_event(const sim::Observation& seen) {
    if (faulty_.contains(seen.observer.host)) return;
    const bool is_failure = seen.event.kind == core::EventKind::member_failed;
    if (!is_failure && seen.event.kind != core::EventKind::member_join) return;
    const HostId subject = stage_.host_named(seen.event.name);
    const bool is_faulty = faulty_.contains(subject);
    if (is_failure) {
      (is_faulty ? faulty_removed_ : healthy_removed_).insert(subject);
      if (is_faulty) ++removals_;
    } else if (is_faulty) {
      ++returns_;
    }
  }
  [[nodiscard]] std::vector<double> sizes_now() const {
    std::vector<double> sizes;
    for (const HostId host : stage_.world().hosts()) {
      if (faulty_.contains(host)) continue;
      sizes.push_back(static_cast<double>(stage_.world().node(host).members().live_count()));
    }
    return sizes;
  }
  [[nodiscard]] double per_pair(std::size_t count) const {
    if (faulty_.empty()) return static_cast<double>(count);
    return static_cast<double>(count) /
           static_cast<double>(faulty_.size() * (stage_.size() - faulty_.size()));
  }

  Stage& stage_;
  std::set<HostId> faulty_;
  std::set<HostId> faulty_removed_;
  std::set<HostId> healthy_removed_;
  std::size_t removals_ = 0;
  std::size_t returns_ = 0;
  double size_ = 0;
  double lowest_ = 1e18;
  std::vector<Point> curve_;
};

struct Variant {
  const char* name = "";
  core::Config config;
  [[nodiscard]] bool is_own() const { return config.profile == core::Profile::rollcall; }
};

class Run {
 public:
  Run(const Experiment& self, const ExperimentOptions& options)
      : options_(options),
        sizes_(sizes_of(self, options)),
        cycles_(repetitions_of(self, options)),
        progress_(options, 2 * (sizes_.size() * 5 + 1)) {}

  Findings all() {
    const std::array variants = {Variant{"memberlist", memberlist_config()},
                                 Variant{"rollcall", core::Config{}}};
    for (const Variant& variant : variants) {
      for (const std::size_t members : sizes_) {
        flip_flop(variant, members);
        lossy(variant, members, {.out = 0.8}, "80 % of output lost");
        lossy(variant, members, {.in = 0.8}, "80 % of input lost");
        uniform(variant, members);
        bad_pair(variant, members);
      }
      bridges(variant);
    }
    for (Plot* plot : {&flip_flop_, &lossy_out_, &lossy_in_}) add_goal(*plot);
    findings_.plots = {std::move(flip_flop_), std::move(lossy_out_), std::move(lossy_in_)};
    notes();
    const std::string fault = "rollcall, input lost 20 s of 40";
    findings_.seen =
        "While one member in a hundred hears nothing for 20 s of every 40, rollcall removes each "
        "of them " +
        findings_.told(fault, "removals of each, at each healthy member") +
        " and sees each return " +
        findings_.told(fault, "returns of each, at each healthy member") +
        "; healthy members removed: " + findings_.told(fault, "healthy members removed") +
        " (memberlist's rules: " +
        findings_.told("memberlist, input lost 20 s of 40", "healthy members removed") + ").";
    return std::move(findings_);
  }

 private:
  struct Trial {
    Variant variant;
    std::size_t members = 0;
    std::string fault;
  };

  void add(const Trial& trial, const char* metric, const char* unit, double value,
           std::optional<Anchor> goal) {
    if (!trial.variant.is_own()) goal.reset();
    findings_.add({trial.variant.name + (", " + trial.fault), trial.members, metric, unit, value,
                   std::move(goal)});
  }

  /// All that are faulty out, and nobody else.
  void add_goal(Plot& plot) const {
    const std::size_t members = sizes_.back();
    const auto goal = static_cast<double>(members - faulty_of(members));
    const double end = plot.series.front().points.back().x;
    plot.series.push_back(
        {"all faulty ones out", {{0, goal, goal, goal}, {end, goal, goal, goal}}, Mark::reference});
  }
  static std::size_t faulty_of(std::size_t members) {
    return std::max<std::size_t>(1, members / faulty_share);
  }

  /// What must come of a few members that are hardly there: all out, once, and nobody else.
  void add_removals(const Variant& variant, std::size_t members, const std::string& fault,
                    const Audience& audience, std::size_t faulty) {
    const auto whole = static_cast<double>(faulty);
    add({variant, members, fault}, "faulty members removed", "members",
        static_cast<double>(audience.faulty_removed()), at_least(whole));
    add({variant, members, fault}, "removals of each, at each healthy member", "times",
        audience.removals(), Anchor{.value = 1, .tolerance = 0.01, .source = "rollcall's goal"});
    add({variant, members, fault}, "returns of each, at each healthy member", "times",
        audience.returns(), at_most(0));
    add({variant, members, fault}, "healthy members removed", "members",
        static_cast<double>(audience.healthy_removed()), at_most(0));
    add({variant, members, fault}, "members listed in the end, median", "members", audience.size(),
        Anchor{.value = static_cast<double>(members) - whole,
               .tolerance = 0.0005,
               .source = "rollcall's goal"});
  }

  static std::set<HostId> draw(Stage& stage) {
    const auto drawn = stage.draw_hosts(faulty_of(stage.size()));
    return {drawn.begin(), drawn.end()};
  }

  [[nodiscard]] StageOptions stage_of(const Variant& variant, std::size_t members,
                                      double loss = 0) const {
    return {.members = members,
            .config = variant.config,
            .seed = options_.seed,
            .link = {.loss = loss}};
  }

  void flip_flop(const Variant& variant, std::size_t members) {
    const std::string fault = "input lost 20 s of 40";
    progress_.next(variant.name + (", " + fault));
    Stage stage(stage_of(variant, members));
    const std::set<HostId> faulty = draw(stage);
    Audience audience(stage, faulty);
    audience.watch(calm);
    for (std::size_t cycle = 0; cycle < cycles_; ++cycle) {
      for (const HostId host : faulty) stage.world().set_loss(host, {.in = 1});
      audience.watch(deaf_time);
      if (cycle + 1 == cycles_) break;  // it ends as it is while the fault is on
      for (const HostId host : faulty) stage.world().set_loss(host, {});
      audience.watch(deaf_time);
    }
    add_removals(variant, members, fault, audience, faulty.size());
    if (members == sizes_.back()) {
      flip_flop_.series.push_back({variant.name, audience.curve(), Mark::line});
    }
  }

  void lossy(const Variant& variant, std::size_t members, const sim::HostLoss& loss,
             const std::string& fault) {
    progress_.next(variant.name + (", " + fault));
    Stage stage(stage_of(variant, members));
    const std::set<HostId> faulty = draw(stage);
    Audience audience(stage, faulty);
    audience.watch(calm);
    for (const HostId host : faulty) stage.world().set_loss(host, loss);
    audience.watch(lossy_time);
    add_removals(variant, members, fault, audience, faulty.size());
    if (members == sizes_.back()) {
      (loss.out > 0 ? lossy_out_ : lossy_in_)
          .series.push_back({variant.name, audience.curve(), Mark::line});
    }
  }

  void uniform(const Variant& variant, std::size_t members) {
    const std::string fault = "5 % loss on every link";
    progress_.next(variant.name + (", " + fault));
    Stage stage(stage_of(variant, members, 0.05));
    Audience audience(stage, {});
    audience.watch(uniform_time);
    add({variant, members, fault}, "members removed", "members",
        static_cast<double>(audience.healthy_removed()), at_most(0));
  }

  void bad_pair(const Variant& variant, std::size_t members) {
    const std::string fault = "one pair cut";
    progress_.next(variant.name + (", " + fault));
    Stage stage(stage_of(variant, members));
    Audience audience(stage, {});
    const std::vector<HostId> pair = stage.draw_hosts(2);
    audience.watch(calm);
    stage.world().cut(pair[0], pair[1]);
    stage.world().cut(pair[1], pair[0]);
    audience.watch(pair_time);
    add({variant, members, fault}, "members removed", "members",
        static_cast<double>(audience.healthy_removed()), at_most(0));
  }

  /// Five members; one of them reaches all, and the other four only each other's half. Every
  /// choice of the bridge and of the halves.
  void bridges(const Variant& variant) {
    const std::string fault = "bridge between two halves";
    progress_.next(variant.name + (", " + fault));
    std::size_t evicted = 0;
    for (std::uint32_t bridge = 0; bridge < bridge_members; ++bridge) {
      for (std::size_t partner = 1; partner < bridge_members - 1; ++partner) {
        if (evicts(variant, bridge, partner)) ++evicted;
      }
    }
    add({variant, bridge_members, fault}, "placements of 15 with a member removed", "placements",
        static_cast<double>(evicted), at_most(0));
  }

  bool evicts(const Variant& variant, std::uint32_t bridge, std::size_t partner) {
    Stage stage(stage_of(variant, bridge_members));
    Audience audience(stage, {});
    std::vector<HostId> rest;
    for (std::uint32_t i = 0; i < bridge_members; ++i) {
      if (i != bridge) rest.push_back(HostId{i});
    }
    std::swap(rest[1], rest[partner]);
    audience.watch(calm);
    for (const HostId one : {rest[0], rest[1]}) {
      for (const HostId other : {rest[2], rest[3]}) {
        stage.world().cut(one, other);
        stage.world().cut(other, one);
      }
    }
    audience.watch(bridge_time);
    return audience.healthy_removed() > 0;
  }

  void notes() {
    findings_.notes.emplace_back(
        "Published (Rapid, figures 9 and 10, real machines): under the flip-flop memberlist never "
        "holds 990 of 1,000 and oscillates; under 80 % loss it hovers between about 992 and 998. "
        "Rapid goes from 1,000 to 990 once.");
    findings_.notes.emplace_back(
        "Rapid's own collapse under uniform loss is not reproduced: no profile has alerts that "
        "never "
        "expire.");
    findings_.notes.emplace_back(
        "A bad link is not reported as such by any profile: only the absence of removals is "
        "checked.");
  }

  const ExperimentOptions& options_;
  std::vector<std::size_t> sizes_;
  std::size_t cycles_;
  Progress progress_;
  Findings findings_;
  Plot flip_flop_ = plot_of("flip-flop", "One in a hundred hears nothing for 20 s of every 40");
  Plot lossy_out_ = plot_of("output-lost", "One in a hundred loses 80 % of its output");
  Plot lossy_in_ = plot_of("input-lost", "One in a hundred loses 80 % of its input");

  static Plot plot_of(std::string id, std::string title) {
    return {.id = std::move(id),
            .title = std::move(title),
            .caption =
                "Median of the healthy members; bands: the least and the most that any of "
                "them lists. The fault begins at 10 s.",
            .x = {"seconds"},
            .y = {.label = "members listed", .step_min = 1},
            .series = {}};
  }
};

Findings run(const Experiment& self, const ExperimentOptions& options) {
  return Run(self, options).all();
}

}  // namespace
}  // namespace e8

Experiment gray_links() {
  return {.id = "e8",
          .title = "Asymmetric and gray links",
          .question = "Are members that are hardly reachable removed once, and nobody else ever?",
          .method =
              "One member in a hundred hears nothing for 20 s of every 40; loses 80 % of its "
              "output; or of its input. Then 5 % loss everywhere, one pair cut, and every "
              "placement of a bridge between two halves. Counted at the healthy members.",
          .members = {1000},
          .members_min = 20,
          .members_max = 5000,
          .repetitions = 3,
          .repetition_word = "cycles of 40 s (the published run has 22)",
          .run = e8::run};
}

}  // namespace rollcall::lab
