// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <optional>
#include <string>

#include <nlohmann/json.hpp>

#include "agent/api/agent_port.hpp"
#include "agent/api/service_watch.hpp"
#include "agent/consul/objects.hpp"
#include "agent/consul/registration.hpp"
#include "discovery/catalog.hpp"
#include "http/guard.hpp"
#include "http/router.hpp"

namespace rollcall::consul {

/// The part of Consul's HTTP API that programs find and offer services with, so that they work with
/// rollcall as they are.
///
/// As these clients need it: changes are taken by GET, too, but from no web page; tokens come in
/// any of the three places where they put them.
///
/// Threads: the server's.
class ConsulApi {
 public:
  struct Setup {
    Place place;
    http::Guard guard;
    http::Router::Gate gate = {};
    /// As in ApiContext: nothing is said of services before.
    std::function<bool()> knows_services = [] { return true; };
  };
  ConsulApi(agent::AgentPort& agent, Setup setup);

  void handle(const http::Request& request, const http::Responder& responder);

 private:
  /// A request that changes something.
  struct Change {
    const http::Request& request;
    std::string name;  // behind the path
    const nlohmann::ordered_json& body;
    const http::Responder& responder;

    /// Answers 400.
    void refuse(std::string why) const;
  };
  struct ChangePath {
    std::string_view path;
    void (ConsulApi::*change)(const Change&);
    bool has_body = false;
  };
  static const std::vector<ChangePath>& change_paths();

  [[nodiscard]] std::optional<http::Response> objection(const http::Request& request,
                                                        http::Right right) const;
  void answer_question(const http::Request& request, const http::Responder& responder);
  [[nodiscard]] std::optional<http::Response> about_agent(const http::Request& request);
  [[nodiscard]] std::optional<nlohmann::ordered_json> about_log(const std::string& path,
                                                                const MemberList& members) const;

  void register_service(const Change& change);
  void register_check(const Change& change);
  void deregister_service(const Change& change);
  void deregister_check(const Change& change);
  template <Health health>
  void report_as(const Change& change);
  void update(const Change& change);

  void take(Registration made, const http::Responder& responder);
  void report(const Change& change, Health health, const std::string& note);
  [[nodiscard]] std::string service_of_check(const std::string& check_id) const;
  [[nodiscard]] std::optional<Service> offered(const std::string& service_id) const;

  agent::AgentPort& agent_;
  Setup setup_;
  agent::ServiceDirectory directory_;
};

}  // namespace rollcall::consul
