// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/gossip/facts/fact_table.hpp"

#include <map>
#include <string>
#include <utility>

#include <gtest/gtest.h>

#include "base/prng.hpp"
#include "base/samples.hpp"

namespace rollcall::gossip {
namespace {

/// The same random changes to a table and to a plain map.
class FactTableTest : public testing::TestWithParam<std::uint64_t> {
 protected:
  static constexpr std::uint32_t slots = 12;
  static constexpr std::uint8_t topics = 3;
  using Model = std::map<std::pair<Slot, std::uint8_t>, FactMap>;

  static LifeId owner_of(Slot slot) { return {7, static_cast<std::uint64_t>(slot) + 1}; }

  void change(FactTable& table, Model& model) {
    const auto slot = static_cast<Slot>(prng_.below(slots));
    const auto topic = static_cast<std::uint8_t>(prng_.below(topics));
    if (prng_.chance(0.15)) {
      table.erase(slot);
      std::erase_if(model, [slot](const auto& one) { return one.first.first == slot; });
      return;
    }
    FactMap facts;
    for (const auto& label : sample::labels(sample::host_name(prng_.below(100)))) {
      if (prng_.chance(0.5)) facts.insert(label);
    }
    if (prng_.chance(0.05)) facts[std::string(wire::fact_key_bytes_max, 'k')] = "longest key";
    const FactList* const known = table.find(slot, topic);
    FactList list = known != nullptr ? *known : FactList(topic, false);
    list.set(facts);
    table.put(slot, owner_of(slot), std::move(list));
    model[{slot, topic}] = facts;
  }

  static void expect_same(const FactTable& table, const Model& model) {
    Model found;
    FactTable fresh;  // filled in another order, without a history
    for (std::uint32_t number = slots; number-- > 0;) {
      const auto slot = static_cast<Slot>(number);
      for (const FactList& list : table.of(slot)) {
        EXPECT_TRUE(found.emplace(std::pair(slot, list.topic()), list.map()).second);
        EXPECT_EQ(table.find(slot, list.topic()), &list);
        fresh.put(slot, owner_of(slot), list);
      }
      EXPECT_EQ(table.digest_of(slot), fresh.digest_of(slot));
    }
    EXPECT_EQ(found, model);
    EXPECT_EQ(table.digest(), fresh.digest());
    EXPECT_EQ(table.empty(), model.empty());
  }

 private:
  Prng prng_{GetParam()};
};

TEST_P(FactTableTest, HoldsWhatAPlainMapHolds) {
  FactTable table;
  Model model;
  for (int step = 0; step < 200 && !HasFailure(); ++step) {
    change(table, model);
    expect_same(table, model);
  }
}

TEST_P(FactTableTest, ACopyChangesWithoutItsBase) {
  FactTable base;
  Model of_base;
  for (int step = 0; step < 40; ++step) change(base, of_base);
  FactTable copy;
  copy.begin_as(base);
  Model of_copy = of_base;

  for (int step = 0; step < 100 && !HasFailure(); ++step) {
    change(copy, of_copy);
    expect_same(copy, of_copy);
  }

  expect_same(base, of_base);
}

INSTANTIATE_TEST_SUITE_P(Seeds, FactTableTest, testing::Range<std::uint64_t>(1, 5));

}  // namespace
}  // namespace rollcall::gossip
