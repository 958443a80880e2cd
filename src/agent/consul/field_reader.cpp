// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "agent/consul/field_reader.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "agent/api/api_json.hpp"
#include "agent/consul/duration.hpp"
#include "base/letters.hpp"
#include "base/text.hpp"

namespace rollcall::consul {
namespace {

std::string folded(std::string_view name) {
  std::string text;
  for (const char c : name) {
    if (c != '_') text += lower_case(c);
  }
  return text;
}

const FieldReader::Json& missing() {
  static const FieldReader::Json null;
  return null;
}

}  // namespace

bool FieldReader::says_something(const Json& value) {
  if (value.is_structured()) return std::ranges::any_of(value, says_something);
  if (value.is_string()) return !value.get_ref<const std::string&>().empty();
  return !value.is_null() && value != false && value != 0;
}

FieldReader FieldReader::inner(std::string_view name, const Json& value) const {
  if (!value.is_object()) wrong(name, value, "an object");
  return {value.is_object() ? value : missing(), problem_, is_all_text_};
}

void FieldReader::refuse(std::string why) const {
  if (problem_.empty()) problem_ = std::move(why);
}

void FieldReader::wrong(std::string_view name, const Json& value, std::string_view allowed) const {
  refuse(fmt::format("{}: found {}; allowed: {}", name, agent::shown_json(value), allowed));
}

const FieldReader::Json& FieldReader::value(std::string_view name) {
  const std::string& wanted = *read_.insert(folded(name)).first;
  for (const auto& one : object_.items()) {
    if (folded(one.key()) == wanted) return one.value();
  }
  return missing();
}

const FieldReader::Json& FieldReader::object(std::string_view name) {
  const Json& found = value(name);
  if (found.is_object() || found.is_null()) return found;
  wrong(name, found, "an object");
  return missing();
}

std::string FieldReader::text(std::string_view name) {
  const Json& found = value(name);
  if (found.is_string()) return found.get<std::string>();
  if (!found.is_null()) wrong(name, found, "text");
  return {};
}

std::vector<std::string> FieldReader::texts(std::string_view name) {
  const Json& found = value(name);
  if (found.is_array() && std::ranges::all_of(found, &Json::is_string)) {
    return found.get<std::vector<std::string>>();
  }
  if (!found.is_null()) wrong(name, found, "a list of texts");
  return {};
}

bool FieldReader::flag(std::string_view name) {
  const Json& found = value(name);
  if (found.is_boolean()) return found.get<bool>();
  if (is_all_text_ && (found == "true" || found == "false")) return found == "true";
  if (!found.is_null()) wrong(name, found, "true or false");
  return false;
}

std::uint16_t FieldReader::number(std::string_view name, std::uint16_t otherwise) {
  const Json& found = value(name);
  if (found.is_null()) return otherwise;
  const Json typed = is_all_text_ && found.is_string()
                         ? agent::json_in(found.get<std::string>(), "").value_or(Json())
                         : found;
  if (typed.is_number_unsigned() && typed <= std::uint64_t{UINT16_MAX}) {
    return typed.get<std::uint16_t>();
  }
  wrong(name, found, "a whole number from 0 to 65535");
  return otherwise;
}

Duration FieldReader::time(std::string_view name) {
  const Json& found = value(name);
  if (!says_something(found)) return {};
  if (found.is_number_unsigned() && found <= std::uint64_t{INT64_MAX}) {
    return Duration(found.get<std::int64_t>());
  }
  const auto given = parse_go_duration(found.is_string() ? found.get<std::string>() : "");
  if (!given) wrong(name, found, "a duration, as \"10s\"");
  return given.value_or(Duration());
}

void FieldReader::finish(std::initializer_list<std::string_view> ignored) {
  for (const auto& one : object_.items()) {
    const std::string name = folded(one.key());
    if (read_.contains(name) || std::ranges::count(ignored, name) > 0 ||
        !says_something(one.value())) {
      continue;
    }
    return refuse(
        fmt::format("the field \"{}\" is unknown, or not available in rollcall; allowed: {}",
                    shown(one.key()), fmt::join(read_, ", ")));
  }
}

}  // namespace rollcall::consul
