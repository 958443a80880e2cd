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

/// Which members a query goes to, and for how long it waits.
struct AskedMembers {
  AgentOptions agent;
  std::vector<std::string> members;
  std::vector<std::string> tags;
  std::string service;
  std::string timeout = {};

  [[nodiscard]] client::Parameters parameters() const;
};

/// Adds the flags for them to a command.
void add_asked_members(CLI::App& command, AskedMembers& options, const char* default_timeout);

/// What the members have said in the end.
struct LogTally {
  std::size_t asked = 0;
  /// What each gave back, by its name, as JSON.
  std::map<std::string, std::string> results = {};
  [[nodiscard]] bool is_complete() const { return results.size() == asked; }
};

using OnFound = std::function<void(const api::Found&)>;

// These give each "found" event to the callback. Members that do not answer are named on stderr,
// and so is what each remarks. With --json, the events are printed instead.
//
// Errors: as ask(); and refused, if the agent stopped before all answers were in.
terminal::Outcome<LogTally> search_logs(const AskedMembers& options,
                                        const client::Parameters& search, const OnFound& on_found);
terminal::Outcome<LogTally> generate_logs(const AskedMembers& options, const api::LogOrder& order);

}  // namespace rollcall::cli
