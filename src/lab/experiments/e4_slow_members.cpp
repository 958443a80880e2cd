// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <string>

#include "lab/experiments/all.hpp"
#include "lab/experiments/profiles.hpp"
#include "lab/experiments/stage.hpp"

namespace rollcall::lab {
namespace e4 {
namespace {

using sim::HostId;

/// How a member is slow.
enum class Slowness : std::uint8_t {
  blocked,  // as in the paper: sending and receiving wait, time-outs do not (SwimTuning::Stall)
  deaf,     // its timers run and what it sends goes out, but what comes in waits
  frozen    // the process is stopped
};

/// One pattern: blocked for so long, free for so long, and again.
struct Anomaly {
  Duration blocked;
  Duration free;
};

/// The paper's grid is said to be powers of two or four from 128 ms to 32.8 s, and gaps of 1 ms to
/// 16.4 s. Shorter blocks are over before any suspicion is, and make no failures; of the gaps
/// every second power is taken.
constexpr std::array blocked_times = {8192ms, 16'384ms, 32'768ms};
constexpr std::array free_times = {4ms, 64ms, 1024ms, 16'384ms};
constexpr std::size_t anomaly_count = blocked_times.size() * free_times.size();
constexpr std::array<std::size_t, 4> slow_counts = {1, 4, 16, 32};
constexpr Duration anomaly_time = 120s;
/// Afterwards, until the last verdicts are out.
constexpr Duration aftermath = 20s;
/// The paper's members shared one machine; the shortest gap is many round trips.
constexpr sim::LinkOptions one_machine{.delay_min = 50us, .delay_max = 150us};

Anomaly anomaly_of(std::size_t index) {
  return {blocked_times[index % blocked_times.size()],
          free_times[index / blocked_times.size() % free_times.size()]};
}

/// SWIM and Lifeguard, table IV and table VI: shares of SWIM's counts, in percent.
struct Figures {
  double all = 0;         // failures of healthy members declared anywhere
  double at_healthy = 0;  // of them, declared by healthy members
  double messages = 0;
  double bytes = 0;
};

struct Variant {
  const char* name;
  gossip::Config config;
  Slowness slowness;
  /// The variant that its counts are shares of; itself for a baseline.
  const char* base;
  std::optional<Figures> figures;
};

std::vector<Variant> variants() {
  using enum Slowness;
  const auto config = [](bool probe, bool suspicion, bool buddy, Slowness slowness = blocked) {
    gossip::Config made =
        lifeguard_config({.probe = probe, .suspicion = suspicion, .buddy = buddy});
    if (slowness == blocked) made.swim.stall = gossip::SwimTuning::Stall::blocked;
    return made;
  };
  const char* const swim = "swim";
  const char* const swim_deaf = "swim, input held";
  return {
      {swim, config(false, false, false), blocked, swim, std::nullopt},
      {"LHA-Probe", config(true, false, false), blocked, swim, Figures{67.72, 32.88, 98.5, 90.0}},
      {"LHA-Suspicion", config(false, true, false), blocked, swim,
       Figures{3.00, 6.71, 111.3, 106.5}},
      {"Buddy System", config(false, false, true), blocked, swim,
       Figures{94.08, 44.57, 100.1, 99.0}},
      {"Lifeguard", config(true, true, true), blocked, swim, Figures{1.53, 1.89, 110.6, 98.0}},
      {swim_deaf, config(false, false, false, deaf), deaf, swim_deaf, std::nullopt},
      {"LHA-Probe, input held", config(true, false, false, deaf), deaf, swim_deaf,
       Figures{67.72, 32.88, 98.5, 90.0}},
      {"Lifeguard, input held", config(true, true, true, deaf), deaf, swim_deaf, std::nullopt},
      {"rollcall, input held", gossip::Config{}, deaf, swim_deaf, std::nullopt},
      {"rollcall, frozen", gossip::Config{}, frozen, swim, std::nullopt}};
}

struct Counts {
  std::uint64_t false_all = 0;
  std::uint64_t false_at_healthy = 0;
  Totals totals{};

  void add(const Counts& other) {
    false_all += other.false_all;
    false_at_healthy += other.false_at_healthy;
    totals.datagrams += other.totals.datagrams;
    totals.bytes += other.totals.bytes;
  }
};

void begin(sim::World& world, HostId host, Slowness slowness) {
  slowness == Slowness::deaf ? world.hold_input(host) : world.freeze(host);
}

void end(sim::World& world, HostId host, Slowness slowness) {
  slowness == Slowness::deaf ? world.release_input(host) : world.thaw(host);
}

/// Counts the verdicts on members that are not slow. A slow one was as good as gone.
class Watch {
 public:
  Watch(Stage& stage, const Variant& variant, const std::vector<HostId>& slow)
      : stage_(stage),
        is_swim_(variant.config.profile == gossip::Profile::swim),
        slow_(slow.begin(), slow.end()) {
    stage.world().observe([this](const sim::Observation& observation) { on_event(observation); });
  }
  [[nodiscard]] const Counts& counts() const { return counts_; }

 private:
  void on_event(const sim::Observation& observation) {
    if (observation.event.kind != gossip::EventKind::member_failed) return;
    if (slow_.contains(stage_.host_named(observation.event.name))) return;
    // In the paper's implementation the victim's refutation, which most have heard of by then,
    // overrides a verdict; here nothing does. So of the published rules only those count that
    // found it themselves.
    if (is_swim_ && observation.event.by != stage_.world().name(observation.observer.host)) return;
    ++counts_.false_all;
    if (!slow_.contains(observation.observer.host)) ++counts_.false_at_healthy;
  }

  const Stage& stage_;
  bool is_swim_;
  std::set<HostId> slow_;
  Counts counts_;
};

Counts measure(const Variant& variant, std::size_t members, std::size_t slow,
               const Anomaly& anomaly, std::uint64_t seed) {
  Stage stage({.members = members, .config = variant.config, .seed = seed, .link = one_machine});
  sim::World& world = stage.world();
  const std::vector<HostId> slow_ones = stage.draw_hosts(slow);
  const Watch watch(stage, variant, slow_ones);
  stage.rest(5s);
  const Totals before = stage.totals();
  const Instant ends = world.now() + anomaly_time;
  while (world.now() < ends) {
    for (const HostId host : slow_ones) begin(world, host, variant.slowness);
    world.run_for(anomaly.blocked);
    for (const HostId host : slow_ones) end(world, host, variant.slowness);
    world.run_for(anomaly.free);
  }
  world.run_for(aftermath);
  const Totals after = stage.totals();
  Counts counts = watch.counts();
  counts.totals = {.datagrams = after.datagrams - before.datagrams,
                   .bytes = after.bytes - before.bytes};
  return counts;
}

double share(std::uint64_t part, std::uint64_t whole) {
  return whole == 0 ? 0 : 100 * static_cast<double>(part) / static_cast<double>(whole);
}

Counts run_variant(Study& study, const Variant& variant, Plot& plot) {
  const std::size_t members = study.sizes.front();
  Counts sum;
  for (const std::size_t slow : slow_counts) {
    study.next(std::string(variant.name) + ", " + std::to_string(slow) + " slow");
    if (slow * 2 > members) continue;
    const std::uint64_t before = sum.false_all;
    for (std::size_t i = 0; i < study.repetitions * anomaly_count; ++i) {
      sum.add(measure(variant, members, slow, anomaly_of(i), hash_combine(study.seed, i)));
    }
    add_point(plot, variant.name,
              point_of(static_cast<double>(slow), static_cast<double>(sum.false_all - before)));
  }
  return sum;
}

/// The finding that carries the paper is judged, with room for another grid of patterns: what
/// LHA-Suspicion removes, and that the Buddy System alone removes little.
void judge(const Variant& variant, Anchor& anchor) {
  if (variant.config.swim.confirmations != 0) {
    anchor = {.value = 10, .rule = Rule::at_most, .source = anchor.source + ": 3.0 and 1.53 %"};
  } else if (variant.config.swim.buddy) {
    anchor.rule = Rule::about;
    anchor.tolerance = 0.35;
  }
}

void add_rows(const Rows& rows, const Variant& variant, const Counts& sum, const Counts& base) {
  const bool is_own = variant.config.profile == gossip::Profile::rollcall;
  rows.count("healthy members declared failed, anywhere", "events", sum.false_all);
  rows.count("healthy members declared failed, at healthy ones", "events", sum.false_at_healthy,
             is_own ? std::optional(at_most(0)) : std::nullopt);
  if (&base == &sum) return;

  const auto figure = [&](double Figures::* part, const char* table) -> std::optional<Anchor> {
    if (!variant.figures) return std::nullopt;
    return beside(*variant.figures.*part, std::string("Lifeguard, table ") + table);
  };
  std::optional<Anchor> anchor = figure(&Figures::all, "IV");
  if (anchor) judge(variant, *anchor);
  if (is_own) anchor = at_most(0.1);
  rows.add("anywhere, share of swim's", "%", share(sum.false_all, base.false_all), anchor);
  rows.add("at healthy ones, share of swim's", "%",
           share(sum.false_at_healthy, base.false_at_healthy), figure(&Figures::at_healthy, "IV"));
  rows.add("messages, share of swim's", "%", share(sum.totals.datagrams, base.totals.datagrams),
           figure(&Figures::messages, "VI"));
  rows.add("bytes, share of swim's", "%", share(sum.totals.bytes, base.totals.bytes),
           figure(&Figures::bytes, "VI"));
}

constexpr std::array notes = {
    "The paper's text, its grid of blocked and free times and its repetitions were not at "
    "hand: shares of SWIM's counts are compared, never counts, and with wide tolerance.",
    "Blocked: a member can neither send nor receive, and its time-outs run on. A probe that is "
    "due meanwhile is stuck in sending and has failed when the block ends, if it lasted longer "
    "than the probe may wait; suspicions run out before what waited is read. Input held: "
    "timers and sending go on, and what comes in waits (512 datagrams at the most).",
    "LHA-Probe is not judged. It makes a member wait longer for its probes, 8 s at the most "
    "(9 s in the paper). Blocked, each block makes one suspicion, and only blocks of 16 and "
    "33 s make it a false failure: no such wait outlasts them, and nearly all of SWIM's "
    "failures remain. With input held a member goes on probing in vain once a second, or once "
    "in 8 s with LHA-Probe, and a fifth remain. The published two thirds lie between; they "
    "need false failures from blocks shorter than 9 s, such as a processor makes that does not "
    "get through all that waited in a gap of a few milliseconds. The simulator's does.",
    "Counted in profile swim are failures that a member found by its own timer. A verdict "
    "overrides every incarnation here, and whoever hears it repeats it; in the paper's "
    "implementation the refutation, which most have heard of by then, overrides it."};

void run(Study& study) {
  Findings& findings = study.findings;
  const std::size_t members = study.sizes.front();
  const std::vector<Variant> all = variants();
  study.steps = all.size() * slow_counts.size();
  Plot plot{.id = "false-failures",
            .title = "Failures of healthy members, declared while others are slow",
            .caption =
                "Sum of all patterns of blocking. A configuration with no "
                "false failure has no mark on a logarithmic axis.",
            .x = {"slow members, of " + std::to_string(members)},
            .y = {"false failures declared", Scale::logarithmic}};
  std::map<std::string, Counts> sums;
  for (const Variant& variant : all) sums[variant.name] = run_variant(study, variant, plot);
  for (const Variant& variant : all) {
    add_rows({findings, variant.name, members}, variant, sums.at(variant.name),
             sums.at(variant.base));
  }
  findings.plots.push_back(std::move(plot));
  findings.seen =
      "The noise is made by slow accusers: suspicion that waits for confirmations leaves " +
      findings.told("LHA-Suspicion", "anywhere, share of swim's") +
      " of SWIM's false failures, all of Lifeguard " +
      findings.told("Lifeguard", "anywhere, share of swim's") + ". rollcall: " +
      findings.told("rollcall, input held", "healthy members declared failed, anywhere") +
      ", of them " +
      findings.told("rollcall, input held", "healthy members declared failed, at healthy ones") +
      " at healthy members.";
}

}  // namespace
}  // namespace e4

Experiment slow_members() {
  return {.id = "e4",
          .title = "Slow members",
          .question = "When some members are too slow to hear answers, whom do they bury?",
          .method =
              "Some of 128 members are blocked again and again for two minutes. "
              "Counted is every declaration that a healthy member has failed, and of those "
              "the ones made by healthy members. Five published configurations (alpha 5, "
              "beta 6, K 3), then rollcall.",
          .members = {128},
          .members_min = 12,
          .members_max = 1000,
          .repetitions = 1,
          .repetition_word = "passes over all patterns",
          .notes = e4::notes,
          .run = e4::run};
}

}  // namespace rollcall::lab
