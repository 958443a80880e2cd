// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <gmock/gmock.h>
#include <nlohmann/json.hpp>

#include "base/version.hpp"
#include "daemon/agent/api/api_fixture_test.hpp"

namespace rollcall::agent {
namespace {

using namespace std::chrono_literals;
using nlohmann::json;

TEST_F(ApiTest, ShowsTheStatus) {
  agent_.state.uptime = 1500ms;
  agent_.state.loop_lag = 250us;
  agent_.state.health = 2;
  agent_.add_events(1, 7);

  agent_.state.join_stage = JoinStage::hosts_file;
  agent_.state.join_stages = {0, 0, 7, 6, 0, 0};

  const json status = get("/v1/status");

  EXPECT_EQ(status["join_stage"], "hosts-file");
  EXPECT_EQ(status["join_tries"],
            json({{"saved-peers", 0}, {"seeds", 7}, {"hosts-file", 6}, {"lan", 0}}));
  EXPECT_EQ(status["cluster"], "test");
  EXPECT_EQ(status["phase"], "joined");
  EXPECT_EQ(status["commit"], std::string(build_commit()));
  EXPECT_EQ(status["uptime_s"], 1.5);
  EXPECT_EQ(status["loop_lag_ms"], 0.25);
  EXPECT_EQ(status["health"], 2);
  EXPECT_EQ(status["event_index"], 7);
  EXPECT_EQ(status["members"]["suspect"], 1);
}

TEST_F(ApiTest, IsReadyWhenJoinedOrAloneOnPurpose) {
  EXPECT_EQ(get("/healthz")["status"], "ok");
  EXPECT_EQ(get("/readyz")["phase"], "joined");

  agent_.state.phase = Phase::joining;
  const auto answer = ask("GET", "/readyz");
  EXPECT_EQ(answer->status, 503U);
  EXPECT_EQ(json::parse(answer->body)["phase"], "joining");
  EXPECT_EQ(json::parse(answer->body)["error"]["code"], "not-ready");

  agent_.state.phase = Phase::alone;
  EXPECT_EQ(ask("GET", "/readyz")->status, 503U);
  config_.settings.agreement.is_introducer = true;
  EXPECT_EQ(ask("GET", "/readyz")->status, 200U);
  agent_.faults_in_force.freeze = {.freeze = {}, .left = {}};
  EXPECT_EQ(ask("GET", "/readyz")->status, 503U);
  agent_.faults_in_force = {};
  agent_.state.phase = Phase::left;
  EXPECT_EQ(ask("GET", "/readyz")->status, 503U);
}

}  // namespace
}  // namespace rollcall::agent
