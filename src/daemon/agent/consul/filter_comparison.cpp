// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/consul/filter_comparison.hpp"

#include <algorithm>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>
#include <re2/re2.h>

#include "base/phrases.hpp"
#include "base/text.hpp"

namespace rollcall::agent::consul {
namespace {

using Json = nlohmann::ordered_json;

constexpr std::int64_t expression_bytes_max = std::int64_t{256} << 10U;

using Path = std::vector<std::string>;

/// Of Service.Meta.env, or Service.Meta["env"].
Path path_of(std::string_view text) {
  constexpr std::string_view open = "[\"";
  constexpr std::string_view close = "\"]";
  Path path;
  while (!text.empty()) {
    const bool is_quoted =
        text.starts_with(open) && text.find(close, open.size()) != std::string_view::npos;
    if (is_quoted) text.remove_prefix(open.size());
    const std::size_t end = is_quoted ? text.find(close) : text.find_first_of(".[", 1);
    path.emplace_back(text.substr(0, end));
    text.remove_prefix(std::min(end, text.size()));
    if (is_quoted) text.remove_prefix(close.size());
    if (text.starts_with('.')) text.remove_prefix(1);
  }
  return path;
}

// --- What a field is, by its example in filter_fields.hpp ----------------------------------------

bool is_map(const Json& like) {
  return like.is_object() && like.contains("*");
}
bool is_list_of_texts(const Json& like) {
  return like.is_array() && like.front().is_string();
}

std::string names_in(const Json& like, const std::string& prefix) {
  if (!like.is_object()) return prefix + " alone";
  return joined(like.get_ref<const Json::object_t&>(), ", ", [&prefix](const auto& one) {
    return prefix.empty() ? one.first : prefix + "." + one.first;
  });
}

/// The example of the field that the path names.
std::expected<const Json*, std::string> find_field(const Json& fields, const Path& path) {
  const Json* like = &fields;
  std::string prefix;
  for (const std::string& name : path) {
    if (like->is_array()) like = &like->front();
    std::string full = prefix;
    if (!full.empty()) full += '.';
    full += name;
    const auto found = like->find(is_map(*like) ? "*" : name);
    if (found == like->end()) {
      return std::unexpected("unknown field '" + shown(full) +
                             "'; allowed: " + names_in(*like, prefix));
    }
    like = &*found;
    prefix = full;
  }
  return like;
}

std::string allowed_for(const Json& like, const std::string& field) {
  if (like.is_string()) return "==, !=, in, contains and matches";
  if (like.is_primitive()) return "== and !=";
  if (is_map(like) || is_list_of_texts(like)) return "in, contains and is empty";
  if (like.is_array()) return "is empty, or one of " + names_in(like.front(), field);
  return "one of " + names_in(like, field);
}

/// Where an answer lacks the field.
Json nothing_like(const Json& like) {
  if (like.is_array()) return Json::array();
  return like.is_object() ? Json::object() : like;
}

// --- What it is asked ----------------------------------------------------------------------------

using Test = std::function<bool(const Json& value)>;

std::expected<Test, std::string> make_equals(const Json& like, const std::string& text) {
  if (like.is_string()) return [text](const Json& value) { return value == text; };
  const Json wanted = Json::parse(text, nullptr, false);
  const bool is_alike = like.is_boolean() ? wanted.is_boolean() : wanted.is_number_integer();
  if (is_alike) return [wanted](const Json& value) { return value == wanted; };
  return std::unexpected("found '" + shown(text) +
                         "'; allowed: " + (like.is_boolean() ? "true or false" : "a whole number"));
}

/// A text in a list, a key of an object, a part of a text.
bool holds(const Json& value, const std::string& text) {
  if (value.is_object()) return value.contains(text);
  if (value.is_string()) return value.get_ref<const std::string&>().contains(text);
  return std::ranges::any_of(value, [&text](const Json& one) { return one == text; });
}

std::expected<Test, std::string> make_matches(const std::string& text) {
  RE2::Options options;
  options.set_log_errors(false);
  options.set_max_mem(expression_bytes_max);
  const auto expression = std::make_shared<const RE2>(text, options);
  if (!expression->ok()) {
    return std::unexpected("'" + shown(text) +
                           "' is not a regular expression as Go writes it: " + expression->error());
  }
  return [expression](const Json& value) {
    return RE2::PartialMatch(value.get_ref<const std::string&>(), *expression);
  };
}

/// What a field of this kind is asked; nothing: it cannot be asked that.
std::optional<std::expected<Test, std::string>> make_test(Operation operation, const Json& like,
                                                          const std::string& text) {
  const bool is_collection = is_map(like) || like.is_array();
  switch (operation) {
    case Operation::equals:
      if (like.is_primitive()) return make_equals(like, text);
      break;
    case Operation::contains:
      if (!like.is_string() && !is_map(like) && !is_list_of_texts(like)) break;
      return [text](const Json& value) { return holds(value, text); };
    case Operation::matches:
      if (like.is_string()) return make_matches(text);
      break;
    case Operation::is_empty:
      if (is_collection) return [](const Json& value) { return value.empty(); };
      break;
  }
  return std::nullopt;
}

struct Comparison {
  const Json* fields;
  Path path;
  Test test;
  bool is_negated;

  bool operator()(const Json& object) const { return passes(object, *fields, path); }

  [[nodiscard]] bool passes(const Json& value, const Json& like,
                            std::span<const std::string> rest) const {
    if (rest.empty()) return test(value) != is_negated;
    if (like.is_array()) {
      return std::ranges::any_of(
          value, [&](const Json& item) { return passes(item, like.front(), rest); });
    }
    const auto found = value.find(rest.front());
    const bool is_there = found != value.end();
    if (is_map(like) && !is_there) return is_negated;
    const Json& next = *like.find(is_map(like) ? "*" : rest.front());
    return passes(is_there ? *found : nothing_like(next), next, rest.subspan(1));
  }
};

}  // namespace

std::expected<Filter, std::string> make_comparison(const Json& fields, const Question& question,
                                                   bool is_negated) {
  Path path = path_of(question.field);
  const auto like = find_field(fields, path);
  if (!like) return std::unexpected(like.error());
  auto test = make_test(question.operation, **like, question.text);
  if (!test) {
    return std::unexpected(
        "'" + shown(question.field) +
        "' cannot be compared in this way; allowed: " + allowed_for(**like, question.field));
  }
  if (!*test) return std::unexpected(shown(question.field) + ": " + test->error());
  return Comparison{.fields = &fields,
                    .path = std::move(path),
                    .test = *std::move(*test),
                    .is_negated = is_negated};
}

}  // namespace rollcall::agent::consul
