// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/seal/datagram_seal.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "base/hex_test.hpp"
#include "protocol/seal/keys_test.hpp"

namespace rollcall::seal {
namespace {

using namespace std::chrono_literals;
using Refusal = DatagramSeal::Refusal;

constexpr LifeId sender{.high = 0x0102030405060708U, .low = 0x090a0b0c0d0e0f10U};
constexpr LifeId receiver{.high = 3, .low = 4};

std::shared_ptr<const KeyRing> shared(KeyRing keys) {
  return std::make_shared<const KeyRing>(std::move(keys));
}

/// An envelope of the sender's, and some text.
ByteVector datagram(const std::string& text = "hello") {
  ByteVector bytes(29);
  const Bytes start = as_bytes("RC\1");
  std::ranges::copy(start, bytes.begin());
  for (std::size_t i = 0; i < 8; ++i) {
    bytes[12 + i] = static_cast<std::byte>(sender.high >> (8 * i));
    bytes[20 + i] = static_cast<std::byte>(sender.low >> (8 * i));
  }
  const Bytes rest = as_bytes(text);
  bytes.insert(bytes.end(), rest.begin(), rest.end());
  return bytes;
}

class DatagramSealTest : public testing::Test {
 protected:
  ByteVector sealed(const ByteVector& bytes, const LifeId& to = receiver) {
    return sealed_with(ring(key_one).first(), bytes, to);
  }
  ByteVector sealed_with(const Key& key, const ByteVector& bytes, const LifeId& to = receiver) {
    std::array<std::byte, DatagramSeal::sealed_bytes_max> out{};
    const std::size_t size = seal_.seal(key, bytes, to, out);
    return {out.begin(), out.begin() + static_cast<std::ptrdiff_t>(size)};
  }
  static std::string opened(DatagramSeal& by, const ByteVector& bytes,
                            const std::vector<LifeId>& own = {receiver}, Instant now = {}) {
    const auto text = by.open(bytes, own, now);
    if (text) return std::string(as_text(text->datagram).substr(29));
    constexpr std::array names = {"open", "unknown key", "forged", "repeated"};
    return names.at(static_cast<std::size_t>(text.error()));
  }

  DatagramSeal seal_{shared(ring(key_one)), 1, false};
  DatagramSeal other_{shared(ring(key_one)), 1, false};
};

TEST_F(DatagramSealTest, OpensToWhatItWas) {
  const ByteVector before = datagram();
  const auto after = other_.open(sealed(before), std::vector{receiver}, {});

  ASSERT_TRUE(after);
  EXPECT_TRUE(std::ranges::equal(after->datagram, before));
}

/// Made by another implementation of XChaCha20-Poly1305 and BLAKE2b, from the words of PROTOCOL.md.
TEST_F(DatagramSealTest, StandsAsPublished) {
  EXPECT_EQ(hex(sealed(datagram())),
            "524301010000000007210ceb0807060504030201100f0e0d0c0b0a0900"  // the envelope
            "0100000000000000"                                            // the number
            "f4a731f73f8dd22bfa9b21052287b15f80e08fee7e");                // "hello", and its tag
}

/// Each is answered as it can open; others are not asked to do what they cannot.
TEST_F(DatagramSealTest, GoesByAesBetweenMembersWhoseProcessorsHaveIt) {
  if (!DatagramSeal::has_aes()) GTEST_SKIP() << "this processor has no AES";
  const Key key = ring(key_one).first();
  const auto flags_of = [&](DatagramSeal& by, const LifeId& to) {
    std::array<std::byte, DatagramSeal::sealed_bytes_max> out{};
    const std::size_t size = by.seal(key, datagram(), to, out);
    return std::pair(static_cast<int>(out[3]), ByteVector(out.begin(), out.begin() + size));
  };
  DatagramSeal fast(shared(ring(key_one)), 1, true);
  DatagramSeal faster(shared(ring(key_one)), 1, true);

  const auto [first, greeting] = flags_of(fast, sender);
  EXPECT_EQ(first, 0x05);
  EXPECT_EQ(opened(faster, greeting, {sender}), "hello");
  const auto [second, answer] = flags_of(faster, sender);
  EXPECT_EQ(second, 0x07);
  EXPECT_EQ(opened(fast, answer, {sender}), "hello");
  // Made by another implementation of AES-256-GCM, HChaCha20 and BLAKE2b, from PROTOCOL.md's words.
  EXPECT_EQ(hex(answer),
            "524301070000000007210ceb0807060504030201100f0e0d0c0b0a0900"
            "0100000000000000"
            "cff5b7136fd3e539a960c7428367b8312f924b9a73");

  EXPECT_EQ(opened(other_, greeting, {sender}), "hello");
  EXPECT_EQ(opened(other_, answer, {sender}), "forged") << "it has no AES, and never said so";
  EXPECT_EQ(flags_of(faster, receiver).first, 0x05) << "nothing is known of that one";
  for (std::size_t bit = 0; bit < 8 * answer.size(); ++bit) {
    ByteVector bad = answer;
    bad[bit / 8] ^= static_cast<std::byte>(1U << (bit % 8));
    EXPECT_FALSE(fast.open(bad, std::vector{sender}, {})) << "bit " << bit;
  }
}

TEST_F(DatagramSealTest, NoChangedBitPasses) {
  const ByteVector good = sealed(datagram());
  for (std::size_t bit = 0; bit < 8 * good.size(); ++bit) {
    ByteVector bad = good;
    bad[bit / 8] ^= static_cast<std::byte>(1U << (bit % 8));
    EXPECT_FALSE(other_.open(bad, std::vector{receiver}, {})) << "bit " << bit;
  }
  for (std::size_t size = 0; size < good.size(); ++size) {
    EXPECT_FALSE(other_.open(Bytes(good).first(size), std::vector{receiver}, {})) << size;
  }
  EXPECT_EQ(opened(other_, good), "hello") << "what was refused does not count as seen";
}

TEST_F(DatagramSealTest, IsForOneReceiverAndOneOfItsLives) {
  const LifeId next{.high = 5, .low = 6};
  const ByteVector bytes = sealed(datagram());

  EXPECT_EQ(opened(other_, bytes, {next}), "forged")
      << "another member, or the same after a restart";
  EXPECT_EQ(opened(other_, bytes, {next, receiver}), "hello") << "a life that it renewed just now";
  EXPECT_EQ(opened(other_, sealed(datagram(), {}), {next}), "hello") << "for anybody";
}

TEST_F(DatagramSealTest, OpensWithAnyKeyAndSaysWhich) {
  const KeyRing keys = ring(std::string(key_two) + "\n" + key_one);
  DatagramSeal both(shared(keys), 1);

  EXPECT_EQ(both.open(sealed(datagram()), std::vector{receiver}, {})->key, keys.keys()[1].id);
  EXPECT_EQ(opened(other_, sealed_with(keys.first(), datagram())), "unknown key");
  EXPECT_EQ(opened(other_, datagram()), "open");
  DatagramSeal elsewhere(shared(ring(key_one, "another cluster")), 1);
  EXPECT_EQ(opened(elsewhere, sealed(datagram())), "forged");
}

TEST_F(DatagramSealTest, HearsTheOpenOnlyWhereTheKeysAllowIt) {
  DatagramSeal lenient(shared(ring(std::string(key_one) + "\nopen")), 1);

  EXPECT_EQ(sealed_with(Key(), datagram()), datagram());
  EXPECT_EQ(opened(lenient, datagram()), "hello");
  EXPECT_EQ(opened(lenient, sealed(datagram())), "hello");
  EXPECT_EQ(opened(lenient, ByteVector(28)), "open") << "too short to say who sent it";
  lenient.set_keys(shared(ring(key_one)));
  EXPECT_EQ(opened(lenient, datagram()), "open");
}

TEST_F(DatagramSealTest, EachPassesOnceInAnyOrder) {
  std::vector<ByteVector> sent;
  sent.reserve(1000);
  for (int i = 0; i < 1000; ++i) sent.push_back(sealed(datagram(std::to_string(i))));
  std::ranges::reverse(sent);
  Instant now{};
  for (const ByteVector& one_of_them : sent) {
    now += 20ms;
    EXPECT_NE(opened(other_, one_of_them, {receiver}, now), "repeated");
  }
  for (const auto later : {0s, 31s, 61s, 200s, 86'400s}) {
    for (const ByteVector& one_of_them : sent) {
      ASSERT_EQ(opened(other_, one_of_them, {receiver}, now + later), "repeated") << later.count();
    }
  }
}

TEST_F(DatagramSealTest, NumbersSkipAheadAndNeverBack) {
  const auto number_of = [](const ByteVector& bytes) { return bytes[29]; };
  EXPECT_EQ(number_of(sealed(datagram())), std::byte{1});
  seal_.skip_to(100);
  EXPECT_EQ(number_of(sealed(datagram())), std::byte{100});
  seal_.skip_to(7);
  EXPECT_EQ(number_of(sealed(datagram())), std::byte{101});
}

TEST_F(DatagramSealTest, AFloodOfOneSenderIsRememberedWithinBounds) {
  const ByteVector early = sealed(datagram("early"));
  EXPECT_EQ(opened(other_, early), "early");
  ReplayGuard guard;
  std::uint64_t passed = 0;
  for (std::uint64_t i = 1; i <= 3 * ReplayGuard::generation_max; ++i) {
    passed += guard.pass(sender, i, {}) ? 1 : 0;
  }

  EXPECT_EQ(passed, 3 * ReplayGuard::generation_max);
  EXPECT_FALSE(guard.pass(sender, 1, {}));
  EXPECT_FALSE(guard.pass(sender, 3 * ReplayGuard::generation_max, {}));
  EXPECT_EQ(guard.senders(), 1U);
}

}  // namespace
}  // namespace rollcall::seal
