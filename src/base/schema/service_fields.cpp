// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "base/schema/service_fields.hpp"

#include <algorithm>

#include "base/address.hpp"
#include "base/schema/errors.hpp"
#include "base/service_name.hpp"
#include "base/text.hpp"

namespace rollcall {
namespace {

constexpr std::size_t id_bytes_max = 128;
// Proxies are told rules in tags: "urlprefix-/css strip=/css".
constexpr std::size_t tag_bytes_max = 250;
constexpr std::size_t address_bytes_max = 253;
constexpr Duration remove_after_min = std::chrono::seconds(1);
constexpr Duration remove_after_max = std::chrono::hours(720);
constexpr Duration serving_ttl_min = std::chrono::seconds(1);
constexpr Duration serving_ttl_max = std::chrono::hours(24);

// A closed port refuses at once, so it is critical after two intervals. The port of an overloaded
// server is silent, so that takes two timeouts.
constexpr Duration port_check_interval = std::chrono::seconds(1);
constexpr Duration port_check_timeout = std::chrono::seconds(6);
constexpr std::uint16_t port_check_misses = 2;

bool has_default_times(const GroupCheck& check) {
  const GroupCheck usual;
  return check.interval == usual.interval && check.timeout == usual.timeout &&
         check.misses == usual.misses;
}

bool is_visible(char c) {
  return c > ' ' && c < 0x7F;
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

}  // namespace

std::string fitting_note(std::string_view text) {
  constexpr int character_bytes_max = 4;
  std::string note(text.substr(0, service_note_bytes_max));
  for (char& c : note) {
    if (c == '\n' || c == '\r' || c == '\t') c = ' ';
    const bool is_control = static_cast<unsigned char>(c) < ' ' || c == 0x7F;
    if (is_control) c = '?';
  }
  // The last character may have been cut.
  if (is_utf8(text)) {
    for (int i = 1; i < character_bytes_max && !is_utf8(note); ++i) note.pop_back();
    return note;
  }
  std::ranges::replace_if(note, [](char c) { return static_cast<unsigned char>(c) > '~'; }, '?');
  return note;
}

std::string serving_id(const Service& service) {
  if (!service.id.empty()) return service.id;
  std::string id = service.name;
  if (!service.address.empty()) id += "-" + service.address;
  if (service.port != 0) id += "-" + std::to_string(service.port);
  return id;
}

std::string default_check_id(const std::string& service_id, std::size_t index) {
  return "service:" + service_id + ":" + std::to_string(index + 1);
}

Service with_port_check(Service service, PortCheck port_check) {
  const auto is_run = [](const auto& one) { return one.check.type != CheckType::none; };
  const bool has_check = is_run(service) || std::ranges::any_of(service.checks, is_run);
  if (port_check == PortCheck::tcp && service.port != 0 && !has_check) {
    service.check.type = CheckType::tcp;
    if (has_default_times(service.check)) {
      service.check.interval = port_check_interval;
      service.check.timeout = port_check_timeout;
      service.check.misses = port_check_misses;
    }
  }
  return service;
}

std::expected<Service, Error> with_checked_fields(Service service) {
  if (!is_valid_service_name(service.name)) {
    return value_refusal("service", service.name, std::string(service_name_rule));
  }
  if (service.id.empty()) service.id = service.name;
  if (!is_ascii_line(service.id, id_bytes_max) || service.id.starts_with(reserved_id_prefix)) {
    return value_refusal("id", service.id,
                         "up to 128 letters, digits, symbols and spaces, not starting with '" +
                             std::string(reserved_id_prefix) + "'");
  }
  if (service.address.size() > 1 && service.address.ends_with('.')) service.address.pop_back();
  if (service.address.size() > address_bytes_max ||
      (!service.address.empty() && !is_host(service.address))) {
    return value_refusal("address", service.address,
                         "a host name or an IP address, without a port");
  }
  for (const std::string& tag : service.tags) {
    if (!is_ascii_line(tag, tag_bytes_max)) {
      return value_refusal("tags", tag, "1 to 250 ASCII letters, digits, symbols and spaces");
    }
  }
  std::ranges::sort(service.tags);
  const auto repeated = std::ranges::unique(service.tags);
  service.tags.erase(repeated.begin(), repeated.end());
  for (const auto& [key, value] : service.meta) {
    if (!is_ascii_line(key, id_bytes_max) || key.contains(' ')) {
      return value_refusal("meta", key,
                           "keys of 1 to 128 letters, digits and symbols, without spaces");
    }
  }
  if (auto checked = check_remove_after(service.remove_after); !checked) {
    return std::unexpected(checked.error());
  }
  if (service.weight == 0) return value_refusal("weight", "0", "1 to 65535");
  if (service.note.size() > service_note_bytes_max || !is_utf8(service.note)) {
    return value_refusal("note", service.note,
                         "text of at most " + std::to_string(service_note_bytes_max) + " bytes");
  }
  return service;
}

std::expected<void, Error> check_serving_times(const Service& service) {
  const Duration ttl = service.ttl;
  if (ttl != Duration::zero() && (ttl < serving_ttl_min || ttl > serving_ttl_max)) {
    return value_refusal("ttl", duration_text(ttl), "1s to 24h");
  }
  Duration remove_after = service.remove_after;
  for (const NamedCheck& one : service.checks) {
    if (one.remove_after != Duration::zero()) remove_after = one.remove_after;
  }
  if (remove_after != Duration::zero()) {
    return value_refusal("remove_after", duration_text(remove_after),
                         "none, because this service ends with its program");
  }
  return {};
}

bool is_ascii_line(const std::string& text, std::size_t bytes_max) {
  const bool is_shown = std::ranges::all_of(text, [](char c) { return c == ' ' || is_visible(c); });
  return !text.empty() && text.size() <= bytes_max && is_shown;
}

std::expected<void, Error> check_remove_after(Duration remove_after) {
  const bool is_in_range = remove_after >= remove_after_min && remove_after <= remove_after_max;
  if (is_in_range || remove_after == Duration::zero()) return {};
  return value_refusal("remove_after", duration_text(remove_after), "1s to 720h");
}

std::unexpected<Error> value_refusal(const char* field, const std::string& found,
                                     const std::string& allowed) {
  return std::unexpected(
      invalid_option(field, "found '" + shown(found) + "'; allowed: " + allowed));
}

}  // namespace rollcall
