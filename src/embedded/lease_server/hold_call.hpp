// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <optional>
#include <variant>

#include "embedded/lease_server/messages.hpp"
#include "embedded/lease_server/ticket.hpp"
#include "protocol/registry/registry.hpp"

namespace rollcall::lease_server {

/// An agent's side of one call of a hold. It turns the call into joins, renewals, reads and
/// releases, and makes the answer. It does no I/O, reads no clock, and ends with that answer.
///
/// The driver calls start(). While the step is a Call, it serves that and passes the result to
/// on_answer(). `copy` is the agent's registry, or null while that must not be shown.
///
/// A grant is given only after the Raft leader has renewed this incarnation during this call, and
/// never from a view before the ticket's. So answers do not go back, whichever agents give them.
///
/// Limits:  at most one Call of each action.
/// Threads: none; the caller serialises calls.
class HoldCall {
 public:
  using Step = std::variant<Call, HoldAnswer>;

  static constexpr Duration default_ttl = std::chrono::seconds(10);

  /// Errors: invalid_option.
  static std::expected<HoldCall, Error> of(HoldRequest request);

  /// Only then does start() look at the copy.
  [[nodiscard]] bool may_join() const { return ticket_.incarnation == 0 && !request_.is_end; }
  [[nodiscard]] bool gives_up_something() const {
    return request_.is_end || request_.wants_drain || !request_.released.empty();
  }
  /// For all steps together. It leaves the client the time to try another agent.
  [[nodiscard]] Duration timeout_max() const;
  /// It has the incarnation once that is known.
  [[nodiscard]] registry::MemberName name() const {
    return {request_.group, request_.member.id, ticket_.incarnation};
  }

  Step start(const registry::Registry* copy);
  Step on_answer(const Answer& answer, const registry::Registry* copy);

 private:
  HoldCall(HoldRequest request, const Ticket& ticket)
      : request_(std::move(request)),
        ticket_(ticket) {}

  Step find_entry(const registry::Registry* copy);
  Step after_join(const Answer& answer, const registry::Registry* copy);
  Step after_renewal(const registry::Registry* copy);
  Step after_refusal(const registry::Registry* copy);
  Step tell_place(const registry::Registry& copy, const registry::Member& entry);
  Step tell_shards(const registry::Registry& copy);

  Call call(Action action);
  [[nodiscard]] Holding holding(std::vector<HeldShard> grants) const;
  [[nodiscard]] HoldEnd ending(HoldEnd::Reason reason, const std::string& what) const;
  [[nodiscard]] HoldEnd ending_without_lease() const;

  HoldRequest request_;
  Ticket ticket_;
  Action action_ = Action::read;  // of the open Call
  bool has_joined_ = false;
  bool has_read_ = false;
  bool has_drained_ = false;
  bool has_handed_over_ = false;
  bool is_refused_ = false;
  bool is_watched_ = false;
};

}  // namespace rollcall::lease_server
