// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/services/service_facts.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "base/check.hpp"
#include "base/numbers.hpp"
#include "base/schema/errors.hpp"
#include "base/service_name.hpp"
#include "base/text.hpp"
#include "protocol/gossip/facts/topics.hpp"
#include "protocol/wire/tags.hpp"
#include "protocol/wire/versions.hpp"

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
constexpr std::string_view weight_key = "weight";
constexpr std::string_view warning_weight_key = "warning-weight";
constexpr std::string_view drained_key = "drained";
constexpr std::string_view annotation_prefix = "x.";
constexpr std::size_t stored_service_bytes_max = std::size_t{512} << 10U;
constexpr std::string_view tag_prefix = "tag.";
constexpr std::string_view meta_prefix = "meta.";

std::string check_text(const GroupCheck& check) {
  return std::string(to_text(check.type)) + " " + duration_text(check.interval) + " " +
         duration_text(check.timeout) + " " + std::to_string(check.misses) + " " +
         std::to_string(check.successes) + " " + std::to_string(check.status) + " " + check.target;
}

CheckType parse_check_type(std::string_view text) {
  for (const CheckType known :
       {CheckType::tcp, CheckType::http, CheckType::grpc, CheckType::command}) {
    if (to_text(known) == text) return known;
  }
  return CheckType::none;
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
    *number = leading_number<std::uint16_t>(next()).value_or(*number);
  }
  check.type = parse_check_type(type);
  if (!interval || !timeout || check.type == CheckType::none) return {};
  check.interval = *interval;
  check.timeout = *timeout;
  check.target = text;
  return check;
}

/// The keys of the Nth named check begin with this.
std::string check_prefix(std::size_t index) {
  return std::to_string(index) + ".";
}

struct FactWriter {
  wire::Tags& tags;
  std::string prefix = {};

  void text(std::string_view key, std::string_view value) const {
    if (!value.empty()) tags.emplace(prefix + std::string(key), value);
  }
  void number(std::string_view key, std::uint16_t value, std::uint16_t usual) const {
    if (value != usual) text(key, std::to_string(value));
  }
  void time(std::string_view key, Duration value) const {
    if (value > Duration::zero()) text(key, duration_text(value));
  }
  void map(std::string_view below, const Tags& values) const {
    for (const auto& [key, value] : values) tags.emplace(prefix + std::string(below) + key, value);
  }
  /// What a Service and a NamedCheck have in common.
  void check(const auto& one, Reader reader) const {
    if (one.health != Health::passing) text(health_key, to_text(one.health));
    if (reader != Reader::others_in_brief) text(note_key, one.note);
    if (reader != Reader::own_disk) return;
    if (one.check.type != CheckType::none) text(check_key, check_text(one.check));
    text("method", one.check.method);
    map("header.", one.check.headers);
    text("body", one.check.body);
    time(ttl_key, one.ttl);
    time(remove_key, one.remove_after);
  }
};

wire::Tags to_tags(const Service& service, Reader reader) {
  wire::Tags tags;
  const FactWriter out{tags};
  out.text(name_key, service.name);
  out.text(address_key, service.address);
  out.number(port_key, service.port, 0);
  out.number(weight_key, service.weight, 1);
  out.number(warning_weight_key, service.warning_weight, 1);
  out.check(service, reader);
  for (const std::string& tag : service.tags) tags.emplace(std::string(tag_prefix) + tag, "");
  out.map(meta_prefix, service.meta);
  if (reader == Reader::others_in_brief) return tags;
  if (service.drained) tags.emplace(drained_key, *service.drained);
  out.map(annotation_prefix, service.annotations);
  for (std::size_t i = 0; i < service.checks.size(); ++i) {
    const NamedCheck& one = service.checks[i];
    const FactWriter named{tags, check_prefix(i)};
    named.text("id", one.id);
    named.text(name_key, one.name);
    named.text("about", one.description);
    if (one.check.type != CheckType::none) named.text("type", to_text(one.check.type));
    named.check(one, reader);
  }
  return tags;
}

std::optional<Health> parse_health(std::string_view text) {
  for (const Health health : {Health::passing, Health::warning, Health::critical}) {
    if (to_text(health) == text) return health;
  }
  return std::nullopt;
}

struct FactFields {
  const wire::Tags& tags;
  std::string prefix = {};

  [[nodiscard]] std::string text(std::string_view key) const {
    const auto found = tags.find(prefix + std::string(key));
    return found == tags.end() ? "" : found->second;
  }
  void number(std::string_view key, std::uint16_t& value) const {
    value = leading_number<std::uint16_t>(text(key)).value_or(value);
  }
  [[nodiscard]] Duration time(std::string_view key) const {
    return parse_duration(text(key)).value_or(Duration::zero());
  }
  [[nodiscard]] Tags map(std::string_view below) const {
    const std::string begin = prefix + std::string(below);
    Tags values;
    for (auto at = tags.lower_bound(begin); at != tags.end() && at->first.starts_with(begin);
         ++at) {
      values.emplace(at->first.substr(begin.size()), at->second);
    }
    return values;
  }
  void check(auto& one) const {
    const std::string health = text(health_key);
    one.health = health.empty() ? Health::passing : parse_health(health).value_or(Health::critical);
    one.note = text(note_key);
    one.check = parse_check(text(check_key));
    one.check.method = text("method");
    one.check.headers = map("header.");
    one.check.body = text("body");
    one.ttl = time(ttl_key);
    one.remove_after = time(remove_key);
  }
};

}  // namespace

bool fits(const Service& service) {
  wire::Tags annotations;
  FactWriter{annotations}.map(annotation_prefix, service.annotations);
  return wire::encode_tags(to_tags(service, Reader::others_in_brief), service_content_bytes_max) &&
         wire::encode_tags(annotations, service_bytes_max);
}

std::string encode_service(const Service& service, Reader reader) {
  auto encoded =
      wire::encode_tags(to_tags(service, reader),
                        reader == Reader::own_disk ? stored_service_bytes_max : service_bytes_max);
  if (!encoded && reader == Reader::others) {
    wire::Tags brief = to_tags(service, Reader::others_in_brief);
    FactWriter{brief}.text(note_key, service.note);
    encoded = wire::encode_tags(brief, service_bytes_max);
  }
  ROLLCALL_CHECK(encoded.has_value());
  return std::string(as_text(*encoded));
}

std::optional<Service> decode_service(std::string_view id, std::string_view encoded) {
  const auto tags = wire::decode_tags(as_bytes(encoded), stored_service_bytes_max);
  if (!tags || (id.starts_with(wire::system_tag_prefix) && id != whole_member_id)) {
    return std::nullopt;
  }
  const FactFields in{*tags};
  Service service{.id = std::string(id),
                  .name = in.text(name_key),
                  .address = in.text(address_key),
                  .meta = in.map(meta_prefix),
                  .annotations = in.map(annotation_prefix)};
  if (!is_valid_service_name(service.name)) return std::nullopt;
  in.number(port_key, service.port);
  in.number(weight_key, service.weight);
  in.number(warning_weight_key, service.warning_weight);
  in.check(service);
  for (const auto& tag : in.map(tag_prefix)) service.tags.push_back(tag.first);
  if (tags->contains(drained_key)) service.drained = in.text(drained_key);
  for (std::size_t i = 0; i < checks_max; ++i) {
    const FactFields named{*tags, check_prefix(i)};
    NamedCheck one{
        .id = named.text("id"), .name = named.text(name_key), .description = named.text("about")};
    if (one.id.empty()) break;
    named.check(one);
    one.check.type = parse_check_type(named.text("type"));
    service.checks.push_back(std::move(one));
  }
  return service;
}

std::size_t essential_bytes(const Service& service) {
  if (service.id == whole_member_id) return 0;
  Service longest = service;
  longest.health = Health::critical;
  return service.id.size() + encode_service(longest, Reader::others_in_brief).size();
}

Error too_many_services() {
  return invalid_option("service", "this member's services are too long in total; allowed: " +
                                       std::to_string(services_bytes_max) + " bytes");
}

Error too_many_checks() {
  return invalid_option("checks", "there are too many; allowed: " + std::to_string(checks_max) +
                                      " for each service, and as many for the member");
}

std::vector<Service> services_of(const gossip::MemberTable& members, gossip::Slot slot) {
  std::vector<Service> services;
  const auto topic = static_cast<std::uint8_t>(gossip::Topic::services);
  const gossip::FactList* const list = members.facts().find(slot, topic);
  if (list == nullptr) return services;
  for (const auto& [id, encoded] : list->map()) {
    if (id == whole_member_id) continue;
    if (auto service = decode_service(id, encoded)) services.push_back(std::move(*service));
  }
  return services;
}

}  // namespace rollcall::member
