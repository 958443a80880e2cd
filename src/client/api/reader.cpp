// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/api/reader.hpp"

#include <algorithm>
#include <limits>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "base/numbers.hpp"
#include "base/phrases.hpp"
#include "base/text.hpp"

namespace rollcall::api {
namespace {

/// Copying or printing a value takes stack for each level.
constexpr int answer_depth_max = 64;

bool is_too_deep(std::string_view text) {
  int depth = 0;
  bool is_in_string = false;
  for (std::size_t i = 0; i < text.size() && depth <= answer_depth_max; ++i) {
    const char c = text[i];
    if (c == '\\') ++i;
    if (c == '"') is_in_string = !is_in_string;
    if (is_in_string) continue;
    if (c == '[' || c == '{') ++depth;
    if (c == ']' || c == '}') depth = std::max(depth - 1, 0);
  }
  return depth > answer_depth_max;
}

std::string names_text(std::span<const Field> fields) {
  std::vector<std::string_view> names;
  for (const Field& field : fields) {
    names.push_back(field.name);
    if (!field.alias.empty()) names.push_back(field.alias);
  }
  return joined(names, ", ");
}

std::string path_of_field(const std::string& object, std::string_view name) {
  return std::string(object) + (object.empty() ? "" : ".") + shown(name);
}

template <class T>
std::optional<T> scalar_in(JsonView json) {
  const T* const value = json.as<T>();
  return value != nullptr ? std::optional(*value) : std::nullopt;
}

}  // namespace

bool Reader::parse(std::string_view text, const Visit& visit) {
  if (is_too_deep(text)) return false;
  const Json json = Json::parse(text, nullptr, /*allow_exceptions=*/false);
  if (json.is_discarded()) return false;
  std::optional<FieldProblem> ignored;
  const std::vector<JsonNode> nodes = flatten(json);
  visit(Reader(JsonView(nodes.data()), Source::answer, ignored));
  return true;
}

std::optional<bool> Reader::boolean() const {
  return scalar_in<bool>(json_);
}

std::optional<std::uint64_t> Reader::whole_number() const {
  if (const auto* whole = json_.as<std::uint64_t>()) return *whole;
  const auto digits = text();
  if (source_ != Source::configuration || !digits) return std::nullopt;
  return parse_number<std::uint64_t>(*digits);
}

std::optional<std::int64_t> Reader::integer() const {
  if (const auto* whole = json_.as<std::uint64_t>()) return static_cast<std::int64_t>(*whole);
  return scalar_in<std::int64_t>(json_);
}

std::optional<double> Reader::number() const {
  if (const auto* whole = json_.as<std::uint64_t>()) return static_cast<double>(*whole);
  if (const auto* whole = json_.as<std::int64_t>()) return static_cast<double>(*whole);
  return scalar_in<double>(json_);
}

std::optional<std::string_view> Reader::text() const {
  return scalar_in<std::string_view>(json_);
}

std::optional<Reader> Reader::find(const Field& field) const {
  const auto by_name = json_.find(field.name);
  const auto by_alias = field.alias.empty() ? std::nullopt : json_.find(field.alias);
  if (by_alias && !by_alias->is_null()) {
    if (by_name && !by_name->is_null()) {
      report(path_of_field(path(), field.alias), "both " + std::string(field.name) + " and " +
                                                     std::string(field.alias) +
                                                     " are given; allowed: one of them");
    }
    return child(*by_alias, field.alias);
  }
  if (!by_name) return std::nullopt;
  return child(*by_name, field.name);
}

std::size_t Reader::count() const {
  std::size_t elements = 0;
  for (auto one = json_.begin(); one != json_.end(); ++one) ++elements;
  return elements;
}

void Reader::for_each(const Visit& visit) const {
  std::size_t index = 0;
  for (const JsonView one : json_) {
    // Thousands of wrong elements would each cost a message.
    if (*problem_ && source_ != Source::answer) return;
    visit(is_object() ? child(one, one.name()) : child(one, {}, index++));
  }
}

void Reader::refuse(const Field& field, std::string_view allowed) const {
  if (source_ == Source::answer || *problem_) return;
  const std::string found = source_ == Source::secret ? "" : "found " + shown(dump()) + "; ";
  report(path(),
         found + "allowed: " + std::string(field.allowed.empty() ? allowed : field.allowed));
}

void Reader::refuse_range(const Field& field, std::uint64_t max) const {
  refuse(field,
         max == std::numeric_limits<std::uint64_t>::max()
             ? "a whole number, " + std::to_string(field.min) + " or more"
             : "a whole number from " + std::to_string(field.min) + " to " + std::to_string(max));
}

void Reader::refuse_word(const Field& field, std::span<const std::string_view> words) const {
  refuse(field, joined(words.first(words.size() - 1), ", ") + " or " + std::string(words.back()));
}

void Reader::check_object(std::span<const Field> fields) const {
  if (source_ == Source::answer) return;
  if (!is_object()) return refuse({}, "an object with " + names_text(fields));
  if (source_ != Source::peer) refuse_unknown(fields);
  for (const Field& field : fields) {
    if (!field.is_required || find(field)) continue;
    const std::string_view separator = field.allowed.empty() ? "" : "; allowed: ";
    report(path_of_field(path(), field.name),
           std::string("the field is missing").append(separator).append(field.allowed));
  }
}

void Reader::refuse_unknown(std::span<const Field> fields) const {
  for_each([&](const Reader& value) {
    const auto is_it = [&value](const Field& field) {
      return value.name_ == field.name || (!field.alias.empty() && value.name_ == field.alias);
    };
    if (*problem_ || std::ranges::any_of(fields, is_it)) return;
    if (source_ == Source::secret) {
      return report(path(), "unknown field; allowed: " + names_text(fields));
    }
    report(value.path(),
           "unknown field '" + shown(value.name_) + "'; allowed: " + names_text(fields));
  });
}

Reader Reader::child(JsonView json, std::string_view name, std::optional<std::size_t> index) const {
  Reader reader(json, source_, *problem_);
  reader.parent_ = this;
  reader.name_ = name;
  reader.index_ = index;
  return reader;
}

Reader Reader::named_as(const Reader& list) const {
  Reader reader = list;
  reader.json_ = json_;
  return reader;
}

std::string Reader::path() const {
  if (parent_ == nullptr) return {};
  if (!index_) return path_of_field(parent_->path(), name_);
  return parent_->path() + "[" + std::to_string(*index_) + "]";
}

void Reader::report(std::string path, std::string message) const {
  if (!*problem_) *problem_ = FieldProblem{std::move(path), std::move(message)};
}

}  // namespace rollcall::api
