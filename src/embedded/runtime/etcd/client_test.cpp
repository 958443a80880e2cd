// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/etcd/client.hpp"

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "embedded/runtime/etcd/fake_etcd_test.hpp"
#include "embedded/runtime/test_support.hpp"

namespace rollcall::runtime::etcd {
namespace {

constexpr const char* empty_txn_answer = R"({"header":{"revision":"7"},"succeeded":true})";
constexpr Patience short_patience{.attempt = 1s, .total = 2s};

/// A client of one or more servers that the test speaks for.
class EtcdClientTest : public testing::Test {
 protected:
  ~EtcdClientTest() override {
    if (client_) client_->stop();
  }

  FakeEtcd& add(FakeEtcd::Answering answering) {
    servers_.push_back(std::make_unique<FakeEtcd>(io_, std::move(answering)));
    return *servers_.back();
  }
  EtcdClient& client(const std::string& user = {}) {
    EtcdConfig config{.user = user, .password = "p"};
    for (const auto& server : servers_) config.servers.push_back(server->address());
    client_ = std::make_unique<EtcdClient>(io_, config, nullptr);
    return *client_;
  }
  std::expected<TxnResult, Failure> txn(EtcdClient& client) {
    std::optional<std::expected<TxnResult, Failure>> result;
    client.txn({}, short_patience, [&](auto answer) { result = std::move(answer); });
    EXPECT_TRUE(run_until(io_, [&] { return result.has_value(); }));
    return *result;
  }

  boost::asio::io_context io_;
  std::vector<std::unique_ptr<FakeEtcd>> servers_;
  std::unique_ptr<EtcdClient> client_;
};

TEST_F(EtcdClientTest, KeepsALeaseAliveByAnotherServerWhileOneHasNoLeader) {
  const FakeEtcd& first = add([](const auto&) {
    return FakeEtcd::Answer{.status = 503,
                            .body = R"({"error":{"code":14,"message":"etcdserver: no leader"}})"};
  });
  add([](const auto&) {
    return FakeEtcd::Answer{.body = R"({"result":{"ID":"3","TTL":"5"}})"
                                    "\n"
                                    R"({"error":{"code":1,"message":"context canceled"}})"};
  });

  std::optional<std::expected<LeaseGrant, Failure>> kept;
  client().keep_alive(3, short_patience, [&](auto answer) { kept = std::move(answer); });
  ASSERT_TRUE(run_until(io_, [&] { return kept.has_value(); }));

  ASSERT_TRUE(*kept) << kept->error().message;
  EXPECT_EQ(Duration(5s), (*kept)->ttl);
  EXPECT_EQ(1U, first.count("/v3/lease/keepalive"));
}

TEST_F(EtcdClientTest, LeavesALearnerAndStillNeedsAToken) {
  const auto learner = [](const auto&) {
    return FakeEtcd::Answer{
        .status = 400,
        .body = R"({"code":9,"message":"etcdserver: rpc not supported for learner"})"};
  };
  add(learner);
  const FakeEtcd& voter = add([](const FakeEtcd::Request& request) {
    if (request.path == "/v3/auth/authenticate") {
      return FakeEtcd::Answer{.body = R"({"token":"t.1"})"};
    }
    if (request.token == "t.1") return FakeEtcd::Answer{.body = empty_txn_answer};
    return FakeEtcd::Answer{.status = 400,
                            .body = R"({"code":3,"message":"etcdserver: user name is empty"})"};
  });

  const auto answer = txn(client("u"));

  ASSERT_TRUE(answer) << answer.error().message;
  EXPECT_EQ(1U, voter.count("/v3/kv/txn"));
}

TEST_F(EtcdClientTest, FetchesANewTokenWhenItsOwnOnlyHasTheConnectionClosed) {
  std::string valid = "t.1";
  const FakeEtcd& server = add([&valid](const FakeEtcd::Request& request) {
    if (request.path == "/v3/auth/authenticate") {
      return FakeEtcd::Answer{.body = R"({"token":")" + valid + R"("})"};
    }
    return FakeEtcd::Answer{.body = empty_txn_answer, .is_closed = request.token != valid};
  });
  EtcdClient& user = client("u");
  ASSERT_TRUE(txn(user));

  valid = "t.2";

  const auto answer = txn(user);
  ASSERT_TRUE(answer) << answer.error().message;
  EXPECT_EQ(2U, server.count("/v3/auth/authenticate"));
}

TEST_F(EtcdClientTest, FetchesOneTokenForAllCallsWhoseTokenHasEnded) {
  std::string valid = "t.1";
  const FakeEtcd& server = add([&valid](const FakeEtcd::Request& request) {
    if (request.path == "/v3/auth/authenticate") {
      return FakeEtcd::Answer{.body = R"({"token":")" + valid + R"("})"};
    }
    if (request.token == valid) return FakeEtcd::Answer{.body = empty_txn_answer};
    return FakeEtcd::Answer{.status = 401,
                            .body = R"({"code":16,"message":"etcdserver: invalid auth token"})"};
  });
  EtcdClient& user = client("u");
  ASSERT_TRUE(txn(user));
  valid = "t.2";

  std::size_t answered = 0;
  constexpr std::size_t calls = 8;
  for (std::size_t i = 0; i < calls; ++i) {
    user.txn({}, short_patience, [&](const auto& answer) {
      EXPECT_TRUE(answer);
      ++answered;
    });
  }
  ASSERT_TRUE(run_until(io_, [&] { return answered == calls; }));

  EXPECT_EQ(2U, server.count("/v3/auth/authenticate"));
}

TEST_F(EtcdClientTest, NamesWhatMustBeSetUpDifferentlyOnceForAllServers) {
  const auto without_gateway = [](const auto&) {
    return FakeEtcd::Answer{.status = 404, .body = "404 page not found\n"};
  };
  add(without_gateway);
  add(without_gateway);

  const auto answer = txn(client());

  ASSERT_FALSE(answer);
  EXPECT_FALSE(answer.error().is_refused);
  EXPECT_EQ("etcd cannot be used in its present configuration: " + to_text(servers_[0]->address()) +
                ", " + to_text(servers_[1]->address()) +
                " (its JSON gateway is off; set enable-grpc-gateway: true in its configuration "
                "file)",
            client_->trouble());
}

}  // namespace
}  // namespace rollcall::runtime::etcd
