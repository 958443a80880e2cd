// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/consul/api.hpp"

#include <algorithm>
#include <expected>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "base/letters.hpp"
#include "base/text.hpp"
#include "base/version.hpp"
#include "daemon/agent/api/routing/api_json.hpp"
#include "daemon/agent/consul/changes.hpp"
#include "daemon/agent/consul/filter_fields.hpp"
#include "daemon/agent/consul/read.hpp"
#include "system/http/gated_stream.hpp"
#include "system/http/target.hpp"

namespace rollcall::agent::consul {
namespace {

using http::Request;
using http::Responder;
using http::Response;
using Json = nlohmann::ordered_json;

/// Which path of a list this is, and what stands behind it. Those that end with '/' want a name.
template <class Path>
const Path* find_path(const std::vector<Path>& paths, std::string_view raw_path,
                      std::string& name) {
  for (const Path& one : paths) {
    const bool has_name = one.path.ends_with('/');
    const bool is_it =
        has_name ? raw_path.starts_with(one.path) && raw_path != one.path : raw_path == one.path;
    const auto rest =
        is_it ? http::percent_decode(raw_path.substr(one.path.size()), http::Plus::literal)
              : std::nullopt;
    if (!rest) continue;
    name = *rest;
    return &one;
  }
  return nullptr;
}

/// Ignoring these would give a client of "staging" the instances of production.
std::optional<Response> objection_to_namespace(const Request& request) {
  for (const auto& [parameter, header] :
       {std::pair{"ns", "X-Consul-Namespace"}, {"partition", "X-Consul-Partition"}}) {
    const std::string_view value =
        request.parameter(parameter).value_or(request.header(header).value_or(""));
    if (value.empty() || value == "default") continue;
    return text_response(400,
                         std::string(parameter) + ": found '" + shown(value) +
                             "', but rollcall has no namespaces or partitions; allowed: default");
  }
  return std::nullopt;
}

std::string message_of(const Response& refusal) {
  const Json json = Json::parse(refusal.body ? *refusal.body : "", nullptr, false);
  return json.is_object() && json.contains("error") ? json["error"].value("message", "") : "";
}

/// A copy with only the services that the token may read.
Member visible_member(Member member, const agent::NameScope& scope) {
  std::erase_if(member.services, [&scope](const Service& one) {
    return !scope.may_read(agent::NameKind::service, one.name);
  });
  return member;
}

/// This agent's services or their checks, by id.
Response own(const discovery::Catalog& catalog, const Member& self, const Request& request,
             bool wants_checks) {
  const auto wanted = wanted_in(request, wants_checks ? check_fields : service_fields);
  if (!wanted) return text_response(400, wanted.error());
  Json list = wants_checks ? member_checks_json(self) : Json::array();
  for (const Service& service : self.services) {
    append(list, wants_checks
                     ? service_checks_json(self, service)
                     : Json::array({service_json(service, catalog.index_of(service.name))}));
  }
  Json json = Json::object();
  for (const Json& one : list) {
    if (!wanted->filter || wanted->filter(one)) {
      json[one[wants_checks ? "CheckID" : "ID"].get<std::string>()] = one;
    }
  }
  return json_response(json, catalog.index());
}

/// agent/health/service/id/ID or name/NAME, which load balancers use as their health check.
Response own_health(const discovery::Catalog& catalog, const Member& self, const Request& request,
                    std::string_view rest) {
  constexpr std::array<std::pair<std::string_view, unsigned>, 4> levels = {
      {{"passing", 200}, {"warning", 429}, {"critical", 503}, {"maintenance", 503}}};
  const bool is_id = rest.starts_with("id/");
  const std::string name =
      http::percent_decode(rest.substr(rest.find('/') + 1), http::Plus::literal).value_or("");
  Json list = Json::array();
  std::size_t worst = 0;
  for (const Service& service : self.services) {
    if (is_id ? service.id != name : !equals_ignoring_case(service.name, name)) continue;
    const std::size_t level =
        service.drained || self.drained ? 3 : static_cast<std::size_t>(service.health);
    worst = std::max(worst, level);
    Json checks = member_checks_json(self);
    append(checks, service_checks_json(self, service));
    list.push_back({{"AggregatedStatus", levels.at(level).first},
                    {"Service", service_json(service, catalog.index_of(service.name))},
                    {"Checks", checks}});
  }
  const unsigned status = list.empty() ? 404 : levels.at(worst).second;
  if (request.parameter("format") == "text" || request.header("Accept") == "text/plain") {
    return text_response(
        status, list.empty() ? shown(name) + " not found" : std::string(levels.at(worst).first));
  }
  if (is_id && list.empty()) {
    list.push_back({{"AggregatedStatus", "critical"}, {"Service", nullptr}, {"Checks", nullptr}});
  }
  Response response = json_response(is_id ? list.front() : list, catalog.index());
  response.status = status;
  return response;
}

}  // namespace

Request with_token(const Request& request) {
  Request shown = request;
  if (request.header("Authorization")) return shown;
  auto token = request.header("X-Consul-Token");
  if (!token) token = request.parameter("token");
  if (token && !token->empty()) {
    shown.headers.emplace_back("Authorization", "Bearer " + std::string(*token));
  }
  return shown;
}

ConsulApi::ConsulApi(agent::AgentPort& agent, Setup setup)
    : agent_(agent),
      setup_(std::move(setup)),
      directory_(agent, setup_.knows_services) {}

std::optional<Response> ConsulApi::objection(const Request& request, http::Right right) const {
  const bool is_change = right != http::Right::read;
  const auto access = is_change ? http::Access::changes : http::Access::reads;
  if (const auto problem = setup_.guard.objection(request, access)) {
    return text_response(problem->status, problem->message);
  }
  const auto refusal = setup_.gate ? setup_.gate(with_token(request), right) : std::nullopt;
  if (!refusal) return std::nullopt;
  return permission_denied(message_of(*refusal));
}

Responder ConsulApi::rechecked(const Request& request, const agent::SharedToken& token,
                               const Responder& responder) const {
  if (!setup_.gate) return responder;
  return http::with_recheck(responder, [this, request, token]() -> std::optional<Response> {
    if (auto refusal = objection(request, http::Right::read)) return refusal;
    const agent::SharedToken present = setup_.token_of(with_token(request));
    if (present && present->scope.includes(token->scope)) return std::nullopt;
    return permission_denied("this token has lost a prefix during the request");
  });
}

void ConsulApi::handle(const Request& request, const Responder& responder) {
  std::string name;
  const auto* const change = find_path(change_paths(), request.raw_path, name);
  if (auto refusal = objection(request, change == nullptr ? http::Right::read : change->right)) {
    return responder.respond(std::move(*refusal));
  }
  const agent::SharedToken token = setup_.token_of(with_token(request));
  if (!token) return responder.respond(permission_denied("this token was removed"));
  if (auto refusal = objection_to_namespace(request)) return responder.respond(*std::move(refusal));
  if (change == nullptr) return answer_question(request, token, responder);
  if ((request.changes_something() || !change->takes_get) && request.method != "PUT" &&
      request.method != "POST") {
    Response refusal = text_response(405, "method " + shown(request.method) + " not allowed");
    refusal.headers.emplace_back("Allow", change->takes_get ? "PUT, GET" : "PUT");
    return responder.respond(std::move(refusal));
  }
  std::expected<Json, http::Problem> body;
  if (change->has_body) body = agent::json_in(request.body, "send a JSON object");
  if (!body) {
    return responder.respond(text_response(400, "Request decode failed: " + body.error().message));
  }
  const Change wanted{agent_, request, name, *body, responder, token, setup_.audit};
  if (!change->checks_prefixes &&
      wanted.is_denied(agent::objection_to_id(token->scope, agent_.members().self(), ""))) {
    return;
  }
  change->change(wanted);
}

void ConsulApi::answer_question(const Request& request, const agent::SharedToken& token,
                                const Responder& responder) {
  const bool is_get = !request.changes_something();
  std::string name;
  const auto datacenter = request.parameter("dc");
  // Both are what one has who has chosen no name.
  const bool is_unnamed = datacenter == "dc1" && setup_.place.datacenter == "default";
  if (datacenter && !datacenter->empty() && !is_unnamed && *datacenter != setup_.place.datacenter) {
    return responder.respond(text_response(
        500, "No path to datacenter; this cluster is called '" + setup_.place.datacenter + "'"));
  }
  if (const auto* const read = find_path(read_paths(), request.raw_path, name); read && is_get) {
    auto wanted = wanted_in(request, read->fields);
    if (!wanted) return responder.respond(text_response(400, wanted.error()));
    wanted->name = name;
    wanted->place = setup_.place;
    wanted->token = token;
    const auto problem =
        read->index == nullptr
            ? token->scope.objection(http::Access::reads, agent::NameKind::service, name)
            : std::nullopt;
    if (problem) {
      if (setup_.audit != nullptr) setup_.audit->record_denial(*token, request, problem->message);
      return responder.respond(permission_denied(problem->message));
    }
    return answer_read(request, *read, std::move(*wanted), directory_,
                       rechecked(request, token, responder));
  }
  constexpr std::string_view one_service = "/v1/agent/service/";
  if (is_get && request.raw_path.starts_with(one_service)) {
    const std::string id = request.raw_path.substr(one_service.size());
    name = http::percent_decode(id, http::Plus::literal).value_or(id);
    return answer_own_service(request, {.name = name, .token = token}, directory_,
                              rechecked(request, token, responder));
  }
  if (auto answer = is_get ? about_agent(request, token->scope) : std::nullopt) {
    return responder.respond(std::move(*answer));
  }
  responder.respond(
      text_response(501, shown(request.raw_path) +
                             " is a part of Consul's API that rollcall does not support: it "
                             "supports services, their checks, and the members of the cluster"));
}

/// What does not block.
std::optional<Response> ConsulApi::about_agent(const Request& request,
                                               const agent::NameScope& scope) {
  constexpr std::string_view health = "/v1/agent/health/service/";
  const std::string& path = request.raw_path;
  const discovery::Catalog& now = directory_.now();
  const Member& whole = now.members().self();
  const auto part = scope.is_limited() ? std::optional(visible_member(whole, scope)) : std::nullopt;
  const Member& self = part ? *part : whole;
  const auto answer = [&now](const Json& json) { return json_response(json, now.index()); };
  if (path == "/v1/agent/self") {
    const Json config = {{"Datacenter", setup_.place.datacenter},
                         {"NodeName", self.name},
                         {"NodeID", node_json(self, setup_.place)["ID"]},
                         {"Server", true},
                         {"Version", version()}};
    return answer({{"Config", config},
                   {"Member", agent_member_json(self)},
                   {"Stats",
                    {{"agent", {{"services", std::to_string(self.services.size())}}},
                     {"serf_lan", {{"members", std::to_string(now.members().size())}}}}},
                   {"Meta", node_json(self, setup_.place)["Meta"]}});
  }
  if (path == "/v1/agent/members") {
    Json list = Json::array();
    for (const Member& member : now.members()) list.push_back(agent_member_json(member));
    return answer(list);
  }
  if (path == "/v1/agent/services") return own(now, self, request, false);
  if (path == "/v1/agent/checks") return own(now, self, request, true);
  if (path.starts_with(health)) return own_health(now, self, request, path.substr(health.size()));
  if (path == "/v1/catalog/datacenters") return answer(Json::array({setup_.place.datacenter}));
  const auto deciding = about_log(path, now.members());
  return deciding ? std::optional(answer(*deciding)) : std::nullopt;
}

/// Who leads the cluster, and who votes.
std::optional<Json> ConsulApi::about_log(const std::string& path, const MemberList& members) const {
  const Groups* const groups = agent_.groups();
  if (path == "/v1/status/leader") {
    const auto leader = groups == nullptr ? std::nullopt : std::optional(groups->leader());
    return Json(leader && *leader ? (*leader)->address : "");
  }
  if (path != "/v1/status/peers") return std::nullopt;
  Json peers = Json::array();
  if (groups == nullptr) return peers;
  for (const std::string& voter : groups->status().voters) {
    const Member* const member = members.find(voter);
    if (member != nullptr) peers.push_back(member->address);
  }
  return peers;
}

}  // namespace rollcall::agent::consul
