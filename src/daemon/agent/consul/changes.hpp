// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "daemon/agent/api/agent_port.hpp"
#include "daemon/agent/auth/audit.hpp"
#include "daemon/agent/auth/service_access.hpp"
#include "daemon/agent/auth/token_file.hpp"
#include "system/http/router.hpp"

/// What clients of Consul change.
namespace rollcall::agent::consul {

struct Change {
  agent::AgentPort& agent;
  const http::Request& request;
  std::string name;  // behind the path
  const nlohmann::ordered_json& body;
  const http::Responder& responder;
  agent::SharedToken token;
  agent::Audit* audit = nullptr;

  /// A responder that also logs this request.
  [[nodiscard]] http::Responder audited(agent::AuditKind kind, agent::LogFields details = {}) const;
  /// Answers with the objection of the token's prefixes, if there is one.
  [[nodiscard]] bool is_denied(const std::optional<http::Problem>& objection) const;
};

struct ChangePath {
  std::string_view path;
  void (*change)(const Change&);
  bool has_body = false;
  /// Old clients of Consul change things with GET.
  bool takes_get = true;
  http::Right right = http::Right::write;
  /// Whether its handler checks the token's prefixes. If not, a token with prefixes is refused.
  bool checks_prefixes = false;
};

/// Those that end with '/' have a name behind them.
const std::vector<ChangePath>& change_paths();

using agent::find_service;

}  // namespace rollcall::agent::consul
