// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <string>

#include "embedded/lease_server/host.hpp"
#include "protocol/consensus/coordinator/agreement.hpp"
#include "protocol/consensus/reason.hpp"
#include "protocol/registry/registry.hpp"
#include "rollcall/groups.hpp"

/// Puts the results of the Raft log into the types and words that clients get.
namespace rollcall::lease_server {

/// What a committed request did. The registry gives the details of a refusal.
std::expected<GroupOutcome, Error> to_outcome(const registry::Result& result,
                                              const std::string& group, const std::string& id,
                                              const registry::Registry& registry);

/// The registry reports clients that have no lease to renew.
std::expected<void, Error> to_heartbeat_answer(registry::Heartbeat heartbeat,
                                               const registry::Registry& registry,
                                               const registry::MemberName& holder);

/// Why a request was not done. `reason` is the log's trouble, or empty.
Error to_error(consensus::RequestFailure failure, const consensus::Reason& reason);
/// The same, with what the host knows.
Error failure_error(const Host& host, consensus::RequestFailure failure);
Error failed_read_error(const Host& host, consensus::RequestFailure failure);

}  // namespace rollcall::lease_server
