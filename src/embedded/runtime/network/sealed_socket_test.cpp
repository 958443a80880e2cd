// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/network/sealed_socket.hpp"

#include <cerrno>

#include <boost/asio/write.hpp>

#include "base/heap_test.hpp"
#include "embedded/runtime/test_support.hpp"
#include "protocol/seal/keys_test.hpp"

namespace rollcall::runtime {
namespace {

using Keys = std::shared_ptr<KeysInForce>;

SharedKeys shared(const std::string& text) {
  return std::make_shared<const seal::KeyRing>(seal::ring(text));
}

Keys keys_of(const std::string& text) {
  return std::make_shared<KeysInForce>(shared(text));
}

/// Two ends of one connection, each with keys or without.
class SealedSocketTest : public testing::Test {
 protected:
  void connect(Keys opener, Keys acceptor) {
    opener_.set_keys(std::move(opener));
    connect_as_set(std::move(acceptor));
  }
  void connect_as_set(Keys acceptor) {
    acceptor_.set_keys(std::move(acceptor));
    boost::asio::ip::tcp::acceptor listener(io_, {boost::asio::ip::address_v4::loopback(), 0});
    opener_.raw().connect(listener.local_endpoint());
    listener.accept(acceptor_.raw());
  }
  /// Sends it one way; what arrived, or why nothing did.
  std::string carry(SealedSocket& from, SealedSocket& to, const std::string& text) {
    std::string outcome;
    ByteVector arrived(text.size());
    from.write(as_bytes(text), [](const SealedSocket::Error&, std::size_t) {});
    to.read(arrived, [&](const SealedSocket::Error& error, std::size_t) {
      outcome = error ? error.message() : std::string(as_text(arrived));
    });
    EXPECT_TRUE(run_until(io_, [&] { return !outcome.empty(); }));
    return outcome;
  }
  /// The opener greets while the acceptor reads; how the greeting ended.
  int greet() {
    std::optional<int> ended;
    opener_.greet([&](const SealedSocket::Error& error, std::size_t) { ended = error.value(); });
    acceptor_.read(first_, [this](const SealedSocket::Error& error, std::size_t) {
      accepted_ = error.value();
      if (error) boost::asio::write(acceptor_.raw(), boost::asio::buffer("RC: no", 6));
    });
    EXPECT_TRUE(run_until(io_, [&] { return ended.has_value(); }));
    return ended.value_or(-1);
  }

  boost::asio::io_context io_;
  SealedSocket opener_{io_};
  SealedSocket acceptor_{io_};
  ByteVector first_ = ByteVector(5);
  std::optional<int> accepted_;
};

TEST_F(SealedSocketTest, CarriesLongAndShortTextBothWays) {
  connect(keys_of(seal::key_one), keys_of(seal::key_one));
  ASSERT_EQ(greet(), 0);
  std::string text(3'000'000, ' ');
  for (std::size_t i = 0; i < text.size(); ++i) text[i] = static_cast<char>('a' + i % 23);

  opener_.write(as_bytes("hello"), [](const SealedSocket::Error&, std::size_t) {});
  ASSERT_TRUE(run_until(io_, [this] { return accepted_.has_value(); }));
  EXPECT_EQ(as_text(first_), "hello");
  EXPECT_EQ(carry(acceptor_, opener_, "and back"), "and back");
  const std::size_t before = heap_bytes();
  EXPECT_TRUE(carry(opener_, acceptor_, text) == text);
  EXPECT_TRUE(carry(acceptor_, opener_, text) == text);
  EXPECT_LT(heap_bytes(), before + 16'000) << "an idle stream keeps no large buffer";
}

TEST_F(SealedSocketTest, GoesOnWhereItIsTakenTo) {
  connect(keys_of(seal::key_one), keys_of(seal::key_one));
  ASSERT_EQ(greet(), 0);
  opener_.write(as_bytes("hello"), [](const SealedSocket::Error&, std::size_t) {});
  ASSERT_TRUE(run_until(io_, [this] { return accepted_.has_value(); }));

  SealedSocket elsewhere(io_);
  ASSERT_TRUE(elsewhere.assign(acceptor_.release(), true));

  EXPECT_EQ(carry(opener_, elsewhere, "still here?"), "still here?");
  EXPECT_EQ(carry(elsewhere, opener_, "yes"), "yes");
}

TEST_F(SealedSocketTest, WhoHasAnotherKeyOrNoneIsNotHeard) {
  connect(keys_of(seal::key_two), keys_of(seal::key_one));

  EXPECT_EQ(greet(), EKEYREJECTED);
  EXPECT_EQ(accepted_, EKEYREJECTED);
}

TEST_F(SealedSocketTest, TextInTheOpenIsNotHeard) {
  connect(nullptr, keys_of(seal::key_one));

  EXPECT_EQ(carry(opener_, acceptor_, "RC short"), SealedSocket::no_common_key().message());
}

TEST_F(SealedSocketTest, AForgedRecordEndsIt) {
  connect(keys_of(seal::key_one), keys_of(seal::key_one));
  ASSERT_EQ(greet(), 0);
  const std::string forged("\x15\0abcdefghijklmnopqrstu", 23);

  boost::asio::write(opener_.raw(), boost::asio::buffer(forged));

  ASSERT_TRUE(run_until(io_, [this] { return accepted_.has_value(); }));
  EXPECT_EQ(accepted_, EBADMSG);
}

TEST_F(SealedSocketTest, HearsTheOpenWhereTheKeysAllowIt) {
  connect(keys_of("open\n" + std::string(seal::key_one)),
          keys_of(seal::key_one + std::string("\nopen")));
  std::optional<int> ended;
  opener_.greet([&](const SealedSocket::Error& error, std::size_t) { ended = error.value(); });
  ASSERT_TRUE(run_until(io_, [&] { return ended == 0; }));

  EXPECT_EQ(carry(opener_, acceptor_, "RC in the open"), "RC in the open");
  EXPECT_EQ(carry(acceptor_, opener_, "heard"), "heard");
}

TEST_F(SealedSocketTest, DoesNotOutliveItsKey) {
  const std::string both = std::string(seal::key_one) + "\n" + seal::key_two;
  const Keys keys = keys_of(both);
  connect(keys, keys_of(both));
  ASSERT_EQ(greet(), 0);
  opener_.write(as_bytes("hello"), [](const SealedSocket::Error&, std::size_t) {});
  ASSERT_TRUE(run_until(io_, [this] { return accepted_.has_value(); }));

  keys->set(shared(seal::key_two));

  const std::string reset =
      SealedSocket::Error(ECONNRESET, boost::system::system_category()).message();
  EXPECT_EQ(carry(acceptor_, opener_, "do you hear me?"), reset);
}

TEST_F(SealedSocketTest, TheNextKeyIsTriedAfterARefusal) {
  const Keys keys = keys_of(std::string(seal::key_two) + "\n" + seal::key_one);
  const Address to{.ip = {1}, .port = 1};
  opener_.set_keys(keys, to);

  connect_as_set(keys_of(seal::key_one));
  EXPECT_EQ(greet(), EKEYREJECTED);

  EXPECT_EQ(keys->for_peer(to)->first().id, seal::ring(seal::key_one).first().id);
}

TEST_F(SealedSocketTest, WithoutKeysItIsASocket) {
  connect(nullptr, nullptr);

  EXPECT_EQ(carry(opener_, acceptor_, "as it is"), "as it is");
}

}  // namespace
}  // namespace rollcall::runtime
