// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <string>

#include <gmock/gmock.h>

#include "daemon/local_cluster.hpp"

/// `rollcall report` about clusters of this machine.
namespace rollcall::test {
namespace {

using testing::AllOf;
using testing::HasSubstr;

class ReportSoloTest : public ClusterTest {
 protected:
  RunResult report(std::vector<std::string> words, const std::string& duration = "3s") const {
    words.insert(words.begin(), {"report", "--dir", place().string(), "--http",
                                 "127.0.0.1:" + first_http_port(), "--duration", duration});
    return rollcall(words);
  }
};

TEST_F(ReportSoloTest, TimesACrashAndStartsTheMemberAgain) {
  ASSERT_EQ(up(4).status, 0);
  const std::string page = (directory() / "report.html").string();
  const RunResult told = report({"--crash", node3, "--json", "--page", page});
  ASSERT_EQ(told.status, 0) << told.out << told.err;
  const Json figures = Json::parse(told.out, nullptr, false);
  ASSERT_TRUE(figures.is_object()) << told.out;
  EXPECT_EQ(figures["crash"]["member"], node3);
  EXPECT_EQ(figures["crash"]["detected"].size(), 3U) << told.out;
  EXPECT_TRUE(figures["crash"]["undetected_by"].empty()) << told.out;
  EXPECT_TRUE(figures["false_failures"].empty()) << told.out;
  EXPECT_EQ(figures["members"].size(), 4U) << told.out;
  EXPECT_THAT(read_file(page), HasSubstr("Who knew when"));
  EXPECT_EQ(node(node3)["process"], "running");
}

TEST_F(ReportSoloTest, ACommandMayCauseTheCrash) {
  ASSERT_EQ(up(3).status, 0);
  const std::string pid = node(node2)["pid"].dump();
  const RunResult told = report({"--crash", node2, "--", "kill", "-KILL", pid});
  EXPECT_EQ(told.status, 0) << told.err;
  EXPECT_THAT(told.out, AllOf(HasSubstr(node2 + " at "), HasSubstr("all 2 knew")));
}

TEST_F(ReportSoloTest, RefusesWhatCannotBeMeasuredBeforeItBegins) {
  ASSERT_EQ(up(2).status, 0);
  EXPECT_THAT(report({"--crash", node1}).err,
              HasSubstr("'" + node1 + "' is the agent that is asked"));
  EXPECT_THAT(report({"--crash", node_prefix + "9"}).err,
              HasSubstr("no member named '" + node_prefix + "9'"));
  EXPECT_THAT(report({"--", "true"}).err, HasSubstr("needs --crash MEMBER"));
  EXPECT_THAT(report({}, "1s").err, HasSubstr("found '1s'; allowed: 3s to 1h"));
  EXPECT_THAT(report({"--crash", node2, "--", "false"}).err, HasSubstr("ended with code 1"));
}

}  // namespace
}  // namespace rollcall::test
