// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/monitor/choices.hpp"

#include <gtest/gtest.h>

#include "cli/monitor/monitor_test.hpp"

namespace rollcall::cli::monitor {
namespace {

class MonitorChoicesTest : public testing::Test {
 protected:
  void press(terminal::KeyKind kind) {
    monitor::press(choices_, {.kind = kind}, picture_, /*height=*/3);
  }
  void type(const std::string& text) {
    for (const char letter : text) {
      monitor::press(choices_, {.letter = std::string(1, letter)}, picture_, /*height=*/3);
    }
  }
  /// The names in their order, the selected one in brackets.
  [[nodiscard]] std::string rows() const {
    const auto rows = rows_of(picture_, choices_);
    std::string text;
    for (std::size_t i = 0; i < rows.size(); ++i) {
      const bool is_selected = i == selected_row(rows, choices_);
      text += (text.empty() ? "" : " ") + (is_selected ? "[" + rows[i]->name + "]" : rows[i]->name);
    }
    return text;
  }

  Picture picture_ = picture_of_five();
  Choices choices_;
};

TEST_F(MonitorChoicesTest, PutsMembersInTroubleFirst) {
  EXPECT_EQ(rows(), "[node2] node10 node1 node3 node4");
  type("s");
  EXPECT_EQ(rows(), "[node2] node10 node3 node1 node4") << "latest change first";
}

TEST_F(MonitorChoicesTest, FiltersAsOneTypes) {
  type("/NODE1");
  EXPECT_EQ(rows(), "[node10] node1");
  type(" zone=eu alive");
  EXPECT_EQ(rows(), "[node1]");
  type("q");
  EXPECT_EQ(rows(), "");
  EXPECT_FALSE(choices_.wants_end) << "a letter like any other here";

  press(terminal::KeyKind::backspace);
  press(terminal::KeyKind::enter);
  EXPECT_EQ(rows(), "[node1]") << "the filter stays";
  press(terminal::KeyKind::escape);
  EXPECT_EQ(rows(), "[node2] node10 node1 node3 node4");
}

TEST_F(MonitorChoicesTest, KeepsTheSelectedMemberWhateverHappensToOthers) {
  press(terminal::KeyKind::down);
  press(terminal::KeyKind::down);
  EXPECT_EQ(rows(), "node2 node10 [node1] node3 node4");

  const terminal::Json failed = event_json(8, "member-failed", member_json("node4", "failed"));
  take(picture_, as<api::Event>(failed), noon);
  EXPECT_EQ(rows(), "node2 node4 node10 [node1] node3");

  press(terminal::KeyKind::home);
  const terminal::Json again = event_json(9, "member-alive", member_json("node2", "alive"));
  take(picture_, as<api::Event>(again), noon);
  EXPECT_EQ(rows(), "[node4] node10 node1 node2 node3") << "on top it stays on top";
}

TEST_F(MonitorChoicesTest, ScrollsAsLittleAsItTakes) {
  const auto top_after = [this](terminal::KeyKind kind) {
    press(kind);
    scroll(choices_, rows_of(picture_, choices_), /*height=*/3);
    return choices_.top;
  };

  EXPECT_EQ(top_after(terminal::KeyKind::page_down), 0U);
  EXPECT_EQ(top_after(terminal::KeyKind::down), 1U);
  EXPECT_EQ(top_after(terminal::KeyKind::up), 1U);
  EXPECT_EQ(top_after(terminal::KeyKind::end), 2U);
  EXPECT_EQ(top_after(terminal::KeyKind::down), 2U);
  EXPECT_EQ(top_after(terminal::KeyKind::home), 0U);
}

TEST_F(MonitorChoicesTest, OpensDetailsAndHelpAndEnds) {
  press(terminal::KeyKind::enter);
  EXPECT_EQ(choices_.page, Page::details);
  EXPECT_EQ(choices_.selected, "node2");
  press(terminal::KeyKind::down);
  press(terminal::KeyKind::up);
  EXPECT_EQ(choices_.selected, "node2") << "details are of one member, on top too";
  type("?");
  EXPECT_EQ(choices_.page, Page::help);
  press(terminal::KeyKind::escape);
  EXPECT_EQ(choices_.page, Page::members);

  type("q");
  EXPECT_TRUE(choices_.wants_end);
}

}  // namespace
}  // namespace rollcall::cli::monitor
