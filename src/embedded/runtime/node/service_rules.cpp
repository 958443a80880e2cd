// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/node/service_rules.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <set>
#include <utility>

#include "base/schema/errors.hpp"
#include "base/schema/service_fields.hpp"
#include "embedded/runtime/node/check_rules.hpp"
#include "protocol/wire/versions.hpp"

namespace rollcall::runtime {
namespace {

static_assert(reserved_id_prefix == wire::system_tag_prefix);

std::expected<void, Error> complete_check(NamedCheck& one, bool has_port) {
  constexpr std::size_t check_id_bytes_max = 200;
  if (one.id.empty() || one.id.size() > check_id_bytes_max || fitting_note(one.id) != one.id) {
    return value_refusal("check.id", one.id, "a line of 1 to 200 bytes");
  }
  if (one.check.type == CheckType::none && one.ttl == Duration::zero()) {
    return value_refusal("checks", one.id, "one that has a check or a ttl");
  }
  if (auto error = problem_with_check(one.check, one.ttl, has_port)) return std::unexpected(*error);
  for (std::string* const text : {&one.name, &one.description, &one.note}) {
    *text = fitting_note(*text);
  }
  return check_remove_after(one.remove_after);
}

std::expected<void, Error> complete_checks(Service& service) {
  if (service.checks.size() > member::checks_max) return std::unexpected(member::too_many_checks());
  std::set<std::string> ids;
  for (NamedCheck& one : service.checks) {
    if (one.id.empty()) one.id = default_check_id(service.id, ids.size());
    if (!ids.insert(one.id).second) return value_refusal("checks", one.id, "each id once");
    if (auto checked = complete_check(one, service.port != 0); !checked) return checked;
  }
  return {};
}

std::expected<void, Error> complete_hold(HoldService& hold) {
  constexpr std::size_t name_bytes_max = 64;
  for (const auto& [field, name] : {std::pair{"holder", hold.holder}, {"key", hold.key}}) {
    if (!is_ascii_line(name, name_bytes_max)) {
      return value_refusal(field, name, "1 to 64 ASCII characters");
    }
  }
  Service& service = hold.service;
  if (auto checked = check_serving_times(service); !checked) return checked;
  const Duration ttl = std::exchange(service.ttl, {});
  service = with_port_check(std::move(service), hold.port_check);
  service.id = serving_id(service);
  auto checked = checked_service(std::move(service));
  if (!checked) return std::unexpected(std::move(checked).error());
  service = *std::move(checked);
  service.ttl = ttl;
  return {};
}

}  // namespace

std::expected<Service, Error> checked_service(Service service) {
  auto plain = with_checked_fields(std::move(service));
  if (!plain) return plain;
  service = *std::move(plain);
  if (auto error = problem_with_check(service.check, service.ttl, service.port != 0)) {
    return std::unexpected(std::move(*error));
  }
  if (auto checked = complete_checks(service); !checked) return std::unexpected(checked.error());
  if (member::fits(service)) return service;
  return std::unexpected(invalid_option(
      "meta", "the service '" + service.name +
                  "' is too long; allowed: " + std::to_string(member::service_content_bytes_max) +
                  " bytes with its tags and meta"));
}

std::expected<member::Services, Error> checked_services(const std::vector<Service>& services) {
  member::Services all;
  std::size_t bytes = 0;
  for (const Service& service : services) {
    auto one = checked_service(service);
    if (!one) return std::unexpected(std::move(one).error());
    bytes += member::essential_bytes(*one);
    if (bytes > member::services_bytes_max) return std::unexpected(member::too_many_services());
    const std::string id = one->id;
    if (!all.emplace(id, std::move(*one)).second) {
      return std::unexpected(
          invalid_option("service", "'" + id + "' is given twice; allowed: each id once"));
    }
  }
  return all;
}

std::expected<Service, Error> checked_member(std::vector<NamedCheck> checks) {
  auto whole = checked_service({.name = "member", .checks = std::move(checks)});
  if (whole) whole->id = member::whole_member_id;
  return whole;
}

std::expected<ServiceChange, Error> checked_change(ServiceChange change) {
  if (auto* const one = std::get_if<RegisterService>(&change)) {
    auto checked = checked_service(std::move(one->service));
    if (!checked) return std::unexpected(checked.error());
    one->service = std::move(*checked);
  } else if (auto* const all = std::get_if<ConfigureServices>(&change)) {
    auto checked = checked_services(std::exchange(all->services, {}));
    if (!checked) return std::unexpected(checked.error());
    for (auto& [id, service] : *checked) all->services.push_back(std::move(service));
    auto whole = checked_member(std::move(all->checks));
    if (!whole) return std::unexpected(whole.error());
    all->checks = std::move(whole->checks);
  } else if (auto* const added = std::get_if<RegisterCheck>(&change)) {
    auto checked = complete_check(added->check, /*has_port=*/false);
    if (checked) checked = check_remove_after(added->remove_after);
    if (!checked) return std::unexpected(checked.error());
  } else if (auto* const hold = std::get_if<HoldService>(&change)) {
    if (auto checked = complete_hold(*hold); !checked) return std::unexpected(checked.error());
  }
  return change;
}

}  // namespace rollcall::runtime
