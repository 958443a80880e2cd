// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <expected>
#include <string>
#include <vector>

#include "base/recycling.hpp"
#include "base/time.hpp"
#include "protocol/consensus/coordinator/agreement_parts.hpp"
#include "protocol/consensus/coordinator/alarms.hpp"
#include "protocol/consensus/coordinator/renewal_pace.hpp"
#include "protocol/consensus/frames.hpp"
#include "protocol/registry/lease_keeper.hpp"

namespace rollcall::consensus {

/// The heartbeats of clients: those sent to this member and, on the leader, those of all members.
///
/// The leader notes a heartbeat immediately, but answers only after a later read has confirmed that
/// it still leads: what a deposed leader noted is lost, so clients must not believe that it
/// counted. Heartbeats that arrive during such a read share the next one, which does not wait long
/// for a slow one: two slow reads in a row could take longer than a client waits.
///
/// The answer reflects the state when the read completes. When the heartbeat was noted, an entry
/// that others had already seen may not have been applied here yet.
///
/// Limits:  heartbeats_open_max of this member's own, and four times as many in all on the leader.
///          Further ones from other members are dropped, and those members ask again.
/// Threads: none; the caller serialises calls.
class LeaseHeartbeats {
 public:
  explicit LeaseHeartbeats(const AgreementConfig& config)
      : self_(config.self),
        count_max_(config.heartbeats_open_max),
        silence_(config.propose_again),
        last_number_(first_number(config)),
        last_attempt_(first_number(config)) {}

  void heartbeat(RequestToken token, registry::MemberName member, Instant until,
                 registry::LeaseKeeper& keeper, const Moment& moment);
  void on_renew(const std::string& from, const Renew& renew, registry::LeaseKeeper& keeper,
                const Moment& moment);
  void on_reply(const RenewReply& reply, const Moment& moment);
  void on_ready(ReadToken token, const Moment& moment);
  void on_failed(ReadToken token, LogRefusal why, const Moment& moment);
  /// Who leads, or its term, changed: what was noted until now is lost.
  void on_leadership(registry::LeaseKeeper& keeper, const Moment& moment);
  void on_deadline(registry::LeaseKeeper& keeper, const Moment& moment);

  [[nodiscard]] Instant next_deadline() const {
    return std::min({ends_.next(), retries_.next(), confirm_at()});
  }
  /// When the oldest of this member's open heartbeats came; never if there is none.
  [[nodiscard]] Instant waiting_since() const {
    return open_.empty() ? never : open_.begin()->second.added;
  }
  void check_invariants() const;

 private:
  using Number = std::uint64_t;
  struct Open {
    RequestToken token{};
    registry::MemberName holder;
    Instant added{};
    Duration retry{};
    bool was_sent = false;  // it may count, although nobody said so
  };
  /// Noted by the leaseholders' keeper here, and to be answered once it is sure that it leads.
  struct Noted {
    std::string member;  // empty: this member's own
    std::uint64_t token = 0;
    registry::MemberName holder;
    registry::Heartbeat outcome{};
  };
  /// An open read, and the heartbeats that were noted since the read before it.
  struct Round {
    ReadToken read{};
    Instant asked{};
    std::vector<Noted> noted;
  };

  void try_one(Number number, Open& open, registry::LeaseKeeper& keeper, const Moment& moment);
  void finish(Number number, std::expected<registry::Heartbeat, RequestFailure> result,
              const Moment& moment);
  void retry_later(Number number, const Moment& moment);
  [[nodiscard]] Instant confirm_at() const;
  void gather(Noted noted, const Moment& moment);
  void confirm(const Moment& moment);
  /// Ends this round and all before it, and gives what they had noted.
  std::vector<Noted> take_rounds(std::vector<Round>::iterator last);
  void answer(Noted noted, const Moment& moment);
  /// Drops all noted heartbeats: other members are told to ask again, and this member's own are due
  /// immediately.
  void forget_noted(const Moment& moment);

  std::string self_;
  std::size_t count_max_;
  Duration silence_;
  Number last_number_;
  std::uint64_t last_attempt_;
  RecyclingMap<Number, Open> open_;
  Alarms<Number> ends_;
  Alarms<Number> retries_;
  std::vector<Noted> gathering_;
  std::vector<Round> rounds_;  // the oldest first
  Duration read_retry_{};
  Instant confirm_from_ = Instant::min();
  Instant gathered_at_ = never;  // when the first of gathering_ has waited long enough
  RenewalPace pace_;
};

}  // namespace rollcall::consensus
