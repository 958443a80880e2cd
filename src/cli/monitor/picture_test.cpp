// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/monitor/picture.hpp"

#include <gtest/gtest.h>

#include "cli/monitor/monitor_test.hpp"
#include "cli/monitor/summary.hpp"

namespace rollcall::cli::monitor {
namespace {

TEST(MonitorPicture, CountsWhatTheAgentLists) {
  EXPECT_EQ(summary_of(picture_of_five()),
            "cluster default: 5 members, 1 failed, 1 suspected, 3 alive; leader node3, view 7; "
            "detector pingack; agent node1 healthy");
}

TEST(MonitorPicture, FollowsEvents) {
  Picture picture = picture_of_five();
  terminal::Json failed = member_json("node10", "failed");
  failed["rtt_ms"] = nullptr;

  take(picture, as<api::Event>(event_json(8, "member-failed", failed)), noon);

  ASSERT_NE(picture.find("node10"), nullptr);
  EXPECT_EQ(picture.find("node10")->state, "failed");
  EXPECT_EQ(picture.find("node10")->rtt_ms, 0.25) << "events do not tell it";
  EXPECT_EQ(picture.events.back().sentence.text, "node10 failed, reported by node1");
}

TEST(MonitorPicture, ForgetsAMemberButNotItsNextLife) {
  Picture picture = picture_of_five();
  terminal::Json earlier = member_json("node3", "failed");
  earlier["id"] = "another";

  take(picture, as<api::Event>(event_json(8, "member-reap", earlier)), noon);
  const terminal::Json gone = event_json(9, "member-reap", member_json("node2", "failed"));
  take(picture, as<api::Event>(gone), noon);

  EXPECT_NE(picture.find("node3"), nullptr);
  EXPECT_EQ(picture.find("node2"), nullptr);
}

TEST(MonitorPicture, BelievesAnEventThatOvertookAListOfMembers) {
  Picture picture = picture_of_five();
  const terminal::Json failed = event_json(8, "member-failed", member_json("node4", "failed"));
  const terminal::Json old_list = {{"members", {member_json("node4", "alive")}}};

  take(picture, as<api::Event>(failed), noon);
  take(picture, Members{as<api::MemberList>(old_list), 7}, noon);
  EXPECT_EQ(picture.find("node4")->state, "failed");

  take(picture, Members{as<api::MemberList>(old_list), 8}, noon);
  EXPECT_EQ(picture.find("node4")->state, "alive");
}

TEST(MonitorPicture, SaysWhatIsWrongWithTheAgent) {
  Picture picture = picture_of_five();
  EXPECT_TRUE(alerts_of(picture).empty());

  terminal::Json status = status_json();
  status["phase"] = "aside";
  status["agreement"]["trouble"] = "no majority of voters can be reached";
  take(picture, as<api::Status>(status), noon);
  ASSERT_EQ(alerts_of(picture).size(), 2U);
  EXPECT_EQ(alerts_of(picture)[0].text, "agent node1 has stepped aside: its own network is faulty");
  EXPECT_EQ(facts_of(picture)[0].text, "no leader");

  take(picture, Lost{.failure = {.why = "refused"}}, noon);
  ASSERT_EQ(alerts_of(picture).size(), 1U);
  EXPECT_TRUE(alerts_of(picture)[0].text.ends_with("trying again: refused"));

  take(picture, as<api::Status>(status_json()), noon);
  EXPECT_TRUE(alerts_of(picture).empty());
}

TEST(MonitorPicture, BearsAnswersThatNoAgentGives) {
  for (const char* text :
       {"null", "7", "[]", "[1]", "{\"members\":7}", "{\"members\":[[]]}", "{\"health\":-1}",
        "{\"type\":\"view\",\"view\":1,\"settings\":2}",
        "{\"type\":\"protocol-changed\",\"settings\":{\"changes\":{\"a\":1}}}"}) {
    Picture picture = picture_of_five();
    const terminal::Json json = terminal::Json::parse(text);
    for (const News& news :
         std::vector<News>{as<api::Status>(json), as<api::Protocol>(json), as<ClusterLeader>(json),
                           Members{as<api::MemberList>(json)}, as<api::Suspects>(json),
                           as<std::vector<api::Instances>>(json), as<api::EventList>(json),
                           as<api::Event>(json)}) {
      take(picture, news, noon);
    }
    EXPECT_FALSE(summary_of(picture).empty());
  }
}

TEST(MonitorNames, AreSortedAsPeopleCount) {
  const NameOrder before;

  EXPECT_TRUE(before("node2", "node10"));
  EXPECT_FALSE(before("node10", "node2"));
  EXPECT_TRUE(before("node", "node1"));
  EXPECT_TRUE(before("a9.b1", "a9.b2"));
  EXPECT_TRUE(before("n01", "n1") != before("n1", "n01")) << "two names, two members";
  EXPECT_FALSE(before("n1", "n1"));
}

}  // namespace
}  // namespace rollcall::cli::monitor
