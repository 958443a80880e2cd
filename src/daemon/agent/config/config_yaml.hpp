// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <string>

#include <yaml-cpp/yaml.h>

#include "daemon/agent/config/config_file.hpp"

namespace rollcall::agent {

/// Settings that are a part of another document, such as an inventory.
struct EmbeddedConfig {
  RawConfig raw;
  /// The value of each assignment, by its key.
  std::map<std::string, YAML::Node> values;
};

/// Reads a map as parse_config_text() reads a whole file.
EmbeddedConfig parse_config_map(const YAML::Node& map);

}  // namespace rollcall::agent
