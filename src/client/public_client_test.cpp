// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <atomic>
#include <mutex>

#include <gmock/gmock.h>

#include "rollcall/client.hpp"
#include "system/http/server.hpp"
#include "system/io/process/eventually_test.hpp"

namespace rollcall::client {
namespace {

/// A stream that ends after one view of an empty group.
class OneView final : public http::StreamSource {
 public:
  OneView(std::string_view event, int view) : event_(event), view_(std::to_string(view)) {}

  http::StreamState fill(std::string& out, std::size_t) override {
    http::append_frame(out, {event_, view_, R"({"group":"db","view":)" + view_ + "}"});
    return http::StreamState::ended;
  }

 private:
  std::string_view event_;
  std::string view_;
};

/// An agent that answers from its copy unless the reader is ahead of it.
class LaggingAgentTest : public testing::Test {
 protected:
  LaggingAgentTest() { agent_->start(std::bind_front(&LaggingAgentTest::serve, this)); }

  void serve(const http::Request& request, const http::Responder& responder) {
    if (request.method == "PUT") {
      return responder.respond(http::error_response({.status = 503, .code = "stopping"}));
    }
    if (request.raw_path != "/v1/groups/db/watch") {
      return responder.respond(http::json_response(404, "{}"));
    }
    ++streams_;
    const bool is_ahead = std::stoll(std::string(request.parameter("since").value_or("0"))) > copy_;
    responder.stream(is_ahead ? std::make_unique<OneView>("reset", committed_)
                              : std::make_unique<OneView>("view", copy_));
  }
  bool reconnects() {
    return io::eventually([this, before = streams_.load()] { return streams_ >= before + 2; });
  }

  std::atomic<int> copy_ = 3;
  std::atomic<int> committed_ = 3;
  std::atomic<int> streams_ = 0;
  std::shared_ptr<http::Server> agent_ = http::Server::bind("127.0.0.1:0", {}).value();
};

TEST_F(LaggingAgentTest, AWatchSkipsAReplayButFollowsANewLog) {
  auto program = rollcall::Client::create({.http = agent_->address()}).value();
  std::mutex mutex;
  std::vector<std::uint64_t> views;
  const auto watch = program.watch_group("db", [&](const Group& group) {
    const std::scoped_lock lock(mutex);
    views.push_back(group.view.number);
  });
  ASSERT_TRUE(reconnects());

  copy_ = 1;
  ASSERT_TRUE(reconnects());
  committed_ = 2;
  ASSERT_TRUE(reconnects());

  const std::scoped_lock lock(mutex);
  EXPECT_THAT(views, testing::ElementsAre(3, 2));
}

TEST(AbsentAgentTest, AServingThatWaitsStillRefusesBadFields) {
  auto program = rollcall::Client::create({.http = "unix:/nonexistent/rollcall.sock"}).value();
  const auto outcome = [&program](const Service& service) {
    const auto serving = program.serving(service, PortCheck::tcp, AbsentAgent::wait);
    return serving ? "serves " + serving->id() : serving.error().field;
  };

  EXPECT_EQ(outcome({.name = "web", .port = 80}), "serves web-80");
  EXPECT_EQ(outcome({.name = "web shop"}), "service");
  EXPECT_EQ(outcome({.name = "web", .address = "db1:80"}), "address");
  EXPECT_EQ(outcome({.name = "web", .ttl = std::chrono::milliseconds(5)}), "ttl");
  EXPECT_EQ(outcome({.name = "web", .check = {CheckType::command, "true"}}), "check.type");
}

TEST_F(LaggingAgentTest, AWriteToAnAgentThatStopsHasAnUnknownOutcome) {
  auto program = rollcall::Client::create(
                     {.http = agent_->address(), .timeout = std::chrono::milliseconds(100)})
                     .value();

  const auto joined = program.join_group("db", {.id = "primary"});

  ASSERT_FALSE(joined);
  EXPECT_EQ(joined.error().code, ErrorCode::timeout);
}

}  // namespace
}  // namespace rollcall::client
