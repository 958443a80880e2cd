// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/lease_server/served_call.hpp"

#include <utility>

#include "embedded/lease_server/answers.hpp"
#include "embedded/lease_server/position.hpp"

namespace rollcall::lease_server {
namespace {

registry::Dismiss release_of(registry::MemberName name, bool has_lapsed) {
  using Reason = registry::Dismiss::Reason;
  return {std::move(name), has_lapsed ? Reason::lapsed : Reason::released};
}

/// For every action but a read.
Prepared operation_of(const Call& call, const registry::MemberName& name, const Caller& caller,
                      const std::string& agent) {
  switch (call.request.action) {
    case Action::join:
      return prepare_join(call.group, call.member, {agent, caller.token_name, call.claim});
    case Action::renew:
      return prepare_renewal({name.group, name.id, name.incarnation});
    case Action::release:
      return prepare_dismissal(release_of(name, call.request.has_lapsed));
    case Action::hand_over:
      return prepare_hand_over(name.group, name.id, call.request.shards);
    case Action::drain:
      return prepare_worker_state(name, registry::WorkerState::draining);
    case Action::set_meta:
      return prepare_meta_change(name, call.member.meta);
    case Action::read:
      break;
  }
  std::unreachable();
}

bool keeps_lease(Action action) {
  return action == Action::join || action == Action::renew;
}

/// After a join, `name` has the incarnation that the join created, or 0.
Position position_after(Action action, const registry::Registry* copy,
                        const registry::MemberName& name) {
  if (copy == nullptr) return {};
  // A waiter that gives up tells its program who holds the lock.
  if (action == Action::release) return position_in(*copy, {.group = name.group, .id = {}});
  return name.incarnation == 0 ? Position() : position_in(*copy, name);
}

}  // namespace

std::expected<ServedCall, Error> ServedCall::of(const Call& call, const Caller& caller,
                                                const std::string& agent) {
  const Action action = call.request.action;
  ServedCall served;
  served.asker_ = {.name = {call.group, call.member.id, call.request.incarnation},
                   .action = action,
                   .has_lapsed = call.request.has_lapsed,
                   .wants_witness = call.wants_witness};
  if (action == Action::read) {
    served.claim_ = call.claim;
    return served;
  }
  Prepared operation = operation_of(call, served.asker_.name, caller, agent);
  if (!operation) return std::unexpected(std::move(operation).error());
  served.operation_ = *std::move(operation);
  if (keeps_lease(action)) {
    served.asker_.caller = {.request = caller.request, .is_self = caller.is_self};
  } else {
    served.asker_.caller = {.on_given_up = caller.on_given_up};
  }
  return served;
}

/// A holder reads as a part of some renewals.
bool ServedCall::is_urgent() const {
  return operation_ ? lease_server::is_urgent(*operation_) : asker_.name.incarnation != 0;
}

void ServedCall::serve(Host& host, Duration timeout, Groups::Callback<Position> done) && {
  if (!operation_) return read(host, timeout, std::move(done));
  // This does not wait for the renewal, which needs a majority.
  if (asker_.action == Action::renew && asker_.caller.is_self && !asker_.wants_witness) {
    host.watch_restart(asker_.name, /*ends_lease=*/false);
  }
  perform(host, *std::move(operation_), timeout,
          [&host, asker = std::move(asker_), done = std::move(done)](
              const Outcome& outcome) mutable { done(asker.answer(host, outcome)); });
}

void ServedCall::read(Host& host, Duration timeout, Groups::Callback<Position> done) {
  asker_.name.incarnation = 0;
  host.read(timeout, [&host, name = std::move(asker_.name), claim = std::move(claim_),
                      done = std::move(done)](const auto& confirmed) {
    if (!confirmed) return done(std::unexpected(failed_read_error(host, confirmed.error())));
    Position position = position_in(host.registry(), name);
    position.creator = creator_in(host.registry(), name, claim);
    done(std::move(position));
  });
}

Answer ServedCall::Asker::answer(Host& host, const Outcome& outcome) {
  if (caller.on_given_up) caller.on_given_up(action, name, outcome);
  if (!outcome) {
    const ErrorCode failure = outcome.error().code;
    const bool may_work_later = failure == ErrorCode::no_quorum || failure == ErrorCode::timeout;
    if (action == Action::release && may_work_later) host.end_lease(release_of(name, has_lapsed));
    return std::unexpected(outcome.error());
  }
  if (action == Action::join) name.incarnation = outcome->incarnation;
  Position position = position_after(action, host.readable_registry(), name);
  if (!keeps_lease(action) || name.incarnation == 0 || host.is_stopped()) return position;
  if (has_lapsed && action == Action::renew) host.report_lapse(name);
  if (caller.is_self) {
    host.watch_restart(name, wants_witness);
  } else if (wants_witness) {
    position.is_watched = host.watch_sender(name, caller.request);
  }
  return position;
}

Answer ListedShards::pass(std::uint64_t worker, Answer answer) {
  if (!answer || answer->shards.empty() || workers_.insert(worker).second) return answer;
  repeated_ += answer->shards.size();
  if (repeated_ <= repeated_max) return answer;
  return std::unexpected(
      Error{ErrorCode::timeout,
            "this batch names one worker too often to list its shards for each call"});
}

}  // namespace rollcall::lease_server
