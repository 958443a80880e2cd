// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include "daemon/agents.hpp"

/// Members that hear only some addresses (--allow).
namespace rollcall::test {
namespace {

using testing::HasSubstr;
using testing::Not;

class AllowTest : public ProcessTest {
 protected:
  AllowTest() { use_ipv4(); }

  static std::uint64_t counter(const AgentProcess& agent, const char* name) {
    return agent.get("/v1/status").value(name, std::uint64_t{0});
  }
  static void send_datagram(std::uint16_t port) {
    const int fd = ::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    sockaddr_in to{};
    to.sin_family = AF_INET;
    to.sin_port = htons(port);
    to.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    const void* const where = &to;
    EXPECT_EQ(::sendto(fd, "x", 1, 0, static_cast<const sockaddr*>(where), sizeof to), 1);
    ::close(fd);
  }
};

TEST_F(AllowTest, WhoIsNotListedIsDroppedUnreadAndCounted) {
  AgentProcess& strict =
      start({.name = host_name(1), .flags = {"--allow", "127.0.0.9,10.0.0.0/8"}});
  AgentProcess& other = start({.name = host_name(2), .join = {strict.bind()}});

  EXPECT_TRUE(eventually([&] { return counter(strict, "streams_not_allowed") > 0; }));
  EXPECT_TRUE(eventually([&] {
    send_datagram(strict.port());
    return counter(strict, "datagrams_not_allowed") > 0;
  }));
  EXPECT_EQ(strict.get("/v1/members")["count"], 1);
  EXPECT_NE(other.phase(), "joined");
  EXPECT_TRUE(
      eventually([&] { return strict.log().contains("own address is not in its --allow list"); }));
  EXPECT_TRUE(eventually([&] { return strict.log().contains("dropped traffic from 127.0.0."); }));
}

TEST_F(AllowTest, MembersOnTheListAreHeard) {
  const auto agents = start_cluster(3, {"--allow", "127.0.0.0/30,fd00::/8"});

  for (const AgentProcess* agent : agents) {
    EXPECT_EQ(counter(*agent, "datagrams_not_allowed"), 0U);
    EXPECT_EQ(counter(*agent, "streams_not_allowed"), 0U);
    EXPECT_THAT(agent->log(), Not(HasSubstr("--allow")));
  }
}

TEST_F(AllowTest, SaysThatAMemberToJoinIsNotListed) {
  AgentProcess& agent =
      start({.name = host_name(1), .join = {"127.0.0.9:7420"}, .flags = {"--allow", "127.0.0.1"}});

  EXPECT_TRUE(eventually(
      [&] { return agent.log().contains("a member to join is not in the --allow list"); }));
}

TEST_F(AllowTest, AWrongRangeIsRefusedAtTheStart) {
  const RunResult refused = rollcall({"agent", "--allow", "10.0.0.0/24,10.0.0.1/8"});

  EXPECT_EQ(refused.status, 2);
  EXPECT_THAT(refused.err, HasSubstr("--allow: found '10.0.0.1/8'; allowed: addresses such as"));
}

}  // namespace
}  // namespace rollcall::test
