// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <expected>
#include <memory>
#include <string>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "daemon/agent/api/services/service_watch.hpp"
#include "daemon/agent/auth/token_file.hpp"
#include "daemon/agent/consul/filter.hpp"
#include "daemon/agent/consul/objects.hpp"
#include "daemon/discovery/catalog.hpp"
#include "system/http/message.hpp"
#include "system/http/server.hpp"

/// What clients of Consul read, now or as soon as it changes.
///
/// Source: developer.hashicorp.com, "Blocking Queries".
namespace rollcall::agent::consul {

using discovery::Catalog;

/// What is asked for, and what narrows the answer.
struct Wanted {
  std::string name;  // behind the path
  Place place;
  bool is_passing = false;
  std::string near;               // those near that node first; "_agent": near this agent
  std::vector<std::string> tags;  // all of these
  Tags node_meta;                 // and these
  Filter filter;                  // may be empty
  agent::SharedToken token = agent::anonymous_token();

  [[nodiscard]] bool may_see(std::string_view service) const {
    return token->scope.may_read(agent::NameKind::service, service);
  }
};

std::optional<bool> parse_go_bool(std::string_view text);

/// What can be filtered by: one of filter_fields.hpp.
using Fields = const nlohmann::ordered_json& (*)();

/// Errors: a sentence.
std::expected<Wanted, std::string> wanted_in(const http::Request& request, Fields fields);

/// One thing that can be asked for. Its index and body are taken from one moment.
struct ReadPath {
  std::string_view path;
  /// Null: the index of the service that is named.
  std::uint64_t (Catalog::*index)() const;
  nlohmann::ordered_json (*body)(const Catalog&, const Wanted&);
  Fields fields;
};
/// The paths that read, the longest first; those that end with '/' have a name behind them.
const std::vector<ReadPath>& read_paths();

/// Answers now, or, where the request has ?index=, as soon as there is a later one, at the latest
/// after ?wait=.
///
/// Threads: the server's. The directory outlives the server.
void answer_read(const http::Request& request, ReadPath read, Wanted wanted,
                 agent::ServiceDirectory& directory, const http::Responder& responder);

/// agent/service/ID. With ?hash=, it waits until the service's definition has another hash.
void answer_own_service(const http::Request& request, Wanted wanted,
                        agent::ServiceDirectory& directory, const http::Responder& responder);

http::Response text_response(unsigned status, std::string text);
/// Clients of Consul recognise this status and its first words.
http::Response permission_denied(const std::string& why);
http::Response json_response(const nlohmann::ordered_json& json, std::uint64_t index);

}  // namespace rollcall::agent::consul
