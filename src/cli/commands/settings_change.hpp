// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <utility>

#include "cli/client/agent_client.hpp"

namespace rollcall::cli {

/// How the cluster's settings are to be changed, whatever the change is.
struct ChangeOptions {
  AgentOptions agent;
  /// "cluster" or "local".
  std::string scope = "cluster";
  /// Refuse it if another version is in force.
  std::string if_version;
};
/// --scope, --if-version and the flags of every command that asks an agent.
void add_change_flags(CLI::App& command, ChangeOptions& options);

/// The request for a change, with its terms.
template <class Body>
client::Request<Body> change_request(const ChangeOptions& options, Body body) {
  client::Request<Body> request{.body = std::move(body)};
  if (options.scope == "local") request.query.emplace_back("scope", "local");
  if (!options.if_version.empty()) request.if_match = "\"" + options.if_version + "\"";
  return request;
}

/// "version 4, for the whole cluster" or "version 4, changed for this agent alone".
std::string version_text(const api::SettingsStamp& stamp);

}  // namespace rollcall::cli
