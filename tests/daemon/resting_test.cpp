// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agents.hpp"

namespace rollcall::test {
namespace {

class RestingTest : public ProcessTest {};

TEST_F(RestingTest, AnIdleAgentLogsAChangeOfItsPhaseWithoutWaitingForItsNextLook) {
  const auto agents = start_cluster(2, {"--agreement", "off", "--probe-interval", "1s"});
  ASSERT_TRUE(eventually([&] { return agents[1]->log().contains("is in the cluster"); }));
  // It begins to rest with its next look, which comes as often as a probe.
  const auto probes = [&] { return agents[1]->get("/v1/status").value("probes", 0); };
  const int before = probes();
  ASSERT_TRUE(eventually([&] { return probes() >= before + 3; }));

  ASSERT_EQ(rollcall({"leave", "--http", agents[1]->http()}).status, 0);

  EXPECT_TRUE(eventually([&] { return agents[1]->log().contains("this member has left"); },
                         std::chrono::seconds(5)));
}

}  // namespace
}  // namespace rollcall::test
