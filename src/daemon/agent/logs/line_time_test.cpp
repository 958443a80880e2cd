// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/logs/line_time.hpp"

#include <cstdlib>
#include <ctime>

#include <gtest/gtest.h>

namespace rollcall::agent {
namespace {

using std::chrono::December;
using std::chrono::January;
using std::chrono::sys_days;
using namespace std::chrono_literals;

constexpr LogTime day = sys_days(2026y / January / 31d);

class LineTimeTest : public testing::Test {
 protected:
  LineTimeTest() {
    ::setenv("TZ", "UTC-2", 1);  // two hours ahead of UTC
    ::tzset();
  }
  ~LineTimeTest() override {
    ::unsetenv("TZ");
    ::tzset();
  }

  static std::optional<LogTime> read(std::string_view line) { return line_time(line, day + 24h); }
};

TEST_F(LineTimeTest, ReadsTimesWithAZone) {
  EXPECT_EQ(read("2026-01-31T12:00:01.5Z x"), day + 12h + 1500ms);
  EXPECT_EQ(read("2026-01-31 12:00:01,123 +0100 x"), day + 11h + 1123ms);
  EXPECT_EQ(read("2026-01-31 12:00:01.123 UTC [7] LOG:  x"), day + 12h + 1123ms);
  EXPECT_EQ(read("2026-01-31 12:00:01 GMT"), day + 12h + 1s);
  EXPECT_EQ(read("2026-01-31T12:00:01-05:30"), day + 17h + 30min + 1s);
  EXPECT_EQ(read("10.0.0.1 - - [31/Jan/2026:12:00:01 +0000] \"GET / HTTP/1.1\""), day + 12h + 1s);
  EXPECT_EQ(read(R"({"level":"info","time":"2026-01-31T12:00:01Z"})"), day + 12h + 1s);
}

TEST_F(LineTimeTest, TakesOthersForThisHostsTime) {
  EXPECT_EQ(read("[2026-01-31 12:00:01] x"), day + 10h + 1s);
  EXPECT_EQ(read("Jan 31 12:00:01 db1 x"), day + 10h + 1s);
  EXPECT_EQ(read("<13>Jan  3 12:00:01 db1 x"), day - 28 * 24h + 10h + 1s);
}

TEST_F(LineTimeTest, TakesADayWithoutAYearForTheLastOne) {
  EXPECT_EQ(read("Dec 31 12:00:00 x"), LogTime(sys_days(2025y / December / 31d)) + 10h);
  EXPECT_EQ(read("Feb 29 12:00:00 x"), std::nullopt);
}

TEST_F(LineTimeTest, FindsNoneInOtherLines) {
  for (const char* const line :
       {"", "  at main.cpp:12", "2026-13-31T12:00:01Z", "2026-01-31T25:00:01Z", "2026-01-31", "Jan",
        "1234-56", "<", "31/Foo/2026:12:00:01"}) {
    EXPECT_EQ(read(line), std::nullopt) << line;
  }
  EXPECT_EQ(read(std::string(200, 'x') + " 2026-01-31T12:00:01Z"), std::nullopt);
}

}  // namespace
}  // namespace rollcall::agent
