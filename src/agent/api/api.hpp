// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "agent/api/agent_port.hpp"
#include "agent/api/api_json.hpp"
#include "agent/config/config.hpp"
#include "http/router.hpp"

/// The HTTP API of an agent. What each path takes and gives is in docs/http.md.
namespace rollcall::agent {

class Metrics;
class SignIn;
class WatchHub;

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
};

/// The refusal if the client may not operate this agent, for a route that also serves other roles.
std::optional<http::Response> refuse_unless_operator(const ApiContext& context,
                                                     const http::Request& request);

/// All routes, ready for Server::start().
///
/// Threads: the router is used by one thread, the server's.
http::Router make_api(const ApiContext& context, http::Guard guard);

// One function a family of paths.
void add_member_routes(http::Router& router, const ApiContext& context);     // api_members.cpp
void add_status_routes(http::Router& router, const ApiContext& context);     // api_status.cpp
void add_event_routes(http::Router& router, const ApiContext& context);      // api_events.cpp
void add_metrics_route(http::Router& router, const ApiContext& context);     // api_metrics.cpp
void add_openapi_route(http::Router& router);                                // api_openapi.cpp
void add_query_routes(http::Router& router, const ApiContext& context);      // api_queries.cpp
void add_log_routes(http::Router& router, const ApiContext& context);        // api_logs.cpp
void add_action_routes(http::Router& router, const ApiContext& context);     // api_actions.cpp
void add_fault_routes(http::Router& router, const ApiContext& context);      // api_faults.cpp
void add_key_routes(http::Router& router, const ApiContext& context);        // api_keys.cpp
void add_service_routes(http::Router& router, const ApiContext& context);    // api_services.cpp
void add_settings_routes(http::Router& router, const ApiContext& context);   // api_settings.cpp
void add_dashboard_routes(http::Router& router);                             // api_dashboard.cpp
void add_session_routes(http::Router& router, const ApiContext& context);    // api_session.cpp
void add_reference_routes(http::Router& router, const ApiContext& context);  // api_reference.cpp
void add_switch_routes(http::Router& router, const ApiContext& context);     // api_switch.cpp
// The hub must live as long as the router; null if agreement is off.
void add_group_routes(http::Router& router, const ApiContext& context,
                      const std::shared_ptr<WatchHub>& hub);  // api_groups.cpp
void add_view_routes(http::Router& router, const ApiContext& context,
                     const std::shared_ptr<WatchHub>& hub);  // api_views.cpp

/// Adds a path that changes something, as older clients ask for it: with POST, and with GET where
/// http.allow_get_mutations says so. `parameters` is what its query may have.
void add_older_change(http::Router& router, const ApiContext& context, std::string_view pattern,
                      const std::vector<std::string_view>& parameters,
                      const http::RouteHandler& handler);

/// Why this member is not ready, as a sentence; empty: it is.
std::string reason_not_ready(const AgentPort& agent, const Config& config);

/// How an error of the embedding API is answered.
http::Response failure_response(const Error& error);

/// A callback that answers with `answer` if the call succeeded, and with its error otherwise.
template <class T>
Agent::DoneCallback answer_with(const http::Responder& responder, T answer) {
  return [responder, answer = std::move(answer)](const std::expected<void, Error>& done) {
    responder.respond(done ? json_answer(answer) : failure_response(done.error()));
  };
}

/// The value of a parameter that is true or false; `otherwise` where it is not given.
std::expected<bool, http::Problem> switch_parameter(const http::Request& request,
                                                    std::string_view name, bool otherwise);

/// A query to the members that the parameters member, tag and service say, for as long as timeout
/// says.
std::expected<Query, http::Problem> query_for(const http::Request& request, const std::string& name,
                                              std::string payload);

/// The view after which a reader continues, from Last-Event-ID or ?since=; empty if neither is
/// given.
std::expected<std::optional<std::uint64_t>, http::Problem> number_after(
    const http::Request& request);

/// Joins the seeds, as written, and answers with what became of each. `field` is the parameter
/// that they came from.
void join_and_answer(const ApiContext& context, const std::vector<std::string>& seeds,
                     const std::string& field, const http::Responder& responder);
void leave_and_answer(const ApiContext& context, const http::Responder& responder);

}  // namespace rollcall::agent
