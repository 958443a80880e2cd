// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/monitor/drawing.hpp"

#include <cstdlib>
#include <ctime>

#include <gtest/gtest.h>

#include "cli/monitor/monitor_test.hpp"

namespace rollcall::cli::monitor {
namespace {

class MonitorDrawingTest : public testing::Test {
 protected:
  MonitorDrawingTest() {
    setenv("TZ", "UTC", 1);
    tzset();
    const terminal::Json failed = event_json(7, "member-failed", member_json("node2", "failed"));
    take(picture_,
         api::EventList{.events = as<std::vector<api::Event>>(terminal::Json::array({failed}))},
         noon);
  }
  [[nodiscard]] std::string screen(terminal::ScreenSize size) const {
    std::string text;
    for (const terminal::ScreenLine& line : draw(picture_, choices_, size, noon)) {
      text += line.text() + "\n";
    }
    return text;
  }

  Picture picture_ = picture_of_five();
  Choices choices_;
};

TEST_F(MonitorDrawingTest, ShowsMembersAndEvents) {
  EXPECT_EQ(screen({.columns = 80, .lines = 17}),
            " rollcall  cluster default                        agent node1 at 127.0.0.1:7480\n"
            " 5 members   1 failed   1 suspected   3 alive\n"
            " leader node3, view 7   detector pingack   agent node1 healthy\n"
            "  NAME    STATE       FOR       RTT  ADDRESS        TAGS                by name\n"
            "x node2   failed    1m00s   0.25 ms  10.0.0.1:7420  zone=eu\n"
            "? node10  suspect    2.0s   0.25 ms  10.0.0.1:7420  zone=eu\n"
            "  node1   alive     1m00s   0.25 ms  10.0.0.1:7420  zone=eu\n"
            "  node3   alive       30s   0.25 ms  10.0.0.1:7420  zone=eu\n"
            "  node4   alive     1m00s   0.25 ms  10.0.0.1:7420  zone=eu\n"
            "\n"
            "\n"
            "\n"
            "  Events\n"
            "  11:59:58  node2 failed, reported by node1\n"
            "\n"
            "\n"
            " q quit   ? help   / filter   Enter details   s sort\n");
}

TEST_F(MonitorDrawingTest, ShowsAllAboutOneMember) {
  const terminal::Json suspects = {{"members", {{{"name", "node10"}, {"time_allowed_ms", 5000}}}}};
  take(picture_, as<api::Suspects>(suspects), noon);
  const terminal::Json web = {{"service", "web"},
                              {"instances",
                               {{{"member", "node10"},
                                 {"address", "10.0.0.1"},
                                 {"port", 80},
                                 {"health", "critical"},
                                 {"note", "\x1B[31m"}}}}};
  take(picture_, as<std::vector<api::Instances>>(terminal::Json::array({web})), noon);
  choices_ = {.page = Page::details, .selected = "node10"};

  EXPECT_EQ(screen({.columns = 70, .lines = 13}),
            " rollcall  cluster default              agent node1 at 127.0.0.1:7480\n"
            " 5 members   1 failed   1 suspected   3 alive\n"
            " leader node3, view 7   detector pingack   agent node1 healthy\n"
            "  node10\n"
            "  State       suspect for 2.0s, since 11:59:58; fails in 3.0s unless …\n"
            "  Address     10.0.0.1:7420\n"
            "  Round trip  0.25 ms\n"
            "  Version     0.2.0\n"
            "  Life        life-of-node10, incarnation 2\n"
            "  Services    web  critical  10.0.0.1:80  \\x1B[31m\n"
            "  Tags        zone=eu\n"
            "\n"
            " q quit   ? help   Esc back   Up, Down other members\n");
}

TEST_F(MonitorDrawingTest, FillsEveryScreenExactly) {
  for (const Page page : {Page::members, Page::details, Page::help}) {
    choices_ = {.page = page, .filter = "node", .selected = "node10"};
    for (std::size_t lines = 1; lines < 40; ++lines) {
      for (const std::size_t columns : {1U, 10U, 79U, 200U}) {
        const auto drawn = draw(picture_, choices_, {.columns = columns, .lines = lines}, noon);
        EXPECT_EQ(drawn.size(), lines);
        for (const terminal::ScreenLine& line : drawn) {
          EXPECT_LE(terminal::width(line.text()), columns);
        }
      }
    }
  }
}

TEST_F(MonitorDrawingTest, SaysThatItIsOld) {
  take(picture_, Lost{.failure = {.why = "no agent answers"}}, noon);

  EXPECT_TRUE(
      screen({}).contains("\n ! lost the agent at 12:00:00, trying again: no agent answers\n"));
}

}  // namespace
}  // namespace rollcall::cli::monitor
