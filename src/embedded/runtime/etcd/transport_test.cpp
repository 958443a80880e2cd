// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/etcd/transport.hpp"

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <boost/asio/buffer.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/read_until.hpp>
#include <boost/asio/write.hpp>
#include <gtest/gtest.h>

#include "embedded/runtime/test_support.hpp"

namespace rollcall::runtime::etcd {
namespace {

namespace asio = boost::asio;

/// A link to a server that says what the test has it say.
class EtcdTransportTest : public testing::Test {
 protected:
  EtcdTransportTest() {
    std::optional<std::expected<void, io::HttpError>> opened;
    link_->open(HostPort{"127.0.0.1", acceptor_.local_endpoint().port()}, io::test_deadline,
                [&opened](auto result) { opened = std::move(result); });
    acceptor_.async_accept(server_, [](boost::system::error_code) {});
    EXPECT_TRUE(run_until(io_, [&] { return opened.has_value() && server_.is_open(); }));
    EXPECT_TRUE(opened->has_value());
  }
  ~EtcdTransportTest() override { link_->close(); }

  void ask(Duration timeout = io::test_deadline) {
    answer_.reset();
    link_->request(gateway_request("/v3/kv/put", "{}", "secret"), timeout,
                   [this](auto result) { answer_ = std::move(result); });
  }
  void follow(Duration timeout = io::test_deadline) {
    read_lines(
        *link_, gateway_request("/v3/watch", "{}"), timeout,
        [this](std::string_view line) { lines_.emplace_back(line); },
        [this](std::string why) { ended_ = std::move(why); });
  }
  /// Reads the request, so that it does not wait in the server when that closes.
  std::string request() {
    std::string text;
    std::optional<std::size_t> size;
    asio::async_read_until(server_, asio::dynamic_buffer(text), "\r\n\r\n{}",
                           [&size](boost::system::error_code, std::size_t read) { size = read; });
    EXPECT_TRUE(run_until(io_, [&] { return size.has_value(); }));
    return text;
  }
  void say(const std::string& text) { asio::write(server_, asio::buffer(text)); }

  asio::io_context io_;
  asio::ip::tcp::socket server_{io_};
  std::shared_ptr<io::HttpConnection> link_ = io::make_http_connection(io_, nullptr);
  std::optional<std::expected<io::HttpResponse, io::HttpError>> answer_;
  std::vector<std::string> lines_;
  std::optional<std::string> ended_;

 private:
  asio::ip::tcp::acceptor acceptor_{io_, {asio::ip::make_address("127.0.0.1"), 0}};
};

TEST_F(EtcdTransportTest, AsksOneAfterTheOtherOnOneConnection) {
  ask();
  const std::string asked = request();
  say("HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\non");
  say("e\n");
  ASSERT_TRUE(run_until(io_, [&] { return answer_.has_value(); }));
  EXPECT_EQ("one\n", answer_->value().body);

  ask();
  request();
  say("HTTP/1.1 503 Busy\r\nTransfer-Encoding: chunked\r\n\r\n2\r\ntw\r\n1\r\no\r\n0\r\n\r\n");
  ASSERT_TRUE(run_until(io_, [&] { return answer_.has_value(); }));
  EXPECT_EQ("two", answer_->value().body);
  EXPECT_EQ(503U, answer_->value().status);

  EXPECT_TRUE(asked.starts_with("POST /v3/kv/put HTTP/1.1\r\nHost: 127.0.0.1:")) << asked;
  EXPECT_NE(std::string::npos, asked.find("\r\nAuthorization: secret\r\n")) << asked;
  EXPECT_NE(std::string::npos, asked.find("\r\nContent-Length: 2\r\n")) << asked;
}

TEST_F(EtcdTransportTest, TellsAnIdleConnectionThatWasClosedFromABrokenAnswer) {
  ask();
  request();
  server_.close();
  ASSERT_TRUE(run_until(io_, [&] { return answer_.has_value(); }));

  EXPECT_EQ("connection closed", error_text(answer_->error()));
  EXPECT_TRUE(was_closed_unanswered(answer_->error()));
}

TEST_F(EtcdTransportTest, SaysThatAnAnswerBrokeOff) {
  ask();
  request();
  say("HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\non");
  server_.close();
  ASSERT_TRUE(run_until(io_, [&] { return answer_.has_value(); }));

  EXPECT_EQ("connection closed", error_text(answer_->error()));
  EXPECT_FALSE(was_closed_unanswered(answer_->error()));
}

TEST_F(EtcdTransportTest, WaitsNoLongerThanItWasTold) {
  ask(20ms);
  ASSERT_TRUE(run_until(io_, [&] { return answer_.has_value(); }));

  EXPECT_EQ("no answer in time", error_text(answer_->error()));
  EXPECT_FALSE(was_closed_unanswered(answer_->error()));
}

TEST_F(EtcdTransportTest, CannotBeAskedAgainWhenTheServerWantsToClose) {
  ask();
  request();
  say("HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 0\r\n\r\n");
  ASSERT_TRUE(run_until(io_, [&] { return answer_.has_value(); }));
  EXPECT_TRUE(answer_->has_value());

  ask();
  ASSERT_TRUE(run_until(io_, [&] { return answer_.has_value(); }));
  EXPECT_TRUE(was_closed_unanswered(answer_->error()));
}

TEST_F(EtcdTransportTest, FollowsLinesHoweverTheyComeInPieces) {
  follow();
  request();
  say("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n6\r\none\ntw\r\n");
  ASSERT_TRUE(run_until(io_, [&] { return lines_.size() == 1; }));
  say("2\r\no\n\r\n");
  ASSERT_TRUE(run_until(io_, [&] { return lines_.size() == 2; }));
  say("0\r\n\r\n");
  ASSERT_TRUE(run_until(io_, [&] { return ended_.has_value(); }));

  EXPECT_EQ((std::vector<std::string>{"one", "two"}), lines_);
  EXPECT_EQ("it closed the stream", *ended_);
}

TEST_F(EtcdTransportTest, EndsAStreamWhoseFirstLineDoesNotCome) {
  follow(20ms);
  ASSERT_TRUE(run_until(io_, [&] { return ended_.has_value(); }));

  EXPECT_EQ("no answer in time", *ended_);
}

TEST_F(EtcdTransportTest, SaysWhatTheServerSaidInPlaceOfAStream) {
  follow();
  request();
  say("HTTP/1.1 401 Unauthorized\r\nContent-Length: 8\r\n\r\nno entry");
  ASSERT_TRUE(run_until(io_, [&] { return ended_.has_value(); }));

  EXPECT_TRUE(lines_.empty());
  EXPECT_EQ("no entry", *ended_);
}

}  // namespace
}  // namespace rollcall::runtime::etcd
