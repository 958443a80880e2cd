// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/log/agent_peers.hpp"

#include <string>

#include <gtest/gtest.h>

#include "base/sample_names_test.hpp"
#include "protocol/gossip/facts/tags.hpp"
#include "protocol/gossip/facts/topics.hpp"
#include "protocol/gossip/membership/lineage.hpp"
#include "protocol/gossip/transport/routes.hpp"
#include "protocol/member/log/system_tags.hpp"
#include "protocol/member/services/service_facts.hpp"
#include "protocol/wire/tags.hpp"

namespace rollcall::member {
namespace {

constexpr consensus::LogId some_log = {0x0123456789abcdef, 0xfedcba9876543210};

TEST(AdvertisementTest, SaysTheSameWhenItIsReadBack) {
  const Advertisement voter{.voter = 0xabc, .log = some_log, .expects = 3};
  const Advertisement waiting{.voter = 7, .log = {}, .expects = 5};

  EXPECT_EQ(advertisement_text(voter),
            "0000000000000abc.0123456789abcdeffedcba9876543210.3.r34567");
  EXPECT_EQ(parse_advertisement(advertisement_text(voter)), voter);
  EXPECT_EQ(parse_advertisement(advertisement_text(waiting)), waiting);
  EXPECT_EQ(parse_advertisement(advertisement_text({})), Advertisement{})
      << "who does not vote takes part";
  const Advertisement leaving{.voter = 7,
                              .log = some_log,
                              .votes_from_memory = true,
                              .gives_up_vote = true,
                              .knows_a_log = true,
                              .is_stopping = true,
                              .is_preferred = true};
  EXPECT_EQ(parse_advertisement(advertisement_text(leaving)), leaving);
  EXPECT_EQ(parse_advertisement("0000000000000007..0.zm79"),
            (Advertisement{.voter = 7, .votes_from_memory = true}))
      << "a later version says more";
  EXPECT_EQ(parse_advertisement("0000000000000007..0.r3456"),
            (Advertisement{.voter = 7, .knows_version_7 = false}));
  Tags own{{std::string(advertisement_tag), advertisement_text(leaving) + "65535"}};
  add_version_tag(own);
  own.emplace(gossip::Lineage::tag, "0123456789abcdef");
  own.emplace(gossip::restart_tag, "1798504318233");
  own.emplace(gossip::transport_tag, "quic");
  own.emplace(gossip::proxy_tag, "1");
  own.emplace(gossip::more_tags_tag, "");
  own.emplace(services_tag, "");
  EXPECT_LE(wire::encode_tags(own)->size(), gossip::system_tags_bytes_max);
}

TEST(AdvertisementTest, RefusesWhatNobodyOfThisVersionWrote) {
  for (const char* wrong : {"", ".", "..", "abc..3", "0000000000000abc.3", "000000000000zabc..3",
                            "0000000000000abc.1.3", "0000000000000abc..", "0000000000000abc..70000",
                            "0000000000000abc..-1"}) {
    EXPECT_FALSE(parse_advertisement(wrong)) << wrong;
  }
}

class AgentPeersTest : public testing::Test {
 protected:
  gossip::Slot put(const std::string& name, const wire::Tags& tags = {},
                   gossip::State state = gossip::State::alive) {
    return table_.put({.name = name,
                       .life = {1, {1, hash_bytes(name)}},
                       .state = state,
                       .address = Address::v4(10, 0, 0, 1, 7420),
                       .tags = *wire::encode_tags(tags)});
  }
  bool update() { return peers_.update(table_, table_.take_changed()); }
  std::string names() const {
    std::string names;
    for (const consensus::Peer& peer : peers_.list()) names += peer.name + " ";
    return names;
  }

  gossip::MemberTable table_;
  AgentPeers peers_;
};

TEST_F(AgentPeersTest, ListsEverybodyByName) {
  put("c"_host);
  put("a"_host, {}, gossip::State::failed);
  put("b"_host, {}, gossip::State::left);

  EXPECT_TRUE(update());

  EXPECT_EQ(names(), "<a> <b> <c> "_named);
  EXPECT_EQ(peers_.list().shared()[0]->state, consensus::Peer::State::failed);
  EXPECT_EQ(peers_.list().shared()[2]->address, "10.0.0.1:7420");
}

TEST_F(AgentPeersTest, ReadsZoneAndStandingFromTheTags) {
  const Advertisement vote{.voter = 9, .log = some_log, .expects = 3};
  put("a"_host, {{"zone", "north"}, {std::string(advertisement_tag), advertisement_text(vote)}});

  update();

  const consensus::Peer peer = *peers_.list().begin();
  EXPECT_EQ(peer.zone, "north");
  EXPECT_EQ((Advertisement{.voter = peer.voter, .log = peer.log, .expects = peer.expects}), vote);
}

TEST_F(AgentPeersTest, WhatIsNoneOfItsMatterIsNoNews) {
  const gossip::Slot slot = put("a"_host);
  EXPECT_TRUE(update());

  table_.set_rtt(slot, std::chrono::milliseconds(3));
  put("a"_host, {{"role", "web"}});

  EXPECT_FALSE(update());
}

TEST_F(AgentPeersTest, ForgetsWhoIsGoneAndLetsHimComeBack) {
  const gossip::Slot slot = put("a"_host);
  put("b"_host);
  update();

  table_.erase(slot);
  EXPECT_TRUE(update());
  EXPECT_EQ(names(), "<b> "_named);

  put("a"_host);
  EXPECT_TRUE(update());
  EXPECT_EQ(names(), "<a> <b> "_named);
}

TEST_F(AgentPeersTest, ATenantOfAnotherNameTakesTheSlotOver) {
  const gossip::Slot slot = put("a"_host);
  update();

  table_.erase(slot);
  put("z"_host);

  EXPECT_TRUE(update());
  EXPECT_EQ(names(), "<z> "_named);
}

TEST_F(AgentPeersTest, ListsShareThePeersThatDidNotChange) {
  put("a"_host);
  put("b"_host);
  update();
  const consensus::Peers before = peers_.list();

  put("b"_host, {}, gossip::State::failed);
  update();

  EXPECT_EQ(peers_.list().find("a"_host), before.find("a"_host));
  EXPECT_TRUE(before.find("b"_host)->is_live());
  EXPECT_FALSE(peers_.list().find("b"_host)->is_live());
}

}  // namespace
}  // namespace rollcall::member
