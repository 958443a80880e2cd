// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/schema/values.hpp"

namespace rollcall::agent {

using schema::Key;
using schema::RawValue;
using schema::Reload;
using schema::Scope;
using schema::Settings;

/// Where a value came from.
struct Origin {
  enum class Source : std::uint8_t { built_in, file, environment, flag, cluster };
  Source source = Source::built_in;
  /// The file, variable or flag; where the cluster's settings were changed, and when.
  std::string name = {};
  /// Only in files; 1 is the first.
  int line = 0;
  int column = 0;
};
/// "agent.yaml:3:5", "environment variable ROLLCALL_NAME", "flag --name", "default", "the cluster,
/// version 3".
std::string to_text(const Origin& origin);

/// One value that somebody gave, for a key that may not exist.
struct Assignment {
  std::string key;
  RawValue value;
  Origin origin;
};

/// One thing that is wrong with a configuration.
struct ConfigProblem {
  Origin where;
  /// Empty when it is about no single key.
  std::string key;
  /// What was found and what is allowed.
  std::string message;
  /// It may be right in a moment, such as a name that cannot be looked up now.
  bool may_pass = false;
};
/// "agent.yaml:3:5: probe-timeout: found …; allowed: …"
std::string to_text(const ConfigProblem& problem);

/// What was given, in its order, what could not even be read, and what is not heeded.
struct RawConfig {
  std::vector<Assignment> assignments;
  std::vector<ConfigProblem> problems;
  std::vector<std::string> warnings = {};
};

/// Reads YAML, and so JSON: one map of keys. A map below a key continues its name with a dot,
/// so that "http: {allow_get_mutations: true}" is "http.allow_get_mutations: true".
///
/// Limits: file_bytes_max.
RawConfig parse_config_text(const std::string& text, const std::string& file);
RawConfig read_config_file(const std::string& file);

}  // namespace rollcall::agent
