// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/config/config_services.hpp"

#include <algorithm>
#include <array>

#include <nlohmann/json.hpp>
#include <yaml-cpp/yaml.h>

#include "base/letters.hpp"
#include "base/text.hpp"
#include "client/api/types/services.hpp"
#include "daemon/agent/consul/registration.hpp"
#include "embedded/runtime/node/service_rules.hpp"

namespace rollcall::agent {
namespace {

using Json = nlohmann::ordered_json;
using Converted = std::expected<Json, std::string>;

/// Enough for the upstreams of a sidecar, so that the error is about the sidecar.
constexpr int levels_max = 7;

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

/// Whether all that this field holds is text, even where it looks like a number or is empty.
bool holds_text(const std::string& field) {
  constexpr auto fields = std::to_array<std::string_view>(
      {"id", "checkid", "serviceid", "name", "address", "tags", "meta", "notes", "args", "script",
       "header", "headers", "body"});
  std::string name = lower_case(field);
  std::erase(name, '_');
  return std::ranges::count(fields, name) > 0;
}

void drop_empty_fields(Json& json) {
  if (!json.is_structured()) return;
  for (auto at = json.begin(); at != json.end();) {
    const bool is_empty = at->is_string() ? at->get_ref<const std::string&>().empty() : at->empty();
    if (json.is_array() || at.key() == "tags" || !holds_text(at.key())) drop_empty_fields(*at);
    at = is_empty ? json.erase(at) : std::next(at);
  }
}

/// YAML's reader gives every value as text, but a request to Consul has numbers and switches.
/// Converters from HCL also wrap each block in a list.
void restore_types(Json& json) {
  if (json.is_string()) {
    const auto text = json.get<std::string>();
    const Json number = text.find_first_not_of("0123456789") == std::string::npos
                            ? Json::parse(text, nullptr, /*allow_exceptions=*/false)
                            : Json();
    if (const auto is_on = parse_switch(text, "true", "false")) json = *is_on;
    if (number.is_number_unsigned()) json = number;
  }
  if (!json.is_structured()) return;
  for (const auto& field : json.items()) {
    Json& value = field.value();
    const bool is_wrapped = value.is_array() && value.size() == 1 && value.front().is_object();
    if (is_wrapped && !equals_ignoring_case(field.key(), "checks")) value = Json(value.front());
    if (!holds_text(field.key())) restore_types(value);
  }
}

std::expected<Service, std::string> in_own_format(Json json) {
  drop_empty_fields(json);
  auto service = api::from_json<Service>(json, api::Source::configuration);
  if (service) return std::move(*service);
  const FieldProblem& problem = service.error();
  return std::unexpected((problem.field.empty() ? "" : problem.field + ": ") + problem.message);
}

std::expected<Service, std::string> in_either_format(Json json, ServiceSource source) {
  auto ours = in_own_format(json);
  restore_types(json);
  auto theirs = consul::service_in(json, consul::From::file);
  const bool is_file = source == ServiceSource::service_file;
  // Consul's clients read the tags back in their order.
  if (ours && theirs && is_file) ours->annotations = theirs->annotations;
  if (ours) return ours;
  if (theirs) return theirs;
  if (equals_ignoring_case(ours.error(), theirs.error())) return ours;
  return std::unexpected(is_file
                             ? theirs.error() + " (or, in rollcall's format: " + ours.error() + ")"
                             : ours.error() + " (or, in Consul's format: " + theirs.error() + ")");
}

}  // namespace

std::expected<Service, std::string> service_of(const YAML::Node& map, ServiceSource source) {
  const Converted json = to_json("", map, levels_max);
  if (!json) return std::unexpected(json.error());
  auto service = in_either_format(*json, source);
  if (!service) return service;
  // What the agent would object to at its start is said here, where its place is known.
  if (const auto checked = runtime::checked_service(*service); !checked) {
    const Error& error = checked.error();
    return std::unexpected((error.field == "service" ? "name" : error.field) + ": " +
                           error.message);
  }
  return *service;
}

std::expected<RegisterCheck, std::string> check_of(const YAML::Node& map) {
  Converted json = to_json("", map, levels_max);
  if (!json) return std::unexpected(json.error());
  restore_types(*json);
  return consul::check_in(*json, consul::From::file);
}

}  // namespace rollcall::agent
