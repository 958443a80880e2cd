// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/terminal/keys.hpp"

#include <gtest/gtest.h>

namespace rollcall::terminal {
namespace {

using Keys = std::vector<Key>;

Key letter(std::string text) {
  return {.letter = std::move(text)};
}

TEST(Keys, AreLettersAndSequences) {
  KeyReader reader;

  EXPECT_EQ(reader.read("q\x1B[A\x1BOB\x1B[6~\r\x7F"), (Keys{letter("q"),
                                                             {KeyKind::up},
                                                             {KeyKind::down},
                                                             {KeyKind::page_down},
                                                             {KeyKind::enter},
                                                             {KeyKind::backspace}}));
  EXPECT_FALSE(reader.is_within_key());
}

TEST(Keys, MayComeInPieces) {
  KeyReader reader;

  EXPECT_EQ(reader.read("\x1B"), Keys{});
  EXPECT_TRUE(reader.is_within_key());
  EXPECT_EQ(reader.read("[5"), Keys{});
  EXPECT_EQ(reader.read("~\xC3"), Keys{{KeyKind::page_up}});
  EXPECT_EQ(reader.read("\xA9"), Keys{letter("\xC3\xA9")});
}

TEST(Keys, TakeEscapeForItselfWhenNothingFollows) {
  KeyReader reader;

  EXPECT_EQ(reader.read("\x1B"), Keys{});
  EXPECT_EQ(reader.finish(), Keys{{KeyKind::escape}});
  EXPECT_EQ(reader.finish(), Keys{});
  EXPECT_EQ(reader.read("\x1Bq"), (Keys{{KeyKind::escape}, letter("q")}));
}

TEST(Keys, PassOverWhatIsNoKeyHere) {
  KeyReader reader;

  EXPECT_EQ(reader.read("\x1B[15~\x01\xFF\x1B[1;5C/"), Keys{letter("/")});
  EXPECT_EQ(reader.read("\x1B[" + std::string(40, '1')), Keys{});
  EXPECT_FALSE(reader.is_within_key()) << "it would grow without end";
}

}  // namespace
}  // namespace rollcall::terminal
