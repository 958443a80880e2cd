// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <array>

#include "lab/experiments/all.hpp"
#include "lab/experiments/profiles.hpp"
#include "lab/experiments/stage.hpp"

namespace rollcall::lab {
namespace e5 {
namespace {

using sim::HostId;

constexpr Duration limit = std::chrono::minutes(3);
/// At the most one in this many is down and not yet known to be.
constexpr std::size_t crash_share = 1000;
/// A fresh cluster is taken when one in this many has crashed.
constexpr std::size_t spent_share = 16;

enum class Fault : std::uint8_t { power, process };

struct Variant {
  std::string name;
  gossip::Config config;
  Fault fault = Fault::power;
  /// Members, p50 and p99 of "everybody knows", and p50 and p99 of the first verdict; 0: none.
  struct Figure {
    std::size_t members = 0;
    double all_p50 = 0;
    double all_p99 = 0;
    double first_p50 = 0;
    double first_p99 = 0;
  };
  std::vector<Figure> figures{};
  /// Repetitions are spent at this size only; 0: at all of them.
  std::size_t only_at = 0;
};

/// Figures: an independent model of the published rules (one crash, no loss), which agrees with
/// the tuning chart of Lifeguard's authors (alpha 5 / 4 / 2: 100 / 84.5 / 56.7 %).
std::vector<Variant> variants() {
  const LifeguardParts none{};
  const LifeguardParts parts{.probe = true, .suspicion = true, .buddy = true};
  return {
      {.name = "swim, alpha 5",
       .config = lifeguard_config(none, 5),
       .figures = {{128, 12.7, 16.5, 12.2, 16.0}},
       .only_at = 128},
      {.name = "lifeguard, alpha 5",
       .config = lifeguard_config(parts, 5),
       .figures = {{128, 12.7}},
       .only_at = 128},
      {.name = "lifeguard, alpha 4",
       .config = lifeguard_config(parts, 4),
       .figures = {{128, 10.6}},
       .only_at = 128},
      {.name = "lifeguard, alpha 2",
       .config = lifeguard_config(parts, 2),
       .figures = {{128, 6.7}},
       .only_at = 128},
      {.name = "memberlist",
       .config = memberlist_config(),
       .figures = {{128, 10.6, 14.3}, {1000, 14.4, 18.7}, {10'000, 18.7, 21.4}}},
      {.name = "rollcall", .config = gossip::Config{}},
      {.name = "rollcall, process crash", .config = gossip::Config{}, .fault = Fault::process},
  };
}

/// Loses some members within one second, and waits until every survivor knows of each.
void measure_batch(Stage& stage, EndWatch& ends, std::size_t count, Fault fault, LossTimes& times) {
  sim::World& world = stage.world();
  std::vector<LifeId> lives;
  for (const HostId host : stage.draw_hosts(count)) {
    world.run_for(stage.prng().between(Duration::zero(), std::chrono::seconds(1)) /
                  static_cast<int>(count));
    lives.push_back(stage.life(host));
    ends.expect(lives.back(), world.now());
    fault == Fault::power ? world.power_off(host) : world.crash(host);
  }
  ends.await(world, lives, limit, times);
  ends.clear();
}

LossTimes measure(const Variant& variant, std::size_t members, std::size_t crashes,
                  std::uint64_t seed) {
  LossTimes times;
  const std::size_t at_once = std::max<std::size_t>(1, members / crash_share);
  const std::size_t in_one_world = std::max<std::size_t>(1, members / spent_share);
  std::size_t done = 0;
  for (std::uint64_t world = 0; done < crashes; ++world) {
    Stage stage({.members = members, .config = variant.config, .seed = hash_combine(seed, world)});
    EndWatch ends(stage.world());
    stage.rest(3s);
    for (std::size_t here = 0; here < in_one_world && done < crashes; here += at_once) {
      const std::size_t count = std::min(at_once, crashes - done);
      measure_batch(stage, ends, count, variant.fault, times);
      done += count;
      stage.rest(1s);
    }
  }
  return times;
}

std::optional<Anchor> model(double value, double tolerance) {
  if (value == 0) return std::nullopt;
  return published(value, tolerance, "model of the published rules");
}

void add_rows(const Rows& rows, const Variant& variant, const LossTimes& times) {
  const Summary first = summarize(times.first);
  const Summary all = summarize(times.all);
  if (times.missed != 0) {
    rows.count("not known to everybody within 3 min", "losses", times.missed, at_most(0));
  }
  if (times.all.empty()) return;  // no time can be told
  const auto figure = std::ranges::find(variant.figures, rows.members, &Variant::Figure::members);
  const Variant::Figure known = figure != variant.figures.end() ? *figure : Variant::Figure{};
  if (variant.config.profile == gossip::Profile::swim) {
    rows.add("first verdict, median", "s", first.p50, model(known.first_p50, 0.10));
    rows.add("first verdict, p99", "s", first.p99, model(known.first_p99, 0.15));
    rows.add("everybody knows, median", "s", all.p50, model(known.all_p50, 0.10));
    rows.add("everybody knows, p99", "s", all.p99, model(known.all_p99, 0.15));
  } else {
    const bool is_silent = variant.fault == Fault::power;
    rows.add("first verdict, median", "s", first.p50);
    rows.add("everybody knows, median", "s", all.p50, at_most(is_silent ? 3 : 0.1));
    rows.add("everybody knows, p99", "s", all.p99, at_most(is_silent ? 4 : 0.2));
    rows.add("everybody knows, longest", "s", all.max);
  }
}

/// The chart of Lifeguard's authors: medians as a share of alpha 5's.
void add_tuning_rows(Findings& findings) {
  const auto median = [&](const char* name) {
    const auto row = std::ranges::find_if(findings.rows, [&](const Row& one) {
      return one.configuration == name && one.metric == "everybody knows, median";
    });
    return row == findings.rows.end() ? 0.0 : row->value;
  };
  const double base = median("lifeguard, alpha 5");
  if (base == 0) return;
  const std::string chart = "tuning chart of Lifeguard's authors";
  findings.add({"lifeguard, alpha 4", 128, "median, share of alpha 5's", "%",
                100 * median("lifeguard, alpha 4") / base, published(84.5, 0.06, chart)});
  findings.add({"lifeguard, alpha 2", 128, "median, share of alpha 5's", "%",
                100 * median("lifeguard, alpha 2") / base, published(56.7, 0.10, chart)});
}

/// Large sizes cost more and vary less.
std::size_t crashes_at(std::size_t members, std::size_t repetitions) {
  if (members <= 200) return repetitions;
  return std::max<std::size_t>(std::min<std::size_t>(repetitions, 10), repetitions / 4);
}

constexpr std::array notes = {
    "Losses are silent (power off) unless the row says otherwise: nothing answers any more. A "
    "process crash leaves a host that refuses, which rollcall takes as proof and profile swim "
    "ignores.",
    "The published latency tables of Lifeguard were not at hand; the anchors are those of an "
    "independent model, which has no piggyback on probes and one millisecond on every link."};

void run(Study& study) {
  Findings& findings = study.findings;
  const std::vector<std::size_t>& sizes = study.sizes;
  const auto all = variants();
  study.steps = sizes.size() * all.size();
  Plot plot{.id = "everybody-knows",
            .title = "From the loss of a member until every survivor knows",
            .caption = "Lines: median. Bands: 10th to 90th percentile.",
            .x = {"members", Scale::logarithmic},
            .y = {"seconds", Scale::logarithmic}};
  Plot curves{
      .id = "distribution",
      .title = "Losses that everybody knows of, " + std::to_string(sizes.front()) + " members",
      .caption = "Share of all losses that the last survivor knew of by then.",
      .x = {"seconds since the loss"},
      .y = {"share known to everybody (%)"}};
  for (const Variant& variant : all) {
    for (const std::size_t members : sizes) {
      study.next(variant.name, members);
      if (variant.only_at != 0 && variant.only_at != members) continue;
      const LossTimes times =
          measure(variant, members, crashes_at(members, study.repetitions), study.seed);
      add_rows({findings, variant.name, members}, variant, times);
      const Point point = point_of(static_cast<double>(members), summarize(times.all));
      if (variant.only_at == 0) add_point(plot, variant.name, point);
      if (members == sizes.front()) {
        curves.series.push_back({variant.name, distribution_of(times.all), Mark::line});
      }
    }
  }
  add_tuning_rows(findings);
  Series published_line{.name = "memberlist, model", .mark = Mark::reference};
  for (const auto& [members, value] : {std::pair{128.0, 10.6}, {1000.0, 14.4}, {10'000.0, 18.7}}) {
    published_line.points.push_back(point_of(members, value));
  }
  plot.series.push_back(std::move(published_line));
  findings.plots.push_back(std::move(plot));
  findings.plots.push_back(std::move(curves));
  const std::size_t largest = sizes.back();
  const char* const known = "everybody knows, median";
  findings.seen = "At " + std::to_string(largest) + " members memberlist's rules need " +
                  findings.told("memberlist", known, largest) +
                  " in the median until everybody knows of a silent loss; rollcall needs " +
                  findings.told("rollcall", known, largest) +
                  ", of which 2 s is the pause it is "
                  "told to tolerate, and " +
                  findings.told("rollcall, process crash", known, largest) +
                  " where the host can say that the process is gone.";
}

}  // namespace
}  // namespace e5

Experiment crash_latency() {
  return {.id = "e5",
          .title = "Crash to everybody knows",
          .question = "How long after a member is lost do all others know?",
          .method =
              "Members lose power at random moments; the clock stops when the last survivor "
              "has declared it failed. Published suspicion times grow with log N; rollcall "
              "waits out the pause it is told to tolerate (2 s).",
          .members = {128, 1000},
          .members_min = 16,
          .members_max = 20'000,
          .repetitions = 200,
          .repetition_word = "losses for each configuration at 128 members, a quarter above",
          .notes = e5::notes,
          .run = e5::run};
}

}  // namespace rollcall::lab
