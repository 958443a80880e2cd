// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>

#include "protocol/consensus/coordinator/agreement_parts.hpp"
#include "protocol/consensus/coordinator/cluster_picture.hpp"
#include "protocol/consensus/coordinator/proposals.hpp"
#include "protocol/registry/upgrade/turn_marks.hpp"

namespace rollcall::consensus {

/// Proposes SetVersion on the leader, once every member can apply it. This is the only place where
/// gossip decides anything about versions; all others ask the registry.
///
/// Threads: none; the caller serialises calls.
/// Source:  PROTOCOL.md, "The switch to version 7".
class VersionKeeper {
 public:
  /// A member of the previous release that is down may come back as it was. It is waited for until
  /// no such member has run for this long.
  static constexpr Duration absent_wait = std::chrono::minutes(10);

  explicit VersionKeeper(const AgreementConfig& config)
      : proposals_(ProposalOwner::version, config) {}

  /// On every member.
  void on_picture(const ClusterPicture& picture, const Moment& moment);
  void on_applied(const registry::Applied& applied, const Moment& moment);

  void on_leading(const Moment& moment);
  void on_following();
  /// A command of nobody's session was seen committed.
  void on_committed(Bytes command);
  void on_refused(const ProposalRefused& refused, const Moment& moment) {
    proposals_.on_refused(refused, moment.now);
  }
  void on_deadline(const Moment& moment);
  [[nodiscard]] Instant next_deadline(Instant now) const;

 private:
  /// The switch follows only when the times of the latest turns are stored.
  enum class Step : std::uint8_t { waiting, storing_turns, proposed };

  [[nodiscard]] Instant next_step_at() const;
  void store_turns(Instant until, const Moment& moment);

  bool is_leading_ = false;
  Step step_ = Step::waiting;
  Instant old_gone_since_ = never;  // no member of the previous release has been live since
  Instant switch_at_ = never;
  registry::upgrade::TurnMarks turns_;
  Proposals proposals_;
};

}  // namespace rollcall::consensus
