// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <string>

#include "client/client.hpp"
#include "rollcall/groups.hpp"

namespace rollcall::client {

/// A client waits this much longer than it lets the agent wait.
inline constexpr std::chrono::milliseconds answer_margin{500};

/// A request that needs the voters. The agent gives up first, and says why.
template <class Body = api::None>
Request<Body> agreed_request(const std::vector<std::string>& path, Duration timeout) {
  const auto time = std::chrono::ceil<std::chrono::milliseconds>(timeout);
  return {
      .path = path, .query = {{"timeout", duration_text(time)}}, .timeout = time + answer_margin};
}

inline Request<> read_request(const std::string& group, Consistency consistency, Duration timeout) {
  Request<> request = agreed_request({group}, timeout);
  request.query.emplace_back("consistency", api::Codec<Consistency>::word(consistency));
  return request;
}

inline Request<GroupMemberSpec> join_request(const std::string& group,
                                             const GroupMemberSpec& member, Duration timeout) {
  auto request = agreed_request<GroupMemberSpec>({group, member.id}, timeout);
  request.body = member;
  return request;
}

/// Without an incarnation, this and the next apply to whichever entry has the id.
inline Request<> renewal_request(const LeaseHolder& holder, Duration timeout) {
  Request<> request = agreed_request({holder.group, holder.id}, timeout);
  if (holder.incarnation == 0) return request;
  request.query.emplace_back("incarnation", std::to_string(holder.incarnation));
  return request;
}

inline Request<> release_request(const LeaseHolder& holder, ReleaseCause cause, Duration timeout) {
  Request<> request = renewal_request({holder.group, holder.id, holder.incarnation}, timeout);
  if (cause == ReleaseCause::expired) request.query.emplace_back("cause", "expired");
  return request;
}

}  // namespace rollcall::client
