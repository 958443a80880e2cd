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
constexpr Duration cut_time = 60s;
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
      curve_.push_back(
          {to_seconds(world.now().time_since_epoch()), sizes.p50, sizes.min, sizes.max});
    }
  }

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
    const bool is_failure = seen.event.kind == gossip::EventKind::member_failed;
    if (!is_failure && seen.event.kind != gossip::EventKind::member_join) return;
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
    return static_cast<double>(count) /
           static_cast<double>(faulty_.size() * (stage_.size() - faulty_.size()));
  }

  Stage& stage_;
  std::set<HostId> faulty_;
  std::set<HostId> faulty_removed_;
  std::set<HostId> healthy_removed_;
  std::size_t removals_ = 0;
  std::size_t returns_ = 0;
  std::vector<Point> curve_;
};

std::size_t faulty_of(std::size_t members) {
  return std::max<std::size_t>(1, members / faulty_share);
}

std::set<HostId> draw(Stage& stage) {
  const auto drawn = stage.draw_hosts(faulty_of(stage.size()));
  return {drawn.begin(), drawn.end()};
}

/// How many members are removed while two sides cannot reach one another.
std::size_t removed_by_cut(Stage& stage, const std::vector<HostId>& side,
                           const std::vector<HostId>& other_side) {
  Audience audience(stage, {});
  audience.watch(calm);
  for (const HostId one : side) {
    for (const HostId other : other_side) {
      stage.world().cut(one, other);
      stage.world().cut(other, one);
    }
  }
  audience.watch(cut_time);
  return audience.healthy_removed();
}

/// One fault, in one configuration and at one size.
class Trial {
 public:
  Trial(Study& study, const Variant& variant, std::size_t members, const char* fault)
      : study_(study),
        variant_(variant),
        rows_{study.findings, variant.name + ", " + fault, members} {
    study.next(rows_.configuration);
  }

  void flip_flop(Plot& plot) const {
    Stage stage(stage_options());
    const std::set<HostId> faulty = draw(stage);
    Audience audience(stage, faulty);
    audience.watch(calm);
    for (std::size_t cycle = 0; cycle < study_.repetitions; ++cycle) {
      for (const HostId host : faulty) stage.world().set_loss(host, {.in = 1});
      audience.watch(deaf_time);
      if (cycle + 1 == study_.repetitions) break;  // it ends as it is while the fault is on
      for (const HostId host : faulty) stage.world().set_loss(host, {});
      audience.watch(deaf_time);
    }
    add_removals(audience, plot);
  }

  void lossy(const sim::HostLoss& loss, Plot& plot) const {
    Stage stage(stage_options());
    const std::set<HostId> faulty = draw(stage);
    Audience audience(stage, faulty);
    audience.watch(calm);
    for (const HostId host : faulty) stage.world().set_loss(host, loss);
    audience.watch(lossy_time);
    add_removals(audience, plot);
  }

  void uniform(double loss) const {
    Stage stage(stage_options(loss));
    Audience audience(stage, {});
    audience.watch(uniform_time);
    rows_.count("members removed", "members", audience.healthy_removed(), goal(at_most(0)));
  }

  void bad_pair() const {
    Stage stage(stage_options());
    const std::vector<HostId> pair = stage.draw_hosts(2);
    rows_.count("members removed", "members", removed_by_cut(stage, {pair[0]}, {pair[1]}),
                goal(at_most(0)));
  }

  /// Five members; one of them reaches all, and the other four only each other's half. Every
  /// choice of the bridge and of the halves.
  void bridges() const {
    std::size_t evicted = 0;
    for (std::uint32_t bridge = 0; bridge < bridge_members; ++bridge) {
      for (std::size_t partner = 1; partner < bridge_members - 1; ++partner) {
        Stage stage(stage_options());
        std::vector<HostId> rest = stage.world().hosts();
        std::erase(rest, HostId{bridge});
        std::swap(rest[1], rest[partner]);
        if (removed_by_cut(stage, {rest[0], rest[1]}, {rest[2], rest[3]}) > 0) ++evicted;
      }
    }
    rows_.count("placements of 15 with a member removed", "placements", evicted, goal(at_most(0)));
  }

 private:
  [[nodiscard]] StageOptions stage_options(double loss = 0) const {
    return {.members = rows_.members,
            .config = variant_.config,
            .seed = study_.seed,
            .link = {.loss = loss}};
  }

  /// Only rollcall is held to it.
  [[nodiscard]] std::optional<Anchor> goal(const Anchor& anchor) const {
    return variant_.is_own() ? std::optional(anchor) : std::nullopt;
  }

  /// What must come of a few members that are hardly there: all out, once, and nobody else.
  void add_removals(const Audience& audience, Plot& plot) const {
    const auto faulty = static_cast<double>(faulty_of(rows_.members));
    rows_.count("faulty members removed", "members", audience.faulty_removed(),
                goal(at_least(faulty)));
    rows_.add("removals of each, at each healthy member", "times", audience.removals(),
              goal({.value = 1, .tolerance = 0.01, .source = "rollcall's goal"}));
    rows_.add("returns of each, at each healthy member", "times", audience.returns(),
              goal(at_most(0)));
    rows_.count("healthy members removed", "members", audience.healthy_removed(), goal(at_most(0)));
    rows_.add("members listed in the end, median", "members", audience.curve().back().median,
              goal({.value = static_cast<double>(rows_.members) - faulty,
                    .tolerance = 0.0005,
                    .source = "rollcall's goal"}));
    if (rows_.members != study_.sizes.back()) return;
    plot.series.push_back({variant_.name, audience.curve()});
  }

  const Study& study_;
  const Variant& variant_;
  Rows rows_;
};

Plot plot_of(std::string id, std::string title) {
  return {.id = std::move(id),
          .title = std::move(title),
          .caption =
              "Median of the healthy members; bands: the least and the most that any of "
              "them lists. The fault begins at 10 s.",
          .x = {"seconds"},
          .y = {.label = "members listed", .step_min = 1},
          .series = {}};
}

/// All that are faulty out, and nobody else.
void add_goal(Plot& plot, std::size_t members) {
  const auto goal = static_cast<double>(members - faulty_of(members));
  const double end = plot.series.front().points.back().x;
  plot.series.push_back(
      {"all faulty ones out", {point_of(0, goal), point_of(end, goal)}, Mark::reference});
}

constexpr std::array notes = {
    "Published (Rapid, figures 9 and 10, real machines): under the flip-flop memberlist never "
    "holds 990 of 1,000 and oscillates; under 80 % loss it hovers between about 992 and 998. "
    "Rapid goes from 1,000 to 990 once.",
    "Rapid's own collapse under uniform loss is not reproduced: no profile has alerts that "
    "never "
    "expire.",
    "A bad link is not reported as such by any profile: only the absence of removals is "
    "checked."};

void run(Study& study) {
  Findings& findings = study.findings;
  study.steps = 2 * (study.sizes.size() * 5 + 1);
  Plot flip_flop = plot_of("flip-flop", "One in a hundred hears nothing for 20 s of every 40");
  Plot lossy_out = plot_of("output-lost", "One in a hundred loses 80 % of its output");
  Plot lossy_in = plot_of("input-lost", "One in a hundred loses 80 % of its input");
  for (const Variant& variant :
       {Variant{"memberlist", memberlist_config()}, Variant{"rollcall", gossip::Config{}}}) {
    for (const std::size_t members : study.sizes) {
      Trial(study, variant, members, "input lost 20 s of 40").flip_flop(flip_flop);
      Trial(study, variant, members, "80 % of output lost").lossy({.out = 0.8}, lossy_out);
      Trial(study, variant, members, "80 % of input lost").lossy({.in = 0.8}, lossy_in);
      Trial(study, variant, members, "5 % loss on every link").uniform(0.05);
      Trial(study, variant, members, "one pair cut").bad_pair();
    }
    Trial(study, variant, bridge_members, "bridge between two halves").bridges();
  }
  findings.plots = {std::move(flip_flop), std::move(lossy_out), std::move(lossy_in)};
  for (Plot& plot : findings.plots) add_goal(plot, study.sizes.back());
  const std::string fault = "rollcall, input lost 20 s of 40";
  findings.seen =
      "While one member in a hundred hears nothing for 20 s of every 40, rollcall removes each "
      "of them " +
      findings.told(fault, "removals of each, at each healthy member") + " and sees each return " +
      findings.told(fault, "returns of each, at each healthy member") +
      "; healthy members removed: " + findings.told(fault, "healthy members removed") +
      " (memberlist's rules: " +
      findings.told("memberlist, input lost 20 s of 40", "healthy members removed") + ").";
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
          .notes = e8::notes,
          .run = e8::run};
}

}  // namespace rollcall::lab
