// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/gossip/facts/fact_list.hpp"

#include <string>
#include <vector>

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

namespace rollcall::gossip {
namespace {

constexpr LifeId fact_owner = {1, 2};
using Outcome = FactList::Outcome;

/// What the owner says, and what somebody else has of it.
class FactListTest : public testing::Test {
 protected:
  /// Tells what changed after `since`.
  Outcome tell(std::uint64_t since, std::size_t room = wire::facts_bytes_max) {
    return copy_.take(own_.changes(fact_owner, since, buffer_), room);
  }

  FactList own_{1, true};
  FactList copy_{1, true};
  ByteVector buffer_;
};

TEST_F(FactListTest, NumbersEachChange) {
  EXPECT_TRUE(own_.set({{"a", "1"}, {"b", "2"}}));
  EXPECT_EQ(own_.upto(), 2U);
  EXPECT_FALSE(own_.set({{"a", "1"}, {"b", "2"}})) << "the same";
  EXPECT_EQ(own_.upto(), 2U);

  EXPECT_TRUE(own_.set({{"a", "3"}, {"c", ""}}));

  EXPECT_EQ(own_.upto(), 5U) << "one changed, one gone, one new";
  EXPECT_EQ(own_.map(), (FactMap{{"a", "3"}, {"c", ""}}));
  EXPECT_EQ(own_.find("a"), "3");
  EXPECT_EQ(own_.find("b"), std::nullopt);
}

TEST_F(FactListTest, IsTakenOverChangeByChange) {
  own_.set({{"a", "1"}, {"b", "2"}});
  EXPECT_EQ(tell(0), Outcome::taken);
  own_.set({{"b", "3"}});
  EXPECT_EQ(tell(2), Outcome::taken);

  EXPECT_EQ(copy_.map(), (FactMap{{"b", "3"}}));
  EXPECT_EQ(tell(2), Outcome::known);
}

TEST_F(FactListTest, TakesNothingWhereAChangeBeforeItIsMissing) {
  own_.set({{"a", "1"}});
  own_.set({{"a", "1"}, {"b", "2"}});

  EXPECT_EQ(tell(1), Outcome::lacking);
  EXPECT_EQ(copy_.take(own_.version(fact_owner), wire::facts_bytes_max), Outcome::lacking)
      << "a version without what is in it";

  EXPECT_EQ(copy_.upto(), 0U);
  EXPECT_EQ(tell(0), Outcome::taken);
  EXPECT_EQ(copy_.map(), own_.map());
}

TEST_F(FactListTest, TellsAllWhereDeletionsAreForgotten) {
  FactMap many;
  for (std::size_t i = 0; i < 2 * FactList::deletions_kept; ++i) many[std::to_string(i)] = "x";
  own_.set(many);
  tell(0);
  const std::uint64_t before = own_.upto();
  own_.set({{"left", "y"}});

  const wire::Facts told = own_.changes(fact_owner, before, buffer_);

  EXPECT_EQ(told.since, 0U);
  EXPECT_TRUE(wire::are_valid(told));
  EXPECT_EQ(copy_.take(told, wire::facts_bytes_max), Outcome::taken);
  EXPECT_EQ(copy_.map(), (FactMap{{"left", "y"}}));
}

TEST_F(FactListTest, RefusesMoreThanThereIsRoomFor) {
  own_.set({{"a", std::string(100, 'x')}});

  EXPECT_EQ(tell(0, 100), Outcome::too_long);
  EXPECT_EQ(copy_.upto(), 0U);
  EXPECT_EQ(tell(0, 120), Outcome::taken);
}

TEST_F(FactListTest, OverrulesWhatItsOwnerNeverSaid) {
  own_.set({{"a", "1"}});
  tell(0);
  FactList forged = copy_;
  forged.set({{"a", "forged"}, {"b", "forged"}});
  ASSERT_EQ(copy_.take(forged.changes(fact_owner, 1, buffer_), wire::facts_bytes_max),
            Outcome::taken);

  own_.overrule(copy_.upto());

  EXPECT_EQ(tell(copy_.upto()), Outcome::taken);
  EXPECT_EQ(copy_.map(), (FactMap{{"a", "1"}}));
}

/// Whatever is lost, repeated or comes late, a copy is what its owner said at that version.
RC_GTEST_PROP(FactListProperty, ACopyIsAlwaysSomethingThatItsOwnerSaid, ()) {
  FactList own(1, true);
  FactList copy(1, true);
  std::vector<FactMap> said{{}};
  ByteVector buffer;
  const auto steps = *rc::gen::inRange(1, 40);
  for (int i = 0; i < steps; ++i) {
    FactMap facts = own.map();
    const std::string key = *rc::gen::element<std::string>("a", "b", "c", "d");
    if (*rc::gen::arbitrary<bool>()) {
      facts[key] = std::to_string(i);
    } else {
      facts.erase(key);
    }
    if (own.set(facts)) said.push_back(facts);
    RC_ASSERT(own.upto() + 1 == said.size());
    const auto since = *rc::gen::inRange<std::uint64_t>(0, own.upto() + 1);
    const wire::Facts told = own.changes(fact_owner, since, buffer);
    if (told.upto > 0) RC_ASSERT(wire::are_valid(told));
    const Outcome outcome = copy.take(told, wire::facts_bytes_max);
    RC_ASSERT((outcome == Outcome::taken) ==
              (copy.upto() == own.upto() && outcome != Outcome::known));
    RC_ASSERT(copy.map() == said[copy.upto()]);
  }
}

TEST(FactListChanges, ReachACopyThroughAnotherOneByOne) {
  Prng prng(60);
  FactList owner(3, true);
  FactList relay = owner;
  FactList copy = owner;
  ByteVector buffer;
  for (int step = 0; step < 2000; ++step) {
    FactChanges changes;
    for (auto left = 1 + prng.below(2); left > 0; --left) {
      auto& value = changes[std::to_string(prng.below(120))];
      if (prng.chance(0.6)) value = std::string(prng.below(20), 'x');
    }
    owner.change(changes);
    relay.take(owner.changes({1, 2}, relay.upto(), buffer), wire::facts_bytes_max);
    copy.take(relay.changes({1, 2}, copy.upto(), buffer), wire::facts_bytes_max);

    for (const auto& [key, value] : changes) ASSERT_EQ(copy.find(key), value) << step;
    ASSERT_EQ(copy.map(), owner.map()) << step;
  }
}

}  // namespace
}  // namespace rollcall::gossip
