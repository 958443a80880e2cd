// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json.hpp>

#include "base/time.hpp"

namespace rollcall::agent::consul {

/// Reads the fields of one object, whether they are written ServiceID, serviceid or service_id. One
/// that is missing, null, empty or wrong has its default. An object may stand in a list of one,
/// as converters write the blocks of HCL.
///
/// Errors: the first is put into `problem`, and reading goes on.
class BodyFields {
 public:
  using Json = nlohmann::ordered_json;

  /// `is_all_text`: numbers and switches may be text and the other way round, as in YAML.
  BodyFields(const Json& object, std::string& problem, bool is_all_text)
      : object_(object),
        problem_(problem),
        is_all_text_(is_all_text) {}

  /// For an object in this one.
  [[nodiscard]] BodyFields inner(std::string_view name, const Json& value) const;

  void refuse(std::string why) const;
  void wrong(std::string_view name, const Json& value, std::string_view allowed) const;

  /// Whether it is there and not null, even if it is empty.
  [[nodiscard]] bool has(std::string_view name) const;
  /// Null if it is missing or empty.
  const Json& value(std::string_view name);
  const Json& object(std::string_view name);
  std::string text(std::string_view name);
  std::vector<std::string> texts(std::string_view name);
  /// For values whose keys the user chooses. Null is empty.
  [[nodiscard]] std::optional<std::string> as_text(const Json& value) const;
  [[nodiscard]] std::optional<std::vector<std::string>> as_texts(const Json& value) const;
  bool flag(std::string_view name);
  std::uint16_t number(std::string_view name, std::uint16_t otherwise = 0);
  /// A text such as "10s", or a number of nanoseconds.
  Duration time(std::string_view name);

  /// Refuses the fields that say something, but were neither read nor are named here.
  void finish(std::initializer_list<std::string_view> ignored = {});

  /// Clients send all fields that they know, with empty values.
  static bool says_something(const Json& value);

 private:
  const Json& object_;
  std::string& problem_;
  bool is_all_text_;
  std::set<std::string> read_;
};

}  // namespace rollcall::agent::consul
