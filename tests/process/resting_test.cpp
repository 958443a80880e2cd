// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <thread>

#include "process/agents.hpp"

namespace rollcall::test {
namespace {

class RestingTest : public ProcessTest {};

TEST_F(RestingTest, AnIdleAgentLogsAChangeOfItsPhaseWithoutWaitingForItsNextLook) {
  const auto agents = start_cluster(2, {"--agreement", "off"});
  ASSERT_TRUE(eventually([&] { return agents[1]->log().contains("is in the cluster"); }));
  // It begins to rest with its next look. The test needs this to catch a fault, not to pass.
  std::this_thread::sleep_for(std::chrono::milliseconds(1200));

  ASSERT_EQ(rollcall({"leave", "--http", agents[1]->http()}).status, 0);

  EXPECT_TRUE(eventually([&] { return agents[1]->log().contains("this member has left"); },
                         std::chrono::seconds(5)));
}

}  // namespace
}  // namespace rollcall::test
