// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/gossip/facts/fact_keeper.hpp"

#include <string>
#include <variant>
#include <vector>

#include <gtest/gtest.h>

namespace rollcall::gossip {
namespace {

constexpr LifeId own_life = {5, 5};
constexpr LifeId other_life = {6, 6};
constexpr std::uint8_t some_topic = 9;  // that only a later version knows

Config telling_config() {
  Config config;
  config.name = "self";
  config.advertise = Address::v4(10, 0, 0, 1, 7420);
  return config;
}

/// One member of three, what it is told of the others' facts, and what it then says.
class FactKeeperTest : public testing::Test {
 protected:
  FactKeeperTest()
      : context_(telling_config(), 1, Instant(1h)),
        gossip_(context_),
        exchanges_(context_),
        keeper_(context_, gossip_, exchanges_) {
    context_.effects = &effects_;
    context_.phase = Phase::joined;
    context_.set_self(put("self", own_life, 1));
    other_ = put("other", other_life, 2);
    put("third", {7, 7}, 3);
  }

  Slot put(const std::string& name, const LifeId& life, std::uint8_t host) {
    return context_.table.put(
        {.name = name, .life = {1, life}, .address = Address::v4(10, 0, 0, host, 7420)});
  }
  /// What the other member says now, told by the third.
  void tell(const FactMap& facts, std::uint64_t since) {
    theirs_.set(facts);
    tell(theirs_.changes(other_life, since, buffer_));
  }
  void tell(const wire::Facts& told) {
    keeper_.on_told(told, {7, 7});
    keeper_.flush();
    gossip_.flush();
  }
  [[nodiscard]] FactMap known() const {
    const FactList* const list = context_.table.facts().find(other_, some_topic);
    return list == nullptr ? FactMap() : list->map();
  }
  template <class T>
  [[nodiscard]] std::vector<T> effects_of() const {
    std::vector<T> list;
    for (const Effect& effect : effects_.list()) {
      if (const auto* one = std::get_if<T>(&effect)) list.push_back(*one);
    }
    return list;
  }

  Effects effects_;
  Context context_;
  Gossip gossip_;
  Exchanges exchanges_;
  FactKeeper keeper_;
  Slot other_{};
  FactList theirs_{some_topic, true};
  ByteVector buffer_;
};

TEST_F(FactKeeperTest, KeepsAndTellsOnWhatItDoesNotKnowTheMeaningOf) {
  tell({{"a", "1"}}, 0);

  EXPECT_EQ(known(), (FactMap{{"a", "1"}}));
  EXPECT_EQ(effects_of<SendDatagram>().size(), 2U) << "to both others";
  EXPECT_NE(context_.table.facts().digest(), 0U);
}

TEST_F(FactKeeperTest, AsksWhoeverToldForWhatIsMissing) {
  theirs_.set({{"a", "1"}});
  tell({{"a", "1"}, {"b", "2"}}, 1);

  EXPECT_EQ(known(), FactMap());
  const auto asked = effects_of<StartExchange>();
  ASSERT_EQ(asked.size(), 1U);
  EXPECT_EQ(asked[0].to, Address::v4(10, 0, 0, 3, 7420));

  ByteVector list;
  keeper_.on_facts(asked[0].id, {.wanted = {}, .facts = {theirs_.changes(other_life, 0, list)}});
  EXPECT_EQ(known(), (FactMap{{"a", "1"}, {"b", "2"}}));
  EXPECT_EQ(effects_of<EndExchange>().size(), 1U);
}

TEST_F(FactKeeperTest, DoesNotGossipHundredsOfListsThatItLacked) {
  theirs_.set({{"a", "1"}});
  wire::Facts facts = theirs_.changes(other_life, 0, buffer_);
  const wire::FactsExchange one{.wanted = {}, .facts = {facts}};
  wire::FactsExchange many;
  for (std::uint8_t host = 10; host < 210; ++host) {
    facts.owner = {host, host};
    put("ip-10-0-0-" + std::to_string(host), facts.owner, host);
    many.facts.push_back(facts);
  }

  static_cast<void>(keeper_.answer(many));
  EXPECT_NE(context_.table.facts().digest(), 0U);
  EXPECT_TRUE(gossip_.facts().empty());
  static_cast<void>(keeper_.answer(one));
  EXPECT_FALSE(gossip_.facts().empty());
}

TEST_F(FactKeeperTest, AsksOnlyOncePerVersionAndTeller) {
  theirs_.set({{"a", std::string(5000, 'x')}});
  for (int i = 0; i < 5; ++i) tell(theirs_.version(other_life));

  EXPECT_EQ(effects_of<StartExchange>().size(), 1U);
}

TEST_F(FactKeeperTest, AsksNoMoreWhereAnAnswerBringsNothing) {
  theirs_.set({{"a", std::string(5000, 'x')}});
  tell(theirs_.version(other_life));
  const ExchangeId id = effects_of<StartExchange>().at(0).id;

  keeper_.on_facts(id, {.wanted = {}, .facts = {theirs_.version(other_life)}});

  EXPECT_TRUE(effects_of<ContinueExchange>().empty());
  EXPECT_EQ(effects_of<EndExchange>().size(), 1U);
}

TEST_F(FactKeeperTest, ForgetsThemWithTheLifeThatToldThem) {
  tell({{"a", "1"}}, 0);
  put("other", {8, 8}, 2);

  EXPECT_EQ(known(), FactMap());
  EXPECT_EQ(context_.table.facts().digest(), 0U);
}

TEST_F(FactKeeperTest, SaysTheSameInItsNextLife) {
  keeper_.set_own(Topic::tags, {{"a", "1"}});
  context_.set_self(put("self", {9, 9}, 1));
  keeper_.on_own_life();

  const FactList* const own = context_.table.facts().find(context_.self, 1);
  ASSERT_NE(own, nullptr);
  EXPECT_EQ(own->map(), (FactMap{{"a", "1"}}));
}

TEST_F(FactKeeperTest, OverrulesWhatOthersClaimItToSay) {
  keeper_.set_own(Topic::tags, {{"a", "1"}});
  FactList forged(1, true);
  forged.set({{"a", "2"}, {"b", "2"}, {"c", "2"}});
  tell(forged.changes(own_life, 0, buffer_));

  const FactList* const own = context_.table.facts().find(context_.self, 1);
  EXPECT_EQ(own->map(), (FactMap{{"a", "1"}}));
  EXPECT_EQ(own->upto(), 4U);
  const auto warnings = effects_of<Publish>();
  ASSERT_EQ(warnings.size(), 1U);
  EXPECT_NE(warnings[0].message.find("never announced"), std::string::npos);
}

TEST_F(FactKeeperTest, DoesNotOverruleWhatCannotBe) {
  keeper_.set_own(Topic::tags, {{"a", "1"}});
  tell({.owner = own_life, .topic = 1, .since = 0, .upto = UINT64_MAX, .list = {}});

  EXPECT_EQ(context_.table.facts().find(context_.self, 1)->upto(), 1U);
  EXPECT_EQ(context_.counters.datagrams_refused, 1U);
}

TEST_F(FactKeeperTest, HasNothingLeftToSayWhereOnlyTheOwnerIsThere) {
  context_.table.erase(*context_.table.find("third"));
  theirs_.set({{"a", "1"}});
  keeper_.on_told(theirs_.changes(other_life, 0, buffer_), other_life);
  gossip_.flush();
  for (int i = 0; i < 20 && gossip_.next_deadline() != never; ++i) {
    context_.now = gossip_.next_deadline();
    gossip_.on_deadline();
  }

  EXPECT_EQ(gossip_.next_deadline(), never);
}

TEST_F(FactKeeperTest, RefusesVersionsThatJumpAndFactsThatAreTooLong) {
  tell({.owner = other_life,
        .topic = some_topic,
        .since = 0,
        .upto = FactKeeper::jump_max + 1,
        .list = {}});
  EXPECT_EQ(context_.table.facts().digest(), 0U);
  EXPECT_EQ(context_.counters.datagrams_refused, 1U);

  const FactMap long_ones = {{"a", std::string(60'000, 'x')}, {"b", std::string(60'000, 'x')}};
  tell(long_ones, 0);
  FactList more(some_topic + 1, true);
  more.set(long_ones);
  tell(more.changes(other_life, 0, buffer_));

  EXPECT_EQ(context_.table.facts().of(other_).size(), 1U);
  EXPECT_EQ(context_.counters.datagrams_refused, 2U);
  EXPECT_EQ(effects_of<Publish>().size(), 1U) << "reported once a minute";
}

TEST_F(FactKeeperTest, ComparesAndRepairsBothSides) {
  tell({{"a", "1"}}, 0);
  keeper_.set_own(Topic::tags, {{"mine", "1"}});
  effects_.clear();
  // Somebody who knows neither asks.
  const wire::FactsMarks marks =
      keeper_.answer(wire::FactsOpen{std::vector<std::uint64_t>(MemberTable::bucket_count)});
  ASSERT_EQ(marks.marks.size(), 2U);

  const wire::FactsExchange answer = keeper_.answer(
      wire::FactsExchange{.wanted = {{other_life, some_topic, 0}, {own_life, 1, 0}}, .facts = {}});

  ASSERT_EQ(answer.facts.size(), 2U);
  EXPECT_EQ(answer.facts[0], theirs_.changes(other_life, 0, buffer_));
  EXPECT_TRUE(keeper_.answer(wire::FactsOpen{{1, 2}}).marks.empty()) << "of another size";
}

}  // namespace
}  // namespace rollcall::gossip
