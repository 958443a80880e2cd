// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <atomic>
#include <future>

#include "rollcall/client.hpp"
#include "system/http/server.hpp"
#include "system/io/process/eventually_test.hpp"

namespace rollcall::client {
namespace {

using io::eventually;

/// Events of 16 KiB, up to number 200: three times what may wait for a callback.
class LargeEvents final : public http::StreamSource {
 public:
  static constexpr int count = 200;

  LargeEvents(int since, std::atomic<int>& closed) : index_(since), closed_(closed) {}
  ~LargeEvents() override { ++closed_; }

  http::StreamState fill(std::string& out, std::size_t) override {
    if (index_ == count) return http::StreamState::waiting;
    const std::string id = std::to_string(++index_);
    http::append_frame(out, {"user-event", id, id + std::string(16'384, ' ')});
    return http::StreamState::more;
  }

 private:
  int index_;
  std::atomic<int>& closed_;
};

/// Lists of 64 KiB whose only instance has a rising port: more than the sockets' buffers hold.
class LargeStates final : public http::StreamSource {
 public:
  static constexpr int count = 400;

  explicit LargeStates(std::atomic<int>& sent) : sent_(sent) {}

  http::StreamState fill(std::string& out, std::size_t) override {
    if (sent_ == count) return http::StreamState::waiting;
    const std::string list = R"({"instances":[{"port":)" + std::to_string(++sent_) + "}]}";
    http::append_frame(out, {.event = "service", .data = list + std::string(65'536, ' ')});
    return http::StreamState::more;
  }

 private:
  std::atomic<int>& sent_;
};

TEST(FeedReaderTest, WholeStatesReplaceEachOtherSoThatASlowCallbackKeepsItsStream) {
  std::atomic<int> streams = 0;
  std::atomic<int> sent = 0;
  const auto agent = http::Server::bind("127.0.0.1:0", {}).value();
  agent->start([&](const http::Request& request, const http::Responder& responder) {
    if (!request.raw_path.ends_with("/watch")) {
      return responder.respond(http::json_response(404, "{}"));
    }
    ++streams;
    responder.stream(std::make_unique<LargeStates>(sent));
  });
  auto program = rollcall::Client::create({.http = agent->address()}).value();
  std::atomic<int> port = 0;

  const auto watch = program.watch("ledger", [&](const ServiceInstances& instances) {
    EXPECT_TRUE(eventually([&] { return sent == LargeStates::count; }));
    port = instances.at(0).port;
  });

  EXPECT_TRUE(eventually([&] { return port == LargeStates::count; }));
  EXPECT_EQ(streams, 1);
}

TEST(FeedReaderTest, AWatchPausesForASlowCallbackAndLosesNothing) {
  std::atomic<int> closed = 0;
  const auto agent = http::Server::bind("127.0.0.1:0", {}).value();
  agent->start([&](const http::Request& request, const http::Responder& responder) {
    if (const auto since = request.parameter("since")) {
      return responder.stream(
          std::make_unique<LargeEvents>(std::stoi(std::string(*since)), closed));
    }
    responder.respond(http::json_response(request.raw_path == "/v1/status" ? 200 : 404, "{}"));
  });
  auto program = rollcall::Client::create({.http = agent->address()}).value();
  std::promise<void> gate;
  std::atomic<int> seen = 0;

  const auto watch = program.watch_events_as_json(
      0, [&, opened = gate.get_future().share()](const std::string& event) {
        opened.wait();
        EXPECT_EQ(std::stoi(event), ++seen);
      });

  EXPECT_TRUE(eventually([&] { return closed > 0; }));
  gate.set_value();
  EXPECT_TRUE(eventually([&] { return seen == LargeEvents::count; }));
}

}  // namespace
}  // namespace rollcall::client
