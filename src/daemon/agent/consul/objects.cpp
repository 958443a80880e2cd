// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/consul/objects.hpp"

#include <algorithm>
#include <array>
#include <cstddef>

#include <nlohmann/json.hpp>

#include "base/address.hpp"
#include "daemon/agent/api/routing/api_json.hpp"

namespace rollcall::agent::consul {
namespace {

using Json = nlohmann::ordered_json;

/// "1b4e28ba-2fa1-11d2-883f-0016d3cca427" of the 32 digits of a life.
std::string uuid_of(const std::string& id) {
  constexpr std::array<std::size_t, 4> dashes = {20, 16, 12, 8};
  std::string uuid = id;
  for (const std::size_t at : dashes) {
    if (at <= uuid.size()) uuid.insert(at, "-");
  }
  return uuid;
}

/// An object also where there is nothing in it.
Json object_of(const Tags& tags) {
  Json json = Json::object();
  for (const auto& [key, value] : tags) json[key] = value;
  return json;
}

Json weights_json(const Service& service) {
  return {{"Passing", service.weight}, {"Warning", service.warning_weight}};
}

/// Null if it is missing or malformed.
Json annotation_of(const Service& service, std::string_view key) {
  const auto found = service.annotations.find(key);
  if (found == service.annotations.end()) return {};
  return agent::json_in(found->second, "").value_or(Json());
}

/// In the order in which they were registered.
Json tags_json(const Service& service) {
  Json tags = Json::array();
  for (const Json& place : annotation_of(service, tag_order_key)) {
    if (!place.is_number_unsigned() || place >= service.tags.size()) return service.tags;
    tags.push_back(service.tags[place.get<std::size_t>()]);
  }
  return tags.size() < service.tags.size() ? Json(service.tags) : tags;
}

/// Consul adds the service's own address, if that is an IP address.
Json tagged_addresses_json(const Service& service) {
  Json json = annotation_of(service, tagged_addresses_key);
  if (!json.is_object()) json = Json::object();
  if (const auto ip = parse_address(to_text(HostPort{service.address, 1}))) {
    for (const std::string network : {"lan", "wan"}) {
      json.emplace(network + (ip->is_v4() ? "_ipv4" : "_ipv6"),
                   Json{{"Address", service.address}, {"Port", service.port}});
    }
  }
  return json;
}

std::string_view consul_type(const GroupCheck& check) {
  if (check.type == CheckType::command) return "script";
  return check.type == CheckType::none ? "ttl" : to_text(check.type);
}

/// For a check of the member, the service is empty.
Json check_json(const Member& member, const Service& service, const NamedCheck& one,
                std::string_view type) {
  return {{"Node", member.name},
          {"CheckID", one.id},
          {"Name", one.name.empty() ? "Service '" + service.name + "' check" : one.name},
          {"Status", to_text(one.health)},
          {"Notes", one.description},
          {"Output", one.note},
          {"ServiceID", service.id},
          {"ServiceName", service.name},
          {"ServiceTags", tags_json(service)},
          {"Type", type}};
}

/// Whether its health or note comes from something that has no name: Service::check, a report, or
/// checks that had no room in its fact.
bool has_unnamed_check(const Member& member, const Service& service) {
  if (discovery::has_check(service)) return true;
  Health named = service.drained || member.drained ? Health::critical : Health::passing;
  for (const auto* const checks : {&service.checks, &member.checks}) {
    for (const NamedCheck& one : *checks) named = std::max(named, one.health);
  }
  return service.health > named ||
         (named == Health::passing && service.checks.empty() && !service.note.empty());
}

/// Of serf, whose numbers these are.
int status_of(MemberState state) {
  switch (state) {
    case MemberState::alive:
    case MemberState::suspect:
      return 1;
    case MemberState::left:
      return 3;
    case MemberState::failed:
      return 4;
  }
  return 0;
}

}  // namespace

Json node_json(const Member& member, const Place& place) {
  const std::string host = discovery::host_of(member);
  const std::string family = host.contains(':') ? "_ipv6" : "_ipv4";
  return {{"ID", uuid_of(member.id)},
          {"Node", member.name},
          {"Address", host},
          {"Datacenter", place.datacenter},
          {"TaggedAddresses",
           {{"lan", host}, {"wan", host}, {"lan" + family, host}, {"wan" + family, host}}},
          {"Meta", object_of(member.tags)},
          {"CreateIndex", 1},
          {"ModifyIndex", 1}};
}

Json service_json(const Service& service, std::uint64_t index) {
  return {{"ID", service.id},
          {"Service", service.name},
          {"Tags", tags_json(service)},
          {"Address", service.address},
          {"TaggedAddresses", tagged_addresses_json(service)},
          {"Meta", object_of(service.meta)},
          {"Port", service.port},
          {"Weights", weights_json(service)},
          {"EnableTagOverride", service.annotations.contains(tag_override_key)},
          {"CreateIndex", 1},
          {"ModifyIndex", index}};
}

void append(Json& list, const Json& more) {
  list.insert(list.end(), more.begin(), more.end());
}

Json member_checks_json(const Member& member) {
  Json list = Json::array();
  if (member.drained) {
    const NamedCheck drain{.id = std::string(node_drain_id),
                           .name = "Node Maintenance Mode",
                           .description = *member.drained};
    list.push_back(check_json(member, {}, drain, "maintenance"));
  }
  for (const NamedCheck& one : member.checks) {
    list.push_back(check_json(member, {}, one, consul_type(one.check)));
  }
  return list;
}

Json node_checks_json(const Member& member) {
  const NamedCheck alive{
      .id = "serfHealth",
      .name = "Serf Health Status",
      .health = discovery::is_there(member) ? Health::passing : Health::critical,
      .note = "this member is " + std::string(to_text(discovery::serving_state(member)))};
  Json list = Json::array({check_json(member, {}, alive, "")});
  append(list, member_checks_json(member));
  return list;
}

Json service_checks_json(const Member& member, const Service& service) {
  Json list = Json::array();
  if (service.drained) {
    const NamedCheck drain{.id = std::string(service_drain_prefix) + service.id,
                           .name = "Service Maintenance Mode",
                           .description = *service.drained};
    list.push_back(check_json(member, service, drain, "maintenance"));
  }
  if (has_unnamed_check(member, service)) {
    const NamedCheck one{
        .id = usual_check_id(service.id), .health = service.health, .note = service.note};
    list.push_back(check_json(member, service, one,
                              discovery::has_check(service) ? consul_type(service.check) : ""));
  }
  for (const NamedCheck& one : service.checks) {
    list.push_back(check_json(member, service, one, consul_type(one.check)));
  }
  return list;
}

Json health_json(const discovery::Instance& instance, const Place& place, std::uint64_t index) {
  const auto& [member, service] = instance;
  Json checks = node_checks_json(*member);
  append(checks, service_checks_json(*member, *service));
  return {{"Node", node_json(*member, place)},
          {"Service", service_json(*service, index)},
          {"Checks", checks}};
}

Json catalog_json(const discovery::Instance& instance, const Place& place, std::uint64_t index) {
  const auto& [member, service] = instance;
  Json json = node_json(*member, place);
  json.erase("Meta");
  json["NodeMeta"] = object_of(member->tags);
  json["ServiceID"] = service->id;
  json["ServiceName"] = service->name;
  json["ServiceAddress"] = service->address;
  json["ServicePort"] = service->port;
  json["ServiceTags"] = tags_json(*service);
  json["ServiceTaggedAddresses"] = tagged_addresses_json(*service);
  json["ServiceMeta"] = object_of(service->meta);
  json["ServiceWeights"] = weights_json(*service);
  json["ServiceEnableTagOverride"] = service->annotations.contains(tag_override_key);
  json["ModifyIndex"] = index;
  return json;
}

Json agent_member_json(const Member& member) {
  const auto address = parse_host_port(member.address);
  return {{"Name", member.name},
          {"Addr", discovery::host_of(member)},
          {"Port", address ? address->port : 0},
          {"Tags", object_of(member.tags)},
          {"Status", status_of(member.state)}};
}

}  // namespace rollcall::agent::consul
