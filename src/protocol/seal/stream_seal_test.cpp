// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/seal/stream_seal.hpp"

#include <algorithm>
#include <string>

#include <gtest/gtest.h>

#include "protocol/seal/keys_test.hpp"

namespace rollcall::seal {
namespace {

/// Two ends that have greeted each other.
struct Pair {
  Pair() {
    const StreamSeal::Greeting first = opener.greet(keys.first());
    const auto answer = acceptor.answer(first, keys);
    is_open = answer && opener.take_answer(*answer, keys);
  }
  KeyRing keys = ring(key_one);
  StreamSeal opener;
  StreamSeal acceptor;
  bool is_open = false;
};

ByteVector sealed(StreamSeal& by, const std::string& text) {
  ByteVector out;
  by.seal(as_bytes(text), out);
  return out;
}

std::string opened(StreamSeal& by, ByteVector record) {
  const auto length = StreamSeal::length_of(std::span(record).first<StreamSeal::length_bytes>());
  if (length != record.size() - StreamSeal::length_bytes) return "wrong length";
  const auto text = by.open(std::span(record).subspan(StreamSeal::length_bytes));
  return text ? std::string(as_text(*text)) : "forged";
}

TEST(StreamSeal, CarriesTextBothWays) {
  Pair pair;
  ASSERT_TRUE(pair.is_open);

  EXPECT_EQ(opened(pair.acceptor, sealed(pair.opener, "to you")), "to you");
  EXPECT_EQ(opened(pair.opener, sealed(pair.acceptor, "and back")), "and back");
  EXPECT_EQ(opened(pair.opener, sealed(pair.acceptor, "twice")), "twice");
  const std::string longest(StreamSeal::text_bytes_max, 'x');
  EXPECT_EQ(opened(pair.acceptor, sealed(pair.opener, longest)), longest);
}

TEST(StreamSeal, RefusesWhatWasRepeatedLeftOutMovedOrToldBack) {
  {
    Pair pair;
    const ByteVector record = sealed(pair.opener, "once");
    EXPECT_EQ(opened(pair.acceptor, record), "once");
    EXPECT_EQ(opened(pair.acceptor, record), "forged");
  }
  {
    Pair pair;
    static_cast<void>(sealed(pair.opener, "left out"));
    EXPECT_EQ(opened(pair.acceptor, sealed(pair.opener, "next")), "forged");
  }
  {
    Pair pair;
    EXPECT_EQ(opened(pair.opener, sealed(pair.opener, "to itself")), "forged");
  }
}

TEST(StreamSeal, ARecordedGreetingOpensNothing) {
  const KeyRing keys = ring(key_one);
  StreamSeal opener;
  StreamSeal acceptor;
  const StreamSeal::Greeting first = opener.greet(keys.first());
  const auto answer = acceptor.answer(first, keys);
  ASSERT_TRUE(answer && opener.take_answer(*answer, keys));
  const ByteVector record = sealed(opener, "let me in");

  StreamSeal later;
  ASSERT_TRUE(later.answer(first, keys)) << "the greeting itself is genuine";
  EXPECT_EQ(opened(later, record), "forged");
  StreamSeal anew;
  static_cast<void>(anew.greet(keys.first()));
  EXPECT_FALSE(anew.take_answer(*answer, keys)) << "an answer is for one greeting";
}

TEST(StreamSeal, NobodyGreetsWithoutTheKeyOfTheCluster) {
  const KeyRing keys = ring(key_one);
  for (const KeyRing& others : {ring(key_two), ring(key_one, "another")}) {
    StreamSeal opener;
    StreamSeal acceptor;
    EXPECT_FALSE(acceptor.answer(opener.greet(others.first()), keys));
  }
  StreamSeal opener;
  const StreamSeal::Greeting good = opener.greet(keys.first());
  for (std::size_t bit = 0; bit < 8 * good.size(); ++bit) {
    StreamSeal::Greeting bad = good;
    bad.at(bit / 8) ^= static_cast<std::byte>(1U << (bit % 8));
    StreamSeal acceptor;
    EXPECT_FALSE(acceptor.answer(bad, keys)) << "bit " << bit;
  }
}

TEST(StreamSeal, AGreetingIsToldFromAFrame) {
  EXPECT_TRUE(StreamSeal::is_greeting(as_bytes("RS")));
  EXPECT_FALSE(StreamSeal::is_greeting(as_bytes("RC")));
  EXPECT_FALSE(StreamSeal::is_greeting(as_bytes("GET /")));
}

}  // namespace
}  // namespace rollcall::seal
