// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/api/route_audit.hpp"

#include "base/phrases.hpp"

namespace rollcall::agent {

RouteAudit audit_of_route(const http::Route& route) {
  const auto is_among = [&route](const auto&... operations) {
    return ((operations.method == route.method && operations.pattern == route.pattern) || ...);
  };
  const bool is_read = route.method == "GET" && route.access == http::Access::reads;
  if (route.right == http::Right::open || (is_read && route.right != http::Right::operate) ||
      is_among(api::join_group, api::post_to_group, api::leave_group, api::renew_lease,
               api::call_leases, api::release_shards, api::change_watches, api::register_service,
               api::report_service, api::open_serving, api::hold_service, api::release_service,
               api::make_witness_pipe)) {
    return RouteAudit::none;
  }
  if (is_among(api::send_event, api::send_query)) return RouteAudit::routine;
  if (is_among(api::drain_service, api::drain_member, api::change_tags, api::change_protocol,
               api::change_config, api::join_cluster, api::set_voters, api::set_leader,
               api::set_faults)) {
    return RouteAudit::whole;
  }
  return RouteAudit::path_only;
}

void begin_audit(RouteAudit audit, Call& call) {
  if (audit == RouteAudit::none) return;
  const http::Request& request = call.request;
  LogFields details;
  if (audit == RouteAudit::whole && !request.query.empty()) {
    details["query"] =
        joined(request.query, "&", [](const auto& one) { return one.first + "=" + one.second; });
  }
  if (audit == RouteAudit::whole && !request.body.empty()) details["body"] = request.body;
  call.audit(audit == RouteAudit::routine ? AuditKind::routine : AuditKind::important,
             std::move(details));
}

}  // namespace rollcall::agent
