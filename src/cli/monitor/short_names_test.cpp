// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/monitor/short_names.hpp"

#include <set>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/samples.hpp"
#include "cli/monitor/drawing.hpp"
#include "cli/monitor/monitor_test.hpp"

namespace rollcall::cli::monitor {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;

class MonitorShortNamesTest : public testing::Test {
 protected:
  /// Twelve members of each form of name.
  MonitorShortNamesTest() {
    terminal::Json members = terminal::Json::array();
    for (std::size_t i = 0; i < 120; ++i) {
      members.push_back(member_json(sample::host_name(i), i == 16 ? "failed" : "alive"));
    }
    take(picture_, Members{as<api::MemberList>({{"members", members}})}, noon);
    terminal::Json failed =
        event_json(7, "member-failed", member_json(sample::host_name(16), "failed"));
    failed["by"] = sample::host_name(26);
    take(picture_,
         api::EventList{.events = as<std::vector<api::Event>>(terminal::Json::array({failed}))},
         noon);
    picture_.self = sample::host_name(36);
    picture_.leader = sample::host_name(46);
  }
  [[nodiscard]] std::string screen(const Choices& choices) const {
    std::string text;
    for (const terminal::ScreenLine& line :
         draw(picture_, choices, {.columns = 80, .lines = 24}, noon)) {
      text += line.text() + "\n";
    }
    return text;
  }

  Picture picture_ = picture_of_five();
};

TEST_F(MonitorShortNamesTest, NoTwoMembersLookAlike) {
  for (std::size_t columns = 13; columns < 100; ++columns) {
    std::set<std::string> shown;
    for (const auto& [name, member] : picture_.members) {
      const std::string text = short_name(picture_, name, columns);
      EXPECT_LE(terminal::width(text), columns) << text;
      EXPECT_TRUE(shown.insert(text).second) << text << " in " << columns << " columns";
    }
  }
}

TEST_F(MonitorShortNamesTest, ASmallScreenTellsWhoFailedAndHowTheAgentIs) {
  const std::string text = screen({});

  EXPECT_THAT(text, ContainsRegex("\nx [^ ]*worker-16[^ ]* +failed"));
  EXPECT_THAT(text, ContainsRegex("-16[^ ]* failed, reported by [^ ]*-26"));
  EXPECT_THAT(text, ContainsRegex("leader [^ ]*-46.* agent [^ ]*-36[^ ]* healthy\n"));
  EXPECT_THAT(screen({.page = Page::details, .selected = sample::host_name(16)}),
              HasSubstr(" failed, reported by "));
}

TEST_F(MonitorShortNamesTest, ShortensTheNameOfAMemberThatIsNoLongerListed) {
  const terminal::Json removed =
      event_json(8, "member-reap", member_json(sample::host_name(206), "failed"));
  take(picture_,
       api::EventList{.events = as<std::vector<api::Event>>(terminal::Json::array({removed}))},
       noon);
  ASSERT_EQ(picture_.find(sample::host_name(206)), nullptr);

  EXPECT_THAT(screen({}), ContainsRegex("-206[^ ]* was removed from the list\n"));
}

TEST_F(MonitorShortNamesTest, LeavesWholeWhatFits) {
  const std::string text = sample::host_name(16) + " failed, reported by " + sample::host_name(26);

  EXPECT_EQ(fitted(picture_, {{text}}, text.size()).front().text, text);
}

}  // namespace
}  // namespace rollcall::cli::monitor
