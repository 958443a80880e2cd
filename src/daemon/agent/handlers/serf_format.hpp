// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <expected>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/agent/handlers/handler_call.hpp"
#include "daemon/agent/handlers/handler_chain.hpp"
#include "rollcall/query.hpp"

namespace rollcall::agent {

/// Reads Serf's "[FILTER=]COMMAND". Returns a handler for each kind of event in the filter, or what
/// is wrong.
std::expected<std::vector<Handler>, std::string> parse_serf_handler(std::string_view text);

/// One run of the scripts that want `first`.
struct SerfCall {
  std::shared_ptr<const Event> first;
  HandlerInput input;
};

/// Consecutive member events of one type share a call. Each user event has its own.
///
/// Source: the behaviour of Serf 0.9.4.
std::vector<SerfCall> serf_calls(std::span<const std::shared_ptr<const Event>> events,
                                 const MemberList& members);

HandlerInput serf_input(const ReceivedQuery& query, const Member& self,
                        std::chrono::system_clock::time_point now);

/// Hides the updates that Serf would not report, because only services have changed.
///
/// Limits: one entry for each member in the list.
class SerfUpdateFilter {
 public:
  /// Must be called with every event, in order.
  bool passes(const Event& event);

 private:
  std::map<std::string, std::size_t> line_hashes_;
};

}  // namespace rollcall::agent
