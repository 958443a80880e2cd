// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/agent/logs/literal.hpp"

namespace re2 {
class RE2;
}

namespace rollcall::agent {

/// What a line must contain.
struct LinePattern {
  enum class Kind : std::uint8_t { expression, literal };

  std::string text;
  Kind kind = Kind::expression;
  bool ignores_case = false;
};

/// Finds the lines that match a pattern.
///
/// Errors: create() refuses an expression with a mistake, or one that would need too much memory.
/// Limits: time is linear in the length of the text, whatever the pattern.
/// Source: RE2's syntax, with ^ and $ at the ends of lines.
class LineMatcher {
 public:
  static std::expected<LineMatcher, std::string> create(const LinePattern& pattern);
  LineMatcher(LineMatcher&&) noexcept;
  ~LineMatcher();

  /// A place in the first line with a match that begins at or after `from`; npos if there is none.
  /// `from` must be the begin of a line.
  [[nodiscard]] std::size_t find(std::string_view text, std::size_t from) const;

 private:
  LineMatcher();
  [[nodiscard]] std::size_t find_required(std::string_view text, std::size_t from) const;
  [[nodiscard]] std::size_t find_expression(std::string_view text, std::size_t from) const;

  /// Each line that matches contains one of them; empty: nothing is known.
  std::vector<Literal> required_;
  std::unique_ptr<const re2::RE2> expression_;  // null where the required text is all
};

}  // namespace rollcall::agent
