// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/client.hpp"

#include <mutex>

#include <gtest/gtest.h>

#include "system/http/server.hpp"

namespace rollcall::client {
namespace {

using namespace std::chrono_literals;

/// A server that gives one answer to every request.
class ClientTest : public testing::Test {
 protected:
  ApiClient agent_that_answers(unsigned status, const std::string& body) {
    server_ = http::Server::bind("127.0.0.1:0", {}).value();
    server_->start([=, this](const http::Request& request, const http::Responder& responder) {
      const std::scoped_lock lock(mutex_);
      received_ = request;
      responder.respond(http::json_response(status, body));
    });
    return ApiClient(http::parse_server(server_->address()).value(), "secret");
  }
  http::Request received() {
    const std::scoped_lock lock(mutex_);
    return received_;
  }
  void TearDown() override { server_->stop(0ms); }

 private:
  std::mutex mutex_;
  http::Request received_;
  std::unique_ptr<http::Server> server_;
};

TEST_F(ClientTest, SendsAnOperationAndReadsItsAnswer) {
  const std::string body = R"({"group":"web","view":7,"leads":true,"later":1})";
  const ApiClient agent = agent_that_answers(200, body);

  const auto answer =
      agent.call(api::join_group,
                 {.path = {"web", "a/b"}, .query = {{"timeout", "1 s&"}}, .body = {.ttl = 10s}});

  ASSERT_TRUE(answer.has_value()) << answer.error().message;
  EXPECT_EQ(answer->view, 7U);
  EXPECT_EQ(answer->leads, true);
  EXPECT_EQ(answer->body, body);
  const http::Request request = received();
  EXPECT_EQ(request.method, "PUT");
  EXPECT_EQ(request.raw_path, "/v1/groups/web/members/a%2Fb");
  EXPECT_EQ(request.parameter("timeout"), "1 s&");
  EXPECT_EQ(request.header("Authorization"), "Bearer secret");
  EXPECT_EQ(request.body, R"({"ttl":"10s"})");
}

TEST_F(ClientTest, ReturnsARefusalWithItsBody) {
  const ApiClient agent =
      agent_that_answers(503, R"({"error":{"code":"no-quorum","message":"m"}})");

  const auto answer = agent.call(api::get_leader);

  ASSERT_FALSE(answer.has_value());
  EXPECT_EQ(answer.error().status, 503U);
  EXPECT_EQ(api::answer_or_default<api::Error>(answer.error().body).error.code, "no-quorum");
}

TEST_F(ClientTest, WantsJsonOnlyWhereTheOperationHasIt) {
  const ApiClient agent = agent_that_answers(200, "<html>");

  EXPECT_EQ(agent.call(api::get_status).error().code, http::ClientErrorCode::not_http);
  EXPECT_EQ(agent.call(api::get_backup)->body, "<html>");
}

}  // namespace
}  // namespace rollcall::client
