// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/address.hpp"
#include "base/time.hpp"
#include "embedded/runtime/agreement/log_engine.hpp"
#include "embedded/runtime/network/sealed_socket.hpp"
#include "rollcall/error.hpp"

namespace rollcall::runtime {

/// A member that is asked what it says of its own vote.
struct VoteQuestion {
  std::string name;
  std::vector<Address> addresses;
};

/// What asking needs besides the questions.
struct VoteProbeSetup {
  std::string cluster;
  /// What that cluster's members seal with; null: they speak in the open.
  SharedKeys keys;
  Duration timeout{};
};

/// Asks members about their votes without becoming a member, by reading the record that
/// anti-entropy gives to anyone who asks. Results are in the order of the questions; empty if no
/// member of that name answered at any of its addresses in time.
///
/// Errors:  invalid_option, key-file: a member answers there, but with other keys, so it cannot be
///          identified. not_allowed: something listens there, but closes the connection.
/// Threads: waits.
std::expected<std::vector<std::optional<LogEngine::Standing>>, Error> ask_for_votes(
    const VoteProbeSetup& setup, const std::vector<VoteQuestion>& questions);

}  // namespace rollcall::runtime
