// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <cstddef>
#include <filesystem>
#include <optional>
#include <string>

#include "daemon/netns_cluster.hpp"

/// Groups whose clients are on different hosts.
namespace rollcall::test {
namespace {

using NetnsGroupsTest = NetnsTest;

TEST_F(NetnsGroupsTest, ALoopbackAddressIsCheckedOnTheClientsOwnHost) {
  constexpr std::size_t clients = 12;
  constexpr const char* listen = R"(
import socket, sys
server = socket.create_server(("127.0.0.1", 9021))
open(sys.argv[1], "w").close()
while True:
    server.accept()[0].close()
)";
  const NetnsCluster cluster(place());
  ASSERT_EQ(cluster.up(3).status, 0);
  const auto listens = directory() / "listens";
  const Child listener(ChildPlan{
      .command = cluster.command({"exec", node2}, {"python3", "-c", listen, listens.string()}),
      .out = directory() / "listener.log",
      .err = directory() / "listener.log"});
  ASSERT_TRUE(eventually([&] { return std::filesystem::exists(listens); }));
  const auto join_all = [&](const std::string& host, const std::string& group) {
    ASSERT_EQ(
        cluster.run({"exec", host}, {"rollcall", "health", "serving", "--wait", "60s"}).status, 0);
    for (std::size_t i = 0; i < clients; ++i) {
      const RunResult joined =
          cluster.run({"exec", host},
                      {"rollcall", "group", "join", group, "worker-" + std::to_string(i),
                       "--address", "127.0.0.1:9021", "--check", "tcp", "--check-interval", "1s"});
      ASSERT_EQ(joined.status, 0) << joined.err;
    }
  };
  const auto size_of = [&](const std::string& group) -> std::optional<std::size_t> {
    const RunResult listed = cluster.run(
        {"exec", node1}, {"rollcall", "group", "members", group, "--linearizable", "--json"});
    if (listed.status != 0) return std::nullopt;
    return Json::parse(listed.out).at("members").size();
  };

  join_all(node2, "live");
  join_all(node3, "dead");

  EXPECT_TRUE(eventually([&] { return size_of("dead") == 0U; }));
  EXPECT_EQ(size_of("live"), clients);
}

}  // namespace
}  // namespace rollcall::test
