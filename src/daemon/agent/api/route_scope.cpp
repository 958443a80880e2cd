// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/api/route_scope.hpp"

#include "base/text.hpp"
#include "daemon/agent/auth/service_access.hpp"

namespace rollcall::agent {

RouteScope scope_of_route(std::string_view method, std::string_view pattern) {
  const auto is_among = [&](const auto&... operations) {
    return ((operations.method == method && operations.pattern == pattern) || ...);
  };
  if (pattern.starts_with("/v1/groups/{group}")) return RouteScope::group;
  if (pattern.starts_with("/v1/services/{name}")) return RouteScope::service;
  if (pattern.starts_with("/v1/self/services/{id}")) return RouteScope::service_id;
  if (is_among(api::send_event)) return RouteScope::event;
  if (is_among(api::send_query)) return RouteScope::query;
  if (is_among(api::list_groups, api::list_shards, api::list_services, api::list_drains,
               api::follow_events, api::call_leases, api::open_watches, api::change_watches,
               api::open_serving, api::hold_service, api::release_service,
               api::make_witness_pipe)) {
    return RouteScope::handler_decides;
  }
  if (is_among(api::list_members, api::get_member, api::get_round_trip, api::get_self,
               api::list_suspects, api::get_status, api::get_protocol, api::get_leader,
               api::list_views, api::get_current_view)) {
    return RouteScope::nameless;
  }
  return RouteScope::whole_agent;
}

std::optional<http::Problem> objection_to_call(RouteScope scope, const Call& call) {
  const NameScope& names = call.token->scope;
  if (!names.is_limited()) return std::nullopt;
  const http::Request& request = call.request;
  const auto access = request.changes_something() ? http::Access::changes : http::Access::reads;
  switch (scope) {
    case RouteScope::nameless:
    case RouteScope::handler_decides:
      return std::nullopt;
    case RouteScope::group:
      return names.objection(access, NameKind::group, call.path.at(0));
    case RouteScope::service:
      return names.objection(access, NameKind::service, call.path.at(0));
    case RouteScope::service_id:
      return objection_to_id(names, call.context.agent.members().self(), call.path.at(0));
    case RouteScope::event:
      return names.objection(access, NameKind::event, call.path.at(0));
    case RouteScope::query:
      return names.objection(access, NameKind::query, call.path.at(0));
    case RouteScope::whole_agent:
      break;
  }
  return names.refusal("use " + request.method + " " + shown(request.raw_path) +
                       ", which concerns the whole member");
}

}  // namespace rollcall::agent
