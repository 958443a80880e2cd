// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <memory>
#include <string>
#include <vector>

#include "embedded/runtime/quic/quic.hpp"
#include "embedded/runtime/test_support.hpp"

namespace rollcall::runtime {
namespace {

class QuicTest : public testing::Test {
 protected:
  struct End final : LinkHost {
    End(QuicTest& test, BoundSockets sockets)
        : address(sockets.address),
          socket(test.io_, {.fd = std::move(sockets.udp), .source = {}}, test.batch_),
          keys(std::make_shared<KeysInForce>(ring(test.key_))),
          quic(make_quic(test.io_, {socket, keys, *this, counts})) {}
    void on_link(const gossip::LinkNews& one) override { news.push_back(one); }
    void on_link_datagram(gossip::LinkId, const Address&, Bytes datagram) override {
      received.emplace_back(as_text(datagram));
    }
    void read() {
      socket.receive([this](const Address& from, Bytes packet) {
        packets.emplace_back(packet.begin(), packet.end());
        EXPECT_TRUE(quic->receive(from, packet));
      });
    }

    Address address;
    UdpSocket socket;
    std::shared_ptr<KeysInForce> keys;
    LinkCounts counts;
    std::shared_ptr<QuicTransport> quic;
    std::vector<gossip::LinkNews> news;
    std::vector<std::string> received;
    std::vector<ByteVector> packets;
  };

  static SharedKeys ring(const std::string& text) {
    return std::make_shared<seal::KeyRing>(seal::KeyRing::parse(text, "payments-eu-west").value());
  }
  void SetUp() override { ASSERT_EQ(load_quic(), ""); }
  testing::AssertionResult until(const std::function<bool()>& holds) {
    return run_until(io_, [&] {
      server_.read();
      client_.read();
      return holds();
    });
  }
  testing::AssertionResult carries(const std::string& text, gossip::LinkId link = first) {
    client_.quic->send(link, as_bytes(text));
    return until([&] { return !server_.received.empty() && server_.received.back() == text; });
  }

  static constexpr gossip::LinkId first{1};
  boost::asio::io_context io_;
  DatagramBatch batch_;
  std::string key_ = seal::new_key();
  End client_{*this, bound(loopback())};
  End server_{*this, bound(loopback())};
};

TEST_F(QuicTest, CarriesDatagramsOfEverySizeBothWays) {
  client_.quic->open(first, server_.address);
  for (const std::size_t size : {1U, 1150U, 1151U, 1424U}) {
    EXPECT_TRUE(carries(std::string(size - 1, 'x') + "y")) << size;
  }

  ASSERT_EQ(server_.news.size(), 1U);
  server_.quic->send(server_.news[0].id, as_bytes("ack"));
  EXPECT_TRUE(until([&] { return client_.received == std::vector<std::string>{"ack"}; }));
}

TEST_F(QuicTest, RefusesAnotherKeyWithoutAnAnswer) {
  client_.keys->set(ring(seal::new_key()));
  client_.quic->open(first, server_.address);

  EXPECT_TRUE(until([&] { return !client_.news.empty(); }));
  EXPECT_GT(server_.counts.refused, 0U);
  EXPECT_TRUE(server_.news.empty() && client_.packets.empty());
}

TEST_F(QuicTest, EndsALinkWhoseKeyIsRemoved) {
  client_.quic->open(first, server_.address);
  ASSERT_TRUE(carries("ping"));

  server_.keys->set(ring(seal::new_key()));
  server_.quic->on_keys_changed();
  EXPECT_TRUE(until([&] { return client_.news.size() == 1 && server_.news.size() == 2; }));
}

TEST_F(QuicTest, DropsWhatASilentPeerDoesNotTake) {
  client_.quic->open(first, server_.address);
  for (int i = 0; i < 1000; ++i) client_.quic->send(first, ByteVector(1000));

  EXPECT_EQ(client_.counts.drops, 1000 - LinkTransport::queued_bytes_max / 1000);
}

TEST_F(QuicTest, OutlastsReplayedHandshakesAndDamagedPackets) {
  client_.quic->open(first, server_.address);
  ASSERT_TRUE(carries("before"));

  const BoundSockets sink = bound(Address::v4(0, 0, 0, 0, 0));
  for (std::uint8_t host = 1; host <= 200; ++host) {
    server_.quic->receive(Address::v4(127, 0, 1, host, sink.address.port), server_.packets.front());
  }
  EXPECT_EQ(server_.counts.refused, 200 - QuicTransport::handshakes_max);
  Prng prng(1);
  for (int i = 0; i < 5000; ++i) {
    ByteVector packet = server_.packets[prng.below(server_.packets.size())];
    packet[prng.below(std::min<std::size_t>(packet.size(), 48))] =
        static_cast<std::byte>(prng.below(256));
    if (i % 2 == 0) packet.resize(prng.below(packet.size()));
    server_.quic->receive(client_.address, packet);
  }

  EXPECT_TRUE(carries("on the old link"));
  client_.quic->open(gossip::LinkId{2}, server_.address);
  EXPECT_TRUE(carries("on a new link", gossip::LinkId{2}));
  EXPECT_EQ(server_.received.size(), 3U);
}

}  // namespace
}  // namespace rollcall::runtime
