// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/output/properties.hpp"

#include <algorithm>
#include <iostream>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "base/phrases.hpp"
#include "system/terminal/text.hpp"

namespace rollcall::cli {
namespace {

using Property = std::pair<std::string, std::string>;

/// A string as it is, anything else as JSON.
std::string value_text(const terminal::Json& value) {
  return value.is_string() ? value.get<std::string>()
                           : value.dump(-1, ' ', false, terminal::Json::error_handler_t::replace);
}

/// Shows an element of an array. The use of a limit reads "groups 12 of 250000".
std::string element_text(const terminal::Json& value) {
  if (!value.contains("name") || !value.contains("used") || !value.contains("limit")) {
    return value_text(value);
  }
  return value_text(value["name"]) + " " + value_text(value["used"]) + " of " +
         value_text(value["limit"]);
}

/// Two levels are all that agents send; deeper ones stay JSON.
void collect(const terminal::Json& object, const std::string& prefix,
             std::vector<Property>& properties) {
  for (const auto& [key, value] : object.items()) {
    if (value.is_object() && prefix.empty() && !value.empty()) {
      collect(value, key + ".", properties);
    } else if (value.is_null() || (value.is_object() && value.empty())) {
      properties.emplace_back(prefix + key, "-");
    } else {
      const std::string text =
          value.is_array() ? joined(value, ", ", element_text) : value_text(value);
      properties.emplace_back(prefix + key, text.empty() ? "-" : text);
    }
  }
}

}  // namespace

std::string properties_text(const terminal::Json& object) {
  if (!object.is_object()) return value_text(object) + "\n";
  std::vector<Property> properties;
  collect(object, "", properties);
  std::size_t widest = 0;
  for (const auto& [name, value] : properties) widest = std::max(widest, terminal::width(name));
  std::string text;
  for (const auto& [name, value] : properties) {
    text += printable(name) + std::string(widest - terminal::width(name) + 2, ' ') +
            printable(value) + "\n";
  }
  return text;
}

void print_properties(const std::string& json) {
  std::cout << properties_text(terminal::Json::parse(json));
}

}  // namespace rollcall::cli
