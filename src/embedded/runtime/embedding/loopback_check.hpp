// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

// A member that accepts unencrypted traffic stays on loopback, unless it is `insecure`.

#include <optional>
#include <span>
#include <string>

#include "base/address.hpp"
#include "rollcall/error.hpp"
#include "rollcall/options.hpp"

namespace rollcall::runtime {

struct CheckedOptions;

/// Whether the member is on loopback only because `bind` names no host and it has no key.
bool defaults_to_loopback(const Options& options);

/// "HOST:PORT": `bind`, with the default host if it names none.
std::string bind_of(const Options& options);

/// Whether other hosts can find or reach the member.
bool is_exposed(const CheckedOptions& checked);

/// Refuses the first option that leads beyond loopback, if the member must stay there. Names of
/// seeds are then looked up, so this may wait.
std::optional<Error> check_loopback(const CheckedOptions& checked);

/// For a member that defaults to loopback: refuses the peers of its data directory if one is
/// elsewhere, because the member would run apart from its cluster.
std::optional<Error> check_saved_peers(std::span<const Address> peers);

}  // namespace rollcall::runtime
