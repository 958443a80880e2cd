// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <expected>
#include <string>
#include <string_view>
#include <vector>

#include "base/schema/key.hpp"
#include "base/schema/settings.hpp"
#include "rollcall/error.hpp"
#include "rollcall/service.hpp"

/// Reading, checking and writing the values of the table's keys.
namespace rollcall::schema {

/// A value as it was written, not yet understood.
struct RawValue {
  enum class Shape : std::uint8_t { scalar, list, map };
  Shape shape = Shape::scalar;
  /// One item for a scalar; "K=V" for each entry of a map.
  std::vector<std::string> items;
  /// Of a list of services, those that were written as maps.
  std::vector<Service> services = {};
};

/// Understands a value and puts it into its field.
///
/// Errors: half a sentence with what was found and what is allowed; the settings are unchanged.
std::expected<void, std::string> assign(Settings& settings, const Key& key, const RawValue& value);
/// The same for one word.
std::expected<void, std::string> assign(Settings& settings, const Key& key, std::string_view text);

/// The value as one word, as a flag would take it.
std::string value_text(const Settings& settings, const Key& key);

/// "100ms to 1h", or "1, 3 or 5"; empty where any value of its kind will do.
std::string range_text(const Key& key);
/// The word that stands for zero, such as "auto"; empty if there is none.
std::string_view zero_word(const Key& key);

/// Every value that a program has put out of its key's range.
std::vector<FieldProblem> problems_of(const Settings& settings);

}  // namespace rollcall::schema
