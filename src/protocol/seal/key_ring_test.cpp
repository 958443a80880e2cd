// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/seal/key_ring.hpp"

#include <gmock/gmock.h>

#include "protocol/seal/keys_test.hpp"

namespace rollcall::seal {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

std::string refusal(const std::string& text) {
  const auto ring = KeyRing::parse(text, "c");
  return ring ? "" : ring.error();
}

TEST(KeyRing, TakesOneKeyALineAndSealsWithTheFirst) {
  const auto ring =
      KeyRing::parse(std::string("# since May\r\n\n  ") + key_one + " \r\n" + key_two, "default");

  ASSERT_TRUE(ring) << ring.error();
  ASSERT_EQ(ring->keys().size(), 2U);
  EXPECT_EQ(ring->first().id, ring->keys()[0].id);
  EXPECT_EQ(ring->find(ring->keys()[1].id), &ring->keys()[1]);
  EXPECT_EQ(ring->find(7), nullptr);
}

TEST(KeyRing, KeysOfTwoClustersHaveNothingInCommonButTheirId) {
  const auto a = KeyRing::parse(key_one, "a");
  const auto b = KeyRing::parse(key_one, "b");

  EXPECT_EQ(a->first().id, b->first().id);
  EXPECT_NE(a->first().datagrams, b->first().datagrams);
  EXPECT_NE(a->first().streams, b->first().streams);
  EXPECT_NE(a->first().datagrams, a->first().streams);
}

TEST(KeyRing, RefusesWhatIsNoKeyAndShowsNothingOfIt) {
  EXPECT_THAT(refusal(std::string(key_one) + "\nAQIDBAUG"),
              AllOf(HasSubstr("line 2: this is not a key (8 characters)"), HasSubstr("keygen"),
                    Not(HasSubstr("AQID"))));
  EXPECT_THAT(refusal(std::string(key_one) + "x"), Not(HasSubstr("AQID")));
  EXPECT_THAT(refusal("AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA="), HasSubstr("line 1"));
  EXPECT_THAT(refusal(std::string(key_one) + "\n" + key_one), HasSubstr("appears twice"));
  EXPECT_THAT(refusal("# none\n"), HasSubstr("there is no key"));
}

TEST(KeyRing, RefusesAKeyWithALetterThatIsNotAscii) {
  const std::string damaged = std::string(key_one).replace(10, 2, "\u00e4");

  EXPECT_THAT(refusal(damaged), HasSubstr("line 1: this is not a key (44 characters)"));
}

TEST(KeyRing, TheWordOpenStandsForNoKey) {
  const KeyRing keys = ring(std::string("open\n") + key_one);

  EXPECT_TRUE(keys.first().is_open());
  EXPECT_TRUE(keys.accepts_open());
  EXPECT_FALSE(ring(key_one).accepts_open());
  EXPECT_FALSE(keys.led_by(keys.keys()[1].id).first().is_open());
  EXPECT_THAT(refusal("open\nopen"), HasSubstr("line 2: the word open appears twice"));
}

TEST(KeyRing, AWrittenFileKeepsItsComments) {
  const std::string before = std::string("# ours\r\n\n") + key_one + "\n# old\nopen\n";
  const KeyRing keys = ring(std::string(key_two) + "\nopen");

  const std::string after = keys.file_text(before);

  EXPECT_EQ(after, std::string("# ours\r\n\n# old\n") + key_two + "\nopen\n");
  EXPECT_EQ(ring(after).keys().size(), 2U);
}

TEST(KeyRing, AnIdIsReadAsItIsWritten) {
  const std::uint32_t id = ring(key_one).first().id;

  EXPECT_EQ(parse_key_id(key_id_text(id)), id);
  EXPECT_EQ(parse_key_id("open"), 0U);
  for (const char* wrong : {"", "00000000", "1234567", "123456789", "1234567g", "+1234567"}) {
    EXPECT_FALSE(parse_key_id(wrong)) << wrong;
  }
}

TEST(KeyRing, ANewKeyIsAKeyAndNoOther) {
  const std::string first = new_key();

  EXPECT_EQ(first.size(), 44U);
  EXPECT_EQ(refusal(first), "");
  EXPECT_NE(first, new_key());
}

}  // namespace
}  // namespace rollcall::seal
