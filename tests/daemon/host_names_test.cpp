// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <set>

#include <gtest/gtest.h>

#include "daemon/agents.hpp"

/// Agents with the names that real hosts have.
namespace rollcall::test {
namespace {

class HostNamesTest : public ProcessTest {
 protected:
  AgentProcess& start_web_server(const std::string& name, const std::vector<std::string>& seeds) {
    return start({.name = name, .join = seeds, .flags = {"--service", "web:80"}});
  }

  /// Whether each of the agents finds the service on exactly these agents.
  static bool serve_web(const std::vector<AgentProcess*>& agents) {
    std::multiset<std::string> expected;
    for (const AgentProcess* agent : agents) expected.insert(agent->name());
    return std::ranges::all_of(agents, [&](const AgentProcess* agent) {
      std::multiset<std::string> found;
      for (const Json& one : agent->get("/v1/services/web").value("instances", Json::array())) {
        found.insert(one.at("member").get<std::string>());
      }
      return found == expected;
    });
  }
};

TEST_F(HostNamesTest, EachMemberIsListedOnceThroughACrashAndARestart) {
  AgentProcess& first = start_web_server("ip-172-31-20-101", {});
  AgentProcess& longest = start_web_server(sample::host_name_of_size(1, 128), {first.bind()});
  AgentProcess& victim =
      start_web_server("gke-prod-europe-west3-default-pool-5f8a9c1d-x7k4", {first.bind()});
  const std::vector all = {&first, &longest, &victim};
  ASSERT_TRUE(eventually([&] { return all_see_all(all) && serve_web(all); }));

  victim.kill();
  ASSERT_TRUE(await_all_list({&first, &longest}, victim.name(), "failed"));
  EXPECT_TRUE(eventually([&] { return serve_web({&first, &longest}); }));

  victim.start();
  ASSERT_TRUE(eventually([&] { return all_see_all(all) && serve_web(all); }));
  for (const AgentProcess* agent : all) EXPECT_EQ(agent->get("/v1/members")["count"], 3);
}

}  // namespace
}  // namespace rollcall::test
