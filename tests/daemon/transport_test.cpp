// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <csignal>
#include <deque>
#include <string>
#include <vector>

#include <gmock/gmock.h>

#include "daemon/agents.hpp"
#include "daemon/raw_stream.hpp"
#include "protocol/wire/datagram.hpp"
#include "protocol/wire/stream.hpp"

namespace rollcall::test {
namespace {

class TransportTest : public ProcessTest {
 protected:
  void expect_all_works_over(const std::string& transport) {
    auto agents = start_cluster(4, {"--transport", transport});
    const std::string first = "--http=" + agents[0]->http();
    const std::string last = "--http=" + agents[3]->http();
    ASSERT_TRUE(eventually([&] { return count(*agents[0], "links") >= 3; }));

    const RunResult rotated = rollcall({"keys", "rotate", first});
    EXPECT_EQ(rotated.status, 0) << rotated.err;
    EXPECT_EQ(rollcall({"service", "register", "checkout", "--port", "8443", first}).status, 0);
    EXPECT_TRUE(eventually(
        [&] { return rollcall({"service", "lookup", "checkout", last}).out.contains(":8443"); }));
    EXPECT_THAT(rollcall({"doctor", last}).out,
                testing::HasSubstr("4 members asked: each reaches"));
    EXPECT_EQ(count(*agents[0], "failures"), 0);

    agents[1]->kill();
    EXPECT_TRUE(await_all_list({agents[0], agents[3]}, agents[1]->name(), "failed"));
    agents[2]->signal(SIGSTOP);
    EXPECT_TRUE(await_all_list({agents[0], agents[3]}, agents[2]->name(), "failed"));
    agents[2]->signal(SIGCONT);
    agents[1]->start();
    EXPECT_TRUE(await_all_see_all(agents));
  }

  static int count(const AgentProcess& agent, const char* field) {
    return agent.get("/v1/status").value(field, -1);
  }
  static wire::Envelope stranger() {
    return {.cluster = wire::cluster_hash("default"), .sender = {7, 7}};
  }
  static ByteVector frame(const wire::StreamMessage& message) {
    ByteVector bytes;
    wire::encode_frame(stranger(), message, bytes);
    return bytes;
  }
};

TEST_F(TransportTest, EverythingWorksOverTcp) {
  expect_all_works_over("tcp");
}

TEST_F(TransportTest, EverythingWorksOverQuic) {
  expect_all_works_over("quic");
}

TEST_F(TransportTest, QuicNeedsAKeyAndIsLoadedOnlyIfChosen) {
  const RunResult keyless =
      rollcall({"agent", "--transport", "quic", "--bind", "127.0.0.1:0", "--http", "off"});
  const std::string maps =
      run({"cat", "/proc/" + std::to_string(start_cluster(1)[0]->pid()) + "/maps"}).out;

  EXPECT_EQ(keyless.status, 2);
  EXPECT_THAT(keyless.err, testing::HasSubstr("quic needs the cluster's key"));
  EXPECT_TRUE(maps.contains("libsodium") && !maps.contains("gnutls")) << maps;
}

TEST_F(TransportTest, BadLinksAreEndedAndCounted) {
  use_no_key();
  use_ipv4();
  const auto agents = start_cluster(3, with_patient_probes({"--transport", "tcp"}));
  const FreePort unused;
  const ByteVector hello = frame(wire::LinkHello{unused.address()});
  ByteVector too_long = frame(wire::LinkData{std::string(60'000, 'x')});
  too_long.resize(100);
  ByteVector lying = frame(wire::LinkData{"short"});
  lying[wire::frame_head_bytes + 2] = std::byte{0xFF};
  for (const ByteVector& bad : {too_long, lying, hello}) {
    RawStream link(agents[0]->port());
    link.send(hello);
    link.send(bad);
    EXPECT_TRUE(link.answer().empty() && link.is_ended());
  }
  EXPECT_TRUE(eventually([&] { return count(*agents[0], "links_refused") == 3; }));

  std::deque<RawStream> idle;
  for (int i = 0; i < 300; ++i) idle.emplace_back(agents[0]->port()).send(hello);
  EXPECT_TRUE(idle.back().answer().empty() && idle.back().is_ended());
  EXPECT_GT(count(*agents[0], "links_refused"), 200);

  wire::DatagramWriter ping(stranger());
  ASSERT_TRUE(ping.add(wire::Ping{.sequence = 1, .target = {8, 8}}));
  RawStream never_reads(agents[0]->port());
  never_reads.send(hello);
  while (never_reads.send(frame(wire::LinkData{as_text(ping.bytes())}))) {
  }
  for (const AgentProcess* agent : agents) EXPECT_EQ(count(*agent, "suspicions"), 0);
}

}  // namespace
}  // namespace rollcall::test
