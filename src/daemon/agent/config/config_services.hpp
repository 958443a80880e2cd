// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <expected>
#include <string>

#include <yaml-cpp/node/node.h>

#include "rollcall/service_change.hpp"

namespace rollcall::agent {

enum class ServiceSource : std::uint8_t { configuration, service_file };

/// One service, written with the fields of Service or as a registration for Consul. Empty fields
/// count as absent.
///
/// Errors: half a sentence with what was found and what is allowed. If neither format fits, the
///         error of the one that is usual in `source` comes first.
std::expected<Service, std::string> service_of(const YAML::Node& map, ServiceSource source);

/// A check that stands outside any service, as Consul has them. Errors: likewise.
std::expected<RegisterCheck, std::string> check_of(const YAML::Node& map);

}  // namespace rollcall::agent
