// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "client/api/conversions.hpp"
#include "daemon/agent/api/api.hpp"
#include "daemon/agent/api/watches/stale_streams.hpp"
#include "protocol/member/log/stale_guard.hpp"
#include "system/http/message.hpp"

namespace rollcall::agent {

/// Services work without a majority, but a stale agent may be cut off from most members. The header
/// lets a client ask another agent, or tell its user.
inline http::Response marked_if_stale(http::Response response, StaleStreams& stale) {
  if (stale.error_after_catching_up()) response.headers.emplace_back("X-Rollcall-Stale", "true");
  return response;
}

/// The refusal for an empty list that a stale agent has read from its own copy.
inline std::optional<http::Response> refusal_of_none(
    std::size_t count, const std::optional<api::Freshness>& freshness) {
  const auto age = api::staleness_in(freshness);
  if (count > 0 || !age || !member::is_too_stale_to_stream(age)) return std::nullopt;
  return failure_response(member::stale_error({}));
}

}  // namespace rollcall::agent
