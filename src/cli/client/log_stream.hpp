// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "cli/client/agent_client.hpp"

namespace rollcall::cli {

/// Which members a command for logs is about, and for how long it waits.
struct LogMembers {
  AgentOptions agent;
  std::vector<std::string> members;
  std::vector<std::string> tags;
  std::string service;
  std::string timeout = "10m";
};

/// Adds the flags for them to a command.
void add_log_members(CLI::App& command, LogMembers& options);

struct LogRequest {
  std::string method = "GET";
  /// With a query: "/v1/logs/search?pattern=x".
  std::string target;
  std::string body = {};
};

/// What the members have said in the end.
struct LogTally {
  std::size_t asked = 0;
  /// What each gave back, by its name.
  std::map<std::string, Json> results = {};
  [[nodiscard]] bool is_complete() const { return results.size() == asked; }
};

/// Sends the request, and gives each "found" event to the callback. Members that do not answer are
/// named on stderr, and so is what each remarks. With --json, the events are printed instead.
///
/// Errors: as ask(); and refused, if the agent stopped before all answers were in.
Outcome<LogTally> follow_logs(const LogMembers& options, const LogRequest& request,
                              const std::function<void(const Json&)>& on_found);

}  // namespace rollcall::cli
