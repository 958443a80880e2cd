// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "runtime/node/service_rules.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>

#include "base/address.hpp"
#include "base/service_name.hpp"
#include "base/text.hpp"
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

}  // namespace

std::expected<Service, Error> checked_service(Service service) {
  if (!is_service_name(service.name)) {
    return refusal("service", service.name, std::string(service_name_rule));
  }
  if (service.id.empty()) service.id = service.name;
  const auto is_line = [](const std::string& text, std::size_t bytes_max) {
    const bool is_shown =
        std::ranges::all_of(text, [](char c) { return c == ' ' || is_visible(c); });
    return !text.empty() && text.size() <= bytes_max && is_shown;
  };
  if (!is_line(service.id, id_bytes_max) || service.id.starts_with(wire::system_tag_prefix)) {
    return refusal("id", service.id,
                   "up to 128 letters, digits, symbols and spaces, not starting with '" +
                       std::string(wire::system_tag_prefix) + "'");
  }
  if (service.address.size() > address_bytes_max ||
      (!service.address.empty() && !is_host(service.address))) {
    return refusal("address", service.address, "a host name or an IP address, without a port");
  }
  for (const std::string& tag : service.tags) {
    if (!is_line(tag, tag_bytes_max)) {
      return refusal("tags", tag, "1 to 250 letters, digits, symbols and spaces");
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
  if (auto error = problem_with_check(service.check, service.ttl, service.port != 0))
    return std::unexpected(std::move(*error));
  const bool is_removed = service.remove_after != Duration::zero();
  if (is_removed &&
      (service.remove_after < remove_after_min || service.remove_after > remove_after_max)) {
    return refusal("remove_after", duration_text(service.remove_after), "1s to 720h");
  }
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

}  // namespace rollcall::runtime
