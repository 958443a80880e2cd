// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <string_view>

#include <nlohmann/json_fwd.hpp>

#include "rollcall/service_change.hpp"

/// What clients of Consul register, as services of rollcall.
namespace rollcall::agent::consul {

/// Only a file may name a command. Its numbers and switches come as text.
enum class From : std::uint8_t { request, file };

/// The body of agent/service/register. A check is critical at first, unless its Status says
/// otherwise.
///
/// Errors: a sentence; unknown fields, and what rollcall does not do.
std::expected<Service, std::string> service_in(const nlohmann::ordered_json& body,
                                               From from = From::request);

/// The body of agent/check/register.
std::expected<RegisterCheck, std::string> check_in(const nlohmann::ordered_json& body,
                                                   From from = From::request);

/// The body of agent/check/update; which check it is about is left empty.
std::expected<ReportCheck, std::string> report_in(const nlohmann::ordered_json& body);

}  // namespace rollcall::agent::consul
