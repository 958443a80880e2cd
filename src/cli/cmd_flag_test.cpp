// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/cmd_flag.hpp"

#include <gmock/gmock.h>

namespace rollcall::cli {
namespace {

terminal::Outcome<std::vector<std::string>> translated(const std::vector<std::string>& words,
                                                       bool has_default_agent = true) {
  return without_cmd_flag(words, [has_default_agent] { return has_default_agent; });
}

std::string advice_on(const std::vector<std::string>& words) {
  const auto checked = refuse_foreign_line(words);
  return checked ? "" : checked.error().todo;
}

TEST(CmdFlag, StandsForACommand) {
  EXPECT_THAT(translated({"-port", "8081", "-cmd", "list_mem", "--json"}).value(),
              testing::ElementsAre("members", "--json", "--http=127.0.0.1:18081"));
  EXPECT_THAT(translated({"-cmd=switch", "-arg1", "ping", "-arg2", "nosuspect"}).value(),
              testing::ElementsAre("switch", "ping", "--suspicion=disabled"));
  EXPECT_THAT(translated({"event", "-cmd"}).value(), testing::ElementsAre("event", "-cmd"));
}

TEST(CmdFlag, SaysWhatIsAllowed) {
  const auto line = translated({"-cmd"});

  ASSERT_FALSE(line);
  EXPECT_THAT(line.error().todo, testing::HasSubstr("list_mem"));
}

TEST(CmdFlag, AsksTheUsualNodeUnlessThereIsAnotherAgent) {
  EXPECT_THAT(translated({"agent", "-cmd", "list_mem"}, false).value(),
              testing::ElementsAre("members", "--http=127.0.0.1:18080"));
  EXPECT_THAT(translated({"-cmd", "list_mem"}, true).value(), testing::ElementsAre("members"));
  EXPECT_THAT(translated({"-cmd", "list_mem", "--http", "db1"}, false).value(),
              testing::ElementsAre("members", "--http", "db1"));
}

TEST(ForeignLine, WithoutTheWordAgentGetsIt) {
  EXPECT_EQ(advice_on({"-h", "hostsfile.txt", "-d", "2"}),
            "run: rollcall agent -h hostsfile.txt -d 2");
  EXPECT_EQ(advice_on({"-port", "8080", "-is-introducer"}),
            "run: rollcall agent -port 8080 -is-introducer");
}

TEST(ForeignLine, OfDgmGetsItsPortsInTheSameMessage) {
  EXPECT_EQ(advice_on({"-introducer=db1:6000"}),
            "run: rollcall agent -introducer=db1:6000 -bind :6000 -admin 0.0.0.0:8080 --insecure");
  EXPECT_EQ(advice_on({"-is-introducer", "-admin", ":9090"}),
            "run: rollcall agent -is-introducer -admin :9090 -bind :6000 --insecure");
  EXPECT_EQ(advice_on({"-is-introducer", "-bind", ":6001"}),
            "run: rollcall agent -is-introducer -bind :6001");
}

TEST(ForeignLine, OfAMonitorGetsTheAddressOfTheApi) {
  EXPECT_EQ(advice_on({"monitor", "localhost", "8080"}),
            "run: rollcall monitor --http localhost:18080");
  EXPECT_EQ(advice_on({"monitor", "--http", "8080"}), "");
}

TEST(ForeignLine, OfVariablesAloneGetsTheWordAgent) {
  const auto checked = refuse_foreign_line({}, true);

  ASSERT_FALSE(checked);
  EXPECT_EQ(checked.error().todo, "run: rollcall agent");
  EXPECT_TRUE(refuse_foreign_line({"members"}, true));
}

TEST(ForeignLine, OfGroupMembershipConsensusIsTranslated) {
  EXPECT_EQ(advice_on({"agent", "--id", "2", "--cluster",
                       "http://127.0.0.1:12379,http://127.0.0.1:22379", "--port", "22380"}),
            "run: rollcall agent --name node2 --bind 127.0.0.1:22379 --http 127.0.0.1:22380 --join "
            "127.0.0.1:12379,127.0.0.1:22379 --bootstrap-expect 2");
  EXPECT_EQ(advice_on({"--id", "1", "--address", "http://127.0.0.1:9021", "--clusterAddress",
                       "http://127.0.0.1:22380"}),
            "run: rollcall group join a 1 --address 127.0.0.1:9021 --keep --http "
            "127.0.0.1:22380");
  EXPECT_THAT(advice_on({"--id", "1", "--cluster", "http://db1:1,http://db2:1", "--port", "2"}),
              testing::EndsWith("--bootstrap-expect 2 --insecure"));
  EXPECT_EQ(advice_on({"--id", "3", "--cluster", "http://db1:1,http://db2:1"}),
            "allowed: 1 to 2, its place in --cluster");
}

TEST(ForeignLine, IsNoneOfOurOwn) {
  for (const std::vector<std::string>& words :
       std::vector<std::vector<std::string>>{{},
                                             {"agent"},
                                             {"-h"},
                                             {"-h", "members"},
                                             {"--version"},
                                             {"--http", "db1", "members"},
                                             {"agent", "--cluster", "prod"},
                                             {"group", "join", "a", "1", "--address", "db1:80"}}) {
    EXPECT_EQ(advice_on(words), "") << testing::PrintToString(words);
  }
}

}  // namespace
}  // namespace rollcall::cli
