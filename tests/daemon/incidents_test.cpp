// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <csignal>

#include <gmock/gmock.h>

#include "daemon/agreement_cluster.hpp"

/// What agents log and count when something goes wrong. The simulator has the times.
namespace rollcall::test {
namespace {

class OutageLogTest : public EitherEngineTest {};

TEST_P(OutageLogTest, AnIdleMemberWithoutAVoteLogsAndCountsAnOutage) {
  const Agents voters = start_voters(3);
  const AgentProcess& idle = start({.name = host_name(4),
                                    .join = {voters[0]->bind()},
                                    .flags = engine_flags(),
                                    .data = AgentSetup::Data::none});
  ASSERT_TRUE(eventually([&] {
    return idle.status_of("/readyz") == 200 && idle.log().contains("log-leader leader=");
  }));
  const auto signal_majority = [&](int number) {
    for (const std::size_t one : {0U, 1U}) {
      etcd() != nullptr ? etcd()->signal(one, number) : voters[one]->signal(number);
    }
  };

  signal_majority(SIGSTOP);
  EXPECT_TRUE(eventually([&] { return idle.log().contains("outage-began length="); }));
  signal_majority(SIGCONT);

  EXPECT_TRUE(eventually([&] { return idle.log().contains("outage-ended length="); }));
  EXPECT_THAT(idle.request({.target = "/metrics"}).value().body,
              testing::ContainsRegex("\nrollcall_agreement_outages_total [1-9]"));
}

INSTANTIATE_TEST_SUITE_P(Engines, OutageLogTest, testing::Values(Engine::raft, Engine::etcd),
                         engine_name);

class OwnStateTest : public ProcessTest {};

TEST_F(OwnStateTest, AnAgentWithoutAgreementLogsItsPause) {
  const auto agents = start_cluster(2, {"--agreement", "off"});

  agents[1]->signal(SIGSTOP);
  EXPECT_TRUE(agents[0]->await_state(agents[1]->name(), "failed"));
  agents[1]->signal(SIGCONT);

  EXPECT_TRUE(eventually([&] { return agents[1]->log().contains("agent-paused length="); }));
}

TEST_F(OwnStateTest, TheStatusShowsTheUseOfTheAgentsLimits) {
  const auto agents = start_cluster(1, {"--service", "web:80"});

  std::map<std::string, int> used;
  const Json status = agents[0]->get("/v1/status");
  for (const Json& limit : status.at("limits")) used[limit.at("name")] = limit.at("used");

  using testing::Gt;
  using testing::Pair;
  EXPECT_THAT(used, testing::ElementsAre(Pair("connections", Gt(0)), Pair("open_files", Gt(3)),
                                         Pair("service_bytes", Gt(0)), Pair("serving", 0),
                                         Pair("streams", testing::_), Pair("watches", 0)));
}

}  // namespace
}  // namespace rollcall::test
