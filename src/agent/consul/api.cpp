// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "agent/consul/api.hpp"

#include <algorithm>
#include <expected>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "agent/api/api_json.hpp"
#include "agent/consul/filter_fields.hpp"
#include "agent/consul/read.hpp"
#include "base/text.hpp"
#include "base/version.hpp"
#include "http/gated_stream.hpp"
#include "http/target.hpp"

namespace rollcall::consul {
namespace {

using discovery::has_check;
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

/// Where these clients put their token: the header that rollcall reads is added.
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

std::string message_of(const Response& refusal) {
  const Json json = Json::parse(refusal.body ? *refusal.body : "", nullptr, false);
  return json.is_object() && json.contains("error") ? json["error"].value("message", "") : "";
}

/// What they say of a check that is not there is looked for in the text by some clients, which then
/// register again.
Response unknown_check(const std::string& check_id) {
  return text_response(
      404, "Unknown check ID \"" + shown(check_id) + "\": it does not have associated TTL");
}

Response failure(const Error& error) {
  const bool is_clients = error.code == ErrorCode::invalid_option;
  return text_response(is_clients ? 400 : 500,
                       (error.field.empty() ? "" : error.field + ": ") + error.message);
}

Agent::DoneCallback confirm(const Responder& responder) {
  return [responder](const std::expected<void, Error>& done) {
    responder.respond(done ? text_response(200, "") : failure(done.error()));
  };
}

/// This agent's services or their checks, by id.
Response own(const discovery::Catalog& catalog, const Request& request, bool wants_checks) {
  const Member& self = catalog.members().self();
  const auto wanted = wanted_in(request, wants_checks ? check_fields : service_fields);
  if (!wanted) return text_response(400, wanted.error());
  Json json = Json::object();
  for (const Service& service : self.services) {
    Json one = wants_checks ? service_check_json(self, service)
                            : service_json(service, catalog.index_of(service.name));
    if (wanted->filter && !wanted->filter(one)) continue;
    json[wants_checks ? check_id_of(service) : service.id] = std::move(one);
  }
  return json_response(json, catalog.index());
}

}  // namespace

ConsulApi::ConsulApi(agent::AgentPort& agent, Setup setup)
    : agent_(agent),
      setup_(std::move(setup)),
      directory_(agent, setup_.knows_services) {}

void ConsulApi::Change::refuse(std::string why) const {
  responder.respond(text_response(400, std::move(why)));
}

template <Health health>
void ConsulApi::report_as(const Change& change) {
  report(change, health, std::string(change.request.parameter("note").value_or("")));
}

const std::vector<ConsulApi::ChangePath>& ConsulApi::change_paths() {
  static const std::vector<ChangePath> paths = {
      {"/v1/agent/service/register", &ConsulApi::register_service, /*has_body=*/true},
      {"/v1/agent/service/deregister/", &ConsulApi::deregister_service},
      {"/v1/agent/check/register", &ConsulApi::register_check, /*has_body=*/true},
      {"/v1/agent/check/deregister/", &ConsulApi::deregister_check},
      {"/v1/agent/check/pass/", &ConsulApi::report_as<Health::passing>},
      {"/v1/agent/check/warn/", &ConsulApi::report_as<Health::warning>},
      {"/v1/agent/check/fail/", &ConsulApi::report_as<Health::critical>},
      {"/v1/agent/check/update/", &ConsulApi::update, /*has_body=*/true}};
  return paths;
}

std::optional<Response> ConsulApi::objection(const Request& request, http::Right right) const {
  const bool is_change = right == http::Right::write;
  const auto access = is_change ? http::Access::changes : http::Access::reads;
  if (const auto problem = setup_.guard.objection(request, access)) {
    return text_response(problem->status, problem->message);
  }
  const auto refusal = setup_.gate ? setup_.gate(with_token(request), right) : std::nullopt;
  if (!refusal) return std::nullopt;
  return text_response(403, "Permission denied: " + message_of(*refusal));
}

void ConsulApi::handle(const Request& request, const Responder& responder) {
  std::string name;
  const auto* const change = find_path(change_paths(), request.raw_path, name);
  if (auto refusal =
          objection(request, change == nullptr ? http::Right::read : http::Right::write)) {
    return responder.respond(std::move(*refusal));
  }
  if (change == nullptr) return answer_question(request, responder);
  if (request.changes_something() && request.method != "PUT" && request.method != "POST") {
    Response refusal = text_response(405, "method " + shown(request.method) + " not allowed");
    refusal.headers.emplace_back("Allow", "PUT, GET");
    return responder.respond(std::move(refusal));
  }
  std::expected<Json, http::Problem> body;
  if (change->has_body) body = agent::json_in(request.body, "send a JSON object");
  if (body) return (this->*change->change)({request, name, *body, responder});
  responder.respond(text_response(400, "Request decode failed: " + body.error().message));
}

void ConsulApi::answer_question(const Request& request, const Responder& responder) {
  const bool is_get = !request.changes_something();
  std::string name;
  const auto datacenter = request.parameter("dc");
  if (datacenter && !datacenter->empty() && *datacenter != setup_.place.datacenter) {
    return responder.respond(text_response(
        500, "No path to datacenter; this cluster is called '" + setup_.place.datacenter + "'"));
  }
  if (const auto* const read = find_path(read_paths(), request.raw_path, name); read && is_get) {
    auto wanted = wanted_in(request, read->fields);
    if (!wanted) return responder.respond(text_response(400, wanted.error()));
    wanted->name = name;
    wanted->place = setup_.place;
    const auto recheck = [this, request] { return objection(request, http::Right::read); };
    return answer_read(request, *read, std::move(*wanted), directory_,
                       setup_.gate ? http::with_recheck(responder, recheck) : responder);
  }
  if (auto answer = is_get ? about_agent(request) : std::nullopt) {
    return responder.respond(std::move(*answer));
  }
  responder.respond(
      text_response(501, shown(request.raw_path) +
                             " is a part of Consul's API that rollcall does not support: it "
                             "supports services, their checks, and the members of the cluster"));
}

/// What does not block.
std::optional<Response> ConsulApi::about_agent(const Request& request) {
  constexpr std::string_view one_service = "/v1/agent/service/";
  const std::string& path = request.raw_path;
  const discovery::Catalog& now = directory_.now();
  const Member& self = now.members().self();
  const auto answer = [&now](const Json& json) { return json_response(json, now.index()); };
  if (path == "/v1/agent/self") {
    const Json config = {{"Datacenter", setup_.place.datacenter},
                         {"NodeName", self.name},
                         {"NodeID", node_json(self, setup_.place)["ID"]},
                         {"Server", true},
                         {"Version", version()}};
    return answer({{"Config", config},
                   {"Member", agent_member_json(self)},
                   {"Meta", node_json(self, setup_.place)["Meta"]}});
  }
  if (path == "/v1/agent/members") {
    Json list = Json::array();
    for (const Member& member : now.members()) list.push_back(agent_member_json(member));
    return answer(list);
  }
  if (path == "/v1/agent/services") return own(now, request, false);
  if (path == "/v1/agent/checks") return own(now, request, true);
  if (path.starts_with(one_service)) {
    const auto id = http::percent_decode(path.substr(one_service.size()), http::Plus::literal);
    const auto service = offered(id.value_or(""));
    if (!service) return text_response(404, "unknown service ID: " + shown(id.value_or(path)));
    return answer(service_json(*service, now.index_of(service->name)));
  }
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

// --- Registering ---------------------------------------------------------------------------------

/// Checks that were registered before stay, unless the client says otherwise.
void ConsulApi::register_service(const Change& change) {
  auto made = service_in(change.body);
  if (!made) return change.refuse(made.error());
  const auto present = offered(made->service.id);
  if (present && present->check.type == CheckType::command) {
    // Taken over, it would go on after its owner has removed it from the configuration.
    return change.refuse("the agent's own configuration has the service '" + shown(present->id) +
                         "', with a command that checks it; change it there, or choose another ID");
  }
  const bool is_checked = present && has_check(*present);
  if (is_checked && made->check_id.empty() &&
      !change.request.parameter("replace-existing-checks")) {
    made->check_id = check_id_of(*present);
    made->service.check = present->check;
    made->service.ttl = present->ttl;
    made->service.remove_after = present->remove_after;
  }
  take(std::move(*made), change.responder);
}

void ConsulApi::register_check(const Change& change) {
  const std::string id = service_id_in(change.body);
  if (id.empty()) {
    return change.refuse(
        "a check of the whole node is not available; allowed: one with a ServiceID");
  }
  const auto service = offered(id);
  if (!service) {
    return change.refuse("ServiceID \"" + shown(id) + "\" does not exist; register it here first");
  }
  auto made = check_in(change.body, *service);
  if (!made) return change.refuse(made.error());
  if (has_check(*service) && check_id_of(*service) != made->check_id) {
    return change.refuse("the service has the check '" + shown(check_id_of(*service)) +
                         "' already; allowed: one for each service");
  }
  take(std::move(*made), change.responder);
}

/// A client may register every few seconds: what the same check has found goes on to count. The
/// agent is asked even if nothing is new, because only it knows whether the service is stored.
void ConsulApi::take(Registration made, const Responder& responder) {
  Service& service = made.service;
  remember_check(service, made.check_id);
  if (const auto present = offered(service.id)) {
    const bool is_same_check = has_check(*present) && check_id_of(*present) == made.check_id;
    const bool has_none = !has_check(*present) && !has_check(service);
    if (is_same_check || has_none) {
      service.health = present->health;
      service.note = present->note;
    }
  }
  agent_.change_services(RegisterService{service}, confirm(responder));
}

void ConsulApi::deregister_service(const Change& change) {
  agent_.deregister_service(
      change.name, [responder = change.responder](const std::expected<void, Error>& done) {
        // One that is not there is gone already.
        const bool is_gone = done || done.error().code == ErrorCode::invalid_option;
        responder.respond(is_gone ? text_response(200, "") : failure(done.error()));
      });
}

void ConsulApi::deregister_check(const Change& change) {
  auto service = offered(service_of_check(change.name));
  if (!service || !has_check(*service)) return change.responder.respond(unknown_check(change.name));
  service->check = {};
  service->ttl = Duration::zero();
  service->health = Health::passing;
  service->note.clear();
  remember_check(*service, "");
  agent_.change_services(RegisterService{*service}, confirm(change.responder));
}

// --- Services that say how they are --------------------------------------------------------------

void ConsulApi::update(const Change& change) {
  const auto text = [&body = change.body](const char* key) {
    const auto found = body.is_object() ? body.find(key) : body.end();
    return found != body.end() && found->is_string() ? found->get<std::string>() : std::string();
  };
  const std::string status = text("Status");
  if (const auto health = parse_status(status)) return report(change, *health, text("Output"));
  change.refuse("Invalid check status: '" + shown(status) +
                "'; allowed: passing, warning, critical");
}

void ConsulApi::report(const Change& change, Health health, const std::string& note) {
  agent_.report_service(
      service_of_check(change.name), health, note,
      [responder = change.responder,
       check_id = change.name](const std::expected<void, Error>& done) {
        if (done) return responder.respond(text_response(200, ""));
        const bool is_unknown = done.error().code == ErrorCode::invalid_option ||
                                done.error().code == ErrorCode::not_allowed;
        responder.respond(is_unknown ? unknown_check(check_id) : failure(done.error()));
      });
}

std::string ConsulApi::service_of_check(const std::string& check_id) const {
  const MemberList members = agent_.members();
  for (const Service& service : members.self().services) {
    if (check_id_of(service) == check_id) return service.id;
  }
  constexpr std::string_view usual = "service:";
  return check_id.starts_with(usual) ? check_id.substr(usual.size()) : check_id;
}

std::optional<Service> ConsulApi::offered(const std::string& service_id) const {
  const MemberList members = agent_.members();
  const auto& services = members.self().services;
  const auto found = std::ranges::find(services, service_id, &Service::id);
  return found == services.end() ? std::nullopt : std::optional(*found);
}

}  // namespace rollcall::consul
