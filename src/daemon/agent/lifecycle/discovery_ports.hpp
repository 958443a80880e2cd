// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "base/schema/settings.hpp"
#include "daemon/agent/api/agent_port.hpp"
#include "daemon/agent/auth/token_gate.hpp"
#include "daemon/agent/consul/api.hpp"
#include "daemon/agent/telemetry/token_traffic.hpp"
#include "daemon/discovery/dns_server.hpp"
#include "daemon/discovery/group_leaders.hpp"
#include "system/http/guard.hpp"
#include "system/http/server.hpp"

namespace rollcall::agent {

/// Where programs find services that do not speak rollcall's own API: DNS, and Consul's API.
///
/// Order:   the addresses are taken at first and answer from start() on.
/// Threads: consul_server() any; the others by one thread.
class DiscoveryPorts {
 public:
  /// A setting that cannot be had, and why.
  struct Problem {
    std::string key;
    std::string message;
    bool is_usage = false;
  };
  /// Puts the real ports into the settings. `limits` are those of the HTTP API.
  static std::expected<DiscoveryPorts, Problem> bind(schema::Settings& settings,
                                                     http::Limits limits);

  struct Host {
    AgentPort& agent;
    /// As in ApiContext.
    std::function<bool()> knows_services;
    /// What is wrong with the file of tokens.
    TokenGate::Complain complain;
    std::shared_ptr<LogQueue> log;
    http::Policy policy;
    TokenTraffic& traffic;
    TokenLog& token_log;
    http::BrowserGuard::OwnNames own_names;
  };
  void start(const Host& host, const schema::Settings& settings);
  /// Null if Consul's API is off.
  [[nodiscard]] http::Server* consul_server() const { return consul_server_.get(); }
  void stop(std::chrono::milliseconds grace);

 private:
  void start_dns(const Host& host, const schema::Settings& settings);
  void start_consul(const Host& host, const schema::Settings& settings);

  // Each is there before what uses it, and as long.
  std::unique_ptr<discovery::GroupLeaders> leaders_;
  std::unique_ptr<discovery::DnsServer> dns_;
  std::unique_ptr<TokenGate> gate_;
  std::unique_ptr<Audit> audit_;
  std::unique_ptr<consul::ConsulApi> consul_;
  std::unique_ptr<http::Server> consul_server_;
};

}  // namespace rollcall::agent
