// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/node/message_tally.hpp"

#include <gtest/gtest.h>

#include "protocol/wire/datagram.hpp"

namespace rollcall::runtime {
namespace {

constexpr std::uint32_t cluster = 7;

const MessageTraffic& of(const MessageTally& tally, std::string_view kind) {
  for (const MessageTraffic& one : tally.traffic()) {
    if (one.kind == kind) return one;
  }
  ADD_FAILURE() << kind;
  return tally.traffic().front();
}

TEST(MessageTallyTest, CountsEachMessageOfADatagramByKindAndDirection) {
  wire::DatagramWriter writer(wire::Envelope{.cluster = cluster, .sender = {}});
  const std::size_t envelope = writer.size();
  ASSERT_TRUE(writer.add(wire::Ping{}));
  const std::size_t ping = writer.size() - envelope;
  ASSERT_TRUE(writer.add(wire::Here{}));
  ASSERT_TRUE(writer.add(wire::Here{}));

  MessageTally tally(cluster);
  tally.add(MessageTally::Way::out, writer.bytes());
  tally.add(MessageTally::Way::in, writer.bytes());
  tally.add(MessageTally::Way::in, writer.bytes().first(writer.size() - 1));

  EXPECT_EQ(of(tally, "ping").sent, 1U);
  EXPECT_EQ(of(tally, "ping").bytes_sent, ping);
  EXPECT_EQ(of(tally, "ping").received, 2U);
  EXPECT_EQ(of(tally, "here").received, 3U);
  EXPECT_EQ(of(tally, "here").bytes_received, 3U);
  EXPECT_EQ(of(tally, "ack").sent, 0U);
}

TEST(MessageTallyTest, PassesOverWhatIsNotOfThisCluster) {
  wire::DatagramWriter writer(wire::Envelope{.cluster = cluster + 1, .sender = {}});
  ASSERT_TRUE(writer.add(wire::Ping{}));
  MessageTally tally(cluster);
  tally.add(MessageTally::Way::in, writer.bytes());
  tally.add(MessageTally::Way::in, {});
  for (const MessageTraffic& one : tally.traffic()) EXPECT_EQ(one.received, 0U) << one.kind;
}

}  // namespace
}  // namespace rollcall::runtime
