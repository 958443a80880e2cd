// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <csignal>

#include "daemon/agents.hpp"

/// Ends and silences that nobody announced.
namespace rollcall::test {
namespace {

TEST_F(ProcessTest, AKilledAgentHasFailedEverywhere) {
  const auto cluster = start_cluster(4);

  cluster[3]->kill();

  const std::vector<AgentProcess*> others{cluster[0], cluster[1], cluster[2]};
  EXPECT_TRUE(await_all_list(others, host_name(4), "failed"));
  for (const AgentProcess* other : others) {
    // Events come after the list that shows what happened.
    EXPECT_TRUE(other->await([&] { return other->count("member-failed", host_name(4)) == 1; }));
    for (const std::string& survivor : {host_name(1), host_name(2), host_name(3)}) {
      EXPECT_EQ(other->count("member-failed", survivor), 0U) << survivor;
    }
  }
}

/// The bound itself is tested in virtual time (tests/simulation/pause_test.cpp).
TEST_F(ProcessTest, APauseWithinTheBudgetIsNeverAFailure) {
  const auto cluster = start_cluster(3, {"--suspicion-time", "48s"});
  const std::string& paused = cluster[2]->name();

  cluster[2]->signal(SIGSTOP);
  ASSERT_TRUE(await_all_list({cluster[0], cluster[1]}, paused, "suspect"));
  cluster[2]->signal(SIGCONT);

  EXPECT_TRUE(await_all_see_all(cluster));
  for (const AgentProcess* agent : cluster) EXPECT_EQ(agent->count("member-failed", paused), 0U);
}

TEST_F(ProcessTest, AnAgentThatWakesFromALongPauseIsBackAndAccusesNobody) {
  const auto cluster = start_cluster(4, with_patient_probes());
  const std::vector<AgentProcess*> others{cluster[0], cluster[1], cluster[2]};
  const std::string first_life = cluster[0]->id_of(host_name(4));

  cluster[3]->signal(SIGSTOP);
  ASSERT_TRUE(await_all_list(others, host_name(4), "failed"));
  cluster[3]->signal(SIGCONT);

  EXPECT_TRUE(await_all_see_all(cluster));
  // A member that was declared failed comes back as a new life: dead is final for a life.
  EXPECT_NE(cluster[0]->id_of(host_name(4)), first_life);
  for (const AgentProcess* agent : cluster) {
    for (const std::string& innocent : {host_name(1), host_name(2), host_name(3)}) {
      EXPECT_EQ(agent->count("member-suspect", innocent), 0U)
          << agent->name() << " on " << innocent;
      EXPECT_EQ(agent->count("member-failed", innocent), 0U) << agent->name() << " on " << innocent;
    }
  }
}

TEST_F(ProcessTest, AnAgentRestartedAtOnceIsANewLifeOfTheSameMember) {
  for (const AgentSetup::Data data : {AgentSetup::Data::kept, AgentSetup::Data::none}) {
    AgentProcess& n1 = start({.name = host_name(1)});
    AgentProcess& n2 = start({.name = host_name(2), .join = {n1.bind()}});
    AgentProcess& n3 = start({.name = host_name(3), .join = {n1.bind()}, .data = data});
    ASSERT_TRUE(await_all_see_all({&n1, &n2, &n3}));
    const std::string first_life = n1.id_of(host_name(3));

    n3.kill();
    n3.start();

    EXPECT_TRUE(eventually([&] {
      const std::string life = n3.id_of(host_name(3));
      return all_see_all({&n1, &n2, &n3}) && life != first_life && n1.id_of(host_name(3)) == life &&
             n2.id_of(host_name(3)) == life;
    }));
    EXPECT_EQ(n1.get("/v1/members")["count"], 3);
    n1.kill();
    n2.kill();
    n3.kill();
  }
}

TEST_F(ProcessTest, AnAgentRestartedUnderANewAddressIsTheSameMember) {
  for (const AgentSetup::Data data : {AgentSetup::Data::kept, AgentSetup::Data::none}) {
    AgentProcess& n1 = start({.name = host_name(1)});
    AgentProcess& n2 = start({.name = host_name(2), .join = {n1.bind()}});
    AgentProcess& n3 = start({.name = host_name(3), .join = {n1.bind()}, .data = data});
    ASSERT_TRUE(await_all_see_all({&n1, &n2, &n3}));

    n3.kill();
    n3.move_to_new_address();
    n3.start();

    EXPECT_TRUE(eventually([&] {
      return all_see_all({&n1, &n2, &n3}) &&
             n1.get("/v1/members/" + host_name(3)).value("address", "") == n3.bind() &&
             n2.get("/v1/members/" + host_name(3)).value("address", "") == n3.bind();
    }));
    EXPECT_EQ(n1.get("/v1/members")["count"], 3);
    n1.kill();
    n2.kill();
    n3.kill();
  }
}

TEST_F(ProcessTest, AnAgentFindsItsClusterAgainWithoutBeingToldASeed) {
  const auto cluster = start_cluster(3);

  // The introducer itself, at once: it never had a seed, and has only what it kept on leaving.
  cluster[0]->signal(SIGTERM);
  ASSERT_EQ(cluster[0]->wait(), 0);
  cluster[0]->start();

  EXPECT_TRUE(await_all_see_all(cluster));
}

TEST_F(ProcessTest, EverybodyReturnsAfterEverybodyWasKilled) {
  const auto cluster = start_cluster(3);

  for (AgentProcess* agent : cluster) agent->kill();
  for (AgentProcess* agent : cluster) agent->start();

  EXPECT_TRUE(await_all_see_all(cluster));
}

}  // namespace
}  // namespace rollcall::test
