// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/http/late_answer.hpp"

#include <atomic>
#include <chrono>
#include <memory>

#include <gtest/gtest.h>

#include "system/http/raw_socket_test.hpp"
#include "system/http/server.hpp"

namespace rollcall::http {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;

/// "/wait" is answered when there is news, or when the time is over; everything else at once.
class LateAnswerTest : public testing::Test {
 protected:
  /// What all answers that wait look at.
  struct News {
    std::atomic<bool> is_there = false;
    std::atomic<int> waiting = 0;
    std::atomic<int> looks = 0;
  };
  class Waiting final : public LateAnswer {
   public:
    explicit Waiting(News& news) : news_(news) { ++news_.waiting; }
    ~Waiting() override { --news_.waiting; }
    std::optional<Response> look(Time time) override {
      ++news_.looks;
      if (news_.is_there) return json_response(200, "news");
      if (time == Time::over) return json_response(200, "nothing");
      return std::nullopt;
    }

   private:
    News& news_;
  };

  void start(std::chrono::milliseconds time, Limits limits = {}) {
    limits.linger_max = 40ms;  // so that deadlines are looked at every 10 ms
    server_ = std::move(*Server::bind("127.0.0.1:0", limits));
    server_->start([this, time](const Request& request, const Responder& responder) {
      if (request.raw_path != "/wait") return responder.respond(json_response(200, "now"));
      responder.wait({std::make_unique<Waiting>(news_), std::chrono::steady_clock::now() + time});
    });
  }
  static std::string get(const std::string& path) {
    return "GET " + path + " HTTP/1.1\r\nHost: a\r\n\r\n";
  }
  void await_waiting(int count) const {
    ASSERT_TRUE(eventually([&] { return news_.waiting == count; }));
  }

  News news_;
  std::unique_ptr<Server> server_;
};

TEST_F(LateAnswerTest, ComesWithTheNews) {
  start(1h);
  RawSocket socket(server_->address());
  socket.send(get("/wait"));
  await_waiting(1);
  server_->wake_streams();
  news_.is_there = true;
  server_->wake_streams();
  EXPECT_EQ(socket.read_answer().body, "news");
  await_waiting(0);
  socket.send(get("/now"));
  EXPECT_EQ(socket.read_answer().body, "now") << "the connection goes on";
}

TEST_F(LateAnswerTest, ComesWhenTheTimeIsOver) {
  start(50ms);
  RawSocket socket(server_->address());
  const auto begin = std::chrono::steady_clock::now();
  socket.send(get("/wait") + get("/now"));
  EXPECT_EQ(socket.read_answer().body, "nothing");
  EXPECT_GE(std::chrono::steady_clock::now() - begin, 50ms);
  EXPECT_EQ(socket.read_answer().body, "now") << "the next request has its turn";
}

TEST_F(LateAnswerTest, IsForgottenWithItsClient) {
  start(1h);
  {
    const RawSocket socket(server_->address());
    socket.send(get("/wait"));
    await_waiting(1);
  }
  await_waiting(0);
}

/// Its next request hides from a look at the socket that nothing more can come.
TEST_F(LateAnswerTest, IsForgottenWithAClientThatHasSentMore) {
  start(1h);
  {
    const RawSocket socket(server_->address());
    socket.send(get("/wait"));
    await_waiting(1);
    socket.send(get("/now"));
  }
  await_waiting(0);
}

TEST_F(LateAnswerTest, IsGivenWhenTheServerStops) {
  start(1h);
  RawSocket socket(server_->address());
  socket.send(get("/wait"));
  await_waiting(1);
  server_->stop(10s);
  EXPECT_THAT(socket.read_to_end(), HasSubstr("nothing"));
}

TEST_F(LateAnswerTest, CountsAmongTheStreams) {
  Limits limits;
  limits.streams_max = 1;
  start(1h, limits);
  const RawSocket first(server_->address());
  first.send(get("/wait"));
  await_waiting(1);
  RawSocket second(server_->address());
  second.send(get("/wait"));
  EXPECT_THAT(second.read_answer().body, HasSubstr("too-many-streams"));
}

}  // namespace
}  // namespace rollcall::http
