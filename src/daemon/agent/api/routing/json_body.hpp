// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <expected>
#include <forward_list>
#include <string>
#include <string_view>

#include <boost/container/small_vector.hpp>

#include "client/api/json_view.hpp"
#include "system/http/message.hpp"

namespace rollcall::agent {

/// The parsed body of a request, or why it has none. It copies only the strings that have escapes,
/// so the text must outlive it.
class JsonBody {
 public:
  explicit JsonBody(std::string_view text);
  JsonBody(const JsonBody&) = delete;
  JsonBody& operator=(const JsonBody&) = delete;

  /// Parses the body of a request before admission, and keeps it there for of().
  static const JsonBody& keep_in(http::Request& request);
  /// Null unless the request still has the result of keep_in().
  static const JsonBody* of(const http::Request& request);

  /// `wanted` describes what should be sent, for the error message.
  ///
  /// Errors: the body is not JSON; it nests deeper than any request needs (writing a value takes
  ///         stack for each level); an object has a name twice.
  [[nodiscard]] std::expected<api::JsonView, http::Problem> view(std::string_view wanted) const;

 private:
  class Collector;
  enum class Flaw : std::uint8_t { none, syntax, too_deep, name_twice };

  boost::container::small_vector<api::JsonNode, 16> nodes_;
  std::forward_list<std::string> unescaped_;
  Flaw flaw_ = Flaw::none;
  /// The cause of a syntax error, or the name that is there twice.
  std::string detail_;
};

}  // namespace rollcall::agent
