// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/consul/read.hpp"

#include <algorithm>
#include <chrono>
#include <format>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include <nlohmann/json.hpp>

#include "base/letters.hpp"
#include "base/numbers.hpp"
#include "base/text.hpp"
#include "daemon/agent/api/routing/api_json.hpp"
#include "daemon/agent/auth/service_access.hpp"
#include "daemon/agent/consul/duration.hpp"
#include "daemon/agent/consul/filter_fields.hpp"
#include "daemon/discovery/distance.hpp"

namespace rollcall::agent::consul {
namespace {

using namespace std::chrono_literals;
using discovery::Instance;
using Json = nlohmann::ordered_json;

constexpr Duration usual_wait = 5min;
constexpr Duration longest_wait = 10min;
constexpr Duration foreign_wait = 1s;
/// JavaScript reads an index as a double.
constexpr std::uint64_t exact_max = std::uint64_t{1} << 53U;

bool has_meta(const Member& member, const Tags& wanted) {
  return std::ranges::all_of(wanted, [&member](const auto& pair) {
    const auto found = member.tags.find(pair.first);
    return found != member.tags.end() && found->second == pair.second;
  });
}

bool is_wanted(const Instance& instance, const Wanted& wanted) {
  const Service& service = *instance.service;
  if (wanted.is_passing && service.health != Health::passing) return false;
  const bool has_tags = std::ranges::all_of(wanted.tags, [&service](const std::string& tag) {
    return std::ranges::any_of(service.tags,
                               [&](const auto& one) { return equals_ignoring_case(one, tag); });
  });
  return has_tags && has_meta(*instance.member, wanted.node_meta);
}

Json filtered(Json list, const Wanted& wanted) {
  if (wanted.filter) {
    std::erase_if(list.get_ref<Json::array_t&>(), std::not_fn(std::cref(wanted.filter)));
  }
  return list;
}

std::vector<Instance> instances_of(const Catalog& catalog, const Wanted& wanted) {
  std::vector<Instance> found = catalog.instances_of(wanted.name);
  std::erase_if(found, [&wanted](const Instance& one) { return !is_wanted(one, wanted); });
  if (!wanted.near.empty()) {
    const bool is_self = wanted.near == "_agent" || wanted.near == "_ip";
    const std::string& from = is_self ? catalog.members().self().name : wanted.near;
    discovery::sort_by_distance(found, catalog.members(), from);
  }
  return found;
}

using ToJson = Json (*)(const Instance& instance, const Place& place, std::uint64_t index);

template <ToJson to_json>
Json read_service(const Catalog& catalog, const Wanted& wanted) {
  Json list = Json::array();
  for (const Instance& one : instances_of(catalog, wanted)) {
    list.push_back(to_json(one, wanted.place, catalog.index_of(wanted.name)));
  }
  return filtered(std::move(list), wanted);
}

Json read_services(const Catalog& catalog, const Wanted& wanted) {
  Json json = Json::object();
  for (const auto& [name, offer] : catalog.offers()) {
    if (!wanted.may_see(name)) continue;
    std::set<std::string> tags;
    bool is_offered = false;
    for (const Instance& one : offer.instances) {
      if (!has_meta(*one.member, wanted.node_meta)) continue;
      if (wanted.filter && !wanted.filter(catalog_json(one, wanted.place, 0))) continue;
      is_offered = true;
      tags.insert(one.service->tags.begin(), one.service->tags.end());
    }
    // Each name comes once, so nobody has to look for it.
    if (is_offered) json.get_ref<Json::object_t&>().emplace_back(name, tags);
  }
  return json;
}

bool is_listed(const Member& member, const Wanted& wanted) {
  return discovery::serving_state(member) != MemberState::left &&
         has_meta(member, wanted.node_meta);
}

Json read_nodes(const Catalog& catalog, const Wanted& wanted) {
  Json list = Json::array();
  for (const Member& member : catalog.members()) {
    if (is_listed(member, wanted)) list.push_back(node_json(member, wanted.place));
  }
  return filtered(std::move(list), wanted);
}

const Member* find_node(const Catalog& catalog, const std::string& name) {
  if (const Member* const exact = catalog.members().find(name)) return exact;
  for (const Member& member : catalog.members()) {
    if (equals_ignoring_case(member.name, name)) return &member;
  }
  return nullptr;
}

/// Consul answers null for a node that it does not know.
Json read_node(const Catalog& catalog, const Wanted& wanted) {
  const Member* const member = find_node(catalog, wanted.name);
  if (member == nullptr) return nullptr;
  Json services = Json::object();
  for (const Service& service : member->services) {
    if (!wanted.may_see(service.name)) continue;
    Json one = service_json(service, catalog.index_of(service.name));
    if (!wanted.filter || wanted.filter(one)) services[service.id] = std::move(one);
  }
  return {{"Node", node_json(*member, wanted.place)}, {"Services", services}};
}

Json read_node_services(const Catalog& catalog, const Wanted& wanted) {
  Json node = read_node(catalog, wanted);
  Json list;
  for (const Json& service : node["Services"]) list.push_back(service);
  return {{"Node", node["Node"]}, {"Services", list}};
}

void add_checks(Json& list, const Member& member, const Wanted& wanted) {
  append(list, node_checks_json(member));
  for (const Service& service : member.services) {
    if (wanted.may_see(service.name)) append(list, service_checks_json(member, service));
  }
}

Json read_node_checks(const Catalog& catalog, const Wanted& wanted) {
  Json list = Json::array();
  if (const Member* const member = find_node(catalog, wanted.name)) {
    add_checks(list, *member, wanted);
  }
  return filtered(std::move(list), wanted);
}

/// The name is passing, warning, critical or any.
Json read_state(const Catalog& catalog, const Wanted& wanted) {
  Json list = Json::array();
  for (const Member& member : catalog.members()) {
    if (is_listed(member, wanted)) add_checks(list, member, wanted);
  }
  std::erase_if(list.get_ref<Json::array_t&>(), [&wanted](const Json& check) {
    return wanted.name != "any" && check.at("Status") != wanted.name;
  });
  return filtered(std::move(list), wanted);
}

Json read_service_checks(const Catalog& catalog, const Wanted& wanted) {
  Json list = Json::array();
  for (const Instance& one : instances_of(catalog, wanted)) {
    append(list, service_checks_json(*one.member, *one.service));
  }
  return filtered(std::move(list), wanted);
}

/// Why this agent must not give this answer, if it is one that has nothing to offer.
std::optional<Error> doubt_about(const Json& body, const ReadPath& read, const Wanted& wanted,
                                 agent::ServiceDirectory& directory) {
  const auto is_critical = [](const Instance& one) {
    return one.service->health == Health::critical;
  };
  const bool is_none = body.empty() || (body.contains("Node") && body.at("Node").is_null());
  // Clients drop critical instances, and to a cut-off agent those of other members look critical.
  const bool is_down = read.index == nullptr &&
                       std::ranges::all_of(directory.now().instances_of(wanted.name), is_critical);
  return is_none || is_down ? directory.doubt_about_none() : std::nullopt;
}

/// Empty while a query that does not block should wait for an agent that has just started.
std::optional<http::Response> refusal_of(const Error& doubt, std::uint64_t after,
                                         http::LateAnswer::Time time) {
  const bool may_wait = after == 0 && time == http::LateAnswer::Time::left;
  if (may_wait && doubt.code == ErrorCode::not_ready) return std::nullopt;
  return text_response(500, doubt.message);
}

/// The index that the client has seen, or 0, and how long it would wait.
struct Wait {
  std::uint64_t after = 0;
  Duration time{};
};

std::expected<Wait, std::string> wait_in(const http::Request& request) {
  const std::string_view index = request.parameter("index").value_or("0");
  Wait wait{.time = usual_wait};
  if (!index.empty()) {
    const auto after = parse_number<std::uint64_t>(index);
    if (!after) return std::unexpected("Invalid index '" + shown(index) + "'");
    wait.after = *after;
  }
  const std::string_view time = request.parameter("wait").value_or("");
  if (!time.empty()) {
    const auto given = parse_go_duration(time);
    if (!given) return std::unexpected("Invalid wait time '" + shown(time) + "'");
    if (*given > Duration::zero()) wait.time = std::min(*given, longest_wait);
  }
  return wait;
}

}  // namespace

std::optional<bool> parse_go_bool(std::string_view text) {
  const std::string word = lower_case(std::string(text));
  if (word == "true" || word == "t" || word == "1") return true;
  if (word == "false" || word == "f" || word == "0") return false;
  return std::nullopt;
}

std::expected<Wanted, std::string> wanted_in(const http::Request& request, Fields fields) {
  Wanted wanted;
  if (const auto passing = request.parameter("passing")) {
    const auto is_on = passing->empty() ? true : parse_go_bool(*passing);
    if (!is_on) return std::unexpected("Invalid value for ?passing; allowed: true or false");
    wanted.is_passing = *is_on;
  }
  for (const auto& [name, value] : request.query) {
    if (name == "tag" && !value.empty()) wanted.tags.push_back(value);
    if (name == "near") wanted.near = value;
    if (name == "node-meta") {
      const std::size_t colon = std::min(value.find(':'), value.size());
      wanted.node_meta[value.substr(0, colon)] = value.substr(std::min(colon + 1, value.size()));
    }
    if (name != "filter" || value.empty()) continue;
    auto filter = parse_filter(value, fields());
    if (!filter) return std::unexpected("filter: " + filter.error());
    wanted.filter = std::move(*filter);
  }
  return wanted;
}

const std::vector<ReadPath>& read_paths() {
  static const std::vector<ReadPath> paths = {
      {"/v1/catalog/services", &Catalog::names_index, read_services, catalog_fields},
      {"/v1/catalog/nodes", &Catalog::members_index, read_nodes, node_fields},
      {"/v1/catalog/node/", &Catalog::index, read_node, service_fields},
      {"/v1/catalog/node-services/", &Catalog::index, read_node_services, service_fields},
      {"/v1/catalog/service/", nullptr, read_service<catalog_json>, catalog_fields},
      {"/v1/health/service/", nullptr, read_service<health_json>, health_fields},
      {"/v1/health/checks/", nullptr, read_service_checks, check_fields},
      {"/v1/health/node/", &Catalog::index, read_node_checks, check_fields},
      {"/v1/health/state/", &Catalog::index, read_state, check_fields}};
  return paths;
}

void answer_read(const http::Request& request, ReadPath read, Wanted wanted,
                 agent::ServiceDirectory& directory, const http::Responder& responder) {
  const auto wait = wait_in(request);
  if (!wait) return responder.respond(text_response(400, wait.error()));
  const bool blocks = wait->after != 0;
  Wait patience = blocks ? *wait : Wait{.after = 0, .time = agent::ServiceDirectory::patience};
  // An index that was never given here is another agent's, or of before a restart. A client behind
  // a load balancer would spin if it were answered at once.
  const Catalog& present = directory.now();
  const bool is_foreign =
      patience.after > present.index() ||
      (patience.after < present.start() && patience.after > present.start() / 2);
  if (is_foreign) {
    patience.after = directory.is_complete() ? present.index() : 0;
    if (patience.after != 0) patience.time = std::min(patience.time, foreign_wait);
  }
  // A filter may look at any field.
  if (wanted.filter && read.index == &Catalog::names_index) read.index = &Catalog::index;
  using Time = http::LateAnswer::Time;
  auto look = [read, wanted = std::move(wanted), &directory,
               after = patience.after](Time time) -> std::optional<http::Response> {
    if (!directory.is_complete()) {
      if (time == Time::left) return std::nullopt;
      return text_response(
          500, "this agent does not know the services of others, because it is not in its cluster");
    }
    const Catalog& catalog = directory.now();
    const std::uint64_t index =
        read.index == nullptr ? catalog.index_of(wanted.name) : (catalog.*read.index)();
    if (index <= after && time == Time::left) return std::nullopt;
    const Json body = read.body(catalog, wanted);
    const auto doubt = doubt_about(body, read, wanted, directory);
    return doubt ? refusal_of(*doubt, after, time) : json_response(body, index);
  };
  if (auto now = blocks ? std::nullopt : look(Time::left)) {
    return responder.respond(*std::move(now));
  }
  responder.wait({.answer = http::late_answer(std::move(look)),
                  .until = std::chrono::steady_clock::now() + patience.time});
}

void answer_own_service(const http::Request& request, Wanted wanted,
                        agent::ServiceDirectory& directory, const http::Responder& responder) {
  const auto wait = wait_in(request);
  if (!wait) return responder.respond(text_response(400, wait.error()));
  using Time = http::LateAnswer::Time;
  auto look = [wanted = std::move(wanted), &directory,
               seen = std::string(request.parameter("hash").value_or(""))](
                  Time time) -> std::optional<http::Response> {
    const Catalog& catalog = directory.now();
    const Service* const service = agent::find_service(catalog.members().self(), wanted.name);
    if (service == nullptr || !wanted.may_see(service->name)) {
      return text_response(404, "unknown service ID: " + shown(wanted.name));
    }
    const std::string definition = agent::whole_json(service_json(*service, 0));
    const std::string hash = std::format("{:x}", std::hash<std::string>()(definition));
    if (hash == seen && time == Time::left) return std::nullopt;
    Json json = service_json(*service, catalog.index_of(service->name));
    json["ContentHash"] = hash;
    http::Response response = json_response(json, catalog.index());
    response.headers.emplace_back("X-Consul-ContentHash", hash);
    return response;
  };
  if (auto now = look(Time::left)) return responder.respond(*std::move(now));
  responder.wait({.answer = http::late_answer(std::move(look)),
                  .until = std::chrono::steady_clock::now() + wait->time});
}

http::Response text_response(unsigned status, std::string text) {
  return {.status = status,
          .content_type = "text/plain; charset=utf-8",
          .body = std::make_shared<const std::string>(std::move(text)),
          .headers = {}};
}

http::Response permission_denied(const std::string& why) {
  return text_response(403, "Permission denied: " + why);
}

http::Response json_response(const Json& json, std::uint64_t index) {
  http::Response response = http::json_response(200, agent::whole_json(json));
  response.headers = {
      {"X-Consul-Index", std::to_string(std::clamp<std::uint64_t>(index, 1, exact_max))},
      {"X-Consul-LastContact", "0"},
      {"X-Consul-KnownLeader", "true"}};
  return response;
}

}  // namespace rollcall::agent::consul
