// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/api/api.hpp"

#include <array>
#include <utility>

#include "daemon/agent/api/routing/routes.hpp"
#include "daemon/agent/auth/sign_in.hpp"

namespace rollcall::agent {
namespace {

struct Meaning {
  unsigned status;
  std::string_view code;
};

Meaning meaning_of(ErrorCode code) {
  switch (code) {
    case ErrorCode::invalid_option:
      return {400, "invalid-value"};
    case ErrorCode::unknown_member:
      return {404, "unknown-member"};
    case ErrorCode::name_in_use:
      return {409, "name-in-use"};
    case ErrorCode::not_allowed:
      return {409, "not-allowed"};
    case ErrorCode::join_failed:
      return {502, "join-failed"};
    case ErrorCode::version_mismatch:
      return {412, "version-mismatch"};
    case ErrorCode::timeout:
      return {504, "timeout"};
    case ErrorCode::no_quorum:
      return {503, "no-quorum"};
    case ErrorCode::overloaded:
      return {503, "overloaded"};
    case ErrorCode::gone:
      return {410, "gone"};
    case ErrorCode::frozen:
      return {503, "frozen"};
    case ErrorCode::closed:
      return {503, "stopping"};
    case ErrorCode::not_ready:
      return {503, "not-ready"};
    case ErrorCode::unreachable:
    case ErrorCode::denied:
    case ErrorCode::address_in_use:
    case ErrorCode::cannot_bind:
    case ErrorCode::storage:
      break;
  }
  return {500, "internal-error"};
}

}  // namespace

std::optional<http::Response> refuse_unless_operator(const ApiContext& context,
                                                     const http::Request& request) {
  if (context.sign_in == nullptr) return std::nullopt;
  return context.sign_in->objection(request, http::Right::operate, TokenGate::Clock::now());
}

http::Problem failure_problem(const Error& error) {
  const Meaning meaning = meaning_of(error.code);
  return {meaning.status, meaning.code, error.message, error.field};
}

http::Response failure_response(const Error& error) {
  http::Response response = http::error_response(failure_problem(error));
  const bool is_worth_another_try =
      error.code == ErrorCode::no_quorum || error.code == ErrorCode::overloaded;
  if (is_worth_another_try) response.headers.emplace_back("Retry-After", "1");
  return response;
}

http::Router make_api(const ApiContext& context, http::BrowserGuard guard) {
  http::Router router(std::move(guard));
  Routes routes(router, context);
  add_member_routes(routes);
  add_status_routes(routes);
  add_event_routes(routes);
  add_query_routes(routes);
  add_log_routes(routes);
  add_action_routes(routes);
  add_fault_routes(routes);
  add_key_routes(routes);
  add_service_routes(routes);
  add_serving_routes(routes);
  add_settings_routes(routes);
  add_dashboard_routes(routes);
  add_session_routes(routes);
  add_reference_routes(routes);
  add_switch_routes(routes);
  add_group_routes(routes);
  add_group_list_route(routes);
  add_shard_routes(routes);
  FindBell find_bell = add_watch_routes(routes, router);
  add_lease_routes(routes, std::move(find_bell), add_witness_routes(routes));
  add_openapi_route(routes, router);
  return router;
}

}  // namespace rollcall::agent
