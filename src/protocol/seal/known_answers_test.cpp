// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// Every byte that is compared here was computed by tests/data/seal/vectors.py, which implements
// PROTOCOL.md with Python's hashlib and OpenSSL. It uses neither this module nor libsodium.
#include <algorithm>
#include <fstream>
#include <map>
#include <string>
#include <vector>

#include <gtest/gtest.h>
#include <sodium.h>

#include "base/hex_test.hpp"
#include "protocol/seal/datagram_seal.hpp"
#include "protocol/seal/key_parcel.hpp"
#include "protocol/seal/little_endian.hpp"
#include "protocol/seal/stream_seal.hpp"

namespace rollcall::seal {
namespace {

class KnownAnswers : public testing::Test {
 protected:
  static constexpr std::string_view cluster = "payments-eu-west";
  static constexpr std::uint64_t change = 1'798'300'000'123;

  KnownAnswers() {
    begin_sodium();
    std::ifstream file(ROLLCALL_SOURCE_DIR "/tests/data/seal/vectors.txt");
    for (std::string name; file >> name;) file >> vectors_[name];
  }
  ~KnownAnswers() override {
    randombytes_set_implementation(&randombytes_sysrandom_implementation);
  }

  /// libsodium draws these vectors next, in this order.
  void draw_next(const std::vector<std::string>& names) const {
    static ByteVector script;
    static randombytes_implementation scripted = randombytes_sysrandom_implementation;
    script.clear();
    for (const std::string& name : names) {
      std::ranges::copy(bytes(name), std::back_inserter(script));
    }
    scripted.buf = [](void* out, std::size_t size) {
      ASSERT_LE(size, script.size());
      std::copy_n(script.begin(), size, static_cast<std::byte*>(out));
      script.erase(script.begin(), script.begin() + static_cast<std::ptrdiff_t>(size));
    };
    randombytes_set_implementation(&scripted);
  }

  [[nodiscard]] const std::string& known(const std::string& name) const {
    return vectors_.at(name);
  }
  [[nodiscard]] ByteVector bytes(const std::string& name) const {
    const std::string& text = known(name);
    ByteVector out(text.size() / 2);
    sodium_hex2bin(raw(out.data()), out.size(), text.data(), text.size(), nullptr, nullptr,
                   nullptr);
    return out;
  }
  template <class Array>
  [[nodiscard]] Array array(const std::string& name) const {
    Array out{};
    std::ranges::copy(bytes(name), std::as_writable_bytes(std::span(out)).begin());
    return out;
  }
  [[nodiscard]] Key key(const std::string& name) const { return {array<Secret>(name), cluster}; }
  [[nodiscard]] KeyRing keys() const { return KeyRing({key("key.first"), key("key.second")}); }
  [[nodiscard]] LifeId life(const std::string& name) const {
    const ByteVector id = bytes(name);
    return {.high = get<std::uint64_t>(id.data()), .low = get<std::uint64_t>(&id[8])};
  }
  [[nodiscard]] SharedIdentity identity(const std::string& role, std::string_view name) const {
    return Identity::parse(as_text(bytes(role + ".file")), cluster, name).value();
  }

  [[nodiscard]] DatagramSeal member(std::uint64_t first, bool uses_aes) const {
    return {std::make_shared<const KeyRing>(keys()), first, uses_aes};
  }
  std::string encrypted(DatagramSeal& by, const LifeId& to) const {
    std::array<std::byte, DatagramSeal::sealed_bytes_max> out{};
    return hex(Bytes(out).first(by.seal(key("key.first"), bytes("datagram.plain"), to, out)));
  }
  std::string decrypted(DatagramSeal& by, const std::string& name) const {
    const auto opened = by.open(bytes(name), std::vector{life("datagram.receiver")}, {});
    return opened ? hex(opened->datagram) : "refused";
  }

  /// The text of each record is its name.
  void expect_records(StreamSeal& end, const std::string& own, const std::string& other) const {
    for (const char* number : {"0", "1"}) {
      const std::string sent = "stream." + own + "_record_" + number;
      ByteVector record;
      end.seal(as_bytes(sent), record);
      EXPECT_EQ(hex(record), known(sent));
      const std::string received = "stream." + other + "_record_" + number;
      record = bytes(received);
      const auto text = end.open(std::span(record).subspan(StreamSeal::length_bytes));
      EXPECT_EQ(text ? as_text(*text) : "refused", received);
    }
  }

 private:
  std::map<std::string, std::string> vectors_;
};

TEST_F(KnownAnswers, TheOpenerOfAStream) {
  StreamSeal opener;
  draw_next({"stream.opener_key"});

  EXPECT_EQ(hex(opener.greet(key("key.first"))), known("stream.greeting"));
  ASSERT_TRUE(opener.take_answer(array<StreamSeal::Greeting>("stream.answer"), keys()));

  EXPECT_EQ(hex(opener.greetings()), known("stream.hash"));
  expect_records(opener, "opener", "acceptor");
}

TEST_F(KnownAnswers, TheAcceptorOfAStream) {
  StreamSeal acceptor;
  draw_next({"stream.acceptor_key"});

  const auto answer = acceptor.answer(array<StreamSeal::Greeting>("stream.greeting"), keys());

  ASSERT_TRUE(answer);
  EXPECT_EQ(hex(*answer), known("stream.answer"));
  EXPECT_EQ(hex(acceptor.greetings()), known("stream.hash"));
  expect_records(acceptor, "acceptor", "opener");
}

TEST_F(KnownAnswers, AGreetingWithARightTagAndAPublicKeyOfLowOrderIsRefused) {
  StreamSeal opener;
  StreamSeal acceptor;
  draw_next({"stream.opener_key", "stream.acceptor_key"});
  opener.greet(key("key.first"));

  EXPECT_FALSE(opener.take_answer(array<StreamSeal::Greeting>("stream.low_order_answer"), keys()));
  EXPECT_FALSE(acceptor.answer(array<StreamSeal::Greeting>("stream.low_order_greeting"), keys()));
}

TEST_F(KnownAnswers, DatagramsByXChaCha20) {
  DatagramSeal from = member(0x0102030405, false);
  DatagramSeal to = member(1, false);

  EXPECT_EQ(encrypted(from, life("datagram.receiver")), known("datagram.chacha"));
  EXPECT_EQ(encrypted(from, {}), known("datagram.for_anyone"));
  EXPECT_EQ(decrypted(to, "datagram.chacha"), known("datagram.plain"));
  EXPECT_EQ(decrypted(to, "datagram.for_anyone"), known("datagram.plain"));
}

TEST_F(KnownAnswers, DatagramsByAes) {
  if (!DatagramSeal::has_aes()) GTEST_SKIP() << "this processor has no AES";
  DatagramSeal from = member(0x0102030407, true);
  DatagramSeal to = member(1, true);
  // The receiver says that it has AES.
  ByteVector hello = bytes("datagram.plain");
  std::ranges::copy(bytes("datagram.receiver"), hello.begin() + 12);
  std::array<std::byte, DatagramSeal::sealed_bytes_max> out{};
  ASSERT_TRUE(from.open(Bytes(out).first(to.seal(key("key.first"), hello, {}, out)), {}, {}));

  EXPECT_EQ(encrypted(from, life("datagram.receiver")), known("datagram.aes"));
  EXPECT_EQ(decrypted(to, "datagram.aes"), known("datagram.plain"));
}

TEST_F(KnownAnswers, AParcelOfKeys) {
  const KeyRing next({key("key.new"), key("key.first"), Key(), key("key.second")});
  draw_next({"parcel.nonce", "parcel.secret"});

  EXPECT_EQ(hex(as_bytes(pack_keys(change, next, lids_between(next, keys())))), known("parcel"));
  for (const char* own : {"key.first", "key.second"}) {
    const auto unpacked =
        unpack_keys(as_text(bytes("parcel")), change, lids_of(KeyRing({key(own)})), cluster);
    EXPECT_EQ(unpacked.value().file_text({}), next.file_text({}));
  }
}

TEST_F(KnownAnswers, AParcelForOneIdentity) {
  const SharedIdentity maker = identity("maker", "db-01.fra.example.net");
  const SharedIdentity reader = identity("reader", "db-02.fra.example.net");
  const KeyRing next({key("key.new")});
  draw_next({"expelling_parcel.nonce", "expelling_parcel.secret"});

  const std::string packed =
      pack_keys(change, next, {lid_between(*maker, reader->key(), reader->key()).value()});
  const auto unpacked =
      unpack_keys(as_text(bytes("expelling_parcel")), change,
                  {lid_between(*reader, maker->key(), reader->key()).value()}, cluster);

  EXPECT_EQ(hex(as_bytes(packed)), known("expelling_parcel"));
  EXPECT_EQ(unpacked.value().file_text({}), next.file_text({}));
}

TEST_F(KnownAnswers, TheProofOfAnIdentity) {
  const SharedIdentity maker = identity("maker", "db-01.fra.example.net");
  const Bytes statement = as_bytes("a statement");

  EXPECT_EQ(hex(as_bytes(maker->prove("hello", statement))), known("maker.proof"));
  EXPECT_TRUE(maker->is_proven("hello", "db-02.fra.example.net", statement,
                               as_text(bytes("reader.proof"))));
}

}  // namespace
}  // namespace rollcall::seal
