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

TEST_F(ApiTest, RefusesFaultsWithoutPermission) {
  for (const char* method : {"POST", "DELETE"}) {
    const auto answer = ask(method, "/v1/faults", {}, R"({"faults":[{"peer":"*","cut":true}]})");
    EXPECT_EQ(answer->status, 403U);
    EXPECT_THAT(answer->body, HasSubstr(R"("code":"faults-not-allowed")"));
    EXPECT_THAT(answer->body, HasSubstr("--allow-faults"));
  }
  EXPECT_FALSE(agent_.fault_plan);
  EXPECT_EQ(get("/v1/faults")["allowed"], false);
  EXPECT_EQ(get("/v1/faults")["faults"], json::array());
}

TEST_F(ApiTest, SetsShowsAndEndsFaults) {
  config_.settings.allow_faults = true;
  agent_.state.faults = 2;
  agent_.faults_in_force = {.faults = {{.fault = {.peer = "b"_host, .cut = true, .lasts = 30s},
                                        .address = "10.0.0.1:7420",
                                        .left = 12'345'600us}},
                            .freeze = FaultsInForce::FreezeInForce{.freeze = {}, .left = {}},
                            .counts = {.dropped = 7}};

  const auto answer = ask("POST", "/v1/faults", {}, R"({"faults":[{"peer":"<b>","direction":"in",
      "drop":0.3,"delay":"50ms","jitter":"10ms","duplicate":0.1,"reorder":1,"cut":true,
      "for":"30s"},{"peer":"*","drop":1,"for":null}],"freeze":"5s"})"_named);

  ASSERT_EQ(answer->status, 200U) << answer->body;
  ASSERT_TRUE(agent_.fault_plan);
  ASSERT_EQ(agent_.fault_plan->faults.size(), 2U);
  const Fault& fault = agent_.fault_plan->faults.front();
  EXPECT_EQ(fault.peer, "b"_host);
  EXPECT_EQ(fault.direction, FaultDirection::in);
  EXPECT_EQ(fault.drop, 0.3);
  EXPECT_EQ(fault.delay, 50ms);
  EXPECT_EQ(fault.jitter, 10ms);
  EXPECT_EQ(fault.duplicate, 0.1);
  EXPECT_EQ(fault.reorder, 1);
  EXPECT_TRUE(fault.cut);
  EXPECT_EQ(fault.lasts, 30s);
  EXPECT_EQ(agent_.fault_plan->faults.back().lasts, std::nullopt);
  EXPECT_EQ(agent_.fault_plan->freeze.value_or(Freeze{}).lasts, 5s);

  const json shown = get("/v1/faults");
  EXPECT_EQ(json::parse(answer->body), shown);
  EXPECT_EQ(shown["allowed"], true);
  EXPECT_EQ(shown["faults"][0]["peer"], "b"_host);
  EXPECT_EQ(shown["faults"][0]["address"], "10.0.0.1:7420");
  EXPECT_EQ(shown["faults"][0]["for"], "30s");
  EXPECT_EQ(shown["faults"][0]["left"], "12346ms");
  EXPECT_EQ(shown["freeze"], json({{"for", nullptr}, {"left", nullptr}}));
  EXPECT_EQ(shown["counts"]["dropped"], 7);
  EXPECT_EQ(get("/v1/status")["faults"], 2);

  EXPECT_EQ(ask("DELETE", "/v1/faults")->status, 200U);
  EXPECT_TRUE(agent_.fault_plan->faults.empty() && !agent_.fault_plan->freeze);
  ask("POST", "/v1/faults", {}, R"({"freeze":true})");
  EXPECT_TRUE(agent_.fault_plan->freeze && !agent_.fault_plan->freeze->lasts);
}

TEST_F(ApiTest, NamesTheFaultAndTheFieldThatAreWrong) {
  config_.settings.allow_faults = true;
  const auto refusal = [this](const std::string& body) {
    const auto answer = ask("POST", "/v1/faults", {}, body);
    EXPECT_EQ(answer->status, 400U) << body;
    const json error = json::parse(answer->body)["error"];
    return error.value("field", "") + ": " + error.value("message", "");
  };
  const auto of_fault = [&refusal](const std::string& fields) {
    return refusal(R"({"faults":[{"peer":"*","cut":true},{)" + fields + "}]}");
  };

  EXPECT_THAT(refusal(""), HasSubstr("the body is not JSON"));
  EXPECT_THAT(refusal("{}"), HasSubstr("must be an object with faults, freeze or both"));
  EXPECT_THAT(refusal(R"({"fault":[]})"), HasSubstr("fault: unknown field 'fault'"));
  EXPECT_THAT(refusal(R"({"faults":{}})"), HasSubstr("faults: found {}; allowed: a list"));
  EXPECT_THAT(refusal(R"({"faults":[7]})"), HasSubstr("faults[0]: found 7; allowed: an object"));
  EXPECT_THAT(refusal(R"({"freeze":5})"), HasSubstr("freeze: found 5; allowed: a duration"));
  EXPECT_THAT(of_fault(R"("cut":true)"), HasSubstr("faults[1].peer: the field is missing"));
  EXPECT_THAT(of_fault(R"("peer":1)"), HasSubstr("faults[1].peer: found 1; allowed: the name"));
  EXPECT_THAT(of_fault(R"("peer":"*","drop":"30%")"),
              HasSubstr("faults[1].drop: found \"30%\"; allowed: a share from 0 to 1"));
  EXPECT_THAT(of_fault(R"("peer":"*","direction":"up")"),
              HasSubstr("faults[1].direction: found \"up\"; allowed: in, out or both"));
  EXPECT_THAT(of_fault(R"("peer":"*","delay":50)"),
              HasSubstr("faults[1].delay: found 50; allowed: a duration from 0s to 1m"));
  EXPECT_THAT(of_fault(R"("peer":"*","cut":1)"),
              HasSubstr("faults[1].cut: found 1; allowed: true or false"));
  EXPECT_THAT(of_fault(R"("peer":"*","for":"soon")"),
              HasSubstr("faults[1].for: found \"soon\"; allowed: a duration above 0s"));
  EXPECT_THAT(of_fault(R"("peer":"*","cut":true,"cut":false)"), HasSubstr("cut: given twice"));
  EXPECT_EQ(ask("DELETE", "/v1/faults", {{"peer", "x"}})->status, 400U) << "all would end";
  EXPECT_THAT(of_fault(R"("peer":"*","loss":1)"),
              HasSubstr("faults[1].loss: unknown field 'loss'; allowed: peer, direction"));
  EXPECT_FALSE(agent_.fault_plan);

  agent_.fault_result = std::unexpected(
      Error{ErrorCode::invalid_option, "found 2; allowed: a share from 0 to 1", "faults[0].drop"});
  EXPECT_EQ(refusal(R"({"faults":[{"peer":"*","drop":2}]})"),
            "faults[0].drop: found 2; allowed: a share from 0 to 1");
}

}  // namespace
}  // namespace rollcall::agent
