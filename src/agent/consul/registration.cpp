// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "agent/consul/registration.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "agent/api/api_json.hpp"
#include "agent/consul/duration.hpp"
#include "agent/consul/objects.hpp"
#include "base/letters.hpp"
#include "base/text.hpp"

namespace rollcall::consul {
namespace {

using Json = nlohmann::ordered_json;

constexpr Duration usual_timeout = std::chrono::seconds(10);
constexpr Duration remove_after_least = std::chrono::minutes(1);
constexpr std::uint64_t misses_max = 100;

/// Clients write ServiceID, serviceid and service_id.
std::string folded(std::string_view name) {
  std::string text;
  for (const char c : name) {
    if (c != '_') text += lower_case(c);
  }
  return text;
}

bool is_text(const Json& value) {
  return value.is_string();
}

bool is_empty_text(const Json& value) {
  return value.is_string() && value.get_ref<const std::string&>().empty();
}

/// The field, by its folded name; null: it is not there, or says nothing.
const Json* field(const Json& object, std::string_view name) {
  for (const auto& [key, value] : object.items()) {
    if (folded(key) == name) return value.is_null() ? nullptr : &value;
  }
  return nullptr;
}

/// Reads the fields of one object. One that is missing or wrong has its default.
///
/// Errors: the first is put into `problem`, and reading goes on.
struct FieldReader {
  const Json& object;
  std::string& problem;

  void refuse(std::string why) const {
    if (problem.empty()) problem = std::move(why);
  }
  void wrong(std::string_view name, const Json& value, std::string_view allowed) const {
    refuse(fmt::format("{}: found {}; allowed: {}", name, agent::shown_json(value), allowed));
  }

  /// The field, if `is_valid` accepts it.
  [[nodiscard]] const Json* find(std::string_view name, bool (*is_valid)(const Json&),
                                 std::string_view allowed) const {
    const Json* const value = field(object, folded(name));
    if (value == nullptr || is_valid(*value)) return value;
    wrong(name, *value, allowed);
    return nullptr;
  }

  [[nodiscard]] std::string text(std::string_view name) const {
    const Json* const value = find(name, is_text, "text");
    return value == nullptr ? "" : value->get<std::string>();
  }

  [[nodiscard]] bool flag(std::string_view name) const {
    const Json* const value =
        find(name, [](const Json& one) { return one.is_boolean(); }, "true or false");
    return value != nullptr && value->get<bool>();
  }

  /// A text such as "10s", or a number of nanoseconds. Empty text says nothing.
  [[nodiscard]] Duration time(std::string_view name, Duration otherwise = {}) const {
    const Json* const value = field(object, name);
    if (value == nullptr || is_empty_text(*value)) return otherwise;
    if (value->is_number_unsigned() && *value <= std::uint64_t{INT64_MAX}) {
      return Duration(value->get<std::int64_t>());
    }
    const auto given = parse_go_duration(value->is_string() ? value->get<std::string>() : "");
    if (!given) wrong(name, *value, "a duration, as \"10s\"");
    return given.value_or(otherwise);
  }
};

void read_port_and_labels(const FieldReader& in, Service& service) {
  const auto is_port = [](const Json& one) {
    return one.is_number_unsigned() && one <= std::uint64_t{UINT16_MAX};
  };
  const auto is_list = [](const Json& one) {
    return one.is_array() && std::ranges::all_of(one, is_text);
  };
  const auto is_map = [](const Json& one) {
    return one.is_object() && std::ranges::all_of(one, is_text);
  };
  if (const Json* const port = in.find("Port", is_port, "a whole number from 0 to 65535")) {
    service.port = port->get<std::uint16_t>();
  }
  if (const Json* const tags = in.find("Tags", is_list, "a list of texts")) {
    service.tags = tags->get<std::vector<std::string>>();
  }
  if (const Json* const meta = in.find("Meta", is_map, "an object whose values are text")) {
    for (const auto& [key, value] : meta->items()) service.meta[key] = value.get<std::string>();
  }
}

constexpr std::string_view kinds_rule = "TTL, HTTP, TCP and GRPC";

/// What a check may ask for that rollcall does not do.
void refuse_other_kinds(const FieldReader& in) {
  const auto is_said = [&in](std::string_view name) {
    const Json* const value = field(in.object, name);
    return value != nullptr && !value->empty() && !is_empty_text(*value) && *value != false;
  };
  for (const char* const kind : {"h2ping", "udp", "aliasservice", "aliasnode", "args", "script",
                                 "shell", "scriptargs", "dockercontainerid", "osservice"}) {
    if (!is_said(kind)) continue;
    in.refuse(fmt::format("a check by {} is not available; allowed: {}", kind, kinds_rule));
  }
  for (const char* const detail : {"header", "body", "tcpusetls", "tlsservername"}) {
    if (!is_said(detail)) continue;
    in.refuse(fmt::format(
        "a check with {} is not available; allowed: a GET of HTTP, and a connection to TCP",
        detail));
  }
  const std::string method = in.text("method");
  if (!method.empty() && folded(method) != "get") in.wrong("Method", method, "GET");
}

/// HTTP, TCP or GRPC, with how TLS is spoken in its scheme.
void read_target(const FieldReader& in, GroupCheck& into) {
  std::string url = in.text("http");
  const std::string tcp = in.text("tcp");
  const std::string grpc = in.text("grpc");
  const bool is_tls = in.flag("grpcusetls");
  const bool is_trusting = in.flag("tlsskipverify");
  const int kinds = int{!url.empty()} + int{!tcp.empty()} + int{!grpc.empty()};
  if (kinds != 1) return in.refuse("a check needs one of " + std::string(kinds_rule));
  if (!grpc.empty()) url = (is_tls ? "grpcs://" : "grpc://") + grpc;
  if (is_trusting && (url.starts_with("https://") || url.starts_with("grpcs://"))) {
    url.insert(url.find(':'), "+insecure");
  }
  into.type = tcp.empty() ? CheckType::http : CheckType::tcp;
  if (!grpc.empty()) into.type = CheckType::grpc;
  into.target = tcp.empty() ? url : tcp;
}

/// One that is looked at.
void read_active_check(const FieldReader& in, GroupCheck& into) {
  read_target(in, into);
  into.interval = in.time("interval");
  if (into.interval == Duration::zero()) in.refuse("a check needs an Interval");
  into.timeout = std::min(in.time("timeout", usual_timeout), into.interval);
  const auto in_a_row = [&in](const char* name) {
    const Json* const number = field(in.object, name);
    const bool is_given = number != nullptr && number->is_number_unsigned();
    return static_cast<std::uint16_t>(
        is_given ? std::clamp<std::uint64_t>(number->get<std::uint64_t>(), 1, misses_max) : 1);
  };
  into.misses = in_a_row("failuresbeforecritical");
  into.successes = in_a_row("successbeforepassing");
}

void read_check(const FieldReader& in, Service& service) {
  if (!in.object.is_object()) return in.wrong("Check", in.object, "an object");
  refuse_other_kinds(in);
  service.remove_after = in.time("deregistercriticalserviceafter", service.remove_after);
  // As Consul does: many clients ask for less than the interval of their check.
  if (service.remove_after > Duration::zero()) {
    service.remove_after = std::max<Duration>(service.remove_after, remove_after_least);
  }
  service.check = {};
  service.ttl = in.time("ttl");
  const std::string status = in.text("status");
  const auto health = parse_status(status);
  if (!status.empty() && !health) in.wrong("Status", status, "passing, warning or critical");
  service.health = health.value_or(Health::critical);
  if (service.ttl <= Duration::zero()) read_active_check(in, service.check);
}

/// Those of Check and Checks that say something.
std::vector<const Json*> checks_of(const Json& body) {
  std::vector<const Json*> checks;
  const auto add = [&checks](const Json& check) {
    const bool is_said = std::ranges::any_of(
        check, [](const Json& value) { return !value.is_null() && !is_empty_text(value); });
    if (is_said || !check.is_structured()) checks.push_back(&check);
  };
  if (const Json* const check = field(body, "check")) add(*check);
  const Json* const list = field(body, "checks");
  if (list != nullptr && list->is_array()) std::ranges::for_each(*list, add);
  return checks;
}

}  // namespace

std::optional<Health> parse_status(std::string_view text) {
  for (const Health health : {Health::passing, Health::warning, Health::critical}) {
    if (to_text(health) == text) return health;
  }
  return std::nullopt;
}

std::expected<Registration, std::string> service_in(const Json& body) {
  if (!body.is_object()) return std::unexpected("the body must be an object");
  std::string problem;
  const FieldReader in{body, problem};
  Registration made;
  Service& service = made.service;
  service.name = in.text("name");
  service.id = in.text("id");
  service.address = in.text("address");
  read_port_and_labels(in, service);
  if (service.name.empty()) in.refuse("Missing service name");
  if (service.id.empty()) service.id = service.name;
  if (service.address == "0.0.0.0" || service.address == "::") {
    in.refuse("Address: nobody can connect to '" + service.address + "'");
  }
  const std::vector<const Json*> checks = checks_of(body);
  if (checks.size() > 1) {
    in.refuse(fmt::format("found {} checks; allowed: one for each service", checks.size()));
  } else if (!checks.empty()) {
    const FieldReader check{*checks.front(), problem};
    read_check(check, service);
    made.check_id = check.text("checkid");
    if (made.check_id.empty()) made.check_id = usual_check_id(service.id);
  }
  if (!problem.empty()) return std::unexpected(problem);
  return made;
}

std::expected<Registration, std::string> check_in(const Json& body, Service service) {
  std::string problem;
  const FieldReader in{body, problem};
  read_check(in, service);
  const std::string name = in.text("name");
  std::string id = in.text("id");
  if (id.empty()) id = name.empty() ? usual_check_id(service.id) : name;
  if (!problem.empty()) return std::unexpected(problem);
  return Registration{std::move(service), std::move(id)};
}

std::string service_id_in(const Json& check) {
  std::string ignored;
  return FieldReader{check, ignored}.text("serviceid");
}

}  // namespace rollcall::consul
