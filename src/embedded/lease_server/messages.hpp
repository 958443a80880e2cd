// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "client/election/calls.hpp"
#include "client/election/hold_messages.hpp"
#include "client/election/messages.hpp"

/// An agent's side of leases: all that it decides between a client's call and the Raft log. The
/// agent and the simulator run the same code, each on its own Host.
namespace rollcall::lease_server {

// The messages that it shares with the clients.
using election::Action;
using election::Answer;
using election::Call;
using election::Creator;
using election::HoldAnswer;
using election::HoldEnd;
using election::Holding;
using election::HoldRequest;
using election::Position;

}  // namespace rollcall::lease_server
