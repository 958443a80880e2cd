// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "lab/plan.hpp"

#include <algorithm>
#include <cmath>

#include "base/check.hpp"
#include "base/schema/probe_pace.hpp"
#include "lab/plan_advice.hpp"
#include "lab/plan_formulas.hpp"
#include "lab/plan_model.hpp"
#include "lab/plan_traffic.hpp"
#include "protocol/gossip/detector/prober.hpp"

namespace rollcall::lab {
namespace {

using formulas::number;

/// Comparisons come after half to a whole anti-entropy interval.
constexpr double compare_share = 0.75;
constexpr double hour = 3600;
constexpr double year = 365.25 * 24 * hour;

/// From "Members with programs" in docs/benchmarks.md. A part of that cost is fixed, so it is not
/// scaled down.
double leader_processor_share(std::size_t members) {
  constexpr double measured_members = 300;
  constexpr double measured_share = 0.025;
  return measured_share * std::max(1.0, number(members) / measured_members);
}

template <class Model>
Traffic traffic_of(const PlanQuestion& question, const Model& model) {
  const double suspicions = model.probes_per_second() * model.suspicions_per_probe();
  const double compares = 1 / (compare_share * to_seconds(question.config.anti_entropy_interval));
  Traffic traffic = probe_traffic(1 - question.loss, helpers_of(question));
  traffic *= model.probes_per_second();
  traffic += plain_probe_traffic(1 - question.loss) * (compares + model.samples_per_second());
  // Each suspicion of any member is two changes: an accusation and a refutation.
  const double changes = 2 * number(question.members) * suspicions;
  traffic += update_traffic(model.update_load(changes));
  return traffic;
}

template <class Model>
Plan plan_of(const PlanQuestion& question, const Model& model) {
  const Traffic sent = traffic_of(question, model);
  const double suspicions = model.probes_per_second() * model.suspicions_per_probe();
  const double datagrams_both_ways = sent.datagrams * (2 - question.loss);
  return {.crash = model.crash(),
          .silent_loss = model.silent_loss(),
          .spread = {model.spread(0.5), model.spread(0.99)},
          .datagrams_per_second = sent.datagrams,
          .bytes_per_second = sent.bytes,
          .all_bytes_per_second = with_key_and_log(sent, question.members),
          .processor_share = datagrams_both_ways * to_seconds(time_per_datagram),
          .leader_processor_share = leader_processor_share(question.members),
          .suspicions_per_member_hour = suspicions * hour,
          .failures_per_member_year = suspicions * model.failures_per_suspicion() * year,
          .pause_tolerated = model.pause_tolerated()};
}

}  // namespace

Plan predict(const PlanQuestion& asked) {
  ROLLCALL_CHECK(asked.members >= PlanQuestion::members_min && asked.loss >= 0 &&
                 asked.loss <= PlanQuestion::loss_max);
  PlanQuestion question = asked;
  question.config.suspicion_time = question.pause;
  Plan plan = question.config.profile == gossip::Profile::swim
                  ? plan_of(question, SwimModel(question))
                  : plan_of(question, RollcallModel(question));
  plan.advice = advise(question);
  return plan;
}

/// Each unanswered probe starts the growth again; an interval counts by the chance to get that far.
Duration mean_auto_interval(double loss) {
  namespace pace = schema::probe_pace;
  const double answered = std::pow(1 - loss, 2 * (1 + 1.0 / gossip::Prober::stray_every));
  double reached = 1;
  double mean = 0;
  for (Duration calm{}; pace::after_calm(calm) < pace::slowest; calm += pace::after_calm(calm)) {
    mean += reached * (1 - answered) * to_seconds(pace::after_calm(calm));
    reached *= answered;
  }
  return from_seconds(mean + reached * to_seconds(pace::slowest));
}

}  // namespace rollcall::lab
