// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>

#include <nlohmann/json_fwd.hpp>

#include "agent/api/group_request.hpp"
#include "http/message.hpp"
#include "rollcall/service.hpp"

/// Services as requests and configuration files have them.
namespace rollcall::agent {

/// {"name","id","address","port","tags","meta","health","note","check","ttl","remove_after"}, all
/// optional except the name; `service` provides the defaults. The agent checks the values later.
std::expected<Service, http::Problem> service_in(const nlohmann::ordered_json& object,
                                                 Service service, CommandChecks commands);

/// The same object, without what is as by default.
nlohmann::ordered_json service_json(const Service& service);

}  // namespace rollcall::agent
