// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/gossip/config.hpp"

#include <utility>

#include "base/schema/cluster.hpp"
#include "base/schema/probe_pace.hpp"
#include "base/schema/values.hpp"
#include "base/text.hpp"
#include "protocol/gossip/detector/suspicion.hpp"
#include "protocol/gossip/facts/tags.hpp"

namespace rollcall::gossip {
namespace {

/// Collects what is wrong, in the order of the fields.
class Problems {
 public:
  void require(bool holds, std::string field, std::string message) {
    if (!holds) list_.push_back({std::move(field), std::move(message)});
  }
  void in_range(Duration value, Duration low, Duration high, const std::string& field) {
    require(low <= value && value <= high, field,
            duration_text(value) + " is out of range; allowed: " + duration_text(low) + " to " +
                duration_text(high));
  }
  void add(ConfigProblem problem) { list_.push_back(std::move(problem)); }
  std::vector<ConfigProblem> take() { return std::move(list_); }

 private:
  std::vector<ConfigProblem> list_;
};

void check_identity(const Config& config, Problems& problems) {
  problems.require(
      is_valid_name(config.name), "name",
      "'" + shown(config.name) + "' is not a member name; allowed: " + std::string(name_rule));
  problems.require(
      is_valid_name(config.cluster), "cluster",
      "'" + shown(config.cluster) + "' is not a cluster name; allowed: " + std::string(name_rule));
  problems.require(!config.advertise.is_unspecified() && config.advertise.port != 0, "advertise",
                   to_text(config.advertise) +
                       " cannot be used; allowed: an address of this host and a port above 0");
  if (auto problem = problem_with_tags(config.tags)) {
    problems.require(false, "tag", std::move(*problem));
  }
}

void check_swim(const SwimTuning& swim, Problems& problems) {
  problems.require(swim.suspicion_multiplier >= 1 && swim.suspicion_multiplier <= 100,
                   "swim.suspicion-multiplier", "is out of range; allowed: 1 to 100");
  problems.require(swim.suspicion_max_multiplier >= 1 && swim.suspicion_max_multiplier <= 100,
                   "swim.suspicion-max-multiplier", "is out of range; allowed: 1 to 100");
  problems.require(swim.confirmations < Witnesses::witnesses_max, "swim.confirmations",
                   std::to_string(swim.confirmations) + " is out of range; allowed: 0 to " +
                       std::to_string(Witnesses::witnesses_max - 1));
}

void check_profile(const Config& config, Problems& problems) {
  check_swim(config.swim, problems);
  problems.in_range(config.anti_entropy_interval, 1s, 24h, "anti-entropy-interval");
  problems.in_range(config.exchange_timeout, 100ms, 1min, "exchange-timeout");
}

/// Values that do not go together, though each is in its range.
void check_contradictions(const ClusterSettings& settings, Profile profile, Problems& problems) {
  const Duration interval = schema::probe_pace::longest(settings.probe_interval);
  problems.require(profile == Profile::rollcall || interval == settings.probe_interval,
                   "probe-interval",
                   "auto does not work with profile swim, whose suspicions last a number of "
                   "intervals; allowed: a duration, or profile rollcall");
  problems.require(settings.probe_timeout <= interval, "probe-timeout",
                   duration_text(settings.probe_timeout) + " is above probe-interval (" +
                       duration_text(interval) +
                       "); allowed: at most the interval, so that each probe ends before the next");
  const bool is_patient =
      settings.fail_time == Duration::zero() || settings.fail_time / 4 >= settings.gossip_interval;
  problems.require(is_patient, "fail-time",
                   duration_text(settings.fail_time) + " is below four times gossip-interval (" +
                       duration_text(settings.gossip_interval) +
                       "); allowed: auto, or at least that, so that losing a heartbeat or two does "
                       "not cause a suspicion");
  problems.require(profile == Profile::rollcall || settings.detector == DetectorKind::pingack,
                   "detector",
                   "gossip does not work with profile swim, whose rules are for ping and ack; "
                   "allowed: pingack, or profile rollcall");
}

/// What a key allows, said in its words.
void check_ranges(const schema::Settings& settings, Problems& problems) {
  for (ConfigProblem& problem : schema::problems_of(settings)) problems.add(std::move(problem));
}

}  // namespace

std::vector<ConfigProblem> validate(const Config& config) {
  Problems problems;
  check_identity(config, problems);
  schema::Settings settings = schema::settings_with(config);
  settings.leave_timeout = config.leave_timeout;
  check_ranges(settings, problems);
  check_contradictions(config, config.profile, problems);
  check_profile(config, problems);
  return problems.take();
}

std::vector<ConfigProblem> validate(const ClusterSettings& settings, Profile profile) {
  Problems problems;
  check_ranges(schema::settings_with(settings), problems);
  check_contradictions(settings, profile, problems);
  return problems.take();
}

}  // namespace rollcall::gossip
