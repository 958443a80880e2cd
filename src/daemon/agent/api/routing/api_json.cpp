// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/api/routing/api_json.hpp"

#include <cstdint>
#include <utility>

#include <nlohmann/json.hpp>

#include "base/text.hpp"
#include "base/unicode_controls.hpp"
#include "daemon/agent/api/routing/json_body.hpp"

namespace rollcall::agent {

std::string reference_time_text(WallTime time) {
  std::string text = time_text(time);
  text[text.find('T')] = ' ';
  return text.substr(0, text.find('.'));
}

http::Problem invalid_value(std::string message, std::string field) {
  return {.code = "invalid-value", .message = std::move(message), .field = std::move(field)};
}

http::Problem not_allowed(std::string message) {
  return {.status = 409, .code = "not-allowed", .message = std::move(message)};
}

nlohmann::ordered_json tree_of(api::JsonView json) {
  if (const auto* const text = json.as<std::string_view>()) return *text;
  if (const auto* const number = json.as<std::uint64_t>()) return *number;
  if (const auto* const number = json.as<std::int64_t>()) return *number;
  if (const auto* const number = json.as<double>()) return *number;
  if (const auto* const flag = json.as<bool>()) return *flag;
  if (json.is_null()) return nullptr;
  nlohmann::ordered_json tree =
      json.is_list() ? nlohmann::ordered_json::array() : nlohmann::ordered_json::object();
  for (const api::JsonView one : json) {
    if (json.is_list()) {
      tree.push_back(tree_of(one));
    } else {
      // No name is there twice, and looking each one up would take quadratic time.
      tree.get_ref<nlohmann::ordered_json::object_t&>().emplace_back(one.name(), tree_of(one));
    }
  }
  return tree;
}

std::expected<nlohmann::ordered_json, http::Problem> json_in(std::string_view body,
                                                             std::string_view wanted) {
  return JsonBody(body).view(wanted).transform(tree_of);
}

std::string whole_json(const nlohmann::ordered_json& value) {
  return escape_unicode_controls(
      value.dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace));
}

std::string shown_json(const nlohmann::ordered_json& value) {
  return shown(whole_json(value));
}

}  // namespace rollcall::agent
