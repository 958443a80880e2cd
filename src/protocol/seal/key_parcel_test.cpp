// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/seal/key_parcel.hpp"

#include <gtest/gtest.h>

#include "protocol/seal/keys_test.hpp"

namespace rollcall::seal {
namespace {

const std::string both = std::string(key_one) + "\n" + key_two;

std::string ids(const std::optional<KeyRing>& keys) {
  std::string text;
  if (!keys) return "closed";
  for (const Key& key : keys->keys()) text += key_id_text(key.id) + " ";
  return text;
}

TEST(KeyParcel, OpensForMembersWithOneOfTheKeysBefore) {
  const KeyRing next = ring(both + "\nopen");
  const std::string parcel = pack_keys(3, next, lids_between(next, ring(key_one)));

  EXPECT_EQ(ids(unpack_keys(parcel, 3, lids_of(ring(key_one)), "default")), ids(next));
  EXPECT_EQ(ids(unpack_keys(parcel, 3, lids_of(ring(both)), "default")), ids(next));
  EXPECT_EQ(unpack_keys(parcel, 3, lids_of(ring(key_one)), "default")->first().datagrams,
            ring(key_one).first().datagrams);
  EXPECT_EQ(ids(unpack_keys(parcel, 3, lids_of(ring(key_two)), "default")), "closed")
      << "the new key is known to nobody yet";
  EXPECT_EQ(ids(unpack_keys(parcel, 4, lids_of(ring(key_one)), "default")), "closed")
      << "another change";
  EXPECT_EQ(ids(unpack_keys(parcel, 3, lids_of(ring(key_one, "other")), "other")), "closed");
}

TEST(KeyParcel, AKeyThatIsRemovedDoesNotOpenWhatRemovesIt) {
  const std::string parcel = pack_keys(1, ring(key_two), lids_between(ring(key_two), ring(both)));

  EXPECT_EQ(ids(unpack_keys(parcel, 1, lids_of(ring(key_two)), "default")), ids(ring(key_two)));
  EXPECT_EQ(ids(unpack_keys(parcel, 1, lids_of(ring(key_one)), "default")), "closed");
}

/// Back to speaking in the open: nothing is left that could be secret, but nobody may forge it.
TEST(KeyParcel, TheLastKeyClosesTheWordThatEndsIt) {
  const KeyRing before = ring(std::string("open\n") + key_one);
  const std::string parcel = pack_keys(1, ring("open"), lids_between(ring("open"), before));

  EXPECT_EQ(ids(unpack_keys(parcel, 1, lids_of(ring(std::string("open\n") + key_one)), "default")),
            "open ");
  EXPECT_EQ(ids(unpack_keys(parcel, 1, lids_of(ring("open")), "default")), "closed");
}

TEST(KeyParcel, NoChangedOrShortenedParcelOpens) {
  const std::string parcel = pack_keys(1, ring(both), lids_between(ring(both), ring(key_one)));
  for (std::size_t bit = 0; bit < 8 * parcel.size(); ++bit) {
    std::string bad = parcel;
    bad[bit / 8] = static_cast<char>(bad[bit / 8] ^ (1 << (bit % 8)));
    EXPECT_FALSE(unpack_keys(bad, 1, lids_of(ring(key_one)), "default")) << "bit " << bit;
  }
  for (std::size_t size = 0; size < parcel.size(); ++size) {
    EXPECT_FALSE(unpack_keys(parcel.substr(0, size), 1, lids_of(ring(key_one)), "default")) << size;
  }
  EXPECT_EQ(parcel.find(std::string("\1\2\3\4")), std::string::npos);
}

/// After a theft: who has the keys of before, and an identity, but not one of these, stays outside.
TEST(KeyParcel, OpensOnlyForTheMembersThatItWasClosedFor) {
  const std::string authority = new_authority();
  const auto maker = identity_of("maker", authority);
  const auto friendly = identity_of("friend", authority);
  const auto thief = identity_of("thief", authority);
  const auto lid = lid_between(*maker, friendly->key(), friendly->key());
  const std::string parcel = pack_keys(1, ring(both), {lid.value()});

  const auto opened_by = [&](const Identity& member) {
    const auto own = lid_between(member, maker->key(), member.key());
    return ids(unpack_keys(parcel, 1, {own.value()}, "default"));
  };
  EXPECT_EQ(opened_by(*friendly), ids(ring(both)));
  EXPECT_EQ(opened_by(*thief), "closed");
  EXPECT_EQ(ids(unpack_keys(parcel, 1, lids_of(ring(both)), "default")), "closed");
}

}  // namespace
}  // namespace rollcall::seal
