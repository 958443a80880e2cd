// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <string_view>

#include <nlohmann/json_fwd.hpp>

#include "discovery/catalog.hpp"
#include "rollcall/member.hpp"

/// Members and services in the words of Consul's HTTP API.
///
/// Source: developer.hashicorp.com, "Consul HTTP API".
namespace rollcall::consul {

/// What these clients call a datacenter is the name of the cluster.
struct Place {
  std::string datacenter;
};

nlohmann::ordered_json node_json(const Member& member, const Place& place);
nlohmann::ordered_json service_json(const Service& service, std::uint64_t index);
/// The member's own check, which passes as long as it is there.
nlohmann::ordered_json node_check_json(const Member& member);
nlohmann::ordered_json service_check_json(const Member& member, const Service& service);
/// {"Node","Service","Checks"}
nlohmann::ordered_json health_json(const discovery::Instance& instance, const Place& place,
                                   std::uint64_t index);
/// A flat object, as the catalog has them.
nlohmann::ordered_json catalog_json(const discovery::Instance& instance, const Place& place,
                                    std::uint64_t index);
/// {"Name","Addr","Port","Tags","Status"}
nlohmann::ordered_json agent_member_json(const Member& member);

/// "service:web" for the service with the id "web".
inline std::string usual_check_id(const std::string& service_id) {
  return "service:" + service_id;
}
/// What its client called its check, or the usual id.
std::string check_id_of(const Service& service);
/// Keeps the id with the service, where it is not the usual one: clients go on after a restart.
void remember_check(Service& service, const std::string& check_id);

}  // namespace rollcall::consul
