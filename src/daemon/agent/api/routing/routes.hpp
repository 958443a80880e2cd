// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "client/api/operations.hpp"
#include "daemon/agent/api/routing/call.hpp"
#include "daemon/agent/api/routing/route_policy.hpp"
#include "daemon/agent/api/watches/stale_streams.hpp"
#include "system/http/router.hpp"

namespace rollcall::runtime {
class Bell;
}  // namespace rollcall::runtime

namespace rollcall::agent {

class WitnessOffers;

/// Adds routes to a router. `details` has the rest of a route, such as its parameters.
class Routes {
 public:
  using Handler = std::function<void(Call&)>;

  Routes(http::Router& router, const ApiContext& context)
      : router_(router),
        context_(std::make_shared<const ApiContext>(context)),
        stale_streams_(std::make_shared<StaleStreams>(context.agent.groups())) {}

  void add(std::string_view method, std::string_view pattern, const RoutePolicy& policy,
           Handler handler, http::Route details = {});
  template <class Answer, class Body>
  void add(const api::Operation<Answer, Body>& operation, const RoutePolicy& policy,
           Handler handler, http::Route details = {}) {
    add(operation.method, operation.pattern, policy, std::move(handler), std::move(details));
  }
  /// A path that changes something, as older clients ask for it: with POST, and with GET where
  /// http.allow_get_mutations says so.
  void add_older_change(std::string_view pattern, const RoutePolicy& policy, const Handler& handler,
                        http::Route details = {});

  [[nodiscard]] const ApiContext& context() const { return *context_; }
  [[nodiscard]] const std::shared_ptr<StaleStreams>& stale_streams() const {
    return stale_streams_;
  }

 private:
  http::Router& router_;
  std::shared_ptr<const ApiContext> context_;
  std::shared_ptr<StaleStreams> stale_streams_;
};

/// The bell of the shared stream with this id. Null if this agent has none that the token may use.
using FindBell = std::function<std::shared_ptr<runtime::Bell>(const std::string& id, const Token&)>;

// One function for each family of paths, in <family>_routes.cpp.
void add_member_routes(Routes& routes);
void add_status_routes(Routes& routes);
void add_event_routes(Routes& routes);
void add_query_routes(Routes& routes);
void add_log_routes(Routes& routes);
void add_action_routes(Routes& routes);
void add_fault_routes(Routes& routes);
void add_key_routes(Routes& routes);
void add_service_routes(Routes& routes);
void add_serving_routes(Routes& routes);
void add_settings_routes(Routes& routes);
void add_dashboard_routes(Routes& routes);
void add_session_routes(Routes& routes);
void add_reference_routes(Routes& routes);
void add_switch_routes(Routes& routes);
void add_group_routes(Routes& routes);
void add_group_list_route(Routes& routes);
void add_shard_routes(Routes& routes);
/// After the routes of groups, shards, services and events, which it uses.
FindBell add_watch_routes(Routes& routes, const http::Router& router);
/// Returns the offers that these routes take.
std::shared_ptr<WitnessOffers> add_witness_routes(Routes& routes);
void add_lease_routes(Routes& routes, FindBell find_bell, std::shared_ptr<WitnessOffers> offers);
/// Describes what the router has by then.
void add_openapi_route(Routes& routes, const http::Router& router);

}  // namespace rollcall::agent
