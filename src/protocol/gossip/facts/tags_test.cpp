// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/gossip/facts/tags.hpp"

#include <string>

#include <gtest/gtest.h>

#include "protocol/gossip/facts/topics.hpp"

namespace rollcall::gossip {
namespace {

wire::Tags in_record(const PartedTags& parted) {
  return wire::decode_tags(parted.in_record).value();
}

TEST(TagsTopicTest, LeavesWhatARecordHoldsInIt) {
  const wire::Tags tags{{"role", "db"}, {"long", std::string(1000, 'x')}};

  const PartedTags parted = part_tags(tags);

  EXPECT_EQ(in_record(parted), tags);
  EXPECT_TRUE(parted.more.empty());
}

TEST(TagsTopicTest, TellsTheLongestAsFacts) {
  const wire::Tags tags{{"config", std::string(4000, 'c')},
                        {"role", "db"},
                        {"rollcall.v", "1-2 0.2.0"},
                        {"zone", "eu-1"}};

  const PartedTags parted = part_tags(tags);

  EXPECT_EQ(
      in_record(parted),
      (wire::Tags{
          {"role", "db"}, {"rollcall.m", ""}, {"rollcall.v", "1-2 0.2.0"}, {"zone", "eu-1"}}));
  EXPECT_EQ(parted.more, (FactMap{{"config", std::string(4000, 'c')}}));
}

TEST(TagsTopicTest, PutsThemTogetherAgain) {
  const wire::Tags tags{{"config", std::string(4000, 'c')}, {"role", "db"}, {"zone", "eu-1"}};
  const PartedTags parted = part_tags(tags);
  MemberTable table;
  const Slot slot = table.put({.name = "a", .life = {1, {1, 1}}, .tags = parted.in_record});
  FactList list(static_cast<std::uint8_t>(Topic::tags), true);
  list.set(parted.more);
  EXPECT_TRUE(table.awaits_tags(slot));
  table.put_facts(slot, list);

  EXPECT_FALSE(table.awaits_tags(slot));
  EXPECT_EQ(tags_of(table, slot), tags);
  EXPECT_EQ(tag_of(table, slot, "role"), "db");
  EXPECT_EQ(tag_of(table, slot, "config"), tags.at("config"));
  EXPECT_EQ(tag_of(table, slot, "none"), std::nullopt);
}

TEST(TagsTopicTest, SaysWhatIsAllowed) {
  EXPECT_EQ(problem_with_tags({{"a", std::string(61'000, 'x')}}), std::nullopt);
  EXPECT_EQ(problem_with_tags({{"a", std::string(61'440, 'x')}}),
            "the tags are too long; allowed: 61440 bytes in all, 12 more for each tag included");
  EXPECT_EQ(problem_with_tags({{"", "x"}}), "the key '' has 0 bytes; allowed: 1 to 255");
}

}  // namespace
}  // namespace rollcall::gossip
