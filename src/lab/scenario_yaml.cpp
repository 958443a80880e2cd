// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "lab/scenario_yaml.hpp"

#include <algorithm>
#include <array>

#include <yaml-cpp/yaml.h>

#include "base/documents/documents.hpp"
#include "base/documents/map_reader.hpp"
#include "base/documents/yaml.hpp"
#include "base/schema/probe_pace.hpp"
#include "base/text.hpp"
#include "lab/scenario_check.hpp"
#include "lab/scenario_faults.hpp"
#include "lab/scenario_settings.hpp"
#include "lab/scenario_targets.hpp"

namespace rollcall::lab {
namespace {

using documents::MapReader;
using documents::Problem;
using documents::Problems;
using documents::Read;
using documents::read_amount;
using documents::texts_of;

constexpr std::array<std::string_view, 9> scenario_keys = {
    "name", "summary", "cluster", "network", "duration", "faults", "measure", "checks", "expect"};
constexpr std::array<std::string_view, 7> cluster_keys = {"members",   "hosts", "profile", "start",
                                                          "start-gap", "seeds", "detector"};

Read<bool> read_on(std::string_view text) {
  if (const auto is_on = parse_switch(std::string(text), "on", "off")) return *is_on;
  return std::unexpected("found '" + shown(text) + "'; allowed: on or off");
}
Read<std::string> read_text(std::string_view text) {
  return std::string(text);
}

// --- cluster -----------------------------------------------------------------------------------

void read_detector(const MapReader& map, gossip::Config& config) {
  schema::Settings settings = to_settings(config);
  for (const std::string_view name : detector_keys()) {
    if (const schema::Key* const key = detector_key(name)) read_setting(map, name, *key, settings);
  }
  take_settings(config, settings);
  // Wider than any range: gossip::validate() knows each one's own.
  constexpr Duration duration_max = 24h * 365;
  for (const OwnSetting& setting : own_settings()) {
    map.read(setting.key, config.*setting.at, duration_between(0s, duration_max));
  }
  // As an agent does: half of a short interval, where nothing is said of the time-out.
  if (!map.has("probe-timeout")) {
    config.probe_timeout =
        std::min(config.probe_timeout, schema::probe_pace::longest(config.probe_interval) / 2);
  }
  gossip::Config complete = config;
  complete.name = "n0";
  complete.advertise = Address::v4(10, 0, 0, 1, 7420);
  for (const gossip::ConfigProblem& problem : gossip::validate(complete)) {
    map.problem(problem.field, problem.message);
  }
}

void read_cluster(const YAML::Node& node, Scenario& scenario, Problems& problems) {
  const MapReader map(node, "cluster", cluster_keys, problems);
  ClusterPlan& cluster = scenario.cluster;
  map.read("members", cluster.members, count_between(1, members_max));
  map.read("start-gap", cluster.start_gap, duration_between(0s, 1h));
  map.read("seeds", cluster.seeds, count_between(0, members_max));
  map.read("hosts", cluster.hosts, choice_of<sim::Hosts>(hosts_words));
  map.read("start", cluster.start, choice_of<Start>(start_words));
  map.read("profile", cluster.config.profile, choice_of<gossip::Profile>(profile_words));
  if (cluster.start == Start::formed && map.has("start-gap")) {
    map.problem("start-gap",
                "all members are present from the start; allowed only with start: joined or cold");
  }
  const std::vector<std::string_view> keys = detector_keys();
  if (const YAML::Node* const detector = map.find("detector")) {
    read_detector(MapReader(*detector, "cluster.detector", keys, problems), cluster.config);
  }
}

// --- network, measure, expect ------------------------------------------------------------------

void read_zones(const MapReader& map, const YAML::Node& node, Scenario& scenario) {
  if (!node.IsSequence() || node.size() == 0) {
    return map.problem_at(node, "zones", "allowed: a list of zones, as in [n0..n4, n5..n9]");
  }
  for (const auto& zone : node) {
    const std::vector<std::string> texts = texts_of(zone, map, "zones");
    auto members = read_members(texts);
    if (members) {
      scenario.zones.push_back(std::move(*members));
    } else if (!texts.empty()) {
      map.problem_at(zone, "zones", members.error());
    }
  }
}

void read_network(const YAML::Node& node, Scenario& scenario, Problems& problems) {
  const MapReader map(node, "network", network_keys(), problems);
  scenario.network = changed(scenario.network, read_link(map));
  map.read("timer-lateness", scenario.timer_lateness, duration_between(0s, 1s));
  map.read("lan", scenario.cluster.config.broadcast, read_on);
  if (const auto* const zones = map.find("zones")) read_zones(map, *zones, scenario);
  if (const auto* const between = map.find("between-zones")) {
    scenario.between_zones =
        read_link(MapReader(*between, "network.between-zones", link_keys(), problems));
    if (scenario.zones.empty()) {
      map.problem("between-zones", "there are no zones; allowed only with zones");
    }
  }
}

void read_measure(const MapReader& top, const YAML::Node& node, Scenario& scenario) {
  scenario.measure.clear();
  for (const std::string& text : texts_of(node, top, "measure")) {
    if (const auto measure = choice_of<Measure>(measure_words)(text)) {
      scenario.measure.push_back(*measure);
    } else {
      top.problem_at(node, "measure", measure.error());
    }
  }
}

void read_bound(const MapReader& map, const Bound& bound, Expectations& expect) {
  if (const auto* const time = std::get_if<std::optional<Duration> Expectations::*>(&bound.at)) {
    map.read(bound.key, expect.**time, duration_between(0s, scenario_time_max));
  } else if (const auto* const count =
                 std::get_if<std::optional<std::size_t> Expectations::*>(&bound.at)) {
    map.read(bound.key, expect.**count, count_between(0, 1'000'000'000));
  } else {
    map.read(bound.key, expect.*std::get<std::optional<double> Expectations::*>(bound.at),
             read_amount);
  }
}

void read_expectations(const YAML::Node& node, Scenario& scenario, Problems& problems) {
  std::vector<std::string_view> keys;
  for (const Bound& bound : bounds()) keys.push_back(bound.key);
  const MapReader map(node, "expect", keys, problems);
  for (const Bound& bound : bounds()) read_bound(map, bound, scenario.expect);
}

// --- the whole ---------------------------------------------------------------------------------

void read_top(const YAML::Node& root, Scenario& scenario, Problems& problems) {
  const MapReader top(root, "", scenario_keys, problems);
  top.read("name", scenario.name, read_text);
  top.read("summary", scenario.summary, read_text);
  top.read("duration", scenario.duration, duration_between(1ms, scenario_time_max));
  scenario.network_place = top.place_of_key("network");
  scenario.duration_place = top.place_of_key("duration");
  scenario.expect_place = top.place_of_key("expect");
  bool has_checks = true;
  top.read("checks", has_checks, read_on);
  scenario.checks = has_checks ? Checks::on : Checks::off;
  if (const auto* const node = top.find("cluster")) read_cluster(*node, scenario, problems);
  if (const auto* const node = top.find("network")) read_network(*node, scenario, problems);
  if (const auto* const node = top.find("faults")) scenario.faults = read_faults(*node, problems);
  if (const auto* const node = top.find("measure")) read_measure(top, *node, scenario);
  if (const auto* const node = top.find("expect")) read_expectations(*node, scenario, problems);
}

bool is_before(const Problem& one, const Problem& other) {
  return std::pair(one.place.line, one.place.column) <
         std::pair(other.place.line, other.place.column);
}

Problems unreadable(std::string message) {
  return {{.message = std::move(message)}};
}

}  // namespace

std::expected<Scenario, Problems> parse_scenario(const std::string& text) {
  const auto root = documents::parse_yaml(text);
  if (!root) return std::unexpected(Problems{root.error()});
  if (root->IsNull()) return std::unexpected(unreadable("is empty"));
  Scenario scenario;
  Problems problems;
  read_top(*root, scenario, problems);
  // What could not be read is not looked at twice.
  if (problems.empty()) problems = check_scenario(scenario);
  if (problems.empty()) return scenario;
  std::ranges::stable_sort(problems, is_before);
  return std::unexpected(std::move(problems));
}

std::expected<Scenario, Problems> read_scenario(const std::string& file) {
  const auto text = documents::read_text(file, scenario_bytes_max);
  if (!text) return std::unexpected(unreadable(text.error()));
  return parse_scenario(*text);
}

}  // namespace rollcall::lab
