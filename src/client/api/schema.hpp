// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "client/api/describe.hpp"

namespace rollcall::api {

/// The shape of a JSON value, in the terms of OpenAPI 3.0.
struct Schema {
  /// "object", "string", …; empty for any value.
  std::string_view type = {};
  std::string_view format = {};
  /// Of a described type.
  std::string name = {};
  std::vector<std::string_view> words = {};
  bool is_nullable = false;
  /// The schema of a list's elements or of a map's values, or else none.
  std::vector<Schema> element = {};
  std::vector<Schema> properties = {};
  std::vector<Schema> one_of = {};
  // As a property of an object.
  Field field = {};
  bool is_always_written = true;
};

}  // namespace rollcall::api
