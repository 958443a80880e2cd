// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

#include "daemon/agent/api/call.hpp"

namespace rollcall::agent {

/// How the requests of a route are logged.
enum class RouteAudit : std::uint8_t {
  none,  // or its handler decides
  routine,
  path_only,  // its parameters or body can hold a secret
  whole
};

/// A route that changes something and is not listed is `path_only`, so a new one leaves a trace.
RouteAudit audit_of_route(const http::Route& route);
void begin_audit(RouteAudit audit, Call& call);

}  // namespace rollcall::agent
