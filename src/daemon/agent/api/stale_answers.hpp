// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "daemon/agent/api/stale_streams.hpp"
#include "system/http/message.hpp"

namespace rollcall::agent {

/// Services work without a majority, but a stale agent may be cut off from most members. The header
/// lets a client ask another agent, or tell its user.
inline http::Response marked_if_stale(http::Response response, StaleStreams& stale) {
  if (stale.error_after_catching_up()) response.headers.emplace_back("X-Rollcall-Stale", "true");
  return response;
}

}  // namespace rollcall::agent
