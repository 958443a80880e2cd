// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <filesystem>
#include <string>
#include <vector>

#include <gmock/gmock.h>

#include "process/agents.hpp"
#include "process/program.hpp"

/// What real hosts bring: IPv6, many labels, odd paths and full disks.
namespace rollcall::test {
namespace {

using testing::HasSubstr;

class RealHostsTest : public ProcessTest {
 protected:
  /// Runs a script in a network and with mounts of its own. $0 is rollcall, and $1 a directory.
  [[nodiscard]] RunResult isolated(const std::string& script) const {
    return run({"unshare", "--map-root-user", "--net", "--mount", "--pid", "--fork", "--kill-child",
                "bash", "-ec", "ip link set lo up; cd \"$1\"\n" + script, program_under_test(),
                directory()});
  }
  [[nodiscard]] bool can_isolate() const { return isolated("true").status == 0; }
};

TEST_F(RealHostsTest, InitListensOnIpv6WhereThereIsNoIpv4) {
  if (!can_isolate()) GTEST_SKIP() << "the kernel refuses namespaces";

  const RunResult init = isolated(R"(
    ip link add e0 type veth peer name e1; ip link set e0 up; ip link set e1 up
    ip addr add fd77::1/64 dev e0 nodad; ip -6 route add default dev e0
    "$0" init --dir 'roll call' --data-dir data --user root
    "$0" agent --join '[fd77::2]:7420' --http off || true)");

  EXPECT_THAT(init.out, HasSubstr("rollcall init --join '[fd77::1]:7420'")) << init.err;
  EXPECT_THAT(init.out, HasSubstr("/roll call/rollcall.yaml'\n"));
  EXPECT_THAT(read_file(directory() / "roll call/rollcall.yaml"), HasSubstr("[::]:7420"));
  EXPECT_THAT(init.err, HasSubstr("--bind '[::]:7420'"));
}

TEST_F(RealHostsTest, AFullDiskRefusesAServiceChangeAndStoresItLater) {
  if (!can_isolate()) GTEST_SKIP() << "the kernel refuses namespaces";

  const RunResult result = isolated(R"(
    mkdir data; mount -t tmpfs -o size=1m none data
    up() {
      "$0" agent --bind 127.0.0.1:7420 --is-introducer --agreement off --data-dir data 2>>log &
      "$0" health ready --wait 60s
    }
    up; cat /dev/zero >data/fill 2>/dev/null || true
    for try in 1 2; do "$0" service register web --port 80 || echo "refused $try"; done
    rm data/fill
    until grep -qa web data/rollcall.db*; do sleep 0.05; done
    kill $!; wait; up
    "$0" service lookup web)");

  EXPECT_EQ(result.status, 0) << result.err << read_file(directory() / "log");
  EXPECT_THAT(result.out, HasSubstr("refused 1\nrefused 2\n"));
  EXPECT_THAT(result.err, HasSubstr("in effect but not stored"));
  EXPECT_THAT(result.out, HasSubstr("127.0.0.1:80"));
}

TEST_F(RealHostsTest, MembersShowsTheTagsThatAreAskedFor) {
  const AgentProcess& agent = start({.name = host_name(1)});
  ASSERT_TRUE(eventually([&] { return agent.phase() == "joined"; }));

  const RunResult one =
      rollcall({"members", "--show-tags", "topology.kubernetes.io/zone", "--http", agent.http()});
  const RunResult none = rollcall({"members", "--no-tags", "--http", agent.http()});

  EXPECT_THAT(one.out, testing::EndsWith("  topology.kubernetes.io/zone=europe-west3-a\n"));
  EXPECT_THAT(none.out, testing::AllOf(HasSubstr(agent.name()), testing::Not(HasSubstr("="))));
}

}  // namespace
}  // namespace rollcall::test
