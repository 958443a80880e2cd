// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <filesystem>

#include <gmock/gmock.h>

#include "process/agents.hpp"

namespace rollcall::test {
namespace {

class OpenApiTest : public ProcessTest {};

TEST_F(OpenApiTest, AnswersAreAsDescribed) {
  const auto agents = start_cluster(3, {"--service", "web:80"});
  const std::string http = agents[0]->http();
  EXPECT_EQ(rollcall({"group", "join", "jobs", "a", "--ttl", "1m", "--http", http}).status, 0);
  const std::filesystem::path checker =
      std::filesystem::path(ROLLCALL_SOURCE_DIR) / "tests/clients/openapi_test.py";
  const std::vector<std::string> paths = {"/v1/members",
                                          "/v1/members/" + host_name(2),
                                          "/v1/members/none",
                                          "/v1/members/" + host_name(2) + "/rtt",
                                          "/v1/self",
                                          "/v1/suspects",
                                          "/v1/status",
                                          "/v1/protocol",
                                          "/v1/leader",
                                          "/v1/views",
                                          "/v1/views/current",
                                          "/v1/groups",
                                          "/v1/groups/cluster",
                                          "/v1/groups/jobs",
                                          "/v1/groups/none",
                                          "/v1/services",
                                          "/v1/services/web",
                                          "/v1/faults",
                                          "/v1/keys",
                                          "/healthz",
                                          "/readyz"};
  std::vector<std::string> words = {checker.string(), http};
  words.insert(words.end(), paths.begin(), paths.end());
  const RunResult result = run(words);
  EXPECT_EQ(result.status, 0) << result.out << result.err;
}

}  // namespace
}  // namespace rollcall::test
