// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <string_view>

#include <nlohmann/json_fwd.hpp>

#include "daemon/discovery/catalog.hpp"
#include "rollcall/member.hpp"

/// Members and services in the words of Consul's HTTP API.
///
/// Source: developer.hashicorp.com, "Consul HTTP API".
namespace rollcall::agent::consul {

/// What these clients call a datacenter is the name of the cluster.
struct Place {
  std::string datacenter;
};

nlohmann::ordered_json node_json(const Member& member, const Place& place);
nlohmann::ordered_json service_json(const Service& service, std::uint64_t index);
/// Lists of checks. The member's are its drain and those that were registered for it.
nlohmann::ordered_json member_checks_json(const Member& member);
nlohmann::ordered_json service_checks_json(const Member& member, const Service& service);
/// The member's, after one that passes as long as it is there.
nlohmann::ordered_json node_checks_json(const Member& member);
void append(nlohmann::ordered_json& list, const nlohmann::ordered_json& more);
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

// In Service::annotations.
inline constexpr std::string_view tag_order_key =
    "tag-order";  // places in the sorted tags, as JSON
inline constexpr std::string_view tagged_addresses_key = "addresses";  // JSON
inline constexpr std::string_view tag_override_key = "tag-override";

inline constexpr std::string_view node_drain_id = "_node_maintenance";
inline constexpr std::string_view service_drain_prefix = "_service_maintenance:";

}  // namespace rollcall::agent::consul
