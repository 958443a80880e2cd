// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <string>

#include <yaml-cpp/node/node.h>

#include "rollcall/service.hpp"

namespace rollcall::agent {

/// One service of a configuration file, written as a map with the fields of Service.
///
/// Errors: half a sentence with what was found and what is allowed.
std::expected<Service, std::string> service_of(const YAML::Node& map);

}  // namespace rollcall::agent
