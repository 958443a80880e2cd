// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "base/written_text.hpp"

#include <cstddef>
#include <cstdint>
#include <iterator>
#include <string_view>

#include <boost/locale/utf.hpp>

namespace rollcall {
namespace {

constexpr std::string_view utf8_mark = "\xEF\xBB\xBF";
constexpr std::string_view utf16_little_mark = "\xFF\xFE";
constexpr std::string_view utf16_big_mark = "\xFE\xFF";

/// The bytes begin with one of the two marks, which is left out.
std::string from_utf16(std::string_view bytes) {
  namespace utf = boost::locale::utf;
  constexpr char16_t replacement = 0xFFFD;
  const std::size_t high = bytes.starts_with(utf16_big_mark) ? 0 : 1;
  std::u16string units;
  for (std::size_t at = 2; at + 1 < bytes.size(); at += 2) {
    units += static_cast<char16_t>(static_cast<std::uint8_t>(bytes[at + high]) * 0x100 +
                                   static_cast<std::uint8_t>(bytes[at + 1 - high]));
  }
  if (bytes.size() % 2 != 0) units += replacement;
  std::string text;
  for (auto at = units.cbegin(); at != units.cend();) {
    const auto first = at;
    utf::code_point code = utf::utf_traits<char16_t>::decode(at, units.cend());
    if (!utf::is_valid_codepoint(code)) {
      code = replacement;
      at = first + 1;
    }
    utf::utf_traits<char>::encode(code, std::back_inserter(text));
  }
  return text;
}

/// Windows ends lines with "\r\n", and old Macs did with "\r".
void unify_line_ends(std::string& text) {
  std::size_t to = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const bool is_return = text[at] == '\r';
    if (is_return && at + 1 < text.size() && text[at + 1] == '\n') continue;
    text[to++] = is_return ? '\n' : text[at];
  }
  text.resize(to);
}

}  // namespace

std::string written_text(std::string bytes) {
  if (bytes.starts_with(utf16_little_mark) || bytes.starts_with(utf16_big_mark)) {
    bytes = from_utf16(bytes);
  }
  if (bytes.starts_with(utf8_mark)) bytes.erase(0, utf8_mark.size());
  unify_line_ends(bytes);
  return bytes;
}

}  // namespace rollcall
