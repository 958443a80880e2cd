// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <optional>
#include <string>

#include <nlohmann/json.hpp>

#include "daemon/agent/api/agent_port.hpp"
#include "daemon/agent/api/services/service_watch.hpp"
#include "daemon/agent/auth/audit.hpp"
#include "daemon/agent/auth/token_file.hpp"
#include "daemon/agent/consul/objects.hpp"
#include "daemon/discovery/catalog.hpp"
#include "system/http/guard.hpp"
#include "system/http/router.hpp"

namespace rollcall::agent::consul {

/// A copy that has the token in the header Authorization, wherever the client has put it.
http::Request with_token(const http::Request& request);

/// The part of Consul's HTTP API that programs find and offer services with.
///
/// As these clients need it: changes are taken by GET, too, but from no web page; tokens come in
/// any of the three places where they put them.
///
/// Threads: the server's.
class ConsulApi {
 public:
  struct Setup {
    Place place;
    http::BrowserGuard guard;
    http::Router::Gate gate = {};
    /// The token of a request that the gate has admitted; null if it was removed just then.
    std::function<agent::SharedToken(const http::Request&)> token_of = [](const http::Request&) {
      return agent::anonymous_token();
    };
    /// As in ApiContext: nothing is said of services before.
    std::function<bool()> knows_services = [] { return true; };
    /// Null: requests are not logged.
    agent::Audit* audit = nullptr;
  };
  ConsulApi(agent::AgentPort& agent, Setup setup);

  void handle(const http::Request& request, const http::Responder& responder);

 private:
  [[nodiscard]] std::optional<http::Response> objection(const http::Request& request,
                                                        http::Right right) const;
  /// For an answer that may wait: it is refused if the token has lost any of its rights by then.
  [[nodiscard]] http::Responder rechecked(const http::Request& request,
                                          const agent::SharedToken& token,
                                          const http::Responder& responder) const;
  void answer_question(const http::Request& request, const agent::SharedToken& token,
                       const http::Responder& responder);
  [[nodiscard]] std::optional<http::Response> about_agent(const http::Request& request,
                                                          const agent::NameScope& scope);
  [[nodiscard]] std::optional<nlohmann::ordered_json> about_log(const std::string& path,
                                                                const MemberList& members) const;

  agent::AgentPort& agent_;
  Setup setup_;
  agent::ServiceDirectory directory_;
};

}  // namespace rollcall::agent::consul
