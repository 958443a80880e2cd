// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <utility>

#include "base/schema/errors.hpp"
#include "embedded/lease_server/answers.hpp"
#include "embedded/lease_server/checked_values.hpp"
#include "embedded/lease_server/operations.hpp"
#include "embedded/lease_server/position.hpp"
#include "embedded/lease_server/refusal_texts.hpp"
#include "embedded/lease_server/renewal.hpp"

namespace rollcall::lease_server {
namespace {

using OnOutcome = Groups::Callback<GroupOutcome>;

/// A write that the log has committed, and the member that it is about.
struct CommittedWrite {
  [[nodiscard]] Outcome outcome() const { return to_outcome(result, name.group, name.id, copy); }

  const registry::Result& result;
  const registry::MemberName& name;
  const registry::Registry& copy;
};

Error ended_lease_error(const registry::Registry& copy, const registry::MemberName& holder) {
  return to_heartbeat_answer(registry::Heartbeat::expiring, copy, holder).error();
}

// --- Writes -------------------------------------------------------------------------------------

Outcome explain_join(const CommittedWrite& write) {
  Outcome outcome = write.outcome();
  const registry::Group* const group = outcome ? write.copy.find(outcome->group) : nullptr;
  const registry::Member* const member = group == nullptr ? nullptr : group->find(write.name.id);
  if (member == nullptr) return outcome;
  outcome->leads = group->is_holder(*member);
  if (outcome->changed && member->since == outcome->view) outcome->incarnation = outcome->view;
  return outcome;
}

Outcome explain_dismissal(const CommittedWrite& write) {
  Outcome outcome = write.outcome();
  if (outcome) outcome->stays = outcome->incarnation != 0;
  return outcome;
}

Outcome explain_meta_change(const CommittedWrite& write) {
  Outcome outcome = write.outcome();
  if (outcome || outcome.error().code != ErrorCode::unknown_member) return outcome;
  return std::unexpected(ended_lease_error(write.copy, write.name));
}

Outcome explain_for_worker(const CommittedWrite& write) {
  const auto& [group, id, incarnation] = write.name;
  if (write.result.status == registry::Status::other_terms) {
    return std::unexpected(no_shards_error(group));
  }
  if (write.result.status != registry::Status::no_such_member) return write.outcome();
  return std::unexpected(Error{ErrorCode::unknown_member,
                               "the group '" + group + "' has no worker '" + id + "'", "id"});
}

Outcome explain_resumption(const CommittedWrite& write) {
  Outcome outcome = explain_for_worker(write);
  if (!outcome && outcome.error().code == ErrorCode::not_allowed) {
    outcome.error().message +=
        "; the drain of a lease cannot be undone, but its holder can join again";
  }
  return outcome;
}

Outcome explain_drain(const CommittedWrite& write) {
  if (write.result.status != registry::Status::no_such_member) return write.outcome();
  return std::unexpected(Error{
      ErrorCode::unknown_member,
      "the group '" + write.name.group + "' has no member '" + write.name.id + "' to drain", "id"});
}

/// One operation on its way to the log.
struct Pending {
  void submit(registry::Action command, registry::MemberName about,
              Outcome (*explain)(const CommittedWrite&)) {
    host.submit(std::move(command), timeout,
                [&here = host, name = std::move(about), explain,
                 answer = std::move(done)](const auto& result) {
                  answer(result ? explain({*result, name, here.registry()})
                                : std::unexpected(failure_error(here, result.error())));
                });
  }

  Host& host;
  Duration timeout;
  OnOutcome done;
};

void start(registry::Join join, Pending pending) {
  if (join.member.check.kind != registry::CheckKind::none) {
    auto tied = tie_to_host(join.member.check, join.member.agent, pending.host.own_address());
    if (!tied) return pending.done(std::unexpected(std::move(tied).error()));
  }
  registry::MemberName name{join.group, join.member.id};
  pending.submit(std::move(join), std::move(name), explain_join);
}

void start(const registry::Dismiss& dismissal, Pending pending) {
  pending.submit(dismissal, dismissal.member, explain_dismissal);
}

void start(const registry::SetMeta& change, Pending pending) {
  pending.submit(change, change.member, explain_meta_change);
}

void start(const registry::ReleaseShards& release, Pending pending) {
  pending.submit(release, {release.group, release.id}, explain_for_worker);
}

void start(const registry::SetWorker& change, Pending pending) {
  const bool resumes = change.state == registry::WorkerState::active;
  pending.submit(change, change.worker, resumes ? explain_resumption : explain_for_worker);
}

void start(const registry::Drain& drain, Pending pending) {
  pending.submit(drain, drain.member, explain_drain);
}

// --- Renewals -----------------------------------------------------------------------------------

Error failed_renewal_error(const Host& host, consensus::RequestFailure failure) {
  if (failure == consensus::RequestFailure::timeout && !host.is_stopped()) {
    const std::string cause = to_text(host.trouble());
    return {ErrorCode::timeout, "no majority of voters has confirmed the renewal in time" +
                                    (cause.empty() ? "" : ": " + cause)};
  }
  const bool was_sent = failure != consensus::RequestFailure::no_leader;
  const auto stale = was_sent ? std::nullopt : host.stale_error();
  return stale ? *stale : failure_error(host, failure);
}

/// The Raft leader has renewed the lease.
Outcome after_renewal(Host& host, const Renewal& renewal,
                      const std::optional<member::ProcessName>& process) {
  const registry::MemberName& name = renewal.name();
  GroupOutcome outcome{.group = name.group, .incarnation = renewal.found_incarnation()};
  if (process && !host.is_stopped()) outcome.is_watched = host.watch_process(name, *process);
  const registry::Registry* const copy = name.incarnation == 0 ? nullptr : host.readable_registry();
  // A member leads until it goes, so an old view that has it first is still right.
  const registry::Member* const member = copy == nullptr ? nullptr : copy->find_member(name);
  if (member == nullptr) return outcome;
  // It was drained after the renewal.
  if (member->state.is_drained) return std::unexpected(ended_lease_error(*copy, name));
  const registry::Group& group = *copy->find(name.group);
  outcome.view = group.number();
  outcome.leads = group.is_holder(*member);
  const auto origin = process ? member->spec.origin() : registry::Origin();
  if (origin != registry::Origin()) outcome.token_name = origin.token_name;
  if (group.shards() != nullptr) outcome.shards = position_in(*copy, name).shards;
  return outcome;
}

void send_renewal(Renewal renewal, std::optional<member::ProcessName> process, Pending pending) {
  Host& host = pending.host;
  const Duration timeout = pending.timeout;
  registry::MemberName name = renewal.name();
  host.heartbeat(
      std::move(name), timeout,
      [&host, renewal = std::move(renewal), process = std::move(process),
       until = host.now() + timeout, done = std::move(pending.done)](const auto& result) mutable {
        if (!result) return done(std::unexpected(failed_renewal_error(host, result.error())));
        if (renewal.on_answer(*result)) {
          const Duration left = std::max(until - host.now(), Duration::zero());
          return send_renewal(std::move(renewal), {}, {host, left, std::move(done)});
        }
        done(to_heartbeat_answer(*result, host.registry(), renewal.name()).and_then([&] {
          return after_renewal(host, renewal, process);
        }));
      });
}

void start(Renew renew, Pending pending) {
  Host& host = pending.host;
  const consensus::Topic topic = consensus::topic_of(renew.holder.group);
  host.catch_up(topic, [renew = std::move(renew), pending = std::move(pending)]() mutable {
    if (pending.host.is_stopped()) return pending.done(std::unexpected(closed_error()));
    Renewal renewal(std::move(renew.holder), pending.host.readable_registry());
    send_renewal(std::move(renewal), std::move(renew.process), std::move(pending));
  });
}

}  // namespace

void perform(Host& host, Operation operation, Duration timeout, OnOutcome done) {
  std::visit([&](auto& one) { start(std::move(one), {host, timeout, std::move(done)}); },
             operation);
}

}  // namespace rollcall::lease_server
