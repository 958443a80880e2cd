// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstddef>
#include <map>

#include "base/time.hpp"
#include "protocol/consensus/coordinator/agreement_parts.hpp"
#include "protocol/consensus/coordinator/lease_notes.hpp"
#include "protocol/consensus/coordinator/proposals.hpp"
#include "protocol/registry/lease_keeper.hpp"

namespace rollcall::consensus {

/// The leader's care for leases: when they run out, their checks were missed, or the member that
/// they end with has failed, it proposes to
/// evict them, until that is committed or it leads no longer.
///
/// Limits:  commands_max evictions under way; with LeaseKeeper::evictions_max leases each these
///          are more leases than there are.
/// Threads: none; the caller serialises calls.
class Evictions {
 public:
  static constexpr std::size_t commands_max = 512;

  explicit Evictions(const AgreementConfig& config)
      : proposals_(ProposalOwner::evictions, config) {}

  void on_leading(const Moment& moment);
  void on_following();
  void on_applied(const registry::Applied& applied, const Moment& moment);
  /// A command of nobody's session was seen committed.
  void on_committed(Bytes command);
  /// Any entry, which may be a lease note.
  void on_entry(const Committed& entry) {
    if (notes_.on_committed(entry)) on_committed(entry.command);
  }
  void on_restored() { notes_.on_restored(); }
  void on_refused(const ProposalRefused& refused, const Moment& moment);
  void on_check_failed(const registry::LeaseName& lease, const Moment& moment);
  void on_paused(Duration pause, Instant now) { keeper_.on_paused(pause, now); }
  void on_deadline(const Moment& moment);

  [[nodiscard]] Instant next_deadline(Instant now) const {
    const Instant due = std::min(keeper_.next_deadline(), notes_.next_deadline(now));
    return std::min(proposals_.next_deadline(), has_room() ? due : never);
  }
  [[nodiscard]] registry::LeaseKeeper& keeper() { return keeper_; }
  [[nodiscard]] const registry::LeaseKeeper& keeper() const { return keeper_; }
  [[nodiscard]] std::size_t under_way() const { return proposals_.size(); }
  void check_invariants() const;

 private:
  [[nodiscard]] bool has_room() const { return proposals_.size() < commands_max; }
  void evict_clients_of_failed(const registry::ViewDelta& view, const Moment& moment);
  Proposals::Id propose(registry::Evict evict, const Moment& moment);

  registry::LeaseKeeper keeper_;
  LeaseNotes notes_{keeper_};
  Proposals proposals_;
  std::map<registry::LeaseName, Proposals::Id> by_check_;  // so that each is proposed once
};

}  // namespace rollcall::consensus
