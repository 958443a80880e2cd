// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <optional>

#include "client/api/types/leases.hpp"
#include "embedded/lease_server/hold_call.hpp"
#include "protocol/member/log/witness_rules.hpp"

/// Between the JSON of a hold and the code that serves it.
namespace rollcall::agent {

struct AcceptedHold {
  lease_server::HoldCall call;
  std::optional<member::ProcessName> process;
};

/// The error concerns only this call, so that one caller's mistake costs no other its lease.
std::expected<AcceptedHold, Error> accept_hold(api::LeaseCall given);

api::LeaseAnswer shown_hold(std::variant<election::Holding, election::HoldEnd> outcome);

}  // namespace rollcall::agent
