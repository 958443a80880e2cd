// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "daemon/agent/api/call.hpp"

namespace rollcall::agent {

/// What a route is about, which decides whether a token with prefixes may use it.
enum class RouteScope : std::uint8_t {
  whole_agent,  // such a token is refused
  nameless,     // it reads the cluster's membership, which every program needs
  // The first value of the path is such a name, which is checked before the handler runs.
  group,
  service,
  service_id,
  event,
  query,
  handler_decides  // it filters a list, or checks the names in its body
};

/// A route that is not listed is about the whole agent, so a new one is closed to limited tokens.
RouteScope scope_of_route(std::string_view method, std::string_view pattern);

/// The refusal, or nothing if the handler may run.
std::optional<http::Problem> objection_to_call(RouteScope scope, const Call& call);

}  // namespace rollcall::agent
