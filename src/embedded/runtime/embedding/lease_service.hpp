// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "client/lease/backend.hpp"
#include "embedded/lease_server/hold_call.hpp"
#include "embedded/lease_server/served_call.hpp"
#include "embedded/runtime/embedding/bell.hpp"
#include "embedded/runtime/embedding/member_groups.hpp"
#include "protocol/member/log/witness_rules.hpp"
#include "system/io/process/unique_fd.hpp"

/// Takes the calls of candidates and holds to the agreement's thread, where lease_server decides.
/// Threads: as for Groups.
namespace rollcall::runtime {

/// Serves all calls at the same time.
void serve_leases(const MemberGroups& groups, const lease::Batch& batch,
                  const lease_server::Caller& caller, lease::OnAnswers done);

/// What the holds of one request share.
struct HoldCaller {
  lease_server::Caller caller = {};
  /// For each call, with all its steps.
  Duration timeout{};
  std::weak_ptr<Bell> bell = {};
};

/// With `process`, the member ends the lease as soon as that process ends, if it can see it.
void serve_hold(const MemberGroups& groups, lease_server::HoldCall call,
                std::optional<member::ProcessName> process,
                std::shared_ptr<const HoldCaller> caller,
                std::function<void(election::HoldAnswer)> done);

/// See TetherWitness::add().
void add_witness(const MemberGroups& groups, const lease_server::WitnessedRequest& request,
                 std::shared_ptr<std::vector<io::UniqueFd>> descriptors,
                 Groups::Callback<void> done);

}  // namespace rollcall::runtime
