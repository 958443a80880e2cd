// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "base/time.hpp"
#include "protocol/consensus/coordinator/agreement_parts.hpp"
#include "protocol/consensus/coordinator/cluster_picture.hpp"
#include "protocol/consensus/coordinator/proposals.hpp"

namespace rollcall::consensus {

/// Ensures, on the leader, that no view number is used twice when two logs meet: it raises all
/// numbers beyond those that the other log can have used (registry/commands.hpp, Renumber).
///
/// Limits:  one command at a time; other logs are reported again later.
/// Threads: none; the caller serialises calls.
class Renumbering {
 public:
  explicit Renumbering(const AgreementConfig& config)
      : proposals_(ProposalOwner::numbers, config) {}

  void on_met(const MetLog& met, const ClusterPicture& picture, const Moment& moment);
  void on_following() { proposals_.clear(); }
  /// A command of nobody's session was seen committed.
  void on_committed(Bytes command);
  void on_refused(const ProposalRefused& refused, const Moment& moment) {
    proposals_.on_refused(refused, moment.now);
  }
  void on_deadline(const Moment& moment) { proposals_.on_deadline(moment); }
  [[nodiscard]] Instant next_deadline() const { return proposals_.next_deadline(); }

 private:
  Proposals proposals_;
};

}  // namespace rollcall::consensus
