// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "agent/config/config_services.hpp"

#include <algorithm>

#include <nlohmann/json.hpp>
#include <yaml-cpp/yaml.h>

#include "agent/consul/registration.hpp"
#include "api/types/services.hpp"
#include "base/letters.hpp"
#include "base/text.hpp"
#include "runtime/node/service_rules.hpp"

namespace rollcall::agent {
namespace {

using Json = nlohmann::ordered_json;
using Converted = std::expected<Json, std::string>;

/// A service, its checks, one of them, its headers, their lists, and the values in these.
constexpr int levels_max = 6;

Converted to_json(const std::string& name, const YAML::Node& node, int levels);

Converted map_json(const YAML::Node& map, int levels) {
  Json json = Json::object();
  for (const auto& entry : map) {
    if (!entry.first.IsScalar()) return std::unexpected("found a key that is not a plain word");
    const std::string& key = entry.first.Scalar();
    if (json.contains(key)) return std::unexpected("found '" + shown(key) + "' twice");
    auto value = to_json(key, entry.second, levels - 1);
    if (!value) return value;
    json[key] = std::move(*value);
  }
  return json;
}

Converted to_json(const std::string& name, const YAML::Node& node, int levels) {
  if (levels == 0) {
    return std::unexpected(shown(name) + ": found a value that is nested too deeply");
  }
  if (node.IsNull()) return Json();
  if (node.IsScalar() && is_utf8(node.Scalar())) return Json(node.Scalar());
  if (node.IsMap()) return map_json(node, levels);
  if (!node.IsSequence()) return std::unexpected(shown(name) + ": found bytes that are not UTF-8");
  Json list = Json::array();
  for (const auto& item : node) {
    auto value = to_json(name, item, levels - 1);
    if (!value) return value;
    list.push_back(std::move(*value));
  }
  return list;
}

bool has_any_key(const Json& object, std::initializer_list<std::string_view> keys) {
  return object.is_object() &&
         std::ranges::any_of(object.get_ref<const Json::object_t&>(), [&](const auto& one) {
           return std::ranges::count(keys, lower_case(one.first)) > 0;
         });
}

/// Whether it has a field that only Consul has.
bool is_written_for_consul(const Json& service) {
  const auto is_theirs = [](const Json& check) {
    return !check.contains("type") && has_any_key(check, {"http", "tcp", "grpc", "args", "script",
                                                          "ttl", "udp", "h2ping", "alias_service"});
  };
  return service.contains("Name") ||
         has_any_key(service, {"weights", "token", "kind", "connect", "tagged_addresses",
                               "enable_tag_override", "enabletagoverride"}) ||
         is_theirs(service.value("check", Json())) ||
         std::ranges::any_of(service.value("checks", Json()), is_theirs);
}

std::expected<Service, std::string> service_from(const Json& json) {
  auto service = api::from_json<Service>(json, api::Source::configuration);
  if (service) return std::move(*service);
  if (is_written_for_consul(json)) return consul::service_in(json, consul::From::file);
  const FieldProblem& problem = service.error();
  return std::unexpected((problem.field.empty() ? "" : problem.field + ": ") + problem.message);
}

}  // namespace

std::expected<Service, std::string> service_of(const YAML::Node& map) {
  const Converted json = to_json("", map, levels_max);
  if (!json) return std::unexpected(json.error());
  auto service = service_from(*json);
  if (!service) return service;
  // What the agent would object to at its start is said here, where its place is known.
  if (const auto checked = runtime::checked_service(*service); !checked) {
    const Error& error = checked.error();
    return std::unexpected((error.field == "service" ? "name" : error.field) + ": " +
                           error.message);
  }
  return *service;
}

}  // namespace rollcall::agent
