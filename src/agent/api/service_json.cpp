// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "agent/api/service_json.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json.hpp>

#include "agent/api/api_json.hpp"
#include "base/text.hpp"

namespace rollcall::agent {
namespace {

using Json = nlohmann::ordered_json;

template <std::string Service::* field>
bool read_service_text(const Json& value, Service& service) {
  if (value.is_string()) service.*field = value.get<std::string>();
  return value.is_string();
}

template <std::chrono::nanoseconds Service::* field>
bool read_service_time(const Json& value, Service& service) {
  const auto time = value.is_string() ? parse_duration(value.get<std::string>()) : std::nullopt;
  if (time) service.*field = *time;
  return time.has_value();
}

bool read_service_port(const Json& value, Service& service) {
  if (!value.is_number_unsigned() || value.get<std::uint64_t>() > UINT16_MAX) return false;
  service.port = value.get<std::uint16_t>();
  return true;
}

bool is_json_text(const Json& value) {
  return value.is_string();
}

bool read_service_tags(const Json& value, Service& service) {
  if (!value.is_array() || !std::ranges::all_of(value, is_json_text)) return false;
  service.tags = value.get<std::vector<std::string>>();
  return true;
}

bool read_service_meta(const Json& value, Service& service) {
  if (!value.is_object() || !std::ranges::all_of(value, is_json_text)) return false;
  for (const auto& [key, text] : value.items()) service.meta[key] = text.get<std::string>();
  return true;
}

bool read_service_health(const Json& value, Service& service) {
  for (const Health health : {Health::passing, Health::warning, Health::critical}) {
    if (value != to_text(health)) continue;
    service.health = health;
    return true;
  }
  return false;
}

struct ServiceField {
  std::string_view name;
  bool (*read)(const Json& value, Service& service);  // false: it is none
  std::string_view allowed;
};
constexpr std::string_view time_rule = "a duration as text, as in \"30s\"";
constexpr std::array<ServiceField, 10> service_fields = {
    {{"name", read_service_text<&Service::name>, "text"},
     {"id", read_service_text<&Service::id>, "text"},
     {"address", read_service_text<&Service::address>, "text"},
     {"port", read_service_port, "a whole number from 0 to 65535"},
     {"tags", read_service_tags, "a list of texts"},
     {"meta", read_service_meta, "an object whose values are text"},
     {"health", read_service_health, "passing, warning or critical"},
     {"note", read_service_text<&Service::note>, "text"},
     {"ttl", read_service_time<&Service::ttl>, time_rule},
     {"remove_after", read_service_time<&Service::remove_after>, time_rule}}};

std::string service_field_names() {
  std::string names;
  for (const ServiceField& field : service_fields) names.append(field.name).append(", ");
  return names + "check";
}

std::expected<void, http::Problem> read_service_field(const std::string& name, const Json& value,
                                                      Service& service) {
  if (name == "check") return {};  // read_check() does it
  const auto* const field = std::ranges::find(service_fields, name, &ServiceField::name);
  if (field == service_fields.end()) {
    return std::unexpected(invalid_value(
        "unknown field '" + shown(name) + "'; allowed: " + service_field_names(), shown(name)));
  }
  if (value.is_null() || field->read(value, service)) return {};
  return std::unexpected(wrong_json(name, value, field->allowed));
}

Json check_json(const GroupCheck& check) {
  const GroupCheck usual;
  Json json = {{"type", to_text(check.type)}};
  if (!check.target.empty()) json["target"] = check.target;
  if (check.interval != usual.interval) json["interval"] = duration_text(check.interval);
  if (check.timeout != usual.timeout) json["timeout"] = duration_text(check.timeout);
  if (check.misses != usual.misses) json["misses"] = check.misses;
  if (check.successes != usual.successes) json["successes"] = check.successes;
  if (check.status != usual.status) json["status"] = check.status;
  return json;
}

}  // namespace

std::expected<Service, http::Problem> service_in(const Json& object, Service service,
                                                 CommandChecks commands) {
  if (!object.is_object()) {
    return std::unexpected(invalid_value("found " + shown_json(object) +
                                         "; allowed: an object with " + service_field_names() +
                                         ", as {\"name\":\"web\",\"port\":80}"));
  }
  for (const auto& [name, value] : object.items()) {
    if (auto read = read_service_field(name, value, service); !read) {
      return std::unexpected(read.error());
    }
  }
  if (auto read = read_check(object, service.check, commands); !read) {
    return std::unexpected(read.error());
  }
  return service;
}

Json service_json(const Service& service) {
  Json json = {{"name", service.name}};
  if (!service.id.empty() && service.id != service.name) json["id"] = service.id;
  if (!service.address.empty()) json["address"] = service.address;
  if (service.port != 0) json["port"] = service.port;
  if (!service.tags.empty()) json["tags"] = service.tags;
  if (!service.meta.empty()) json["meta"] = service.meta;
  if (service.health != Health::passing) json["health"] = to_text(service.health);
  if (!service.note.empty()) json["note"] = service.note;
  if (service.check.type != CheckType::none) json["check"] = check_json(service.check);
  if (service.ttl != Service().ttl) json["ttl"] = duration_text(service.ttl);
  if (service.remove_after != Service().remove_after) {
    json["remove_after"] = duration_text(service.remove_after);
  }
  return json;
}

}  // namespace rollcall::agent
