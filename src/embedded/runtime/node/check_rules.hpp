// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>

#include "base/address.hpp"
#include "base/time.hpp"
#include "protocol/member/services/client_target.hpp"
#include "rollcall/error.hpp"
#include "rollcall/health_check.hpp"

/// What a check of a service may have, and where it goes.
namespace rollcall::runtime {

/// `has_port`: whether the service has one, for a check without a target.
std::optional<Error> problem_with_check(const GroupCheck& check, Duration ttl, bool has_port);

/// Where a valid check goes; `service` is the address of what it checks.
std::optional<member::ClientTarget> target_of(GroupCheck check, const HostPort& service);

}  // namespace rollcall::runtime
