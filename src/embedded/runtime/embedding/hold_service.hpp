// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "client/election/hold_call.hpp"
#include "embedded/runtime/embedding/bell.hpp"
#include "embedded/runtime/embedding/lease_service.hpp"
#include "protocol/member/log/witness_rules.hpp"

/// Drives election::HoldCall at a member.
/// Threads: as for Groups.
namespace rollcall::runtime {

/// What the holds of one request share.
struct HoldCaller {
  LeaseCaller caller = {};
  /// For each call, with all its steps.
  Duration timeout{};
  std::weak_ptr<Bell> bell = {};
};

/// With `process`, the member ends the lease as soon as that process ends, if it can see it.
void serve_hold(Groups& groups, election::HoldCall call, std::optional<member::ProcessName> process,
                std::shared_ptr<const HoldCaller> caller,
                std::function<void(election::HoldAnswer)> done);

}  // namespace rollcall::runtime
