// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "runtime/node/service_rules.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <set>
#include <utility>

#include "base/address.hpp"
#include "base/service_name.hpp"
#include "base/text.hpp"
#include "member/services/service_holds.hpp"
#include "runtime/node/check_rules.hpp"
#include "schema/errors.hpp"
#include "wire/versions.hpp"

namespace rollcall::runtime {
namespace {

constexpr std::size_t id_bytes_max = 128;
// Proxies are told rules in tags: "urlprefix-/css strip=/css".
constexpr std::size_t tag_bytes_max = 250;
constexpr std::size_t address_bytes_max = 253;
constexpr Duration remove_after_min = std::chrono::seconds(1);
constexpr Duration remove_after_max = std::chrono::hours(720);

bool is_visible(char c) {
  return c > ' ' && c < 0x7F;
}

std::unexpected<Error> refusal(const char* field, const std::string& found,
                               const std::string& allowed) {
  return std::unexpected(
      invalid_option(field, "found '" + shown(found) + "'; allowed: " + allowed));
}

/// An address, or a name that may have one; without a port, which is a field of its own.
bool is_host(const std::string& text) {
  const auto address = parse_address(to_text(HostPort{text, 1}));
  if (address) return !address->is_unspecified();
  const std::string last = text.substr(text.rfind('.') + 1);
  const bool is_number = last.find_first_not_of("0123456789") == std::string::npos;
  return !is_number && std::ranges::all_of(text, [](char c) {
    return c == '.' || c == '-' || c == '_' || (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') ||
           (c >= 'A' && c <= 'Z');
  });
}

bool is_line(const std::string& text, std::size_t bytes_max) {
  const bool is_shown = std::ranges::all_of(text, [](char c) { return c == ' ' || is_visible(c); });
  return !text.empty() && text.size() <= bytes_max && is_shown;
}

std::expected<void, Error> check_lifetime(Duration remove_after) {
  const bool is_in_range = remove_after >= remove_after_min && remove_after <= remove_after_max;
  if (is_in_range || remove_after == Duration::zero()) return {};
  return refusal("remove_after", duration_text(remove_after), "1s to 720h");
}

std::expected<void, Error> complete_check(NamedCheck& one, bool has_port) {
  constexpr std::size_t check_id_bytes_max = 200;
  if (one.id.empty() || one.id.size() > check_id_bytes_max ||
      member::fitting_note(one.id) != one.id) {
    return refusal("check.id", one.id, "a line of 1 to 200 bytes");
  }
  if (one.check.type == CheckType::none && one.ttl == Duration::zero()) {
    return refusal("checks", one.id, "one that has a check or a ttl");
  }
  if (auto error = problem_with_check(one.check, one.ttl, has_port)) return std::unexpected(*error);
  for (std::string* const text : {&one.name, &one.description, &one.note}) {
    *text = member::fitting_note(*text);
  }
  return check_lifetime(one.remove_after);
}

std::expected<void, Error> complete_checks(Service& service) {
  if (service.checks.size() > member::checks_max) return std::unexpected(member::too_many_checks());
  std::set<std::string> ids;
  for (NamedCheck& one : service.checks) {
    if (one.id.empty()) one.id = "service:" + service.id + ":" + std::to_string(ids.size() + 1);
    if (!ids.insert(one.id).second) return refusal("checks", one.id, "each id once");
    if (auto checked = complete_check(one, service.port != 0); !checked) return checked;
  }
  return {};
}

std::expected<void, Error> complete_hold(HoldService& hold) {
  using member::ServiceHolds;
  constexpr std::size_t name_bytes_max = 64;
  for (const auto& [field, name] : {std::pair{"holder", hold.holder}, {"key", hold.key}}) {
    if (!is_line(name, name_bytes_max)) return refusal(field, name, "1 to 64 ASCII characters");
  }
  Service& service = hold.service;
  const Duration ttl = std::exchange(service.ttl, {});
  if (ttl != Duration::zero() && (ttl < ServiceHolds::ttl_min || ttl > ServiceHolds::ttl_max)) {
    return refusal("ttl", duration_text(ttl), "1s to 24h");
  }
  Duration remove_after = service.remove_after;
  for (const NamedCheck& one : service.checks) {
    if (one.remove_after != Duration::zero()) remove_after = one.remove_after;
  }
  if (remove_after != Duration::zero()) {
    return refusal("remove_after", duration_text(remove_after),
                   "none, because this service ends with its program");
  }
  const auto is_run = [](const auto& one) { return one.check.type != CheckType::none; };
  const bool has_check = is_run(service) || std::ranges::any_of(service.checks, is_run);
  if (hold.port_check == PortCheck::tcp && service.port != 0 && !has_check) {
    service.check.type = CheckType::tcp;
  }
  service.id = member::serving_id(service);
  auto checked = checked_service(std::move(service));
  if (!checked) return std::unexpected(std::move(checked).error());
  service = *std::move(checked);
  service.ttl = ttl;
  return {};
}

}  // namespace

std::expected<Service, Error> checked_service(Service service) {
  if (!is_valid_service_name(service.name)) {
    return refusal("service", service.name, std::string(service_name_rule));
  }
  if (service.id.empty()) service.id = service.name;
  if (!is_line(service.id, id_bytes_max) || service.id.starts_with(wire::system_tag_prefix)) {
    return refusal("id", service.id,
                   "up to 128 letters, digits, symbols and spaces, not starting with '" +
                       std::string(wire::system_tag_prefix) + "'");
  }
  if (service.address.size() > 1 && service.address.ends_with('.')) service.address.pop_back();
  if (service.address.size() > address_bytes_max ||
      (!service.address.empty() && !is_host(service.address))) {
    return refusal("address", service.address, "a host name or an IP address, without a port");
  }
  for (const std::string& tag : service.tags) {
    if (!is_line(tag, tag_bytes_max)) {
      return refusal("tags", tag, "1 to 250 ASCII letters, digits, symbols and spaces");
    }
  }
  std::ranges::sort(service.tags);
  const auto repeated = std::ranges::unique(service.tags);
  service.tags.erase(repeated.begin(), repeated.end());
  for (const auto& [key, value] : service.meta) {
    if (!is_line(key, id_bytes_max) || key.contains(' ')) {
      return refusal("meta", key, "keys of 1 to 128 letters, digits and symbols, without spaces");
    }
  }
  if (auto error = problem_with_check(service.check, service.ttl, service.port != 0)) {
    return std::unexpected(std::move(*error));
  }
  if (auto checked = check_lifetime(service.remove_after); !checked) {
    return std::unexpected(checked.error());
  }
  if (auto checked = complete_checks(service); !checked) return std::unexpected(checked.error());
  if (service.weight == 0) return refusal("weight", "0", "1 to 65535");
  if (service.note.size() > member::service_note_bytes_max || !is_utf8(service.note)) {
    return refusal("note", service.note,
                   "text of at most " + std::to_string(member::service_note_bytes_max) + " bytes");
  }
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
    if (checked) checked = check_lifetime(added->remove_after);
    if (!checked) return std::unexpected(checked.error());
  } else if (auto* const hold = std::get_if<HoldService>(&change)) {
    if (auto checked = complete_hold(*hold); !checked) return std::unexpected(checked.error());
  }
  return change;
}

}  // namespace rollcall::runtime
