// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include <nlohmann/json_fwd.hpp>

namespace rollcall::api {

/// One value of a parsed document. A document is an array of them in the order of its text, so the
/// elements of a list or an object follow it. It does not own its strings.
struct JsonNode {
  struct List {};
  struct Object {};
  using Content = std::variant<std::nullptr_t, bool, std::uint64_t, std::int64_t, double,
                               std::string_view, List, Object>;

  Content content = nullptr;
  /// Its name in the object that contains it.
  std::string_view name = {};
  /// Itself and all that it contains.
  std::size_t node_count = 1;
};

/// A value within such an array. It is also the range of its elements, and their iterator.
class JsonView {
 public:
  explicit JsonView(const JsonNode* node) : node_(node) {}

  /// Null if it is of another type.
  template <class T>
  [[nodiscard]] const T* as() const {
    return std::get_if<T>(&node_->content);
  }
  [[nodiscard]] bool is_null() const { return as<std::nullptr_t>() != nullptr; }
  [[nodiscard]] bool is_list() const { return as<JsonNode::List>() != nullptr; }
  [[nodiscard]] bool is_object() const { return as<JsonNode::Object>() != nullptr; }
  [[nodiscard]] std::string_view name() const { return node_->name; }
  /// The field of an object.
  [[nodiscard]] std::optional<JsonView> find(std::string_view field) const {
    if (!is_object()) return std::nullopt;
    for (const JsonView one : *this) {
      if (one.name() == field) return one;
    }
    return std::nullopt;
  }
  /// In one line.
  [[nodiscard]] std::string dump() const;

  [[nodiscard]] bool empty() const { return node_->node_count == 1; }
  [[nodiscard]] JsonView begin() const { return JsonView(node_ + 1); }
  [[nodiscard]] JsonView end() const { return JsonView(node_ + node_->node_count); }
  JsonView operator*() const { return *this; }
  JsonView& operator++() { return *this = end(); }
  bool operator==(const JsonView&) const = default;

 private:
  const JsonNode* node_;
};

/// The tree must outlive the result.
std::vector<JsonNode> flatten(const nlohmann::ordered_json& tree);

}  // namespace rollcall::api
