// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/lease_server/answers.hpp"

#include "base/schema/errors.hpp"
#include "client/election/messages.hpp"
#include "embedded/lease_server/refusal_texts.hpp"

namespace rollcall::lease_server {

std::expected<GroupOutcome, Error> to_outcome(const registry::Result& result,
                                              const std::string& group, const std::string& id,
                                              const registry::Registry& registry) {
  using registry::Status;
  if (result.status != Status::done && result.status != Status::unchanged) {
    return std::unexpected(refusal_error(result.status, group, id, registry.find(group)));
  }
  return GroupOutcome{.changed = result.status == Status::done,
                      .group = result.group.empty() ? group : result.group,
                      .view = result.number,
                      .leads = false,
                      .incarnation = result.incarnation,
                      .token_name = result.token_name};
}

std::expected<void, Error> to_heartbeat_answer(registry::Heartbeat heartbeat,
                                               const registry::Registry& registry,
                                               const registry::MemberName& holder) {
  switch (heartbeat) {
    case registry::Heartbeat::renewed:
      return {};
    case registry::Heartbeat::not_leading:
      return std::unexpected(to_error(consensus::RequestFailure::no_leader, {}));
    case registry::Heartbeat::no_such_lease:
    case registry::Heartbeat::expiring:
      break;
  }
  const auto& [group, id, incarnation] = holder;
  const registry::Member* const member = registry.find_member(holder);
  if (member != nullptr && registry.find(group)->is_condemned(*member)) {
    return std::unexpected(
        Error{ErrorCode::unknown_member,
              "the lease of '" + id + "' in the group '" + group +
                  "' is running out: it was removed, or did not release its shards in time",
              "id"});
  }
  if (member != nullptr && member->state.is_drained) {
    return std::unexpected(Error{ErrorCode::unknown_member, drained_text(group, id),
                                 std::string(election::drained_field)});
  }
  if (member != nullptr && member->spec.ttl() == Duration::zero()) {
    return std::unexpected(
        Error{ErrorCode::not_allowed,
              "'" + id + "' is in the group '" + group +
                  "' without a lease, so there is nothing to renew: it stays until it leaves",
              "id"});
  }
  return std::unexpected(
      Error{ErrorCode::unknown_member,
            "'" + id + "' has no lease in the group '" + group + "' (any more); it must join again",
            "id"});
}

Error to_error(consensus::RequestFailure failure, const consensus::Reason& reason) {
  using Kind = consensus::Reason::Kind;
  const std::string trouble = to_text(reason);
  const std::string why = trouble.empty() ? "" : ": " + trouble;
  switch (failure) {
    case consensus::RequestFailure::no_leader:
      // In these cases, there are no voters that could be missing: not yet, or etcd has the log.
      if (reason.kind == Kind::no_founder || reason.kind == Kind::too_few_founders ||
          reason.kind == Kind::seeds_silent || reason.kind == Kind::engine_error) {
        return {ErrorCode::no_quorum, "not saved: " + trouble, {}};
      }
      if (reason.kind == Kind::listens_before_founding) {
        return {ErrorCode::no_quorum, "not saved: the cluster is still starting; try again", {}};
      }
      return {ErrorCode::no_quorum,
              "not saved: no majority of voters can be reached" +
                  (trouble.empty() ? std::string(": no leader of the Raft log was found in time")
                                   : why) +
                  "; try again",
              {}};
    case consensus::RequestFailure::timeout:
      return {ErrorCode::timeout,
              "the outcome is unknown: this was not committed in time, but may still be; retry, or "
              "read the current state" +
                  (trouble.empty() ? "" : ". Cause: " + trouble),
              {}};
    case consensus::RequestFailure::overloaded:
      return {ErrorCode::overloaded,
              "not saved: too many requests are waiting at this agent; try again a little later",
              {}};
    case consensus::RequestFailure::too_large:
      break;
  }
  return {ErrorCode::invalid_option, "not saved: the member's details are too long", "meta"};
}

Error failure_error(const Host& host, consensus::RequestFailure failure) {
  return host.is_stopped() ? closed_error() : to_error(failure, host.trouble());
}

Error failed_read_error(const Host& host, consensus::RequestFailure failure) {
  Error error = failure_error(host, failure);
  if (error.code != ErrorCode::no_quorum && error.code != ErrorCode::timeout) return error;
  const consensus::Reason trouble = host.trouble();
  error.message = trouble.kind == consensus::Reason::Kind::engine_error
                      ? "this read was not confirmed in time"
                      : "no majority of voters has confirmed this read in time";
  if (trouble) error.message += ": " + to_text(trouble);
  return error;
}

}  // namespace rollcall::lease_server
