// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "lab/experiments/silent_losses.hpp"

#include <algorithm>

namespace rollcall::lab {
namespace {

using sim::HostId;

/// A fresh cluster is taken when one in this many has gone.
constexpr std::size_t spent_share = 8;
/// The longest that a loss is waited for.
constexpr Duration loss_limit = 2min;

void watch_at_rest(Stage& stage, const SilentLossPlan& plan, SilentLossFindings& findings) {
  const Totals before = stage.totals();
  stage.world().run_for(plan.watch);
  const Totals after = stage.totals();
  const double member_seconds = static_cast<double>(plan.members) * to_seconds(plan.watch);
  findings.datagrams = static_cast<double>(after.datagrams - before.datagrams) / member_seconds;
  findings.bytes = static_cast<double>(after.bytes - before.bytes) / member_seconds;
  findings.member_hours += member_seconds / 3600;
}

}  // namespace

SilentLossFindings measure_silent_losses(const SilentLossPlan& plan) {
  SilentLossFindings findings;
  const std::size_t in_one_world = std::max<std::size_t>(1, plan.members / spent_share);
  std::size_t done = 0;
  for (std::uint64_t number = 0; number == 0 || done < plan.losses; ++number) {
    Stage stage(
        {.members = plan.members, .config = plan.config, .seed = hash_combine(plan.seed, number)});
    // NOLINTNEXTLINE(misc-const-correctness): it notes what it is told
    MistakeWatch mistakes(stage.world(), MistakeWatch::Lives::running);
    EndWatch ends(stage.world());
    stage.rest(plan.settling);
    if (number == 0) {
      watch_at_rest(stage, plan, findings);
      findings.suspicions = mistakes.suspicions();
    }
    for (std::size_t here = 0; here < in_one_world && done < plan.losses; ++here, ++done) {
      const HostId host = stage.draw_hosts(1).front();
      const LifeId life = stage.life(host);
      ends.expect(life, stage.world().now());
      stage.world().power_off(host);
      ends.await(stage.world(), {life}, loss_limit, findings.times);
      stage.rest(2s);
    }
    findings.false_failures += mistakes.failures();
  }
  return findings;
}

}  // namespace rollcall::lab
