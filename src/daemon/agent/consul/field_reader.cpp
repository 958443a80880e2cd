// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/consul/field_reader.hpp"

#include <algorithm>
#include <format>

#include "base/letters.hpp"
#include "base/phrases.hpp"
#include "base/text.hpp"
#include "daemon/agent/api/routing/api_json.hpp"
#include "daemon/agent/consul/duration.hpp"

namespace rollcall::agent::consul {
namespace {

std::string folded(std::string_view name) {
  std::string text;
  for (const char c : name) {
    if (c != '_') text += lower_case(c);
  }
  return text;
}

const BodyFields::Json& missing() {
  static const BodyFields::Json null;
  return null;
}

bool is_absent(const BodyFields::Json& value) {
  return value.is_string() ? value.get_ref<const std::string&>().empty() : value.empty();
}

const BodyFields::Json& unwrapped(const BodyFields::Json& value) {
  // NOLINTNEXTLINE(bugprone-return-const-ref-from-parameter): callers pass parts of the body
  return value.is_array() && value.size() == 1 && value.front().is_object() ? value.front() : value;
}

std::optional<bool> switch_in(const BodyFields::Json& value) {
  if (!value.is_string()) return std::nullopt;
  return parse_switch(value.get<std::string>(), "true", "false");
}

/// Where all is text, "false" and "0" say nothing either.
bool text_says_something(const BodyFields::Json& value) {
  if (value.is_structured()) return std::ranges::any_of(value, text_says_something);
  return BodyFields::says_something(value) && switch_in(value).value_or(value != "0");
}

}  // namespace

bool BodyFields::says_something(const Json& value) {
  if (value.is_structured()) return std::ranges::any_of(value, says_something);
  if (value.is_string()) return !value.get_ref<const std::string&>().empty();
  return !value.is_null() && value != false && value != 0;
}

BodyFields BodyFields::inner(std::string_view name, const Json& value) const {
  const Json& found = unwrapped(value);
  if (!found.is_object() && !is_absent(found)) wrong(name, found, "an object");
  return {found.is_object() ? found : missing(), problem_, is_all_text_};
}

void BodyFields::refuse(std::string why) const {
  if (problem_.empty()) problem_ = std::move(why);
}

void BodyFields::wrong(std::string_view name, const Json& value, std::string_view allowed) const {
  refuse(std::format("{}: found {}; allowed: {}", name, agent::shown_json(value), allowed));
}

bool BodyFields::has(std::string_view name) const {
  for (auto at = object_.begin(); at != object_.end(); ++at) {
    if (folded(at.key()) == folded(name) && !at->is_null()) return true;
  }
  return false;
}

const BodyFields::Json& BodyFields::value(std::string_view name) {
  const std::string& wanted = *read_.insert(folded(name)).first;
  for (const auto& one : object_.items()) {
    if (folded(one.key()) == wanted && !is_absent(one.value())) return one.value();
  }
  return missing();
}

const BodyFields::Json& BodyFields::object(std::string_view name) {
  const Json& found = unwrapped(value(name));
  if (found.is_object() || found.is_null()) return found;
  wrong(name, found, "an object");
  return missing();
}

std::optional<std::string> BodyFields::as_text(const Json& value) const {
  if (value.is_null()) return "";
  if (value.is_string()) return value.get<std::string>();
  if (is_all_text_ && value.is_primitive()) return value.dump();
  return std::nullopt;
}

std::optional<std::vector<std::string>> BodyFields::as_texts(const Json& value) const {
  if (!value.is_array() && !value.is_null()) return std::nullopt;
  std::vector<std::string> all;
  for (const Json& item : value) {
    auto one = as_text(item);
    if (!one) return std::nullopt;
    all.push_back(std::move(*one));
  }
  return all;
}

std::string BodyFields::text(std::string_view name) {
  const Json& found = value(name);
  if (auto one = as_text(found)) return std::move(*one);
  wrong(name, found, "text");
  return {};
}

std::vector<std::string> BodyFields::texts(std::string_view name) {
  const Json& found = value(name);
  if (auto all = as_texts(found)) return std::move(*all);
  wrong(name, found, "a list of texts");
  return {};
}

bool BodyFields::flag(std::string_view name) {
  const Json& found = value(name);
  if (found.is_boolean()) return found.get<bool>();
  if (const auto is_on = switch_in(found); is_on && is_all_text_) return *is_on;
  if (!found.is_null()) wrong(name, found, "true or false");
  return false;
}

std::uint16_t BodyFields::number(std::string_view name, std::uint16_t otherwise) {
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

Duration BodyFields::time(std::string_view name) {
  const Json& found = value(name);
  if (!says_something(found)) return {};
  if (found.is_number_unsigned() && found <= std::uint64_t{INT64_MAX}) {
    return Duration(found.get<std::int64_t>());
  }
  const auto given = parse_go_duration(found.is_string() ? found.get<std::string>() : "");
  if (!given) wrong(name, found, "a duration, as \"10s\"");
  return given.value_or(Duration());
}

void BodyFields::finish(std::initializer_list<std::string_view> ignored) {
  for (const auto& one : object_.items()) {
    const std::string name = folded(one.key());
    if (read_.contains(name) || std::ranges::count(ignored, name) > 0 ||
        !(is_all_text_ ? text_says_something : says_something)(one.value())) {
      continue;
    }
    return refuse(
        std::format("the field \"{}\" is unknown, or not available in rollcall; allowed: {}",
                    shown(one.key()), joined(read_)));
  }
}

}  // namespace rollcall::agent::consul
