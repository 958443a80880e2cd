// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>

#include "base/leading.hpp"
#include "base/time.hpp"

namespace rollcall {

enum class LeaseState : std::uint8_t {
  none,  // not granted yet, or released
  held,  // as far as is known; the time may have run out
  /// A heartbeat was accepted after the lease had expired here. It may have renewed the lease of
  /// another client that has taken the id meanwhile.
  lapsed,
  removed  // a view or a refused heartbeat shows that the client is not in the group
};

enum class HeartbeatResult : std::uint8_t { renewed, failed, unknown_member };

/// The cluster's answer to a join.
struct JoinResult {
  std::uint64_t view = 0;
  bool changed = false;
  bool leads = false;
  /// Not 0: the agent confirms that this join created the member. Older agents never do.
  std::uint64_t incarnation = 0;
};

/// A client's side of one lease in a group, as a pure state machine: when to send a heartbeat, and
/// whether and until when the client may act as the leader. The caller sends the requests, and uses
/// a new keeper for each join, because earlier views may be of a log that is gone.
///
/// The lease is counted from before the request that renewed it was sent. The cluster counts from a
/// later moment, so the lease always expires here first.
///
/// Units: `Time` is a time point of a clock that keeps running while the host sleeps.
/// Order: views may come at any time, also before the answer to the join.
template <class Time>
class LeaseKeeper {
 public:
  explicit LeaseKeeper(Duration ttl) : terms_{.ttl = ttl} {}

  /// The join that was sent at `sent` has succeeded.
  void on_granted(Time sent, Time now) {
    state_ = LeaseState::held;
    expires_at_ = sent + terms_.ttl;
    next_heartbeat_ = now + terms_.heartbeat_interval();
  }

  /// Whether this client's join created the member, so that no other client shares its id. Only
  /// then can it lead. `member_since` is the view that the member joined with, by the join's
  /// incarnation or a linearizable read after the join.
  [[nodiscard]] bool claim(const JoinResult& join, std::optional<std::uint64_t> member_since) {
    if (!join.changed || member_since != join.view) return false;
    standing_.join(join.view, join.leads);
    has_claim_ = true;
    has_incarnation_ = join.incarnation != 0;
    return true;
  }

  void on_view(const GroupStanding::News& view) { standing_.see(view); }

  void on_heartbeat(HeartbeatResult result, Time sent, Time now) {
    const bool is_renewed = result == HeartbeatResult::renewed;
    next_heartbeat_ = now + (is_renewed ? terms_.heartbeat_interval() : terms_.retry_interval());
    if (result == HeartbeatResult::unknown_member) state_ = LeaseState::removed;
    if (!is_renewed || state_ != LeaseState::held) return;
    if (now < expires_at_) {
      expires_at_ = sent + terms_.ttl;
    } else {
      state_ = LeaseState::lapsed;
    }
  }

  /// The answer to a heartbeat for the incarnation `renewed` says that it leads in `view`. This is
  /// how a client without a stream of views learns that its turn has come.
  void on_leads(std::uint64_t renewed, std::uint64_t view) {
    if (renewed == 0 || renewed != incarnation()) return;
    on_view({.view = view, .leads = true, .joined = renewed});
  }

  /// A heartbeat for that incarnation was refused, and `group` was read afterwards. A recovery
  /// gives every member a new incarnation, with which it goes on.
  void on_refused(std::uint64_t refused, const GroupStanding::News& group, Time now) {
    on_view(group);
    next_heartbeat_ = now;
    if (incarnation() == refused) state_ = LeaseState::removed;
  }

  /// The client stops using the lease.
  void release() { state_ = LeaseState::none; }

  [[nodiscard]] LeaseState state() const {
    return state_ != LeaseState::none && standing_.is_out() ? LeaseState::removed : state_;
  }
  [[nodiscard]] bool is_held() const { return state() == LeaseState::held; }
  /// Whether leaving would remove this client. After expiry it might remove another of the same id.
  [[nodiscard]] bool may_leave(Time now) const { return is_held() && now < expires_at_; }
  /// For renewals and the release; 0 if the agent does not know incarnations.
  [[nodiscard]] std::uint64_t incarnation() const {
    return has_incarnation_ ? standing_.joined() : 0;
  }
  [[nodiscard]] Time next_heartbeat() const { return next_heartbeat_; }

  /// A leader must have stopped acting by then.
  [[nodiscard]] Time deadline() const { return expires_at_ - terms_.margin(); }
  /// The view since which the client leads, whatever became of its lease; 0 if it does not.
  [[nodiscard]] std::uint64_t leads_since() const {
    return has_claim_ ? standing_.leads_since() : 0;
  }
  /// The fencing token with which the client may act at that time; 0 if it may not.
  [[nodiscard]] std::uint64_t token(Time at) const {
    return is_held() && at < deadline() ? leads_since() : 0;
  }

 private:
  LeaseTerms terms_;
  GroupStanding standing_;
  LeaseState state_ = LeaseState::none;
  bool has_claim_ = false;
  bool has_incarnation_ = false;
  Time expires_at_{};
  Time next_heartbeat_{};
};

}  // namespace rollcall
