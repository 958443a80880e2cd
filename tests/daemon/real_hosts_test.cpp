// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <filesystem>
#include <string>
#include <vector>

#include <gmock/gmock.h>

#include "daemon/isolated.hpp"

/// What real hosts bring: IPv6, many labels, odd paths and full disks.
namespace rollcall::test {
namespace {

using testing::HasSubstr;

using RealHostsTest = IsolatedTest;

TEST_F(RealHostsTest, InitListensOnIpv6WhereThereIsNoIpv4) {
  if (!can_isolate()) GTEST_SKIP() << "the kernel refuses namespaces";

  const RunResult init = isolated(R"(
    ip link add e0 type veth peer name e1; ip link set e0 up; ip link set e1 up
    ip addr add fd77::1/64 dev e0 nodad; ip -6 route add default dev e0
    "$0" init --dir 'roll call' --data-dir data --user root
    "$0" agent --bind 0.0.0.0:7420 --join '[fd77::2]:7420' --http off --insecure || true)");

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

TEST_F(RealHostsTest, AVoterStartsWithAFullDiskAndVotesOnceItHasRoom) {
  if (!can_isolate()) GTEST_SKIP() << "the kernel refuses namespaces";

  const RunResult result = isolated(R"(
    mkdir data; mount -t tmpfs -o size=4m none data; touch data/begin-cluster
    up() { "$0" agent --bind 127.0.0.1:7420 --data-dir data --service web:80 2>>log & }
    up; "$0" health serving --wait 60s; "$0" group join billing before-the-disk-was-full
    kill $!; wait; cat /dev/zero >data/fill 2>/dev/null || true
    up; "$0" health member --wait 60s; "$0" service lookup web
    "$0" health serving || rm data/fill
    "$0" health serving --wait 60s; "$0" group join billing afterwards; "$0" group members billing >list)");

  EXPECT_EQ(result.status, 0) << result.err << read_file(directory() / "log");
  EXPECT_THAT(result.out, HasSubstr("127.0.0.1:80"));
  EXPECT_THAT(result.err, HasSubstr("until its disk has room"));
  EXPECT_THAT(result.err, testing::Not(HasSubstr("remove the data directory")));
  EXPECT_THAT(read_file(directory() / "list"), HasSubstr("before-the-disk-was-full"));
}

TEST_F(RealHostsTest, NoAgentStartsAgainWithTheDirectoryOfARefusedClone) {
  if (!can_isolate()) GTEST_SKIP() << "the kernel refuses namespaces";

  const RunResult result = isolated(R"(
    up() { "$0" agent --bind 127.0.0.1:7420 --is-introducer --begin-after 0s --data-dir data 2>>log & }
    up; "$0" health serving --wait 60s; kill $!; wait; cp -a data copy
    up; "$0" health serving --wait 60s
    clone='agent --bind 127.0.0.2:7420 --http off --join 127.0.0.1:7420 --data-dir copy'
    "$0" $clone 2>clone.log &
    until grep -qs 'is a copy' clone.log; do sleep 0.05; done
    kill $!; wait $!
    timeout 20 "$0" $clone || echo "exit $?")");

  EXPECT_THAT(result.out, HasSubstr("exit 1\n"));
  EXPECT_THAT(result.err, HasSubstr("this data directory is a copy"));
}

}  // namespace
}  // namespace rollcall::test
