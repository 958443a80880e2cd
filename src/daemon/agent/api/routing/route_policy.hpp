// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

#include "system/http/router.hpp"

namespace rollcall::agent {

using http::Right;
using http::Work;

/// What a route is about, which decides whether a token with prefixes may use it.
enum class About : std::uint8_t {
  whole_agent,  // such a token is refused
  nameless,     // it reads the cluster's membership, which every program needs
  // The first value of the path is such a name, which is checked before the handler runs.
  group,
  service,
  service_id,
  event,
  query,
  by_handler  // it filters a list, or checks the names in its body
};

/// How the audit logs the requests of a route.
enum class Audited : std::uint8_t {
  no,
  by_handler,
  routine,
  path_only,  // its parameters or body can hold a secret
  whole
};

/// Who may use a route, where its requests wait, and what is logged of them. Nothing has a default,
/// so that a new route cannot be opened or left out of the audit by mistake.
struct RoutePolicy {
  RoutePolicy(Right needed, About about, http::Queue waits_in, Audited logged)
      : right(needed),
        scope(about),
        queue(waits_in),
        audited(logged) {}

  Right right;
  About scope;
  http::Queue queue;
  Audited audited;
};

}  // namespace rollcall::agent
