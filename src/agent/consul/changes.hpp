// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "agent/api/agent_port.hpp"
#include "http/router.hpp"

/// What clients of Consul change.
namespace rollcall::consul {

struct Change {
  agent::AgentPort& agent;
  const http::Request& request;
  std::string name;  // behind the path
  const nlohmann::ordered_json& body;
  const http::Responder& responder;
};

struct ChangePath {
  std::string_view path;
  void (*change)(const Change&);
  bool has_body = false;
  /// Old clients of Consul change things with GET.
  bool takes_get = true;
  http::Right right = http::Right::write;
};

/// Those that end with '/' have a name behind them.
const std::vector<ChangePath>& change_paths();

/// Null if the member has no service with that id.
const Service* find_service(const Member& member, std::string_view id);

}  // namespace rollcall::consul
