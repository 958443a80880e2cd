// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/gossip/membership/own_word.hpp"

#include <algorithm>
#include <string>
#include <variant>
#include <vector>

#include <gmock/gmock.h>

#include "protocol/gossip/membership/fake_notary.hpp"
#include "protocol/gossip/node.hpp"
#include "protocol/wire/datagram.hpp"
#include "protocol/wire/stream.hpp"

namespace rollcall::gossip {
namespace {

using testing::HasSubstr;

const FakeNotary notary;

Config config_of_believer(bool accepts_unsigned) {
  Config config;
  config.name = "a";
  config.advertise = Address::v4(10, 0, 0, 1, 7420);
  config.notary = &notary;
  config.accepts_unsigned = accepts_unsigned;
  return config;
}

/// What b says of itself.
Record own_record(std::uint32_t incarnation, std::uint8_t host = 2) {
  Record record{.name = "b",
                .life = {1, {2, 2}},
                .incarnation = incarnation,
                .address = Address::v4(10, 0, 0, host, 7420)};
  record.tags = signed_tags(record, notary);
  return record;
}

/// A member that asks others for proofs, and hears of b.
class OwnWordTest : public testing::Test {
 protected:
  OwnWordTest() { node_.start(now_, effects_); }

  void tell(const wire::Update& update) { tell(update, node_); }
  void tell(const wire::Update& update, Node& node) {
    wire::DatagramWriter writer(
        {.cluster = wire::cluster_hash("default"), .sender = {3, 3}, .health = 0});
    ASSERT_TRUE(writer.add(update));
    node.on_datagram(Address::v4(10, 0, 0, 3, 7420), writer.bytes(), now_, effects_);
  }
  /// "alive 10.0.0.2:7420 incarnation 0", or "unknown".
  [[nodiscard]] std::string known() const { return known(node_); }
  static std::string known(const Node& node) {
    const auto slot = node.members().find("b");
    if (!slot) return "unknown";
    const Record& record = node.members().at(*slot);
    return std::string(wire::to_text(record.state)) + " " + to_text(record.address) +
           " incarnation " + std::to_string(record.incarnation);
  }

  Instant now_{std::chrono::hours(1)};
  Effects effects_;
  Node node_{config_of_believer(false), 1, 1, now_};
};

TEST_F(OwnWordTest, AMemberIsKnownOnlyByItsOwnWord) {
  Record unsigned_one = own_record(0);
  unsigned_one.tags.clear();
  tell(to_update(unsigned_one));
  EXPECT_EQ(known(), "unknown");

  Record moved = own_record(0);
  moved.address = Address::v4(10, 0, 0, 66, 7420);  // with the proof of the other address
  tell(to_update(moved));
  EXPECT_EQ(known(), "unknown");
  EXPECT_EQ(node_.counters().unproven, 2U);

  tell(to_update(own_record(0)));
  EXPECT_EQ(known(), "alive 10.0.0.2:7420 incarnation 0");
  tell(to_update(moved));
  EXPECT_EQ(known(), "alive 10.0.0.2:7420 incarnation 0");
}

TEST_F(OwnWordTest, OthersCanSayOfItOnlyWhetherItLives) {
  const Record said = own_record(0);
  tell(to_update(said));

  wire::Update accusation = to_update(said);
  accusation.state = State::suspect;
  accusation.witness = {3, 3};
  accusation.address = Address::v4(10, 0, 0, 66, 7420);
  const ByteVector tags = *wire::encode_tags({{"role", "db"}});
  accusation.tags = tags;
  tell(accusation);
  EXPECT_EQ(known(), "suspect 10.0.0.2:7420 incarnation 0");
  EXPECT_EQ(proof_of(node_.members().at(*node_.members().find("b"))), proof_of(said));

  Record forged = said;  // with its last proof
  forged.incarnation = 1;
  tell(to_update(forged));
  EXPECT_EQ(known(), "suspect 10.0.0.2:7420 incarnation 0") << "only it can refute that";
  tell(to_update(own_record(1)));
  EXPECT_EQ(known(), "alive 10.0.0.2:7420 incarnation 1");
}

TEST_F(OwnWordTest, AnAccusationBringsItsLatestWordAlong) {
  tell(to_update(own_record(0)));
  Record later = own_record(3, 4);
  later.state = State::suspect;
  later.witness = {3, 3};
  tell(to_update(later));
  EXPECT_EQ(known(), "suspect 10.0.0.4:7420 incarnation 3");
}

TEST_F(OwnWordTest, MembersWithoutOneCountWhileAClusterIsGivenIdentities) {
  Node node(config_of_believer(true), 1, 1, now_);
  node.start(now_, effects_);
  Record record = own_record(0);
  record.tags.clear();
  tell(to_update(record), node);
  EXPECT_EQ(known(node), "alive 10.0.0.2:7420 incarnation 0");

  tell(to_update(own_record(1)), node);
  record.incarnation = 2;
  tell(to_update(record), node);
  EXPECT_EQ(known(node), "alive 10.0.0.2:7420 incarnation 1") << "who has signed once always signs";
}

TEST_F(OwnWordTest, ANewcomerWithoutOneIsToldSo) {
  Record record = own_record(0);
  record.tags.clear();
  ByteVector frame;
  wire::encode_frame({.cluster = wire::cluster_hash("default"), .sender = record.life.id},
                     wire::JoinRequest{.cluster_name = "default", .self = to_update(record)},
                     frame);
  effects_.clear();
  node_.on_request(StreamId{1}, record.address, frame, now_, effects_);

  std::string answer;
  for (const Effect& effect : effects_.list()) {
    const auto* const reply = std::get_if<Reply>(&effect);
    if (reply == nullptr) continue;
    const auto message =
        wire::decode_frame_body(effects_.bytes(reply->frame).subspan(wire::frame_head_bytes));
    ASSERT_TRUE(message.has_value());
    if (const auto* const refused = std::get_if<wire::Refused>(&*message)) answer = refused->detail;
  }
  EXPECT_EQ(answer, "your claim to be 'b' was rejected: no identity proves it (--identity-file)");
  EXPECT_EQ(known(), "unknown");
}

/// Nobody is taken for another: the real holder is not disturbed by a forged rival.
TEST_F(OwnWordTest, AForgedRivalForItsNameIsNotEvenLookedAt) {
  Record rival{.name = "a", .life = {9, {7, 7}}, .address = Address::v4(10, 0, 0, 66, 7420)};
  const auto is_to_rival = [&](const Effect& effect) {
    const auto* const sent = std::get_if<SendDatagram>(&effect);
    return sent != nullptr && sent->to == rival.address;
  };
  effects_.clear();
  tell(to_update(rival));
  EXPECT_TRUE(std::ranges::none_of(effects_.list(), is_to_rival));

  rival.tags = signed_tags(rival, notary);
  effects_.clear();
  tell(to_update(rival));
  EXPECT_TRUE(std::ranges::any_of(effects_.list(), is_to_rival)) << "an honest one is";
}

TEST(FactsProof, IsForOneVersionOfOneMembersList) {
  const Config config = config_of_believer(false);
  const Record owner = own_record(0);
  FactList list(9, true);
  list.set({{"service", "db"}});
  EXPECT_THAT(std::string(objection(list, owner, config)), HasSubstr("no identity"));
  sign(list, owner.life.id, notary);
  EXPECT_EQ(objection(list, owner, config), "");

  Record other = owner;
  other.life.id = {5, 5};
  EXPECT_THAT(std::string(objection(list, other, config)), HasSubstr("does not prove it"));

  ByteVector buffer;
  FactList copy(9, true);
  ASSERT_EQ(copy.take(list.changes(owner.life.id, 0, buffer), 1'000), FactList::Outcome::taken);
  EXPECT_EQ(objection(copy, owner, config), "");
  FactMap facts = list.map();
  facts["service"] = "thief";
  copy.set(facts);
  EXPECT_THAT(std::string(objection(copy, owner, config)), HasSubstr("does not prove it"));
}

}  // namespace
}  // namespace rollcall::gossip
