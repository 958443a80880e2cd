// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <gmock/gmock.h>
#include <nlohmann/json.hpp>

#include "daemon/agent/api/api_fixture_test.hpp"

namespace rollcall::agent {
namespace {

using namespace std::chrono_literals;
using nlohmann::json;
using testing::HasSubstr;

TEST_F(ApiTest, ListsMembers) {
  const json list = get("/v1/members");

  EXPECT_EQ(list["cluster"], "test");
  EXPECT_EQ(list["self"], "a"_host);
  EXPECT_EQ(list["count"], 3);
  EXPECT_EQ(list["members"][0],
            json::parse(R"({"name":"<a>","id":"0000000000000000000000000000000a",
      "address":"10.0.0.1:7420","state":"alive","incarnation":3,
      "since":"2023-11-14T22:13:20.123Z","tags":{"role":"db","zone":"\"1\"\n"},
      "rtt_ms":1.235,"version":"0.2.0"})"_named));
  EXPECT_EQ(list["members"][1]["rtt_ms"], nullptr);
  EXPECT_EQ(list["members"][1]["tags"], json::object());
}

TEST_F(ApiTest, FiltersMembersByStateAndTags) {
  EXPECT_EQ(get("/v1/members", {{"state", "failed"}})["members"][0]["name"], "c"_host);
  EXPECT_EQ(get("/v1/members", {{"state", "failed"}, {"state", "suspect"}})["count"], 2);
  EXPECT_EQ(get("/v1/members", {{"tag", "role=db"}})["count"], 2);
  EXPECT_EQ(get("/v1/members", {{"tag", "role=db"}, {"state", "alive"}})["count"], 1);
  EXPECT_EQ(get("/v1/members", {{"tag", "role=web"}})["members"], json::array());
}

TEST_F(ApiTest, RefusesAStateThatIsNone) {
  const auto answer = ask("GET", "/v1/members", {{"state", "dead"}});

  EXPECT_EQ(answer->status, 400U);
  EXPECT_EQ(answer->body,
            R"({"error":{"code":"invalid-value","message":"'dead' is not a state; allowed: alive, )"
            R"(suspect, failed, left","field":"state"}})"
            "\n");
  EXPECT_EQ(ask("GET", "/v1/members", {{"tag", "x"}})->status, 400U);
}

TEST_F(ApiTest, ShowsANewListWhenThereIsOne) {
  const http::Router router = make_api(context(), http::BrowserGuard("0.0.0.0:7480"));
  const auto list = [&] {
    auto recorded = std::make_shared<http::RecordedAnswer>();
    http::Request request;
    request.method = "GET";
    request.raw_path = "/v1/members";
    router.handle(request, http::record_into(recorded));
    return recorded->body;
  };
  const std::string first = list();
  EXPECT_EQ(list(), first);

  agent_.list = make_list({make_member("a"_host, MemberState::left)});

  EXPECT_EQ(json::parse(list())["count"], 1);
}

TEST_F(ApiTest, ShowsOneMember) {
  EXPECT_EQ(get("/v1/members/<b>"_named)["state"], "suspect");
  EXPECT_EQ(get("/v1/self")["name"], "a"_host);
}

TEST_F(ApiTest, CallsAMemberUnknownUnlessItHasLostAllOthers) {
  EXPECT_EQ(ask("GET", "/v1/members/nobody")->status, 503U);

  agent_.list = make_list({make_member("a"_host, MemberState::alive)});

  const auto answer = ask("GET", "/v1/members/nobody");
  EXPECT_EQ(answer->status, 404U);
  EXPECT_THAT(answer->body, HasSubstr(R"("code":"unknown-member")"));
}

TEST_F(ApiTest, ListsSuspectsAndWhoHasFlapped) {
  agent_.unsteady_members = {{.member = make_member("b"_host, MemberState::suspect),
                              .penalty = 0,
                              .flaps = 0,
                              .hold_down = 0ns,
                              .time_allowed = 2s},
                             {.member = make_member("d"_host, MemberState::alive),
                              .penalty = 2.5,
                              .flaps = 3,
                              .hold_down = 1500ms,
                              .time_allowed = 3500ms}};

  const json answer = get("/v1/suspects");

  EXPECT_EQ(answer["cluster"], "test");
  EXPECT_EQ(answer["self"], "a"_host);
  EXPECT_EQ(answer["count"], 1);
  ASSERT_EQ(answer["members"].size(), 1U);
  EXPECT_EQ(answer["members"][0]["name"], "b"_host);
  EXPECT_EQ(answer["members"][0]["time_allowed_ms"], 2000);
  ASSERT_EQ(answer["damped"].size(), 1U);
  EXPECT_EQ(answer["damped"][0]["name"], "d"_host);
  EXPECT_EQ(answer["damped"][0]["state"], "alive");
  EXPECT_EQ(answer["damped"][0]["penalty"], 2.5);
  EXPECT_EQ(answer["damped"][0]["flaps"], 3);
  EXPECT_EQ(answer["damped"][0]["hold_down_ms"], 1500);
  EXPECT_EQ(answer["damped"][0]["time_allowed_ms"], 3500);
}

TEST_F(ApiTest, SaysThatAClosedAgentHasNoSuspects) {
  agent_.unsteady_members = std::unexpected(Error{ErrorCode::closed, "the agent is closed", {}});

  EXPECT_EQ(ask("GET", "/v1/suspects")->status, 503U);
}

TEST_F(ApiTest, SurvivesTagsThatAreNotUtf8) {
  Member a = make_member("a"_host, MemberState::alive);
  a.tags = {{"k", "\xff\xfe"}};
  agent_.list = make_list({a});

  EXPECT_EQ(get("/v1/members")["members"][0]["tags"]["k"], "\uFFFD\uFFFD");
}

}  // namespace
}  // namespace rollcall::agent
