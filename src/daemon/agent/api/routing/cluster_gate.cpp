// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/api/routing/cluster_gate.hpp"

#include <algorithm>

#include "base/cluster_header.hpp"
#include "base/cluster_id.hpp"
#include "base/text.hpp"
#include "client/api/operations.hpp"
#include "system/http/gated_stream.hpp"

namespace rollcall::agent {
namespace {

/// Whether the answer would be the same in any cluster.
bool concerns_only_agent(std::string_view path) {
  return path.starts_with(api::get_self.pattern) || path == api::get_status.pattern ||
         path == api::get_health.pattern || path == api::get_readiness.pattern ||
         path == api::bootstrap_cluster.pattern;
}

}  // namespace

std::string_view ClusterGate::id() {
  if (const auto log = read_log_(); std::exchange(log_, log) != log) {
    id_ = !log || log->is_nobody() ? std::string() : to_text(*log);
  }
  return id_;
}

/// Only the client can tell whether its cluster still runs out of this agent's hearing.
bool ClusterGate::may_take_over_clients_of(std::string_view clients_id) const {
  const auto other = parse_life_id(clients_id);
  return other && are_related(*other, log_.value_or(LifeId{})) &&
         !std::ranges::contains(read_others_(), clients_id, &OtherCluster::id);
}

std::optional<http::Response> ClusterGate::objection(std::string_view clients_id) {
  const std::string_view own_id = id();
  if (own_id.empty() ? log_.has_value() : clients_id == own_id) return std::nullopt;
  const bool is_offer = may_take_over_clients_of(clients_id);
  const std::string own = own_id.empty() ? "a cluster without a Raft log" : "the cluster " + id_;
  return http::error_response(
      {.status = 421,
       .code = is_offer ? related_cluster_code : other_cluster_code,
       .message = "this agent belongs to " + own + ", but the client to the cluster " +
                  shown(clients_id) + (is_offer ? "; a restore or a recovery separates them" : ""),
       .field = std::string(cluster_header)});
}

void ClusterGate::handle(const http::Request& request, const http::Responder& responder,
                         const http::Router& router) {
  const std::string_view clients_id = request.header(cluster_header).value_or("");
  if (clients_id.empty()) return router.handle(request, responder);
  if (auto refusal = objection(clients_id)) return responder.respond(*std::move(refusal));
  if (!id_.empty()) return router.handle(request, responder);
  if (concerns_only_agent(request.raw_path)) {
    // A stream ends if this agent then finds itself in another cluster.
    auto recheck = [this, shown_id = std::string(clients_id)] { return objection(shown_id); };
    return router.handle(request, http::with_recheck(responder, std::move(recheck)));
  }
  responder.respond(http::error_response(
      {.status = 503,
       .code = "not-ready",
       .message = "this agent has no Raft log yet, so it cannot tell whether it belongs to the "
                  "client's cluster",
       .field = std::string(cluster_header)}));
}

}  // namespace rollcall::agent
