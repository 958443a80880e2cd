// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <gmock/gmock.h>
#include <nlohmann/json.hpp>

#include "base/sample_names_test.hpp"
#include "daemon/agent/api/fake_agent_test.hpp"

namespace rollcall::agent {
namespace {

using nlohmann::json;
using testing::HasSubstr;

/// Notes what is asked of it, and answers as told.
class KeysAgent final : public GroupsAgent {
 public:
  void keys(Agent::KeysCallback done) const override { done(key_result); }
  void change_keys(const KeyChange& change, Agent::KeysCallback done) override {
    key_change = change;
    done(key_result);
  }

  std::optional<KeyChange> key_change;
  std::expected<KeyReport, Error> key_result;
};

using KeysApiTest = ApiFixture<KeysAgent>;

TEST_F(KeysApiTest, ShowsAndChangesKeysByTheirIds) {
  agent_.key_result = KeyReport{.keys = {"0a0b0c0d", "open"},
                                .change = 2,
                                .members = {{.member = "a"_host, .keys = {"0a0b0c0d", "open"}},
                                            {.member = "b"_host, .running = false}}};
  EXPECT_EQ(get("/v1/keys"),
            json::parse(R"({"keys":["0a0b0c0d","open"],"change":2,"agreed":true,"members":[
                              {"name":"<a>","running":true,"keys":["0a0b0c0d","open"],"saved":true,"expelled":false},
                              {"name":"<b>","running":false,"keys":[],"saved":true,"expelled":false}]})"_named));
  agent_.key_result->members[1].running = true;
  EXPECT_EQ(get("/v1/keys")["agreed"], false);

  EXPECT_EQ(
      ask("POST", "/v1/keys", {}, R"({"step":"use","key":"open","cut_off":["<b>"]})"_named)->status,
      200U);
  EXPECT_EQ(agent_.key_change->step, KeyStep::use);
  EXPECT_EQ(agent_.key_change->cut_off, std::vector<std::string>{"b"_host});
  EXPECT_EQ(ask("DELETE", "/v1/keys", {{"id", "open"}, {"cut-off", "<b>,<c>"_named}})->status,
            200U);
  EXPECT_EQ(agent_.key_change->step, KeyStep::remove);
  EXPECT_EQ(agent_.key_change->cut_off, (std::vector<std::string>{"b"_host, "c"_host}));
}

TEST_F(KeysApiTest, NoRefusalShowsAKey) {
  const auto refusal_of = [this](const std::string& body) {
    const auto answer = ask("POST", "/v1/keys", {}, body);
    EXPECT_EQ(answer->status, 400U) << body;
    EXPECT_THAT(answer->body, testing::Not(HasSubstr("c2VjcmV0"))) << body;
    return json::parse(answer->body)["error"]["message"].get<std::string>();
  };

  EXPECT_THAT(refusal_of(R"({"key":["c2VjcmV0"]})"), HasSubstr("allowed: text"));
  EXPECT_THAT(refusal_of(R"({"step":"remove"})"), HasSubstr("allowed: add or use"));
  EXPECT_THAT(refusal_of(R"({"keys":"c2VjcmV0"})"), HasSubstr("allowed: step, key, cut_off"));
  EXPECT_THAT(refusal_of(R"("c2VjcmV0")"), HasSubstr("allowed: {"));
  EXPECT_THAT(refusal_of(R"({"c2VjcmV0":1})"), HasSubstr("allowed: step, key, cut_off"));
  EXPECT_THAT(refusal_of(R"({"step":"c2VjcmV0"})"), HasSubstr("allowed: add or use"));
  EXPECT_THAT(refusal_of(R"({"cut_off":"c2VjcmV0"})"), HasSubstr("a list of members' names"));
  EXPECT_THAT(refusal_of("c2VjcmV0"), HasSubstr("JSON"));
  EXPECT_FALSE(agent_.key_change);
}

TEST_F(KeysApiTest, SaysWhatWasExpectedOfABodyThatIsNotJson) {
  EXPECT_THAT(ask("POST", "/v1/keys", {}, "{")->body,
              HasSubstr("the body is not JSON; expected {"));
}

}  // namespace
}  // namespace rollcall::agent
