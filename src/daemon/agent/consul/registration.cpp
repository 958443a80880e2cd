// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/consul/registration.hpp"

#include <algorithm>
#include <format>
#include <set>
#include <vector>

#include "base/address.hpp"
#include "base/letters.hpp"
#include "base/phrases.hpp"
#include "base/text.hpp"
#include "daemon/agent/consul/field_reader.hpp"
#include "daemon/agent/consul/objects.hpp"

namespace rollcall::agent::consul {
namespace {

using Json = nlohmann::ordered_json;

constexpr Duration usual_timeout = std::chrono::seconds(10);
constexpr Duration usual_command_timeout = std::chrono::seconds(30);
constexpr Duration interval_least = std::chrono::milliseconds(100);
constexpr Duration remove_after_least = std::chrono::minutes(1);
constexpr std::string_view kinds_rule =
    "TTL, HTTP, TCP and GRPC; Args only in the agent's own files";

Health status_in(BodyFields& in) {
  const std::string status = in.text("Status");
  for (const Health health : {Health::passing, Health::warning, Health::critical}) {
    if (to_text(health) == status) return health;
  }
  if (!status.empty()) in.wrong("Status", status, "passing, warning or critical");
  return Health::critical;
}

/// Args, or the Script of older versions, as a line for the shell.
std::string command_in(BodyFields& in) {
  std::string line = in.text("Script");
  for (const std::string& word : in.texts("Args")) {
    line += (line.empty() ? "" : " ") + shell_word(word);
  }
  return line;
}

/// With how TLS is spoken in the scheme. Of several kinds, Consul runs the first in this order.
void read_target(BodyFields& in, From from, GroupCheck& into) {
  const auto take = [&](CheckType type, const std::string& target, const std::string& scheme = {}) {
    if (target.empty() || into.type != CheckType::none) return;
    into.type = type;
    into.target = scheme + target;
  };
  take(CheckType::http, in.text("HTTP"));
  take(CheckType::tcp, in.text("TCP"));
  take(CheckType::grpc, in.text("GRPC"), in.flag("GRPCUseTLS") ? "grpcs://" : "grpc://");
  const std::string command = command_in(in);
  take(CheckType::command, command);
  if (!command.empty() && from == From::request) {
    in.refuse(std::format("a request cannot set a command; allowed: {}", kinds_rule));
  }
  if (in.flag("TLSSkipVerify") &&
      (into.target.starts_with("https://") || into.target.starts_with("grpcs://"))) {
    into.target.insert(into.target.find(':'), "+insecure");
  }
}

/// Some clients send these with checks of other kinds too.
void read_request(BodyFields& in, GroupCheck& into) {
  const std::string method = in.text("Method");
  const std::string body = in.text("Body");
  const Json& headers = in.object("Header");
  if (into.type != CheckType::http) return;
  into.method = equals_ignoring_case(method, "GET") ? "" : method;
  into.body = body;
  for (const auto& one : headers.items()) {
    const auto values = in.as_texts(one.value());
    if (!values) return in.refuse("Header: '" + shown(one.key()) + "' needs a list of texts");
    if (!values->empty()) into.headers[one.key()] = joined(*values);
  }
}

void read_timing(BodyFields& in, GroupCheck& into) {
  into.interval = in.time("Interval");
  if (into.interval > Duration::zero()) into.interval = std::max(into.interval, interval_least);
  into.timeout = in.time("Timeout");
  if (into.timeout == Duration::zero()) {
    into.timeout = into.type == CheckType::command ? usual_command_timeout : usual_timeout;
  }
  into.misses = std::clamp<std::uint16_t>(in.number("FailuresBeforeCritical"), 1, 100);
  into.successes = std::clamp<std::uint16_t>(in.number("SuccessBeforePassing"), 1, 100);
}

RegisterCheck read_check(BodyFields in, From from) {
  RegisterCheck made{.service = in.text("ServiceID"),
                     .check = {.id = in.text("ID"),
                               .name = in.text("Name"),
                               .description = in.text("Notes"),
                               .ttl = in.time("TTL"),
                               .health = status_in(in),
                               .remove_after = in.time("DeregisterCriticalServiceAfter")}};
  if (std::string id = in.text("CheckID"); !id.empty()) made.check.id = std::move(id);
  // As Consul does: many clients ask for less than the interval of their check.
  if (made.check.remove_after > Duration::zero()) {
    made.check.remove_after = std::max(made.check.remove_after, remove_after_least);
  }
  GroupCheck active;
  read_target(in, from, active);
  read_request(in, active);
  read_timing(in, active);
  in.finish({"token", "namespace", "partition", "disableredirects", "failuresbeforewarning",
             "outputmaxsize", "shell"});
  if ((active.type != CheckType::none) == (made.check.ttl > Duration::zero())) {
    in.refuse(std::format("a check needs one of {}", kinds_rule));
  }
  if (active.type == CheckType::none) return made;
  if (active.interval == Duration::zero()) in.refuse("a check needs an Interval");
  made.check.check = std::move(active);
  return made;
}

/// Those of Check and Checks that say something.
void read_checks(BodyFields& in, From from, Service& service) {
  const auto add = [&](const Json& check) {
    if (!BodyFields::says_something(check)) return;
    service.checks.push_back(read_check(in.inner("Check", check), from).check);
  };
  if (from == From::request && in.value("Checks").is_object()) {
    return in.refuse("Checks: allowed: a list of checks");
  }
  for (const char* const name : {"Check", "Checks"}) {
    const Json& given = in.value(name);
    if (given.is_array()) {
      std::ranges::for_each(given, add);
    } else {
      add(given);
    }
  }
  for (std::size_t i = 0; i < service.checks.size(); ++i) {
    std::string& id = service.checks[i].id;
    if (!id.empty()) continue;
    id = usual_check_id(service.id);
    if (service.checks.size() > 1) id += std::format(":{}", i + 1);
  }
}

void read_labels(BodyFields& in, Service& service) {
  service.tags = in.texts("Tags");
  std::erase(service.tags, "");
  const std::set<std::string> once(service.tags.begin(), service.tags.end());
  if (const std::vector sorted(once.begin(), once.end()); sorted != service.tags) {
    Json places;
    for (const std::string& tag : service.tags) {
      places.push_back(std::ranges::lower_bound(sorted, tag) - sorted.begin());
    }
    service.annotations.emplace(tag_order_key, places.dump());
  }
  if (in.flag("EnableTagOverride")) service.annotations.emplace(tag_override_key, "");
  for (const auto& one : in.object("Meta").items()) {
    const auto value = in.as_text(one.value());
    if (!value) return in.wrong("Meta", one.value(), "an object whose values are text");
    service.meta[one.key()] = *value;
  }
}

/// Consul takes any text, so clients also send "[::1]" and "10.0.0.7:8080".
void read_address(BodyFields& in, Service& service) {
  service.address = in.text("Address");
  service.port = in.number("Port");
  const auto given = parse_host_port(service.address, service.port);
  if (given && (service.port == 0 || given->port == service.port)) {
    service.address = given->host;
    service.port = given->port;
  }
  if (service.address == "0.0.0.0" || service.address == "::") {
    in.refuse("Address: nobody can connect to '" + service.address + "'");
  }
}

void read_routing(BodyFields& in, From from, Service& service) {
  if (const Json& given = in.value("Weights"); !given.is_null()) {
    BodyFields weights = in.inner("Weights", given);
    service.weight = weights.number("Passing", 1);
    // Consul has these two defaults too.
    service.warning_weight = weights.number("Warning", from == From::file ? 1 : 0);
    weights.finish();
  }
  Json addresses;
  for (const auto& one : in.object("TaggedAddresses").items()) {
    BodyFields address = in.inner("TaggedAddresses", one.value());
    addresses[one.key()] = {{"Address", address.text("Address")}, {"Port", address.number("Port")}};
    address.finish();
  }
  if (!addresses.is_null()) service.annotations.emplace(tagged_addresses_key, addresses.dump());
}

/// Other empty objects say nothing, but this one asks for a proxy with all defaults.
void refuse_sidecar(const BodyFields& in, const Json& service) {
  const Json& connect = in.inner("Service", service).value("Connect");
  if (connect.is_structured() && in.inner("Connect", connect).has("SidecarService")) {
    in.refuse("Connect: rollcall has no service mesh; remove the sidecar");
  }
}

template <class Read>
auto read_body(const Json& body, From from, Read read)
    -> std::expected<std::invoke_result_t<Read, BodyFields&>, std::string> {
  if (!body.is_object()) return std::unexpected("the body must be an object");
  std::string problem;
  BodyFields in(body, problem, from == From::file);
  auto made = read(in);
  if (!problem.empty()) return std::unexpected(problem);
  return made;
}

}  // namespace

std::expected<Service, std::string> service_in(const Json& body, From from) {
  return read_body(body, from, [from, &body](BodyFields& in) {
    Service service{.id = in.text("ID"), .name = in.text("Name")};
    if (service.name.empty()) in.refuse("Missing service name");
    if (service.id.empty()) service.id = service.name;
    read_address(in, service);
    refuse_sidecar(in, body);
    read_labels(in, service);
    read_routing(in, from, service);
    read_checks(in, from, service);
    in.finish({"token", "namespace", "partition", "serviceid", "locality"});
    return service;
  });
}

std::expected<RegisterCheck, std::string> check_in(const Json& body, From from) {
  return read_body(body, from, [from](BodyFields& in) {
    RegisterCheck made = read_check(in, from);
    if (made.check.name.empty() && made.service.empty()) in.refuse("Missing check name");
    if (made.check.id.empty()) made.check.id = made.check.name;
    if (made.check.id.empty()) made.check.id = usual_check_id(made.service);
    return made;
  });
}

std::expected<ReportCheck, std::string> report_in(const Json& body) {
  return read_body(body, From::request, [](BodyFields& in) {
    if (in.text("Status").empty()) in.wrong("Status", "", "passing, warning or critical");
    return ReportCheck{.health = status_in(in), .note = in.text("Output")};
  });
}

}  // namespace rollcall::agent::consul
