// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <string_view>

#include <nlohmann/json_fwd.hpp>

#include "rollcall/service.hpp"

/// What clients of Consul register, as services of rollcall.
namespace rollcall::consul {

/// A service with the id of its check.
struct Registration {
  Service service;
  std::string check_id;  // empty: it has none
};

/// The body of agent/service/register. A service that reports itself is critical until it does,
/// unless its check's Status says otherwise.
///
/// Errors: a sentence; more than one check, and kinds of checks that there are not.
std::expected<Registration, std::string> service_in(const nlohmann::ordered_json& body);

/// The body of agent/check/register for a service that is there: the same service with that check.
std::expected<Registration, std::string> check_in(const nlohmann::ordered_json& body,
                                                  Service service);
/// "passing", "warning" or "critical".
std::optional<Health> parse_status(std::string_view text);

/// Which service the check is of; empty: of the node.
std::string service_id_in(const nlohmann::ordered_json& check);

}  // namespace rollcall::consul
