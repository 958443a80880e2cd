// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/agreement/client_checks.hpp"

#include <algorithm>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/read_until.hpp>
#include <boost/asio/streambuf.hpp>
#include <boost/asio/write.hpp>

#include "base/samples.hpp"
#include "embedded/runtime/test_support.hpp"

namespace rollcall::runtime {
namespace {

namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;

/// A client that answers each request with the same words; with none, it only takes connections.
class TestServer {
 public:
  TestServer(asio::io_context& io, std::string answer)
      : acceptor_(io, tcp::endpoint(asio::ip::address_v4::loopback(), 0)),
        answer_(std::move(answer)) {
    accept();
  }

  [[nodiscard]] std::string address() const {
    return "127.0.0.1:" + std::to_string(acceptor_.local_endpoint().port());
  }
  void close() { acceptor_.close(); }

  std::vector<std::string> requests;
  std::size_t connections = 0;

 private:
  struct Session {
    explicit Session(tcp::socket taken) : socket(std::move(taken)) {}
    tcp::socket socket;
    asio::streambuf heard;
  };

  void accept() {
    acceptor_.async_accept([this](const error_code& error, tcp::socket socket) {
      if (error) return;
      ++connections;
      serve(std::make_shared<Session>(std::move(socket)));
      accept();
    });
  }
  void serve(const std::shared_ptr<Session>& session) {
    kept_.push_back(session);
    asio::async_read_until(session->socket, session->heard, "\r\n\r\n",
                           [this, session](const error_code& error, std::size_t size) {
                             if (error) return;
                             const auto* text =
                                 static_cast<const char*>(session->heard.data().data());
                             requests.emplace_back(text, size);
                             if (answer_.empty()) return;
                             asio::async_write(session->socket, asio::buffer(answer_),
                                               [session](const error_code&, std::size_t) {
                                                 error_code ignored;
                                                 session->socket.close(ignored);
                                               });
                           });
  }

  tcp::acceptor acceptor_;
  std::string answer_;
  std::vector<std::shared_ptr<Session>> kept_;
};

class ClientChecksTest : public testing::Test, private ClientChecksHost {
 protected:
  ~ClientChecksTest() override { resolver_.stop(); }

  static registry::LeaseName lease(const std::string& id) {
    return {.group = "workers", .id = id, .granted = 1};
  }
  /// Patient, for a busy machine.
  static registry::Check check(registry::CheckKind kind, const std::string& target,
                               std::uint16_t misses = 2) {
    return {.kind = kind, .target = target, .interval = 20ms, .timeout = 5s, .misses = misses};
  }
  /// By HTTP, of a server that never answers.
  static registry::Check check_of_silence(const TestServer& server, std::uint16_t misses = 2) {
    registry::Check what =
        check(registry::CheckKind::http, "http://" + server.address() + "/", misses);
    what.timeout = 20ms;
    return what;
  }
  void begin(const std::string& id, const registry::Check& what) { checks_.begin(lease(id), what); }
  [[nodiscard]] testing::AssertionResult comes_to_fail(std::size_t times = 1) {
    return run_until(io_, [this, times] { return failed_.size() >= times; });
  }

  asio::io_context io_;
  std::vector<std::string> failed_;
  std::vector<std::string> warnings_;
  Resolver resolver_{io_, [](const HostPort&) -> Resolved {
                       return std::unexpected(gossip::ResolveError::not_found);
                     }};
  ClientChecks checks_{io_, resolver_, 1, *this};

 private:
  void on_check_failed(const registry::LeaseName& failed) override { failed_.push_back(failed.id); }
  void warn(std::string message) override { warnings_.push_back(std::move(message)); }
};

using registry::CheckKind;

TEST_F(ClientChecksTest, AClientThatTakesConnectionsIsWell) {
  TestServer server(io_, "");
  begin("w", check(CheckKind::tcp, server.address()));

  EXPECT_TRUE(run_until(io_, [&] { return server.connections >= 5; }));

  EXPECT_TRUE(failed_.empty());
}

TEST_F(ClientChecksTest, AClientThatIsGoneFailsAfterSoManyMisses) {
  begin("w", check(CheckKind::tcp, to_text(deserted_address()), 3));

  EXPECT_TRUE(comes_to_fail(2)) << "and again at each further miss";

  EXPECT_EQ(failed_, (std::vector<std::string>{"w", "w"}));
  ASSERT_EQ(warnings_.size(), 1U);
  EXPECT_TRUE(warnings_.front().starts_with("'w' is due for removal from the group"));
  EXPECT_TRUE(warnings_.front().contains("refused")) << warnings_.front();
}

TEST_F(ClientChecksTest, AnotherHostIsAskedInPlaceOfTheTargets) {
  TestServer server(io_, "");
  const std::string port = server.address().substr(server.address().rfind(':'));

  checks_.begin(lease("w"), check(CheckKind::tcp, "127.0.0.2" + port), "127.0.0.1");

  EXPECT_TRUE(run_until(io_, [&] { return server.connections >= 2; }));
}

TEST_F(ClientChecksTest, AsksByHttpForThePathOfTheTarget) {
  TestServer server(io_, "HTTP/1.1 204 No Content\r\n\r\n");
  begin("w", check(CheckKind::http, "http://" + server.address() + "/health?deep=1"));

  EXPECT_TRUE(run_until(io_, [&] { return server.requests.size() >= 3; }));

  EXPECT_TRUE(failed_.empty());
  EXPECT_TRUE(server.requests.front().starts_with(
      "GET /health?deep=1 HTTP/1.1\r\nHost: " + server.address() + "\r\n"))
      << server.requests.front();
}

TEST_F(ClientChecksTest, AStatusThatIsNoSuccessIsAMiss) {
  const TestServer server(io_, "HTTP/1.1 503 Service Unavailable\r\nContent-Length: 0\r\n\r\n");
  begin("w", check(CheckKind::http, "http://" + server.address() + "/"));

  EXPECT_TRUE(comes_to_fail());
}

TEST_F(ClientChecksTest, AnswersBeforeTheAnswerArePassedOver) {
  const std::string hints = "HTTP/1.1 103 Early Hints\r\nLink: </a.css>; rel=preload\r\n\r\n";
  TestServer well(io_, "HTTP/1.1 100 Continue\r\n\r\n" + hints + "HTTP/1.1 200 OK\r\n\r\n");
  const TestServer ill(io_,
                       hints + "HTTP/1.1 503 Service Unavailable\r\nContent-Length: 0\r\n\r\n");
  begin("well", check(CheckKind::http, "http://" + well.address() + "/"));
  begin("ill", check(CheckKind::http, "http://" + ill.address() + "/"));

  EXPECT_TRUE(run_until(io_, [&] { return well.requests.size() >= 5 && failed_.size() >= 2; }));

  EXPECT_EQ(std::ranges::count(failed_, "well"), 0);
}

TEST_F(ClientChecksTest, HintsWithoutEndAreAMiss) {
  std::string hints;
  while (hints.size() <= ClientProbe::answer_bytes_max) {
    hints += "HTTP/1.1 103 Early Hints\r\n\r\n";
  }
  const TestServer server(io_, hints + "HTTP/1.1 200 OK\r\n\r\n");
  begin("w", check(CheckKind::http, "http://" + server.address() + "/"));

  EXPECT_TRUE(comes_to_fail());
}

TEST_F(ClientChecksTest, AnAnswerThatIsNoHttpIsAMiss) {
  const TestServer server(io_, "hello\r\n\r\n");
  begin("w", check(CheckKind::http, "http://" + server.address() + "/"));

  EXPECT_TRUE(comes_to_fail());
}

TEST_F(ClientChecksTest, SilenceIsAMiss) {
  const TestServer server(io_, "");
  begin("w", check_of_silence(server));

  EXPECT_TRUE(comes_to_fail());
  EXPECT_GE(server.connections, 2U);
}

TEST_F(ClientChecksTest, ANameThatNobodyHasIsAMiss) {
  begin("w", check(CheckKind::tcp, "nowhere.invalid:80"));

  EXPECT_TRUE(comes_to_fail());
}

TEST_F(ClientChecksTest, NobodyIsAskedAfterTheEnd) {
  TestServer server(io_, "");
  begin("ends", check(CheckKind::tcp, to_text(deserted_address()), 1));
  begin("stays", check(CheckKind::tcp, server.address()));

  checks_.end(lease("ends"));
  EXPECT_TRUE(run_until(io_, [&] { return server.connections >= 5; }));

  EXPECT_TRUE(failed_.empty());
  EXPECT_EQ(checks_.size(), 1U);
}

TEST_F(ClientChecksTest, AsksNoMoreThanSoManyAtOnceAndAllInTheEnd) {
  TestServer silent(io_, "");
  constexpr std::size_t clients = ClientChecks::probes_max + 100;
  for (std::size_t i = 0; i < clients; ++i) {
    begin(sample::client_id(i), check_of_silence(silent, 1));
  }

  std::size_t most = 0;
  std::set<std::string> checked;
  std::set<std::string> checked_again;
  EXPECT_TRUE(run_until(io_, [&] {
    most = std::max(most, checks_.probes());
    for (const std::string& id : failed_) {
      if (!checked.insert(id).second) checked_again.insert(id);
    }
    failed_.clear();
    return checked_again.size() == clients && silent.connections > 0;
  }));

  EXPECT_LE(most, ClientChecks::probes_max);
}

TEST_F(ClientChecksTest, WhoWaitsIsAskedWhenThoseUnderWayAreEnded) {
  TestServer silent(io_, "");
  const auto name = [](std::size_t i) { return "w" + std::to_string(i); };
  registry::Check patient = check(CheckKind::http, "http://" + silent.address() + "/");
  patient.timeout = 1h;
  for (std::size_t i = 0; i < ClientChecks::probes_max; ++i) begin(name(i), patient);
  ASSERT_TRUE(run_until(io_, [&] { return silent.connections == ClientChecks::probes_max; }));
  TestServer waits(io_, "");
  begin("waits", check(CheckKind::tcp, waits.address()));

  for (std::size_t i = 0; i < ClientChecks::probes_max; ++i) checks_.end(lease(name(i)));

  EXPECT_TRUE(run_until(io_, [&] { return waits.connections > 0; }));
}

TEST(ClientTargetTest, ReadsWhereAndHow) {
  const auto url = [](const std::string& text) {
    return member::parse_target({.kind = CheckKind::http, .target = text});
  };

  EXPECT_EQ(url("http://web/"),
            (member::ClientTarget{
                .host_port = {"web", 80}, .type = CheckType::http, .host = "web", .path = "/"}));
  EXPECT_EQ(
      url("http://[::1]:81?x"),
      (member::ClientTarget{
          .host_port = {"::1", 81}, .type = CheckType::http, .host = "[::1]:81", .path = "/?x"}));
  EXPECT_EQ(url("https://web/up"), (member::ClientTarget{.host_port = {"web", 443},
                                                         .type = CheckType::http,
                                                         .tls = schema::ClientTls::verified,
                                                         .host = "web",
                                                         .path = "/up"}));
  EXPECT_EQ(url("grpcs+insecure://web:1/my.Service"),
            (member::ClientTarget{.host_port = {"web", 1},
                                  .type = CheckType::grpc,
                                  .tls = schema::ClientTls::unverified,
                                  .host = "web:1",
                                  .path = "my.Service"}));
  for (const char* wrong : {"", "web:80", "ftp://web/", "http://", "grpc://web/", "http://web:0/",
                            "http://0.0.0.0/", "http://web/a b", "http://web/\r\nX: y"}) {
    EXPECT_FALSE(url(wrong)) << wrong;
  }
  EXPECT_TRUE(member::parse_target({.kind = CheckKind::tcp, .target = "web:80"}));
  EXPECT_FALSE(member::parse_target({.kind = CheckKind::tcp, .target = "web"}));
  EXPECT_FALSE(member::parse_target({.kind = CheckKind::none, .target = "web:80"}));
}

TEST(ClientTargetTest, ReadsACheckInOneWord) {
  const auto check = [](CheckType type, const std::string& target) {
    return GroupCheck{.type = type, .target = target};
  };

  EXPECT_EQ(schema::parse_check_word("tcp"), check(CheckType::tcp, ""));
  EXPECT_EQ(schema::parse_check_word("tcp://web:80"), check(CheckType::tcp, "web:80"));
  EXPECT_EQ(schema::parse_check_word("http"), check(CheckType::http, ""));
  EXPECT_EQ(schema::parse_check_word("https"), check(CheckType::http, "https://"));
  EXPECT_EQ(schema::parse_check_word("https://web/up"), check(CheckType::http, "https://web/up"));
  EXPECT_EQ(schema::parse_check_word("grpc"), check(CheckType::grpc, ""));
  EXPECT_EQ(schema::parse_check_word("grpcs://web:1"), check(CheckType::grpc, "grpcs://web:1"));
  for (const char* wrong : {"", "web:80", "udp://web:80", "command", "://"}) {
    EXPECT_FALSE(schema::parse_check_word(wrong)) << wrong;
  }
}

TEST(ClientTargetTest, PutsAnAddressWhereTheHostIsMissing) {
  EXPECT_EQ(member::with_host("", "web:80"), "web:80");
  EXPECT_EQ(member::with_host("https://", "web:80"), "https://web:80");
  EXPECT_EQ(member::with_host("https:///up", "web:80"), "https://web:80/up");
  EXPECT_EQ(member::with_host("https://db/up", "web:80"), "https://db/up");
}

}  // namespace
}  // namespace rollcall::runtime
