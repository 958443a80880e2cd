// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/api/api_json.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <optional>
#include <set>
#include <utility>

#include <nlohmann/json.hpp>

#include "base/text.hpp"
#include "base/trim.hpp"
#include "base/unicode_controls.hpp"

namespace rollcall::agent {
namespace {

using Json = nlohmann::ordered_json;

/// The deepest request, that for faults, has three.
constexpr std::size_t json_depth_max = 16;

/// Watches a text being parsed for what no request may have.
class JsonWatch {
 public:
  /// Whether the parser shall keep the value.
  bool see(int at, Json::parse_event_t event, const Json& parsed) {
    const auto depth = static_cast<std::size_t>(at);
    if (depth > json_depth_max) {
      is_too_deep_ = true;
      return false;
    }
    if (event == Json::parse_event_t::object_start) names_.at(depth + 1).clear();
    if (event == Json::parse_event_t::key && !twice_) {
      const auto& name = parsed.get_ref<const std::string&>();
      if (!names_.at(depth).insert(name).second) twice_ = name;
    }
    return true;
  }
  [[nodiscard]] bool is_too_deep() const { return is_too_deep_; }
  /// A name that one object has twice.
  [[nodiscard]] const std::optional<std::string>& twice() const { return twice_; }

 private:
  /// Of the object that is open at each depth; its names are one deeper than itself.
  std::array<std::set<std::string, std::less<>>, json_depth_max + 2> names_;
  std::optional<std::string> twice_;
  bool is_too_deep_ = false;
};

/// Where and why a body is not JSON. It quotes nothing, because the body may hold a key.
std::string json_syntax_cause(std::string_view body, std::size_t byte) {
  if (trim(body).empty()) return "it is empty";
  if (body.substr(0, 4).contains('\0') || !is_utf8(body)) return "it is not in UTF-8";
  if (byte == 0 || byte > body.size()) return "it ends too early";
  const std::string_view before = body.substr(0, byte - 1);
  const char found = body[byte - 1];
  std::string cause = "a syntax error";
  if (found == '\'') cause = "a single quote";
  if ((found == '}' || found == ']') && trim(before).ends_with(',')) cause = "a trailing comma";
  return cause + " at line " + std::to_string(std::ranges::count(before, '\n') + 1) + ", column " +
         std::to_string(byte - (before.rfind('\n') + 1));
}

}  // namespace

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

std::expected<Json, http::Problem> json_in(const std::string& body, std::string_view wanted) {
  JsonWatch watch;
  const auto keep = [&watch](int depth, Json::parse_event_t event, const Json& parsed) {
    return watch.see(depth, event, parsed);
  };
  Json json;
  std::string cause;
  try {
    json = Json::parse(body, keep);
    // The parser takes a NUL byte for the end.
    if (body.contains('\0')) cause = json_syntax_cause(body, body.find('\0') + 1);
  } catch (const Json::parse_error& error) {
    cause = json_syntax_cause(body, error.byte);
  } catch (const Json::out_of_range&) {
    cause = "a number is too large";
  }
  if (watch.is_too_deep()) {
    return std::unexpected(http::Problem{.code = "malformed-json",
                                         .message = "the body nests deeper than " +
                                                    std::to_string(json_depth_max) + " levels; " +
                                                    std::string(wanted)});
  }
  if (!cause.empty()) {
    return std::unexpected(http::Problem{
        .code = "malformed-json",
        .message = "the body is not JSON; " + std::string(wanted) + " (" + cause + ")"});
  }
  if (watch.twice()) {
    return std::unexpected(invalid_value("given twice; allowed: once", shown(*watch.twice())));
  }
  return json;
}

std::string whole_json(const Json& value) {
  return escape_unicode_controls(value.dump(-1, ' ', false, Json::error_handler_t::replace));
}

std::string shown_json(const Json& value) {
  return shown(whole_json(value));
}

}  // namespace rollcall::agent
