// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "member/services/service_facts.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>

#include "base/check.hpp"
#include "base/service_name.hpp"
#include "base/text.hpp"
#include "core/facts/topics.hpp"
#include "schema/errors.hpp"
#include "wire/tags.hpp"
#include "wire/versions.hpp"

namespace rollcall {

std::string_view to_text(CheckType type) {
  switch (type) {
    case CheckType::none:
      return "none";
    case CheckType::tcp:
      return "tcp";
    case CheckType::http:
      return "http";
    case CheckType::grpc:
      return "grpc";
    case CheckType::command:
      return "command";
  }
  return "unknown";
}

std::string_view to_text(Health health) {
  switch (health) {
    case Health::passing:
      return "passing";
    case Health::warning:
      return "warning";
    case Health::critical:
      return "critical";
  }
  return "unknown";
}

}  // namespace rollcall

namespace rollcall::member {
namespace {

// What a fact says, as tags do.
constexpr std::string_view name_key = "name";
constexpr std::string_view address_key = "address";
constexpr std::string_view port_key = "port";
constexpr std::string_view health_key = "health";
constexpr std::string_view check_key = "check";  // "http 5s 2s 3 1 0 http://10.0.0.7/up"
constexpr std::string_view ttl_key = "ttl";
constexpr std::string_view remove_key = "remove-after";
constexpr std::string_view note_key = "note";
constexpr std::string_view tag_prefix = "tag.";
constexpr std::string_view meta_prefix = "meta.";

std::string check_text(const GroupCheck& check) {
  return std::string(to_text(check.type)) + " " + duration_text(check.interval) + " " +
         duration_text(check.timeout) + " " + std::to_string(check.misses) + " " +
         std::to_string(check.successes) + " " + std::to_string(check.status) + " " + check.target;
}

/// None, where it is written otherwise.
GroupCheck parse_check(std::string_view text) {
  const auto next = [&text] {
    const std::size_t end = std::min(text.find(' '), text.size());
    const std::string word(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
    return word;
  };
  GroupCheck check;
  const std::string type = next();
  const auto interval = parse_duration(next());
  const auto timeout = parse_duration(next());
  for (std::uint16_t* const number : {&check.misses, &check.successes, &check.status}) {
    const std::string digits = next();
    std::from_chars(digits.data(), digits.data() + digits.size(), *number);
  }
  for (const CheckType known :
       {CheckType::tcp, CheckType::http, CheckType::grpc, CheckType::command}) {
    if (to_text(known) == type) check.type = known;
  }
  if (!interval || !timeout || check.type == CheckType::none) return {};
  check.interval = *interval;
  check.timeout = *timeout;
  check.target = text;
  return check;
}

wire::Tags to_tags(const Service& service, Reader reader) {
  wire::Tags tags{{std::string(name_key), service.name}};
  const auto add = [&tags](std::string_view key, std::string value) {
    tags.emplace(key, std::move(value));
  };
  if (!service.address.empty()) add(address_key, service.address);
  if (service.port != 0) add(port_key, std::to_string(service.port));
  if (service.health != Health::passing) add(health_key, std::string(to_text(service.health)));
  if (reader == Reader::own_disk && service.check.type != CheckType::none) {
    add(check_key, check_text(service.check));
  }
  if (reader == Reader::own_disk && service.ttl > Duration::zero()) {
    add(ttl_key, duration_text(service.ttl));
  }
  if (reader == Reader::own_disk && service.remove_after > Duration::zero()) {
    add(remove_key, duration_text(service.remove_after));
  }
  if (!service.note.empty()) add(note_key, service.note);
  for (const std::string& tag : service.tags) add(std::string(tag_prefix) + tag, "");
  for (const auto& [key, value] : service.meta) add(std::string(meta_prefix) + key, value);
  return tags;
}

std::optional<Health> parse_health(std::string_view text) {
  for (const Health health : {Health::passing, Health::warning, Health::critical}) {
    if (to_text(health) == text) return health;
  }
  return std::nullopt;
}

Service without_note(Service service) {
  service.note.clear();
  return service;
}

}  // namespace

bool fits(const Service& service) {
  return wire::encode_tags(to_tags(service, Reader::own_disk), service_content_bytes_max)
      .has_value();
}

std::string fitting_note(std::string_view text) {
  constexpr int character_bytes_max = 4;
  std::string note(text.substr(0, service_note_bytes_max));
  for (char& c : note) {
    if (c == '\n' || c == '\r' || c == '\t') c = ' ';
    const bool is_control = (c >= 0 && c < ' ') || c == 0x7F;
    if (is_control) c = '?';
  }
  // The last character may have been cut.
  if (is_utf8(text)) {
    for (int i = 1; i < character_bytes_max && !is_utf8(note); ++i) note.pop_back();
    return note;
  }
  std::ranges::replace_if(note, [](char c) { return c < ' ' || c == 0x7F; }, '?');
  return note;
}

std::string encode_service(const Service& service, Reader reader) {
  const auto encoded = wire::encode_tags(to_tags(service, reader), service_bytes_max);
  ROLLCALL_CHECK(encoded.has_value());
  return std::string(as_text(*encoded));
}

std::optional<Service> decode_service(std::string_view id, std::string_view encoded) {
  const auto tags = wire::decode_tags(as_bytes(encoded), service_bytes_max);
  if (!tags || id.starts_with(wire::system_tag_prefix)) return std::nullopt;
  Service service{.id = std::string(id)};
  for (const auto& [key, value] : *tags) {
    if (key == name_key) {
      service.name = value;
    } else if (key == address_key) {
      service.address = value;
    } else if (key == port_key) {
      std::from_chars(value.data(), value.data() + value.size(), service.port);
    } else if (key == health_key) {
      service.health = parse_health(value).value_or(Health::critical);
    } else if (key == check_key) {
      service.check = parse_check(value);
    } else if (key == ttl_key) {
      service.ttl = parse_duration(value).value_or(Duration::zero());
    } else if (key == remove_key) {
      service.remove_after = parse_duration(value).value_or(Duration::zero());
    } else if (key == note_key) {
      service.note = value;
    } else if (key.starts_with(tag_prefix)) {
      service.tags.push_back(key.substr(tag_prefix.size()));
    } else if (key.starts_with(meta_prefix)) {
      service.meta.emplace(key.substr(meta_prefix.size()), value);
    }
  }
  if (!is_service_name(service.name)) return std::nullopt;
  return service;
}

std::optional<Error> problem_with(const Services& services) {
  std::size_t bytes = 0;
  for (const auto& [id, service] : services) {
    Service longest = without_note(service);
    longest.health = Health::critical;
    bytes += id.size() + encode_service(longest).size();
  }
  if (bytes <= services_bytes_max) return std::nullopt;
  return invalid_option("service", "this member's services are too long in total; allowed: " +
                                       std::to_string(services_bytes_max) + " bytes");
}

core::FactMap to_facts(const Services& services) {
  core::FactMap facts;
  std::size_t bytes = 0;
  for (const auto& [id, service] : services) {
    const auto fact = facts.emplace(id, encode_service(service)).first;
    bytes += id.size() + fact->second.size();
  }
  if (bytes <= services_bytes_max) return facts;
  for (auto& [id, encoded] : facts) encoded = encode_service(without_note(services.at(id)));
  return facts;
}

std::vector<Service> services_of(const core::MemberTable& members, core::Slot slot) {
  std::vector<Service> services;
  const auto topic = static_cast<std::uint8_t>(core::Topic::services);
  const core::FactList* const list = members.facts().find(slot, topic);
  if (list == nullptr) return services;
  for (const auto& [id, encoded] : list->map()) {
    if (auto service = decode_service(id, encoded)) services.push_back(std::move(*service));
  }
  return services;
}

}  // namespace rollcall::member
