// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/network/keys_in_force.hpp"

#include <gtest/gtest.h>

#include "protocol/seal/keys_test.hpp"

namespace rollcall::runtime {
namespace {

const std::uint32_t id_one = seal::ring(seal::key_one).first().id;
const std::uint32_t id_two = seal::ring(seal::key_two).first().id;
constexpr Address far_peer{.ip = {10}, .port = 7420};

SharedKeys shared_ring(const std::string& text) {
  return std::make_shared<const seal::KeyRing>(seal::ring(text));
}

const std::string two_and_open = std::string(seal::key_two) + "\n" + seal::key_one + "\nopen";

TEST(KeysInForce, AnswersEachMemberWithTheKeyThatItUses) {
  KeysInForce keys(shared_ring(two_and_open));
  EXPECT_EQ(keys.for_peer(far_peer)->first().id, id_two);

  keys.note_key(far_peer, id_one);
  EXPECT_FALSE(keys.are_shared());
  EXPECT_EQ(keys.for_peer(far_peer)->first().id, id_one);
  EXPECT_EQ(keys.for_peer({.ip = {11}, .port = 7420})->first().id, id_two);

  keys.note_key(far_peer, id_two);
  EXPECT_TRUE(keys.are_shared());
}

TEST(KeysInForce, TriesOneKeyAfterTheOther) {
  KeysInForce keys(shared_ring(two_and_open));
  std::vector<std::uint32_t> tried;
  for (int i = 0; i < 4; ++i) {
    tried.push_back(keys.for_peer(far_peer)->first().id);
    keys.note_refusal(far_peer);
  }

  EXPECT_EQ(tried, (std::vector{id_two, id_one, 0U, id_two}));
}

TEST(KeysInForce, ForgetsWhichMemberUsedAKeyThatIsGone) {
  KeysInForce keys(shared_ring(two_and_open));
  keys.note_key(far_peer, id_one);

  keys.set(shared_ring(seal::key_two));

  EXPECT_EQ(keys.for_peer(far_peer)->first().id, id_two);
  keys.note_key(far_peer, id_one);
  EXPECT_EQ(keys.for_peer(far_peer)->first().id, id_two) << "a key that is not there any more";
}

TEST(KeysInForce, RemembersOnlySoManyMembers) {
  KeysInForce keys(shared_ring(two_and_open));
  for (std::size_t i = 0; i <= KeysInForce::peers_max; ++i) {
    const Address address{.ip = {1, static_cast<std::uint8_t>(i >> 16U)},
                          .port = static_cast<std::uint16_t>(i)};
    keys.note_key(address, id_one);
  }

  EXPECT_EQ(keys.for_peer({.ip = {1, 0}, .port = 7})->first().id, id_two) << "forgotten meanwhile";
  EXPECT_EQ(keys.for_peer({.ip = {1, 1}, .port = 0})->first().id, id_one);
}

TEST(HeldKey, IsInForceAsLongAsItIsThere) {
  const auto keys = std::make_shared<KeysInForce>(shared_ring(two_and_open));
  HeldKey held(keys, id_one);
  EXPECT_TRUE(held.is_in_force());
  keys->set(shared_ring(seal::key_one));
  EXPECT_TRUE(held.is_in_force());
  keys->set(shared_ring(seal::key_two));
  EXPECT_FALSE(held.is_in_force());
  EXPECT_FALSE(held.is_in_force()) << "asked again";
  EXPECT_TRUE(HeldKey().is_in_force());
}

}  // namespace
}  // namespace rollcall::runtime
