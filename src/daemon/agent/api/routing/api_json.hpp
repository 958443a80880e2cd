// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <string>
#include <string_view>
#include <utility>

#include <nlohmann/json_fwd.hpp>

#include "base/wall_time.hpp"
#include "client/api/conversions.hpp"
#include "client/api/json_view.hpp"
#include "rollcall/event.hpp"
#include "system/http/message.hpp"

/// Between HTTP messages and the described types of src/client/api.
namespace rollcall::agent {

using rollcall::time_text;

/// "2026-05-04 03:02:01", in UTC, as the reference systems write it.
std::string reference_time_text(WallTime time);

nlohmann::ordered_json tree_of(api::JsonView json);
/// For a body that is not of a described type. Errors: as for JsonBody::view().
std::expected<nlohmann::ordered_json, http::Problem> json_in(std::string_view body,
                                                             std::string_view wanted);

/// In one line. Bytes that are not UTF-8 become U+FFFD.
std::string whole_json(const nlohmann::ordered_json& value);
/// What was found, for a message: cut where it is long.
std::string shown_json(const nlohmann::ordered_json& value);

/// The answer to a value that cannot be taken.
http::Problem invalid_value(std::string message, std::string field = {});
/// 409: this agent does not do that, whatever the values are.
http::Problem not_allowed(std::string message);

/// Ended by a line break, as all bodies are.
template <class T>
http::Response json_answer(const T& value, unsigned status = 200) {
  constexpr std::size_t usual_bytes = 240;
  std::string body;
  body.reserve(usual_bytes);
  api::Codec<T>::write(body, value, api::element_field);
  body += '\n';
  return http::json_response(status, std::move(body));
}

using api::to_api;

}  // namespace rollcall::agent
