// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <string>

#include <gmock/gmock.h>

#include "daemon/isolated.hpp"

/// Real firewalls, proxies and address changes, between three hosts on a bridge.
namespace rollcall::test {
namespace {

class NetworksTest : public IsolatedTest {
 protected:
  void SetUp() override {
    if (!can_isolate()) GTEST_SKIP() << "the kernel refuses namespaces";
  }

  /// The script must succeed. Host N has the address 10.77.0.N.
  void expect(const std::string& script) const {
    const RunResult result = isolated(R"sh(
    PATH=$PATH:/usr/sbin; umask 077; "$0" keygen >key
    trap 'echo "at: $BASH_COMMAND"; tail -n 25 out log?' EXIT
    on() { nsenter -t "${hosts[$1]}" -n "${@:2}"; }
    rc() { on "$1" "$0" "${@:2}"; }
    soon() { until "$@"; do ((SECONDS < 50)) || { echo "never: $*"; exit 1; }; sleep 0.1; done; }
    says() { rc "${@:2}" >out 2>&1 || true; grep -qE "$1" out; }
    firewall() {
      on "$1" nft "flush ruleset; table inet f { chain c { type filter hook input priority 0; $2; }; }"
    }
    up() {
      nsenter -t "${hosts[$1]}" -n "$0" agent --name "ip-10-77-0-$1.eu-west-1.compute.internal" \
        --key-file key --data-dir "data$1" --bootstrap-expect 3 "${@:2}" 2>>"log$1" &
      agents[$1]=$!
    }
    whole() { [ "$(rc "$1" members | grep -c ' alive ')" = 3 ]; }
    all_up() {
      for n in 1 2 3; do up $n --join 10.77.0.1 "$@"; done
      for n in 1 2 3; do soon whole $n; done
    }
    ip link add br0 up type bridge
    for n in 1 2 3; do
      unshare --net sleep 600 & hosts[n]=$!
      soon test ! /proc/$!/ns/net -ef /proc/self/ns/net
      ip link add v$n up master br0 type veth peer name eth0 netns $!
      on $n sh -c "ip link set lo up; ip link set eth0 up; ip addr add 10.77.0.$n/24 dev eth0"
    done
    )sh" + script);
    EXPECT_EQ(result.status, 0) << result.out << result.err;
  }
};

TEST_F(NetworksTest, TcpStandsInForRejectedUdp) {
  expect(R"sh(
    all_up; firewall 3 'meta l4proto udp reject'
    soon grep -q 'no member answers over UDP' log3
    rc 1 service register checkout --port 8443; soon says :8443 3 service lookup checkout
    says 'does not reach .* over UDP' 1 doctor
    firewall 3 accept; soon grep -q 'UDP works again' log3
    test -z "$(grep member-failed log?)")sh");
}

TEST_F(NetworksTest, TcpStandsInForQuicToo) {
  expect(R"sh(
    all_up --transport quic; firewall 3 'meta l4proto udp drop'
    soon grep -q 'no member answers over UDP' log3
    rc 1 service register checkout --port 8443; soon says :8443 3 service lookup checkout
    firewall 3 accept; soon grep -q 'UDP works again' log3)sh");
}

TEST_F(NetworksTest, TcpWorksThroughHaproxy) {
  expect(R"sh(
    ip addr add 10.77.0.9/24 dev br0
    printf 'global\nmaxconn 200\ndefaults\nmode tcp\ntimeout connect 5s\ntimeout client 50s\ntimeout server 50s\n' >proxy
    for n in 1 2 3; do
      printf "listen m$n\nbind 10.77.0.9:742$n\nserver m 10.77.0.$n:7420\n" >>proxy
      firewall $n 'iif eth0 ip saddr != 10.77.0.9 drop'
    done
    haproxy -f proxy & proxy=$!
    for n in 1 2 3; do up $n --transport tcp --advertise 10.77.0.9:742$n --join 10.77.0.9:7421; done
    soon whole 1; soon rc 3 group join billing invoice-worker
    rc 1 service register checkout --port 8443; soon says :8443 3 service lookup checkout
    kill -9 $proxy; wait $proxy || true; sleep 0.2; haproxy -f proxy &
    soon says 'each reaches the others over TCP' 1 doctor
    test -z "$(grep member-failed log?)"
    kill -9 ${agents[2]}; soon says '0-2.* failed' 1 members)sh");
}

TEST_F(NetworksTest, TsharkFindsQuicDatagrams) {
  expect(R"sh(
    nsenter -t ${hosts[1]} -n dumpcap -i eth0 -f udp -w packets 2>log0 & capture=$!
    soon test -s packets
    export SSLKEYLOGFILE=$PWD/secrets; all_up --transport quic
    says 'each reaches the others' 1 doctor; kill $capture; wait $capture
    tshark -r packets -o tls.keylog_file:secrets -Y quic.dg >out; grep -q QUIC out)sh");
}

TEST_F(NetworksTest, AMemberFollowsALateInterfaceAndANewLease) {
  expect(R"sh(
    on 1 ip addr flush dev eth0; up 1; soon says 127.0.0.1:7420 1 self
    on 1 ip addr add 10.77.0.1/24 dev eth0
    for n in 2 3; do up $n --join 10.77.0.1; done
    soon whole 1; soon rc 3 group join billing invoice-worker
    on 3 ip addr flush dev eth0; on 3 ip addr add 10.77.0.33/24 dev eth0
    soon says '10.77.0.33:7420.* alive|alive .*10.77.0.33:7420' 1 members
    soon rc 3 group join billing refund-worker)sh");
}

TEST_F(NetworksTest, AHostWithTwoNetworksMovesOnlyToOneThatCameLate) {
  expect(R"sh(
    on 3 ip addr flush dev eth0
    for n in 2 3; do
      on $n sh -c "ip link add e1 up type veth peer name e2; ip link set e2 up
        ip addr add 172.17.0.$n/16 dev e1; ip route add default dev e1"
      soon on $n sh -c '[ "$(ip link | grep -c "state UP")" = 3 ]'
      up $n --join 10.77.0.1; soon says 172.17.0.$n:7420 $n self
    done
    on 3 ip addr add 10.77.0.3/24 dev eth0; soon says 10.77.0.3:7420 3 self
    says 172.17.0.2:7420 2 self)sh");
}

TEST_F(NetworksTest, DoctorNamesAnInterfaceThatIsDownAndALostAddress) {
  expect(R"sh(
    up 1 --advertise 10.77.0.1; soon rc 1 self
    ip link set v1 down; soon says 'wrong +address .*interface eth0 is down' 1 doctor
    on 1 ip addr flush dev eth0; soon says 'wrong +address .*no longer has' 1 doctor
    soon grep -q 'no longer has' log1)sh");
}

TEST_F(NetworksTest, AMemberBehindNatSaysWhereItIsSeen) {
  expect(R"sh(
    ip link set v3 nomaster; ip addr add 172.17.0.1/16 dev v3; ip addr add 10.77.0.9/24 dev br0
    on 3 sh -c 'ip addr flush dev eth0; ip addr add 172.17.0.2/16 dev eth0; ip route add default via 172.17.0.1'
    echo 1 >/proc/sys/net/ipv4/ip_forward
    nft 'table ip n { chain c { type nat hook postrouting priority 100; ip saddr 172.17.0.2 masquerade; }; }'
    for n in 1 2 3; do up $n --join 10.77.0.1; done
    soon grep -q 'others see it at 10.77.0.9.*--advertise' log3
    says 'wrong +address .*others see it at 10.77.0.9' 3 doctor)sh");
}

TEST_F(NetworksTest, DoctorFindsABlackHoleForLargePackets) {
  expect(R"sh(
    all_up; says 'ok +reachability' 1 doctor
    firewall 3 'iif eth0 meta length > 1280 drop'
    says 'wrong +reachability .*large ones are lost' 1 doctor)sh");
}

}  // namespace
}  // namespace rollcall::test
