// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/schema/service_fields.hpp"
#include "protocol/gossip/facts/fact_list.hpp"
#include "protocol/gossip/membership/member_table.hpp"
#include "rollcall/error.hpp"
#include "rollcall/service.hpp"

/// Services as members tell them to one another: a fact each, under gossip::Topic::services.
///
/// Source: PROTOCOL.md, "Facts".
namespace rollcall::member {

/// Services by id.
using Services = std::map<std::string, Service, std::less<>>;

/// One service, encoded.
inline constexpr std::size_t service_bytes_max = std::size_t{4} << 10U;
/// Of service_bytes_max, what its program may fill: its health and a note come later.
inline constexpr std::size_t service_content_bytes_max = 3800;
/// All services of a member.
inline constexpr std::size_t services_bytes_max = std::size_t{60} << 10U;

/// Service::checks and Member::checks.
inline constexpr std::size_t checks_max = 32;

/// A member's own checks and drain are told and stored like a service with this id.
inline constexpr std::string_view whole_member_id = "rollcall.member";

/// In the record of a member that has facts about services, so that others know to wait for them.
inline constexpr std::string_view services_tag = "rollcall.s";
/// How long services stay in lookups during a planned restart of their agent.
inline constexpr Duration restart_time_max = std::chrono::seconds(30);

/// Whether it is within service_content_bytes_max.
bool fits(const Service& service);
/// What it takes of services_bytes_max, whatever its health.
std::size_t essential_bytes(const Service& service);
Error too_many_services();
Error too_many_checks();

/// The service must fit. Others are not told how it is checked. In brief, they are told only what
/// lookups need: no notes, single checks or annotations.
enum class Reader : std::uint8_t { others_in_brief, others, own_disk };
std::string encode_service(const Service& service, Reader reader = Reader::others);
/// Nothing, if that is none: it may be of a later version.
std::optional<Service> decode_service(std::string_view id, std::string_view encoded);

/// What that member offers, by id.
std::vector<Service> services_of(const gossip::MemberTable& members, gossip::Slot slot);

}  // namespace rollcall::member
