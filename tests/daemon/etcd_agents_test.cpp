// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <array>

#include <gmock/gmock.h>

#include "daemon/agreement_cluster.hpp"

/// Agents whose log is in etcd. What both engines share is in EitherEngineTest.
namespace rollcall::test {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;

class EtcdAgentsTest : public AgreementTest {
 protected:
  [[nodiscard]] std::vector<std::string> engine_flags() const override {
    return {"--registry", etcd_.registry()};
  }
  EtcdCluster etcd_;
};

/// The simulator has no etcd.
TEST_F(EtcdAgentsTest, LeasesRunOutUnlessRenewed) {
  const Agents agents = start_voters(3);
  const Json leased{{"address", "10.0.0.1:1"}, {"ttl", "5s"}};
  ASSERT_TRUE(is_done(join(*agents[0], "leased", "kept", leased)));
  ASSERT_TRUE(is_done(join(*agents[1], "leased", "lost", leased)));

  EXPECT_TRUE(eventually([&] {
    EXPECT_TRUE(is_done(ask(*agents[2], "POST", member_path("leased", "kept") + "/heartbeat")));
    return ids(group(*agents[2], "leased", "linearizable")) == std::vector<std::string>{"kept"};
  }));

  const Answer late = ask(*agents[0], "POST", member_path("leased", "lost") + "/heartbeat");
  EXPECT_EQ(late.status, 404U);
  EXPECT_EQ(group(*agents[0], "leased")["leader"], "kept");
}

TEST_F(EtcdAgentsTest, ShardsAreAskedForAndMoveWithTheirRelease) {
  const Agents agents = start_voters(3);
  const std::string name = "billing:partitions";
  const Json terms{{"ttl", "1h"}, {"shards", 2}, {"balance_after", "0s"}, {"hand_over_time", "1h"}};
  ASSERT_TRUE(eventually([&] { return is_done(join(*agents[0], name, client_a, terms)); }));
  ASSERT_TRUE(is_done(join(*agents[1], name, client_b, terms)));
  const std::string path = "/v1/groups/" + name + "/shards";
  const auto second_shard = [&] {
    return ask(*agents[2], "GET", path + "?consistency=linearizable").body.at("shards").at(1);
  };
  ASSERT_TRUE(eventually([&] { return second_shard()["asked"] == true; }));
  const Json grant{{"shard", 1}, {"token", second_shard()["token"]}};

  ASSERT_TRUE(is_done(ask(*agents[0], "POST", path + "/release",
                          {{"id", client_a}, {"shards", Json::array({grant})}})));

  EXPECT_EQ(second_shard()["owner"], client_b);
  EXPECT_GT(second_shard()["token"], grant["token"]);
}

TEST_F(EtcdAgentsTest, HoldsTakeTurnsAndHandOverShardsAtAnyAgent) {
  const Agents agents = start_voters(3);
  std::size_t turn = 0;
  // Each attempt goes to the next agent, with the latest ticket.
  const auto hold = [&](Json& call, const Json& fields, const auto& is_wanted) {
    Json answer;
    EXPECT_TRUE(eventually([&] {
      Json sent = call;
      sent.update(fields);
      const Answer all = ask(*agents[turn++ % 3], "POST", "/v1/leases", {{"calls", {sent}}});
      answer = is_done(all) ? all.body.at("answers").at(0) : Json::object();
      if (answer.contains("ticket")) call["ticket"] = answer["ticket"];
      return is_wanted(answer);
    })) << answer;
    return answer.value("grants", Json::array());
  };
  const auto has_grants = [](std::size_t count) {
    return [count](const Json& answer) {
      return answer.contains("grants") && answer["grants"].size() == count;
    };
  };
  const auto has_ended = [](const Json& answer) { return answer.contains("ended"); };
  const auto calls_in = [](const std::string& name, const Json& terms) {
    const Json first{{"action", "hold"}, {"group", name}, {"id", client_a}, {"member", terms}};
    Json second = first;
    second["id"] = client_b;
    return std::array{first, second};
  };
  const Json nothing = Json::object();

  auto lock = calls_in("orders/42", {{"ttl", "1h"}});
  const Json held = hold(lock[0], nothing, has_grants(1));
  hold(lock[1], nothing, has_grants(0));
  EXPECT_EQ(hold(lock[0], nothing, has_grants(1)), held);
  ASSERT_TRUE(is_done(ask(*agents[0], "POST", member_path("orders%2F42", client_a) + "/drain")));
  hold(lock[0], nothing, has_ended);
  hold(lock[1], nothing, has_grants(0));
  hold(lock[0], {{"end", true}}, has_ended);
  EXPECT_GT(hold(lock[1], nothing, has_grants(1)).at(0)["token"], held.at(0)["token"]);

  auto workers = calls_in("clicks", {{"ttl", "1h"}, {"shards", 2}, {"balance_after", "0s"}});
  hold(workers[0], nothing, has_grants(2));
  hold(workers[1], nothing, has_grants(0));
  const Json asked = hold(workers[0], nothing, [](const Json& answer) {
                       return answer.contains("/grants/1/asked"_json_pointer);
                     }).at(1);
  hold(workers[0], {{"released", {asked}}}, has_grants(1));
  EXPECT_GT(hold(workers[1], nothing, has_grants(1)).at(0)["token"], asked["token"]);
}

TEST_F(EtcdAgentsTest, WithoutAMajorityOfEtcdReadsGoOnAndWritesAreRefusedWithTheReason) {
  const Agents agents = start_voters(3);
  ASSERT_TRUE(is_done(join(*agents[0], "g", client_a)));
  ASSERT_TRUE(eventually([&] { return ids(group(*agents[1], "g")).size() == 1; }));
  EXPECT_EQ(agreement(*agents[1])["engine"], "etcd");
  AgentProcess* writer = nullptr;
  ASSERT_TRUE(eventually([&] { return (writer = log_leader(agents)) != nullptr; }));

  etcd_.kill(0);
  etcd_.kill(2);

  for (const AgentProcess* agent : {writer, agents[1]}) {
    ASSERT_TRUE(eventually([&] {
      return agreement(*agent).value("trouble", "").contains("etcd does not answer");
    })) << agreement(*agent);
  }
  // The writer still has its lease, and refuses a read as the others do.
  EXPECT_EQ(ask(*writer, "GET", "/v1/groups/g?consistency=linearizable&timeout=100ms").status,
            503U);
  // As long as a member may still lead, a write may still be committed, and ends with 504.
  Answer refused;
  ASSERT_TRUE(eventually([&] {
    refused = ask(*agents[1], "PUT", member_path("g", client_b) + "?timeout=1s",
                  {{"address", "127.0.0.1:1"}});
    return refused.status == 503;
  })) << refused.status
      << refused.body;
  EXPECT_THAT(refused.body["error"]["message"].get<std::string>(),
              HasSubstr("etcd does not answer"));
  EXPECT_THAT(ids(group(*agents[1], "g")), ElementsAre(client_a));
  EXPECT_EQ(ask(*agents[1], "GET", "/v1/groups/g?consistency=linearizable&timeout=1s").status,
            503U);
  EXPECT_TRUE(eventually([&] { return agreement(*agents[1]).value("stale_ms", 0.0) > 0; }));
  EXPECT_TRUE(eventually([&] { return log_leader(agents) == nullptr; }));

  etcd_.start(0);
  etcd_.start(2);

  EXPECT_TRUE(eventually([&] { return is_done(join(*agents[1], "g", client_c)); }));
  EXPECT_TRUE(eventually([&] { return agreement(*agents[1]).value("trouble", "?").empty(); }));
}

TEST_F(EtcdAgentsTest, AllOfEtcdAndAllAgentsKilledAndStartedAgainHaveWhatWasAnswered) {
  const Agents agents = start_voters(3);
  for (const std::string& id : {client_a, client_b, client_c})
    ASSERT_TRUE(is_done(join(*agents[1], "kept", id)));

  for (AgentProcess* agent : agents) agent->kill();
  etcd_.kill_all();
  etcd_.start_all();
  for (AgentProcess* agent : agents) agent->start();

  ASSERT_TRUE(eventually([&] { return is_done(join(*agents[2], "kept", client_d)); }));
  // Another agent may still be on its way back.
  EXPECT_TRUE(eventually([&] {
    return ids(group(*agents[0], "kept", "linearizable")) ==
           std::vector<std::string>{client_a, client_b, client_c, client_d};
  }));
}

}  // namespace
}  // namespace rollcall::test
