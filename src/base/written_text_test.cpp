// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "base/written_text.hpp"

#include <string>
#include <string_view>

#include <gtest/gtest.h>

namespace rollcall {
namespace {

/// As Windows calls "Unicode"; the text has no letters beyond U+00FF but the one given.
std::string utf16(std::string_view latin, bool is_big) {
  std::string bytes;
  for (const char c : latin) {
    if (is_big) bytes += '\0';
    bytes += c;
    if (!is_big) bytes += '\0';
  }
  return bytes;
}

TEST(WrittenText, IsTheSameHoweverItWasSaved) {
  const std::string text = "name: a\njoin: b\n";
  EXPECT_EQ(written_text(text), text);
  EXPECT_EQ(written_text("\xEF\xBB\xBF" + text), text);
  EXPECT_EQ(written_text("name: a\r\njoin: b\r\n"), text);
  EXPECT_EQ(written_text("name: a\rjoin: b\r"), text);
  for (const bool is_big : {false, true}) {
    const std::string mark = is_big ? "\xFE\xFF" : "\xFF\xFE";
    EXPECT_EQ(written_text(mark + utf16("name: a\r\njoin: b\r\n", is_big)), text);
    EXPECT_EQ(written_text(utf16(text, is_big)), utf16(text, is_big)) << "without a mark";
  }
}

TEST(WrittenText, KeepsLettersOfEveryLength) {
  // a, ä, €, 𝄞 in UTF-16.
  EXPECT_EQ(written_text(std::string("\xFF\xFE"
                                     "a\0"
                                     "\xE4\0"
                                     "\xAC\x20"
                                     "\x34\xD8\x1E\xDD",
                                     12)),
            "a\xC3\xA4\xE2\x82\xAC\xF0\x9D\x84\x9E");
  EXPECT_EQ(written_text(std::string("\xFF\xFE"
                                     "a\0"
                                     "\x34\xD8",
                                     6)),
            "a\xEF\xBF\xBD")
      << "half a character";
  EXPECT_EQ(written_text(std::string("\xFF\xFE"
                                     "a\0b",
                                     5)),
            "a\xEF\xBF\xBD")
      << "half a unit";
  EXPECT_EQ(written_text(std::string("\xFE\xFF\xD8\x34\0a", 6)), "\uFFFDa")
      << "a letter behind half a character";
}

TEST(WrittenText, LeavesToItsReaderWhatIsNoText) {
  EXPECT_EQ(written_text(""), "");
  EXPECT_EQ(written_text("\xFF"), "\xFF");
  EXPECT_EQ(written_text("caf\xE9\n"), "caf\xE9\n") << "Latin-1";
}

}  // namespace
}  // namespace rollcall
