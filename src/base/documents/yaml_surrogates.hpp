// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>

namespace rollcall::documents {

/// JSON escapes an emoji as a UTF-16 surrogate pair, which yaml-cpp refuses. Such a pair is an
/// escape only inside double quotes, and only the parser knows where these are. So parse masked()
/// first, report its scalars, and then load converted(). That also mends \_ and \N, which yaml-cpp
/// turns into Latin-1.
class SurrogatePairs {
 public:
  /// The text must outlive this object.
  explicit SurrogatePairs(std::string_view text);

  /// The text with harmless escapes of the same length in place of the pairs.
  [[nodiscard]] std::string masked() const;
  void note_scalar(std::size_t position);
  /// The text with YAML's 32-bit escapes in place of the pairs in double quotes.
  [[nodiscard]] std::string converted() const;

 private:
  std::string_view text_;
  /// Code points by their position in the text.
  std::map<std::size_t, unsigned> found_;
  std::map<std::size_t, unsigned> quoted_;
};

}  // namespace rollcall::documents
