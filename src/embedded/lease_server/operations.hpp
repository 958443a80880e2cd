// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "embedded/lease_server/host.hpp"
#include "protocol/member/log/witness_rules.hpp"
#include "protocol/registry/commands.hpp"
#include "rollcall/groups.hpp"
#include "rollcall/member.hpp"

/// The writes and renewals of a group's members. A `prepare` function checks one on the caller's
/// thread, and perform() then takes it through the Raft log on the host's.
namespace rollcall::lease_server {

struct Renew {
  registry::MemberName holder;
  /// The lease should end with this process.
  std::optional<member::ProcessName> process = {};
};

using Operation = std::variant<registry::Join, Renew, registry::Dismiss, registry::SetMeta,
                               registry::ReleaseShards, registry::SetWorker, registry::Drain>;
/// Errors: invalid_option, with the field; not_allowed, if the group is not for clients.
using Prepared = std::expected<Operation, Error>;
using Outcome = std::expected<GroupOutcome, Error>;

/// What a join says beside its GroupMemberSpec; see registry::MemberSpec.
struct Joiner {
  std::string agent;
  std::string token_name = {};
  std::optional<std::string> claim = {};
};

Prepared prepare_join(const std::string& group, const GroupMemberSpec& member, Joiner joiner);
Prepared prepare_renewal(const LeaseHolder& holder);
Prepared prepare_dismissal(registry::Dismiss dismissal);
Prepared prepare_meta_change(registry::MemberName holder, const Tags& meta);
/// Grants that the worker does not have are skipped.
Prepared prepare_hand_over(const std::string& group, const std::string& id,
                           const std::vector<HeldShard>& shards);
/// `state` is draining, or active to end the drain of a worker.
Prepared prepare_worker_state(registry::MemberName worker, registry::WorkerState state);
/// Asks a worker for all its shards, or any other member to stop. The latter's lease is not renewed
/// any more, and the outcome has its incarnation. `successor` is the waiter that leads next, or
/// empty for the next in line.
Prepared prepare_drain(const std::string& group, const std::string& id, std::string successor);

/// Whether a holder or its successor waits for it, so that it should pass other work.
bool is_urgent(const Operation& operation);

/// Errors: as for Groups.
void perform(Host& host, Operation operation, Duration timeout,
             Groups::Callback<GroupOutcome> done);

}  // namespace rollcall::lease_server
