// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace rollcall::agent {

/// How often the letter is in the text; much faster than one by one.
std::size_t count_letter(std::string_view text, char letter);

/// Finds a text in others.
///
/// Two letters of it that are rare in logs are looked for at once, 32 places at a time. Only where
/// both stand is the whole compared, so the speed is that of memory for nearly any text.
class Literal {
 public:
  /// The text must not be empty.
  explicit Literal(std::string text);

  [[nodiscard]] std::size_t size() const { return text_.size(); }
  /// The first place at or after `from`; npos if there is none.
  [[nodiscard]] std::size_t find(std::string_view in, std::size_t from) const;

 private:
  std::string text_;
  // The places of the two letters in the text, the first before the second.
  std::size_t first_ = 0;
  std::size_t second_ = 0;
};

}  // namespace rollcall::agent
