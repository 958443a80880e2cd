// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/terminal/screen_line.hpp"

#include <gtest/gtest.h>

#include "system/terminal/text.hpp"

namespace rollcall::terminal {
namespace {

TEST(ScreenLine, IsNeverWiderThanTheScreen) {
  for (std::size_t columns = 0; columns < 30; ++columns) {
    ScreenLine line(columns);
    line.add("caf\xC3\xA9 ").add_field("node12", 4).add_field("7", 3, Align::right);
    line.add(std::string(10'000, 'x'));

    EXPECT_EQ(width(line.codes(Colours::off)), columns) << line.text();
  }
}

TEST(ScreenLine, CutsAndFillsFields) {
  ScreenLine line(40);
  line.add_field("node12", 4).add("|").add_field("n1", 4).add("|").add_field("7", 3, Align::right);
  line.add_at_end("end");

  EXPECT_EQ(line.text(), "nod…|n1  |  7" + std::string(24, ' ') + "end");
  EXPECT_EQ(ScreenLine(6).add("node").add_at_end("end").text(), "node") << "no room for it";
}

TEST(ScreenLine, ShowsWhatWouldCommandTheTerminal) {
  EXPECT_EQ(ScreenLine(20).add("a\x1B[2Jb\n").codes(Colours::on), "a\\x1B[2Jb\\x0A");
}

TEST(ScreenLine, IsPaintedOnlyWhereThereAreColours) {
  ScreenLine line(8);
  line.add("x ", Paint::red).add("n1").reverse();

  EXPECT_EQ(line.codes(Colours::off), "\x1B[7mx n1    \x1B[0m");
  EXPECT_EQ(line.codes(Colours::on), "\x1B[7m\x1B[31mx \x1B[0m\x1B[7mn1    \x1B[0m");
}

}  // namespace
}  // namespace rollcall::terminal
