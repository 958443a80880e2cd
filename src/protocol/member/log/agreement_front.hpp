// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "protocol/consensus/coordinator/agreement.hpp"
#include "protocol/member/log/read_gate.hpp"
#include "protocol/member/log/stale_guard.hpp"
#include "protocol/member/log/voter_count_requests.hpp"
#include "rollcall/groups.hpp"

namespace rollcall::member {

/// The decisions between an Agreement and its users: when they may read, which leader and status
/// they see, and how requests are repeated. The agreement thread and the simulator both drive it.
///
/// Order:   review() follows every input of the agreement or of this class, before any of that
///          input's effects is performed. A new Agreement needs a new front.
/// Threads: none; the caller serialises calls.
class AgreementFront {
 public:
  /// No request waits for longer, so that deadlines cannot overflow.
  static constexpr Duration timeout_max = std::chrono::hours(1);

  /// What to publish after an input.
  struct News {
    bool must_read_again = false;  // views were withheld, or can no longer be trusted
    bool has_new_view = false;     // of the cluster
    bool has_new_leader = false;
    bool is_current_again = false;  // it was stale; publish the status before any answer
  };

  AgreementFront(consensus::Agreement& agreement, std::string self)
      : agreement_(&agreement),
        self_(std::move(self)) {}

  /// Every request to the agreement takes its token from here.
  consensus::RequestToken next_token() { return consensus::RequestToken{++last_token_}; }

  void on_peers(const consensus::Peers& peers);
  /// Takes the status of the log engine, as often as StatusPacer says. If it returns a number of
  /// voters, the driver asks the engine for that number, and expects a change of the status.
  std::optional<std::uint8_t> on_status(const consensus::LogStatus& of_log, Instant now,
                                        consensus::AgreementEffects& effects);
  /// Its answer is one consensus::ReadAnswered.
  void set_voters(consensus::RequestToken token, std::uint8_t wanted, Instant until, Instant now,
                  consensus::AgreementEffects& effects);
  /// As Agreement::read(), heartbeat() and submit(), but with the rules of StaleGuard.
  void read(consensus::RequestToken token, Instant until, Instant now,
            consensus::AgreementEffects& effects) {
    stale_guard_.read(token, until, {*agreement_, now, effects});
  }
  void renew(consensus::RequestToken token, registry::MemberName holder, Instant until, Instant now,
             consensus::AgreementEffects& effects) {
    stale_guard_.renew(token, std::move(holder), until, {*agreement_, now, effects});
  }
  void submit(consensus::RequestToken token, registry::Action action, Instant until, Instant now,
              consensus::AgreementEffects& effects) {
    stale_guard_.submit(token, std::move(action), until, {*agreement_, now, effects});
  }
  /// Waits up to timeout_max for a majority. If this fails, the lease runs out. It is not
  /// answered, and does nothing if one for the same member is under way.
  void end_lease(const registry::Dismiss& dismiss, Instant now,
                 consensus::AgreementEffects& effects);
  /// Ends the leases of one process that has died. Beyond `ending_max` at once, dead processes take
  /// turns, so that one lease does not wait behind thousands of another process.
  void end_leases(std::vector<registry::MemberName> holders, Instant now,
                  consensus::AgreementEffects& effects);
  static constexpr std::size_t ending_max = 1024;

  /// Goes through the effects from `first` on. It removes those that it handles, and may add
  /// others.
  News review(Instant now, consensus::AgreementEffects& effects, std::size_t first = 0);

  [[nodiscard]] const ReadGate& gate() const { return gate_; }
  /// Whether reads are answered, and Changed and Reset are published.
  [[nodiscard]] bool is_open() const { return gate_.is_open(); }
  [[nodiscard]] bool is_stale(Instant now) const { return stale_guard_.is_stale(now); }
  /// The last leader that was announced. See also consensus::may_name_leader().
  [[nodiscard]] const std::optional<ClusterLeader>& leader() const { return leader_; }
  /// The life that the last BeginNewLife ends.
  [[nodiscard]] const LifeId& ended_life() const { return ended_life_; }
  /// When the log was last known to be up to date. A fork alarm does not erase this.
  [[nodiscard]] std::optional<Instant> current_at() const { return current_at_; }
  /// Completes the status of the log engine.
  [[nodiscard]] consensus::LogStatus status(consensus::LogStatus of_log, Instant now) const;

 private:
  void ask_for_proof(const StaleGuard::Step& step);
  /// Returns true if the driver must not see the effect.
  bool consume(const consensus::AgreementEffect& effect, const StaleGuard::Step& step);
  void end_next_lease(const StaleGuard::Step& step);
  void end_waiting_leases(const StaleGuard::Step& step);
  News take_news();
  [[nodiscard]] bool is_leader_outdated() const;

  consensus::Agreement* agreement_;
  std::string self_;
  std::uint64_t last_token_ = 0;
  ReadGate gate_;
  StaleGuard stale_guard_;
  // The requests of end_lease() that are under way, and their members.
  std::map<consensus::RequestToken, registry::MemberName> ending_;
  std::set<registry::MemberName> ending_members_;
  std::deque<std::vector<registry::MemberName>> to_end_;  // by process; none is empty
  VoterCountRequests voter_counts_;
  std::optional<consensus::RequestToken> proof_;  // the read that is to open the gate
  bool is_log_current_ = false;                   // by the engine's own account
  std::optional<Instant> current_at_;
  std::optional<ClusterLeader> leader_;
  std::uint64_t announced_view_ = 0;
  LifeId own_life_;
  LifeId ended_life_;
  std::vector<std::string> cannot_apply_;  // as in LogStatus
  std::vector<std::string> outdated_;      // as in Peer
};

}  // namespace rollcall::member
