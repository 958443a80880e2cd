// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/consensus/coordinator/evictions.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "base/check.hpp"
#include "protocol/consensus/mutants.hpp"
#include "protocol/registry/commands.hpp"
#include "protocol/registry/limits.hpp"

namespace rollcall::consensus {

namespace {

void add_eviction(std::vector<registry::Evict>& batches, registry::LeaseName lease) {
  if (batches.empty() || batches.back().leases.size() == registry::LeaseKeeper::evictions_max) {
    batches.emplace_back();
  }
  batches.back().leases.push_back(std::move(lease));
}

}  // namespace

static_assert(Evictions::commands_max * registry::LeaseKeeper::evictions_max >=
              2 * registry::members_max);

void Evictions::on_leading(const Moment& moment) {
  on_following();
  notes_.on_leading(moment);
}

void Evictions::on_following() {
  keeper_.on_following();
  proposals_.clear();
  by_check_.clear();
}

void Evictions::on_applied(const registry::Applied& applied, const Moment& moment) {
  keeper_.on_applied(applied, moment.registry, moment.now);
  if (!moment.is_leading) return;
  for (const registry::ViewDelta& view : applied.changes) {
    if (view.group == registry::cluster_group) evict_clients_of_failed(view, moment);
  }
}

/// If the leader changes before this is committed, the leases run out.
void Evictions::evict_clients_of_failed(const registry::ViewDelta& view, const Moment& moment) {
  std::set<std::string_view> failed;
  for (const registry::Departure& one : view.left) {
    if (one.cause == registry::Cause::failed || is_mutant(LeaseMutant::restart_is_failure)) {
      failed.insert(one.id);
    }
  }
  if (failed.empty()) return;
  std::vector<registry::Evict> batches;
  for (const auto& [name, group] : moment.registry.groups()) {
    if (name == registry::cluster_group) continue;
    for (const auto& [standing, member] : group.members()) {
      const bool is_tied = failed.contains(member.spec.ends_with());
      if (!is_tied && !is_mutant(LeaseMutant::all_end_with_member)) continue;
      add_eviction(batches, {name, std::string(member.spec.id()), member.granted});
    }
  }
  for (registry::Evict& evict : batches) {
    if (has_room()) propose(std::move(evict), moment);
  }
}

void Evictions::on_committed(Bytes command) {
  const auto proposal = proposals_.find(command);
  if (!proposal) return;
  proposals_.remove(*proposal);
  std::erase_if(by_check_, [&](const auto& entry) { return entry.second == *proposal; });
}

void Evictions::on_refused(const ProposalRefused& refused, const Moment& moment) {
  proposals_.on_refused(refused, moment.now);
}

void Evictions::on_check_failed(const registry::LeaseName& lease, const Moment& moment) {
  if (!moment.is_leading || !has_room() || by_check_.contains(lease)) return;
  by_check_.emplace(lease, propose({registry::Cause::check_failed, {lease}}, moment));
}

void Evictions::on_deadline(const Moment& moment) {
  proposals_.on_deadline(moment);
  while (has_room() && keeper_.next_deadline() <= moment.now) {
    if (auto evict = keeper_.on_deadline(moment.now)) propose(std::move(*evict), moment);
  }
  if (has_room() && notes_.next_deadline(moment.now) <= moment.now) {
    proposals_.add(notes_.next_entry(moment.now), moment);
  }
}

Proposals::Id Evictions::propose(registry::Evict evict, const Moment& moment) {
  return proposals_.add(moment.encode(std::move(evict)), moment);
}

void Evictions::check_invariants() const {
  ROLLCALL_CHECK(proposals_.size() <= commands_max && by_check_.size() <= proposals_.size());
  ROLLCALL_CHECK(keeper_.is_leading() || proposals_.size() == 0);
  proposals_.check_invariants();
}

}  // namespace rollcall::consensus
