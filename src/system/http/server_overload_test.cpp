// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <array>

#include "system/http/server_fixture_test.hpp"

namespace rollcall::http {
namespace {

TEST_F(ServerTest, TellsConnectionsAboveTheLimit) {
  start({.connections_max = 2, .stall_max_when_full = 1h});
  RawSocket first = connect();
  RawSocket second = connect();
  first.send("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
  EXPECT_EQ(first.read_answer().status, 200);
  second.send("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
  EXPECT_EQ(second.read_answer().status, 200);

  RawSocket third = get("/");
  const Answer answer = third.read_answer();

  EXPECT_EQ(answer.status, 503);
  EXPECT_THAT(answer.body, HasSubstr("too-many-connections"));
  first.send("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
  EXPECT_EQ(first.read_answer().status, 200);
}

TEST_F(ServerTest, TellsEveryConnectionAboveTheLimit) {
  start({.connections_max = 1, .stall_max_when_full = 1h});
  RawSocket first = connect();
  first.send("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
  EXPECT_EQ(first.read_answer().status, 200);

  std::vector<RawSocket> refused;
  for (int i = 0; i < 400; ++i) {
    refused.push_back(get("/"));
    ASSERT_EQ(refused.back().read_answer().status, 503) << i;
  }
  first.send("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
  EXPECT_EQ(first.read_answer().status, 200);
}

TEST_F(ServerTest, KeepsHoldersAndServesRenewalsWhenAllConnectionsAreTaken) {
  start({.connections_max = 1, .reserve_connections = 1, .stall_max_when_full = 0ms});
  std::vector<RawSocket> holders;
  for (int i = 0; i < 3; ++i) {
    EXPECT_EQ(holders.emplace_back(get("/?renewal=1")).read_answer().status, 200);
    EXPECT_EQ(get("/").read_answer().status, 503);
  }

  EXPECT_EQ(warnings_, 1);
  EXPECT_TRUE(holders.back().is_at_end()) << "beyond the reserve";
  holders.pop_back();
  for (RawSocket& holder : holders) {
    holder.send("GET /?renewal=1 HTTP/1.1\r\nHost: a\r\n\r\n");
    EXPECT_EQ(holder.read_answer().status, 200);
  }
}

TEST_F(ServerTest, TellsANewcomerThatALaterOneDisplaces) {
  start({.connections_max = 1, .reserve_connections = 1});
  const RawSocket first = connect();
  RawSocket displaced = connect();
  const RawSocket later = connect();

  EXPECT_THAT(displaced.read_answer().body, HasSubstr("too-many-connections"));
  EXPECT_EQ(warnings_, 1);
}

TEST_F(ServerTest, DoesNoWorkForACallerThatHasGoneWhileItWaited) {
  start();
  const std::array running = {get("/keep?listing=1"), get("/keep?listing=1")};
  const std::array kept = {take_kept(), take_kept()};
  get("/keep?listing=1");
  EXPECT_EQ(get("/").read_answer().status, 200);
  const auto later = std::chrono::steady_clock::now() + 150ms;
  ASSERT_TRUE(eventually([&] { return std::chrono::steady_clock::now() > later; }));

  kept[0].respond(json_response(200, ""));

  EXPECT_TRUE(eventually([&] { return warnings_ == 1; }));
  EXPECT_EQ(get("/?listing=1").read_answer().status, 200);
}

TEST_F(ServerTest, RefusesALargeReadWhileSlowReadersHoldTooMuch) {
  start({.unsent_bytes_max = 1'000'000});
  const auto read = [this](std::size_t bytes) {
    RawSocket socket = get("/keep");
    take_kept().respond(json_response(200, std::string(bytes, 'x')));
    return socket;
  };
  std::optional slow = read(30'000'000);

  EXPECT_THAT(read(100'000).read_answer().body, HasSubstr("overloaded"));
  EXPECT_EQ(read(1000).read_answer().status, 200);

  slow.reset();
  EXPECT_TRUE(eventually([&] { return read(100'000).read_answer().status == 200; }));
}

TEST_F(ServerTest, BoundsUnreadAnswersToRenewalsApartFromThoseToReads) {
  start({.unsent_bytes_max = 1'000'000});
  const auto ask = [this](const std::string& request, std::size_t bytes) {
    RawSocket socket = connect();
    socket.send(request + " HTTP/1.1\r\nHost: a\r\nContent-Length: 0\r\n\r\n");
    take_kept().respond(json_response(200, std::string(bytes, 'x')));
    return socket;
  };
  const std::string renewal = "POST /keep?renewal=1";
  const RawSocket slow_reader = ask("GET /keep", 30'000'000);
  EXPECT_EQ(ask(renewal, 300'000).read_answer().status, 200);

  const RawSocket slow_holder = ask(renewal, 30'000'000);

  EXPECT_EQ(ask(renewal, 300'000).read_answer().status, 504);
  EXPECT_EQ(ask(renewal, 160'000).read_answer().status, 200);
}

TEST_F(ServerTest, LetsSilentConnectionsMakeRoomTheOldestFirst) {
  start({.connections_max = 3, .stall_max_when_full = 1h});
  RawSocket busy = connect();
  busy.send("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
  EXPECT_EQ(busy.read_answer().status, 200);
  RawSocket oldest = connect();
  RawSocket younger = connect();

  RawSocket asking = connect();
  asking.send("GET / HTTP/1.1\r\nHost: a\r\n\r\n");

  EXPECT_EQ(asking.read_answer().status, 200);
  EXPECT_TRUE(oldest.is_at_end());
  younger.send("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
  EXPECT_EQ(younger.read_answer().status, 200);
  busy.send("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
  EXPECT_EQ(busy.read_answer().status, 200);
}

TEST_F(ServerTest, LetsStalledConnectionsMakeRoomWhenAllAreTaken) {
  start({.connections_max = 3, .stall_max_when_full = 50ms});
  RawSocket halfway = connect();
  halfway.send("GET / HTTP/1.1\r\nHo");
  RawSocket resting = connect();
  resting.send("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
  EXPECT_EQ(resting.read_answer().status, 200);
  RawSocket waiting = connect();
  waiting.send("GET /keep HTTP/1.1\r\nHost: a\r\n\r\n");
  const Responder kept = take_kept();

  std::vector<RawSocket> asking;
  for (int i = 0; i < 2; ++i) {
    const auto is_let_in = [&] {
      asking.push_back(connect());
      asking.back().send("GET / HTTP/1.1\r\nHost: a\r\n\r\n");
      if (asking.back().read_answer().status == 200) return true;
      asking.pop_back();
      return false;
    };
    EXPECT_TRUE(eventually(is_let_in));
  }
  EXPECT_TRUE(halfway.is_at_end());
  EXPECT_TRUE(resting.is_at_end());
  kept.respond(json_response(200, "late"));
  EXPECT_EQ(waiting.read_answer().status, 200) << "that one waited for the server";
}

}  // namespace
}  // namespace rollcall::http
