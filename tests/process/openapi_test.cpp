// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <filesystem>

#include <gmock/gmock.h>

#include "process/agents.hpp"

namespace rollcall::test {
namespace {

class OpenApiTest : public ProcessTest {};

TEST_F(OpenApiTest, AnswersAreAsDescribed) {
  const auto agents = start_cluster(3, {"--service", "web:80", "--allow-faults"});
  const std::string http = agents[0]->http();
  EXPECT_EQ(rollcall({"group", "join", "jobs", "a", "--ttl", "1m", "--http", http}).status, 0);
  const std::filesystem::path checker =
      std::filesystem::path(ROLLCALL_SOURCE_DIR) / "tests/clients/openapi_test.py";
  const std::vector<std::string> requests = {
      "200 GET /v1/members",
      "200 GET /v1/members/" + host_name(2),
      "404 GET /v1/members/none",
      "0 GET /v1/members/" + host_name(2) + "/rtt",
      "200 GET /v1/self",
      R"(200 PATCH /v1/self {"tags":{"a":"1","b":null}})",
      "200 GET /v1/suspects",
      "200 GET /v1/status",
      "200 GET /v1/protocol",
      R"(200 PUT /v1/protocol {"suspicion_time":"20s"})",
      R"(412 PUT /v1/protocol {"suspicion_time":"21s","version":9})",
      "200 GET /v1/config",
      R"(200 PATCH /v1/config {"indirect-probes":"4"})",
      R"(400 PATCH /v1/config {"nothing":"4"})",
      "0 GET /v1/leader",
      "200 GET /v1/views",
      "0 GET /v1/views/current",
      R"(200 PUT /v1/groups/jobs/members/b {"ttl":"1m","meta":{"a":"1"}})",
      R"(200 PUT /v1/groups/jobs/members/c {"check":{"type":"tcp","target":")" + http + R"("}})",
      "200 POST /v1/groups/jobs/members/b/heartbeat",
      "200 GET /v1/groups",
      "0 GET /v1/groups/cluster",
      "200 GET /v1/groups/jobs?consistency=linearizable",
      "404 GET /v1/groups/none",
      "200 DELETE /v1/groups/jobs/members/b",
      R"(200 PUT /v1/voters {"voters":3})",
      R"(200 PUT /v1/self/services/db {"port":5432,"tags":["eu"]})",
      R"(200 PUT /v1/self/services/db/health {"health":"warning"})",
      "200 GET /v1/services",
      "200 GET /v1/services/web",
      "200 DELETE /v1/self/services/db",
      "200 POST /v1/user-events/deploy",
      "200 POST /v1/queries/load",
      "200 GET /v1/events?follow=false",
      R"(200 POST /v1/faults {"faults":[{"peer":"*","duplicate":0.1,"for":"1m"}]})",
      "200 GET /v1/faults",
      "200 DELETE /v1/faults",
      "200 GET /v1/keys",
      R"(0 POST /v1/keys {"step":"add"})",
      "200 GET /healthz",
      "0 GET /readyz",
      "200 GET /openapi.json",
      R"(200 POST /v1/join {"addresses":[")" + agents[1]->bind() + R"("]})",
      "200 DELETE /v1/join",
      "200 POST /v1/leave"};
  std::vector<std::string> words = {checker.string(), http};
  words.insert(words.end(), requests.begin(), requests.end());
  const RunResult result = run(words);
  EXPECT_EQ(result.status, 0) << result.out << result.err;
}

}  // namespace
}  // namespace rollcall::test
