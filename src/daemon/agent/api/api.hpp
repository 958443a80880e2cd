// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "daemon/agent/api/agent_port.hpp"
#include "daemon/agent/config/config.hpp"
#include "system/http/router.hpp"

namespace rollcall::runtime {
class AgentMonitor;
}  // namespace rollcall::runtime

/// The HTTP API of an agent. What each path takes and gives is in docs/http.md.
namespace rollcall::agent {

class AgentLimits;
class Audit;
class Metrics;
class SignIn;
class TokenLog;
class TokenTraffic;

/// What the routes work on; it outlives them.
struct ApiContext {
  AgentPort& agent;
  /// The configuration that the agent was started with; it may be replaced by another thread, never
  /// changed. The cluster's settings in force are the agent's to tell.
  std::function<std::shared_ptr<const Config>()> config;
  /// Runs what may wait, such as for a file, on a thread that may.
  std::function<void(std::function<void()>)> run_later = [](const std::function<void()>& work) {
    work();
  };
  /// Whether it is known yet what the others offer (Arrival). Any thread.
  std::function<bool()> knows_services = [] { return true; };
  /// Has the server ask its streams again: there may be more for them. Any thread.
  std::function<void()> wake_streams = [] {};
  /// Null: nothing is counted, and there is no /metrics.
  Metrics* metrics = nullptr;
  /// Null where the agent asks for no token.
  SignIn* sign_in = nullptr;
  /// Null: requests are not logged.
  Audit* audit = nullptr;
  /// The abstract socket that takes the descriptors of clients; empty if there is none.
  std::string witness_socket = {};
  /// Null: nothing is counted by token.
  TokenTraffic* traffic = nullptr;
  /// Null: refused tokens are not logged.
  TokenLog* token_log = nullptr;
  /// Null: outages, elections and the length of pauses are not counted.
  const runtime::AgentMonitor* monitor = nullptr;
  /// Null: the agent's own limits are not reported.
  AgentLimits* limits = nullptr;
  /// The path of http-socket; empty if there is none.
  std::string socket_file = {};
};

/// The refusal if the client may not operate this agent, for a route that also serves other roles.
std::optional<http::Response> refuse_unless_operator(const ApiContext& context,
                                                     const http::Request& request);

/// All routes, ready for Server::start().
///
/// Threads: the router is used by one thread, the server's.
http::Router make_api(const ApiContext& context, http::BrowserGuard guard);

/// How an error of the embedding API is answered.
http::Problem failure_problem(const Error& error);
http::Response failure_response(const Error& error);

}  // namespace rollcall::agent
