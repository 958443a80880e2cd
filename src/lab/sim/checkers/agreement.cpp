// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "lab/sim/checkers/agreement.hpp"

#include <algorithm>
#include <string>

#include "lab/sim/checkers/checkers.hpp"
#include "lab/sim/message_text.hpp"

namespace rollcall::sim {

namespace {

/// Directly, or through a third member.
bool can_exchange_news(const World& world, HostId one, HostId other) {
  if (world.cuts().empty() || world.are_connected(one, other)) return true;
  return std::ranges::any_of(world.running_hosts(), [&](HostId third) {
    return world.are_connected(one, third) && world.are_connected(third, other);
  });
}

}  // namespace

bool GapChecker::are_together(HostId one, HostId other) const {
  return world_.sound_since(one) && world_.sound_since(other) && world_.share_group(one, other) &&
         can_exchange_news(world_, one, other) &&
         !knows_end_of(world_.node(one), world_.node(other).life().id) &&
         !knows_end_of(world_.node(other), world_.node(one).life().id);
}

void GapChecker::judge_each(const Difference& difference) {
  std::vector<HostId> members = world_.running_hosts();
  std::erase_if(members, [this](HostId host) { return has_gone_out(world_.node(host)); });
  if (members.empty()) return;
  const HostId calmest = std::ranges::min(members, {}, [this](HostId host) {
    return world_.sound_since(host) ? troubles_.still_since(host) : never;
  });
  judged_since_.resize(world_.host_count());
  bool all_agree = true;
  for (const HostId host : members) {
    if (host == calmest) continue;
    Instant& since = judged_since_[index_of(host)];
    if (!tally_.judges_unless(!are_together(calmest, host))) {
      since = world_.now();
    } else if (const std::string gap = difference(calmest, host); !gap.empty()) {
      all_agree = false;
      judge(gap, since, troubles_.still_since(host));
    }
  }
  if (all_agree) wait_anew();
}

void GapChecker::judge(const std::string& gap, Instant& since, Instant last_fault) {
  since = std::max({since, since_, last_fault});
  const bool is_overdue = world_.now() - since > *bound_;
  if (!gap.empty() && is_overdue) {
    violations_.add(moment_text(world_.now()) + " no agreement since " + moment_text(since) + ": " +
                    gap);
  }
  // What was objected to is objected to again only after as long again.
  if (gap.empty() || is_overdue) since = world_.now();
}

std::vector<HostId> AgreementChecker::members() const {
  std::vector<HostId> result;
  for (const HostId host : world_.hosts()) {
    if (!world_.is_running(host) || has_gone_out(world_.node(host))) continue;
    const bool is_apart = !result.empty() && !world_.share_group(host, result.front());
    if (!world_.sound_since(host) || is_apart) return {};
    result.push_back(host);
  }
  return result;
}

void AgreementChecker::look() {
  if (!bound_) return;
  const std::vector<HostId> all = members();
  tally_.judges_unless(all.empty());
  judge(convergence_gap(world_, all), since_, troubles_.still_since());
}

}  // namespace rollcall::sim
