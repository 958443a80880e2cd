// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "protocol/consensus/replica/bootstrap.hpp"

namespace rollcall::consensus {

/// Tells the operator that nobody has founded the cluster, or that its log is in one process's
/// memory only. Both are normal for a moment, so it warns once when such a state has lasted.
class FoundingWarnings {
 public:
  FoundingWarnings(const ReplicaContext& context, const LocalLog& log, const Bootstrap& bootstrap)
      : context_(context),
        log_(log),
        bootstrap_(bootstrap) {}

  void tick() {
    const Reason::Kind found = find_flaw();
    if (std::exchange(flaw_, found) != found) {
      warn_at_ = found == Reason::Kind::none ? never : context_.now + Timing::founding_patience;
    }
    if (context_.now < warn_at_) return;
    warn_at_ = never;
    context_.add(Warn{to_text(Reason{flaw_})});
  }
  [[nodiscard]] Instant next_deadline() const { return warn_at_; }

 private:
  [[nodiscard]] Reason::Kind find_flaw() const {
    if (context_.peers.empty()) return Reason::Kind::none;
    if (log_.id().is_nobody()) {
      const bool waits = !context_.others_have_a_log() && !bootstrap_.is_about_to_begin();
      return waits ? Reason::Kind::no_founder : Reason::Kind::none;
    }
    if (!log_.leads() || log_.raft()->membership().voters.size() > 1) return Reason::Kind::none;
    // Nobody else depends on a member that is alone.
    const Peer* const own = context_.peer(context_.config.self);
    const bool is_at_risk = own != nullptr && own->votes_from_memory && context_.peers.size() > 1;
    return is_at_risk ? Reason::Kind::only_voter_in_memory : Reason::Kind::none;
  }

  const ReplicaContext& context_;
  const LocalLog& log_;
  const Bootstrap& bootstrap_;
  Reason::Kind flaw_ = Reason::Kind::none;
  Instant warn_at_ = never;
};

}  // namespace rollcall::consensus
