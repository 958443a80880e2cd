// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/config/config_protections.hpp"

#include <algorithm>
#include <array>
#include <set>

#include "base/address_range.hpp"

namespace rollcall::agent {
namespace {

constexpr auto protections = std::to_array<std::string_view>(
    {"key-file", "identity-file", "token-file", "http-cert-file", "http-key-file",
     "http-client-ca-file", "registry-ca-file", "allow"});

/// The first word of YAML or JSON, without the punctuation around it.
std::string_view first_bare_word(std::string_view text) {
  constexpr std::string_view punctuation = " \t\r\"'[],";
  text.remove_prefix(std::min(text.find_first_not_of(punctuation), text.size()));
  return text.substr(0, text.find_first_of(punctuation));
}

/// The protection that a line would set if it were not indented; null: none.
const Key* protection_in(std::string_view line) {
  const std::size_t colon = line.find(':');
  if (colon == std::string_view::npos) return nullptr;
  const Key* const key = schema::find_key(first_bare_word(line.substr(0, colon)));
  if (key == nullptr || !is_protection(*key)) return nullptr;
  // "allow" is a common word, and "allow: reads" is a fine tag.
  if (key->name == "allow" && !parse_range(first_bare_word(line.substr(colon + 1)))) return nullptr;
  return key;
}

}  // namespace

bool is_protection(const Key& key) {
  return std::ranges::find(protections, key.name) != protections.end();
}

ConfigProblems swallowed_protections(std::string_view text, const std::string& file,
                                     const RawConfig& parsed) {
  std::set<const Key*> settled;
  // "key-file:" below "http:" is a setting of its own.
  std::set<int> assigning_lines;
  for (const Assignment& assignment : parsed.assignments) {
    settled.insert(schema::find_key(assignment.key));
    assigning_lines.insert(assignment.origin.line);
  }
  ConfigProblems problems;
  for (int number = 1; !text.empty(); ++number) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    const Key* const key = protection_in(line);
    if (key == nullptr || assigning_lines.contains(number) || !settled.insert(key).second) continue;
    const int column = static_cast<int>(line.find_first_not_of(" \t")) + 1;
    problems.push_back(
        {{.source = Origin::Source::file, .name = file, .line = number, .column = column},
         std::string(key->name),
         "found inside the setting above, where it protects nothing; move it to the top level, or, "
         "if it belongs there, write that setting on one line"});
  }
  return problems;
}

std::vector<std::string> empty_protections(const Config& config,
                                           const std::vector<std::string>& own_variables) {
  const auto is_set = [&](const std::string& variable) {
    return std::ranges::find(own_variables, variable) != own_variables.end();
  };
  std::vector<std::string> warnings;
  if (config.file.empty() && is_set("ROLLCALL_CONFIG")) {
    warnings.emplace_back(
        "no configuration file is read: environment variable ROLLCALL_CONFIG is empty");
  }
  for (const Key& key : schema::all_keys()) {
    if (!is_protection(key) || !schema::value_text(config.settings, key).empty()) continue;
    if (key.name == "key-file" && !config.settings.keys.empty()) continue;
    Origin origin = config.origin_of(key.name);
    if (origin.source == Origin::Source::built_in) {
      origin = {.source = Origin::Source::environment, .name = schema::variable_name(key)};
      if (!is_set(origin.name)) continue;
    }
    warnings.push_back(to_text(origin) + ": " + std::string(key.name) +
                       " is empty, so this protection is off");
  }
  return warnings;
}

}  // namespace rollcall::agent
