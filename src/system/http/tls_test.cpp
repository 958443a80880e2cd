// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <chrono>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <gmock/gmock.h>

#include "system/http/client.hpp"
#include "system/http/raw_socket_test.hpp"
#include "system/http/server.hpp"
#include "tests/support/certificates.hpp"
#include "tests/support/process.hpp"

/// The server and the client of this room, with TLS between them.
namespace rollcall::http {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;

constexpr std::chrono::milliseconds tls_patience = 30s;

/// Three events, and then the end.
class ThreeEvents final : public StreamSource {
 public:
  StreamState fill(std::string& out, std::size_t /*about*/) override {
    if (next_ == 3) return StreamState::ended;
    out += "data: " + std::to_string(++next_) + "\n\n";
    return StreamState::more;
  }

 private:
  int next_ = 0;
};

class HttpTlsTest : public testing::Test {
 protected:
  void start(const Limits& limits = {}, const std::string& client_authority = {}) {
    auto bound = Server::bind("127.0.0.1:0", limits);
    ASSERT_TRUE(bound.has_value()) << bound.error().message;
    server_ = std::move(*bound);
    show(authority_.sign("server"), client_authority);
    server_->start([](const Request& request, const Responder& responder) {
      if (request.raw_path == "/events") return responder.stream(std::make_unique<ThreeEvents>());
      if (request.raw_path == "/long") {
        return responder.respond(json_response(200, std::string(1'000'000, 'x')));
      }
      responder.respond(json_response(200, request.method + " " + request.body));
    });
  }
  void show(const test::CertificateFiles& files, const std::string& client_authority = {}) {
    const auto identity = io::make_server_identity(
        {.certificate = files.certificate, .key = files.key, .authorities = client_authority});
    ASSERT_TRUE(identity.has_value()) << identity.error().what;
    server_->use_tls(identity->context);
  }
  [[nodiscard]] ServerAddress address(const TlsFiles& tls) const {
    ServerAddress address = *parse_server("https://" + server_->address());
    address.tls = tls;
    return address;
  }
  [[nodiscard]] ServerAddress trusted() const {
    return address({.authorities = authority_.certificate()});
  }
  static std::string error_of(const ServerAddress& address, ClientErrorCode code) {
    const auto answer = fetch(address, {}, tls_patience);
    if (answer) return "answered " + answer->body;
    EXPECT_EQ(answer.error().code, code) << answer.error().message;
    return answer.error().message;
  }

  test::TempDirectory directory_;
  test::Authority authority_{directory_.path(), "ca"};
  std::unique_ptr<Server> server_;
};

TEST_F(HttpTlsTest, AnswersRequestsWithLongAndShortBodies) {
  start();

  const auto answer = fetch(
      trusted(), {.method = "POST", .target = "/", .body = std::string(50'000, 'b')}, tls_patience);
  const auto large = fetch(trusted(), {.target = "/long"}, tls_patience);

  ASSERT_TRUE(answer.has_value()) << answer.error().message;
  EXPECT_EQ(answer->body, "POST " + std::string(50'000, 'b'));
  ASSERT_TRUE(large.has_value()) << large.error().message;
  EXPECT_EQ(large->body.size(), 1'000'000U);
}

TEST_F(HttpTlsTest, StreamsEvents) {
  start();
  std::string told;

  const auto end = follow(trusted(), {.target = "/events"}, {},
                          {.opened = {}, .event = [&told](const StreamEvent& event) {
                             told += event.data;
                             return Flow::go_on;
                           }});

  ASSERT_TRUE(end.has_value()) << end.error().message;
  EXPECT_EQ(told, "123");
}

TEST_F(HttpTlsTest, TellsWhoSpeaksPlainHttpWhatToWrite) {
  start();

  const auto answer = fetch({"127.0.0.1", address({}).port}, {}, tls_patience);

  ASSERT_TRUE(answer.has_value()) << answer.error().message;
  EXPECT_EQ(answer->status, 400U);
  EXPECT_THAT(answer->body, HasSubstr("put https:// before its address"));
}

TEST_F(HttpTlsTest, TheClientSaysThatAServerSpeaksPlainHttp) {
  const auto plain = Server::bind("127.0.0.1:0", {});
  ASSERT_TRUE(plain.has_value());
  (*plain)->start([](const Request&, const Responder& responder) {
    responder.respond(json_response(200, "{}"));
  });

  error_of(*parse_server("https://" + (*plain)->address()), ClientErrorCode::not_tls);
}

TEST_F(HttpTlsTest, TheClientBelievesOnlyItsAuthorityAndTheRightHost) {
  start();
  const test::Authority other(directory_.path(), "other");

  EXPECT_THAT(error_of(address({.authorities = other.certificate()}), ClientErrorCode::untrusted),
              HasSubstr("its certificate is refused: unable to get local issuer certificate"));
  show(authority_.sign("elsewhere", {.names = "DNS:db1"}));
  EXPECT_THAT(error_of(trusted(), ClientErrorCode::untrusted),
              HasSubstr("it is not for 127.0.0.1"));
  show(authority_.sign("old", {.days = -1}));
  EXPECT_THAT(error_of(trusted(), ClientErrorCode::untrusted), HasSubstr("has expired"));
  EXPECT_THAT(error_of(address({.authorities = "/none"}), ClientErrorCode::untrusted),
              HasSubstr("/none contains no CA certificate"));
}

TEST_F(HttpTlsTest, LetsOnlyClientsInThatShowACertificateOfTheAuthority) {
  const test::Authority clients(directory_.path(), "clients");
  start({}, clients.certificate());
  const auto as = [this](const test::CertificateFiles& files) {
    return address({.certificate = files.certificate,
                    .key = files.key,
                    .authorities = authority_.certificate()});
  };

  const auto known = fetch(as(clients.sign("known")), {}, tls_patience);

  EXPECT_TRUE(known.has_value()) << known.error().message;
  error_of(trusted(), ClientErrorCode::unknown_here);
  error_of(as(authority_.sign("stranger")), ClientErrorCode::unknown_here);
}

TEST_F(HttpTlsTest, ANewCertificateIsShownToThoseWhoComeLater) {
  start();
  const test::Authority next(directory_.path(), "next");
  ASSERT_TRUE(fetch(trusted(), {}, tls_patience).has_value());

  show(next.sign("server"));

  EXPECT_TRUE(fetch(address({.authorities = next.certificate()}), {}, tls_patience).has_value());
  error_of(trusted(), ClientErrorCode::untrusted);
}

TEST_F(HttpTlsTest, EndsAHandshakeThatDoesNotGetOn) {
  Limits limits;
  limits.handshake_max = 50ms;
  start(limits);
  RawSocket silent(server_->address());
  RawSocket slow(server_->address());
  slow.send("\x16\x03\x01");

  EXPECT_TRUE(silent.is_at_end());
  slow.read_to_end();
}

TEST_F(HttpTlsTest, HandshakesTakeUpConnectionsAndMakeRoom) {
  Limits limits;
  limits.connections_max = 2;
  start(limits);
  RawSocket first(server_->address());
  const RawSocket second(server_->address());
  first.send("\x16\x03\x01");
  second.send("\x16\x03\x01");

  const auto answer = fetch(trusted(), {}, tls_patience);

  ASSERT_TRUE(answer.has_value()) << answer.error().message;
  EXPECT_EQ(answer->status, 200U);
  EXPECT_TRUE(first.is_at_end()) << "the oldest makes room";
}

}  // namespace
}  // namespace rollcall::http
