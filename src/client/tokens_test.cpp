// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/tokens.hpp"

#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include "system/io/process/socket_address.hpp"

namespace rollcall::client {
namespace {

/// Has a port on loopback, at which nothing listens yet.
class TrustedListenerTest : public testing::Test {
 protected:
  void SetUp() override { ASSERT_TRUE(io::bind_to(socket_.get(), Address::v4(127, 0, 0, 1, 0))); }

  void listen() const { ASSERT_EQ(::listen(socket_.get(), 1), 0); }
  [[nodiscard]] Token token_for(const std::string& host, uid_t trusted) const {
    return if_listener_is_trusted("rollcall_secret",
                                  {.host = host, .port = io::local_address(socket_.get()).port},
                                  [trusted](uid_t user) { return user == trusted; });
  }

  io::UniqueFd socket_ = io::open_socket(io::Family::v4, SOCK_STREAM);
};

TEST_F(TrustedListenerTest, GetsTheTokenUnderEachNameOfThisHost) {
  listen();

  for (const char* const host : {"127.0.0.1", "localhost", "0.0.0.0"}) {
    EXPECT_EQ(token_for(host, ::geteuid()).value_or("an error"), "rollcall_secret") << host;
  }
}

TEST_F(TrustedListenerTest, GetsNoTokenIfItIsAnotherUser) {
  listen();

  EXPECT_EQ(token_for("localhost", ::geteuid() + 1).value_or("an error"), "");
}

TEST_F(TrustedListenerTest, IsNotTakenForGrantedWhileNothingListens) {
  const Token token = token_for("127.0.0.1", ::geteuid());

  ASSERT_FALSE(token);
  EXPECT_EQ(token.error().code, http::ClientErrorCode::refused);
}

}  // namespace
}  // namespace rollcall::client
