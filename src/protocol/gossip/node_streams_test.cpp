// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include "protocol/gossip/node.hpp"
#include "protocol/wire/datagram.hpp"
#include "protocol/wire/stream.hpp"

namespace rollcall::gossip {
namespace {

const Address here = Address::v4(127, 0, 0, 1, 50'000);
const Address elsewhere = Address::v4(10, 0, 0, 2, 50'000);

/// What a member at `own` answers to one that asks from an address to be let in at another.
std::string answer_to_join(const Address& own, const Address& from, const Address& told) {
  Config config;
  config.name = "a";
  config.advertise = own;
  Node node(config, 1, 1, Instant(1s));
  Effects effects;
  node.start(Instant(1s), effects);
  const wire::Envelope envelope{.cluster = wire::cluster_hash(config.cluster), .sender = {3, 4}};
  wire::Update self;
  self.name = "b";
  self.life = {1, envelope.sender};
  self.address = told;
  ByteVector frame;
  wire::encode_frame(envelope, wire::JoinRequest{.cluster_name = config.cluster, .self = self},
                     frame);
  effects.clear();
  node.on_request(StreamId{1}, from, frame, Instant(2s), effects);
  for (const Effect& effect : effects.list()) {
    const auto* const reply = std::get_if<Reply>(&effect);
    if (reply == nullptr) continue;
    const Bytes bytes = Bytes(effects.buffer()).subspan(reply->frame.offset, reply->frame.size);
    const auto message = wire::decode_frame_body(bytes.subspan(wire::frame_head_bytes));
    if (!message) return "no message";
    if (const auto* const refused = std::get_if<wire::Refused>(&*message)) {
      return std::string(refused->detail);
    }
    return std::holds_alternative<wire::JoinReply>(*message) ? "welcome" : "something else";
  }
  return "nothing";
}

/// 127.0.1.1 is what Debian's /etc/hosts gives for a host's own name.
TEST(NodeStreamsTest, LetsNobodyInWhoCouldNotBeReached) {
  const Address loopback = Address::v4(127, 0, 1, 1, 7420);
  const Address lan = Address::v4(10, 0, 0, 1, 7420);

  EXPECT_EQ(answer_to_join(lan, elsewhere, Address::v4(10, 0, 0, 2, 7420)), "welcome");
  EXPECT_EQ(
      answer_to_join(lan, elsewhere, loopback),
      "you advertise the loopback address 127.0.1.1:7420, which other hosts cannot reach; set "
      "--advertise to your host's address");
  EXPECT_EQ(answer_to_join(loopback, elsewhere, Address::v4(10, 0, 0, 2, 7420)),
            "this member advertises the loopback address 127.0.1.1:7420, which other hosts cannot "
            "reach; set its --advertise to its host's address");
}

TEST(NodeStreamsTest, LetsMembersOfOneMachineUseLoopback) {
  const Address loopback = Address::v4(127, 0, 0, 1, 7420);
  EXPECT_EQ(answer_to_join(loopback, here, Address::v4(127, 0, 0, 1, 7421)), "welcome");
  EXPECT_EQ(answer_to_join(Address::v4(10, 0, 0, 1, 7420), here, loopback), "welcome");
}

}  // namespace
}  // namespace rollcall::gossip
