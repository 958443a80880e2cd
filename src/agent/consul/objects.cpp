// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "agent/consul/objects.hpp"

#include <array>
#include <cstddef>

#include <nlohmann/json.hpp>

#include "base/address.hpp"

namespace rollcall::consul {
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

/// In a service's meta.
constexpr std::string_view check_id_key = "consul-check-id";

/// An object also where there is nothing in it.
Json object_of(const Tags& tags) {
  Json json = Json::object();
  for (const auto& [key, value] : tags) {
    if (key != check_id_key) json[key] = value;
  }
  return json;
}

Json weights_json() {
  return {{"Passing", 1}, {"Warning", 1}};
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

std::string check_id_of(const Service& service) {
  const auto own = service.meta.find(check_id_key);
  return own == service.meta.end() ? usual_check_id(service.id) : own->second;
}

void remember_check(Service& service, const std::string& check_id) {
  service.meta.erase(std::string(check_id_key));
  if (!check_id.empty() && check_id != check_id_of(service)) {
    service.meta.emplace(check_id_key, check_id);
  }
}

Json node_json(const Member& member, const Place& place) {
  const std::string host = discovery::host_of(member);
  return {{"ID", uuid_of(member.id)},
          {"Node", member.name},
          {"Address", host},
          {"Datacenter", place.datacenter},
          {"TaggedAddresses", {{"lan", host}, {"wan", host}}},
          {"Meta", object_of(member.tags)},
          {"CreateIndex", 1},
          {"ModifyIndex", 1}};
}

Json service_json(const Service& service, std::uint64_t index) {
  return {{"ID", service.id},
          {"Service", service.name},
          {"Tags", service.tags},
          {"Address", service.address},
          {"TaggedAddresses", Json::object()},
          {"Meta", object_of(service.meta)},
          {"Port", service.port},
          {"Weights", weights_json()},
          {"EnableTagOverride", false},
          {"CreateIndex", 1},
          {"ModifyIndex", index}};
}

Json node_check_json(const Member& member) {
  const bool is_there = discovery::is_there(member);
  return {{"Node", member.name},
          {"CheckID", "serfHealth"},
          {"Name", "Serf Health Status"},
          {"Status", is_there ? "passing" : "critical"},
          {"Notes", ""},
          {"Output", "this member is " + std::string(to_text(member.state))},
          {"ServiceID", ""},
          {"ServiceName", ""},
          {"ServiceTags", Json::array()}};
}

Json service_check_json(const Member& member, const Service& service) {
  return {{"Node", member.name},
          {"CheckID", check_id_of(service)},
          {"Name", "Service '" + service.name + "' check"},
          {"Status", to_text(service.health)},
          {"Notes", ""},
          {"Output", service.note},
          {"ServiceID", service.id},
          {"ServiceName", service.name},
          {"ServiceTags", service.tags}};
}

Json health_json(const discovery::Instance& instance, const Place& place, std::uint64_t index) {
  const auto& [member, service] = instance;
  return {{"Node", node_json(*member, place)},
          {"Service", service_json(*service, index)},
          {"Checks", {node_check_json(*member), service_check_json(*member, *service)}}};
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
  json["ServiceTags"] = service->tags;
  json["ServiceMeta"] = object_of(service->meta);
  json["ServiceWeights"] = weights_json();
  json["ServiceEnableTagOverride"] = false;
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

}  // namespace rollcall::consul
