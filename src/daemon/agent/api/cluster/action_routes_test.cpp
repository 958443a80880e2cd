// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <gmock/gmock.h>
#include <nlohmann/json.hpp>

#include "daemon/agent/api/api_fixture_test.hpp"

namespace rollcall::agent {
namespace {

using nlohmann::json;
using testing::HasSubstr;

TEST_F(ApiTest, Joins) {
  agent_.join_result = JoinReport{{{"x:1", false, "connection refused"}, {"y", true, "joined"}}};

  const auto answer = ask("POST", "/v1/join", {}, R"({"addresses":["x:1","y"]})");

  EXPECT_EQ(answer->status, 200U);
  EXPECT_EQ(agent_.joined, (std::vector<std::string>{"x:1", "y"}));
  EXPECT_EQ(json::parse(answer->body), json::parse(R"({"joined":1,"attempts":[
      {"seed":"x:1","joined":false,"outcome":"connection refused"},
      {"seed":"y","joined":true,"outcome":"joined"}]})"));

  ask("POST", "/v1/join", {{"address", "z:9"}});
  EXPECT_EQ(agent_.joined, (std::vector<std::string>{"z:9"}));
  ask("POST", "/join", {{"introducer", "w:9"}});
  EXPECT_EQ(agent_.joined, (std::vector<std::string>{"w:9"}));
}

TEST_F(ApiTest, RefusesBadJoins) {
  const auto field_of = [this](const std::string& body) {
    const auto answer = ask("POST", "/v1/join", {}, body);
    EXPECT_EQ(answer->status, 400U) << body;
    return json::parse(answer->body)["error"].value("field", "");
  };
  EXPECT_EQ(field_of(""), "addresses");
  EXPECT_EQ(field_of("{"), "");
  EXPECT_EQ(field_of(std::string(60'000, '[')), "");
  EXPECT_EQ(field_of("[]"), "");
  EXPECT_EQ(field_of("{}"), "addresses");
  EXPECT_EQ(field_of(R"({"addreses":[]})"), "addreses");
  EXPECT_EQ(field_of(R"({"addresses":[]})"), "addresses");
  EXPECT_EQ(field_of(R"({"addresses":"x"})"), "addresses");
  EXPECT_EQ(field_of(R"({"addresses":["x"],"addresses":["y"]})"), "addresses");
  EXPECT_EQ(ask("POST", "/v1/join", {{"addres", "x"}})->status, 400U);
  EXPECT_EQ(ask("POST", "/v1/join", {{"address", "x"}, {"address", "y"}})->status, 400U);
  EXPECT_EQ(field_of(R"({"addresses":[1]})"), "addresses");
  EXPECT_EQ(field_of(R"({"addresses":["x:0"]})"), "addresses");
  EXPECT_EQ(field_of(R"({"addresses":["0.0.0.0:7420"]})"), "addresses");
  EXPECT_EQ(field_of(json({{"addresses", std::vector<std::string>(65, "x")}}).dump()), "addresses");
  EXPECT_EQ(ask("POST", "/join")->status, 400U);
  EXPECT_TRUE(agent_.joined.empty());
}

TEST_F(ApiTest, AnswersFailuresWithTheirStatus) {
  agent_.join_result = std::unexpected(Error{ErrorCode::join_failed, "no seed", {}});
  const auto failed = ask("POST", "/v1/join", {{"address", "x"}});
  EXPECT_EQ(failed->status, 502U);
  EXPECT_THAT(failed->body, HasSubstr(R"("code":"join-failed","message":"no seed")"));

  agent_.force_result = std::unexpected(Error{ErrorCode::unknown_member, "nobody", "name"});
  EXPECT_EQ(ask("POST", "/v1/members/x/force-leave")->status, 404U);
  agent_.force_result = std::unexpected(Error{ErrorCode::not_allowed, "alive", {}});
  EXPECT_EQ(ask("POST", "/v1/members/x/force-leave")->status, 409U);
}

TEST_F(ApiTest, SaysAtOnceThatAFrozenMemberDoesNothing) {
  agent_.force_result = std::unexpected(Error{ErrorCode::frozen, "frozen on purpose", {}});

  const auto answer = ask("POST", "/v1/members/x/force-leave");

  EXPECT_EQ(answer->status, 503U);
  EXPECT_EQ(json::parse(answer->body)["error"]["code"], "frozen");
}

TEST_F(ApiTest, EndsTheSearchForOthers) {
  EXPECT_EQ(ask("DELETE", "/v1/join")->body, "{\"cancelled\":true}\n");
  EXPECT_EQ(agent_.cancelled_joins, 1);
  EXPECT_EQ(agent_.joined, std::vector<std::string>{});
}

TEST_F(ApiTest, LeavesAndForcesOthersOut) {
  for (const std::string& path : {std::string("/v1/leave"), "/v1/members/<c>/force-leave"_named}) {
    EXPECT_EQ(ask("POST", path, {}, R"({"timeout":"1s"})")->status, 400U) << path;
    EXPECT_EQ(ask("POST", path, {}, "garbage")->status, 400U) << path;
  }
  EXPECT_EQ(ask("POST", "/v1/leave")->body, "{\"left\":true,\"keeps_vote\":false}\n");
  EXPECT_EQ(agent_.leaves, 1);
  EXPECT_EQ(ask("POST", "/v1/members/<c>/force-leave"_named)->status, 200U);
  EXPECT_EQ(agent_.forced, std::vector<std::string>{"c"_host});
}

TEST_F(ApiTest, TakesGetForChangesOnlyWhenAllowed) {
  for (const auto* const path : {"/leave", "/join", "/v1/leave", "/v1/join"}) {
    const auto answer = ask("GET", path, {{"introducer", "x:1"}});
    EXPECT_EQ(answer->status, 405U) << path;
    EXPECT_THAT(answer->header("Allow"), HasSubstr("POST"));
  }
  EXPECT_EQ(agent_.leaves, 0);

  config_.settings.http_allow_get_mutations = true;
  EXPECT_EQ(ask("GET", "/leave")->status, 200U);
  EXPECT_EQ(ask("GET", "/join", {{"introducer", "x:1"}})->status, 200U);
  EXPECT_EQ(ask("GET", "/v1/leave")->status, 405U);
  EXPECT_EQ(agent_.leaves, 1);
  EXPECT_EQ(ask("GET", "/leave", {}, {}, {{"Sec-Fetch-Site", "cross-site"}})->status, 403U);
}

TEST_F(ApiTest, ChangesTags) {
  const auto answer = ask("PATCH", "/v1/self", {}, R"({"tags":{"old":"3","gone":null,"new":"4"}})");
  EXPECT_EQ(json::parse(answer->body)["tags"], json::parse(R"({"old":"3","new":"4"})"));

  EXPECT_EQ(ask("PATCH", "/v1/self", {}, R"({"tags":{"n":1}})")->status, 400U);
  EXPECT_EQ(ask("PATCH", "/v1/self", {}, R"({"tags":[]})")->status, 400U);
  EXPECT_EQ(ask("PATCH", "/v1/self", {}, R"({"name":"x"})")->status, 400U);
}

TEST_F(ApiTest, NamesTheFieldOfTheBodyThatHoldsBadTags) {
  agent_.tags_error = Error{ErrorCode::invalid_option, "too long", "tag"};
  const auto answer = ask("PATCH", "/v1/self", {}, R"({"tags":{"a":"1"}})");

  EXPECT_EQ(answer->status, 400U);
  EXPECT_EQ(json::parse(answer->body)["error"]["field"], "tags");
}

}  // namespace
}  // namespace rollcall::agent
