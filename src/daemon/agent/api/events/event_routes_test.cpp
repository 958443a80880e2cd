// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <gmock/gmock.h>
#include <nlohmann/json.hpp>

#include "daemon/agent/api/api_fixture_test.hpp"

namespace rollcall::agent {
namespace {

using nlohmann::json;
using testing::HasSubstr;

class ApiEventsTest : public ApiTest {
 protected:
  std::string fill(http::StreamSource& source, std::size_t bytes = 1U << 20U) {
    std::string text;
    last_state_ = source.fill(text, bytes);
    return text;
  }

  http::StreamState last_state_{};
};

TEST_F(ApiEventsTest, StreamsEventsFromAnIndexOn) {
  agent_.add_events(1, 3);
  const auto answer = ask("GET", "/v1/events", {{"since", "1"}});
  ASSERT_TRUE(answer->stream);

  const std::string text = fill(*answer->stream);
  EXPECT_THAT(
      text, testing::StartsWith(": events after 1; the newest is 3\n\n"
                                "event: member-suspect\nid: 2\ndata: {\"index\":2,"
                                "\"time\":\"2023-11-14T22:13:20.123Z\","
                                "\"type\":\"member-suspect\",\"member\":{\"name\":\"<b>\""_named));
  EXPECT_THAT(text, HasSubstr("\"by\":\"<c>\"}\n\nevent: member-suspect\nid: 3\n"_named));
  EXPECT_EQ(last_state_, http::StreamState::waiting);

  EXPECT_EQ(fill(*answer->stream), "");
  agent_.add_events(4, 4);
  EXPECT_THAT(fill(*answer->stream), HasSubstr("id: 4\n"));
}

TEST_F(ApiEventsTest, StreamsTheSameEventsToEachReader) {
  agent_.add_events(1, 200);
  const auto first = ask("GET", "/v1/events", {{"since", "0"}});
  const auto second = ask("GET", "/v1/events", {{"since", "0"}});

  const std::string text = fill(*first->stream);

  EXPECT_THAT(text, HasSubstr("id: 1\ndata: {\"index\":1,"));
  EXPECT_THAT(text, HasSubstr("id: 200\ndata: {\"index\":200,"));
  EXPECT_EQ(fill(*second->stream), text);
}

TEST_F(ApiEventsTest, StreamsOnlyNewEventsUnlessAskedOtherwise) {
  agent_.add_events(1, 3);
  const auto answer = ask("GET", "/v1/events");

  EXPECT_EQ(fill(*answer->stream), ": events after 3; the newest is 3\n\n");
}

TEST_F(ApiEventsTest, ResumesAfterTheEventThatABrowserSawLast) {
  agent_.add_events(1, 3);
  const auto answer = ask("GET", "/v1/events", {{"since", "0"}}, {}, {{"last-event-id", "2"}});

  const std::string text = fill(*answer->stream);
  EXPECT_THAT(text, testing::Not(HasSubstr("id: 2\n")));
  EXPECT_THAT(text, HasSubstr("id: 3\n"));
}

TEST_F(ApiEventsTest, GivesEventsPieceByPiece) {
  agent_.add_events(1, 1000);
  const auto answer = ask("GET", "/v1/events", {{"since", "0"}});

  std::string text = fill(*answer->stream, 2000);
  EXPECT_LT(text.size(), 2500U);
  EXPECT_EQ(last_state_, http::StreamState::more);
  while (last_state_ == http::StreamState::more) text += fill(*answer->stream, 2000);

  for (int index = 1; index <= 1000; ++index) {
    ASSERT_THAT(text, HasSubstr("\nid: " + std::to_string(index) + "\n"));
  }
}

TEST_F(ApiEventsTest, TellsALateReaderOfAGap) {
  agent_.add_events(10, 12);
  const auto answer = ask("GET", "/v1/events", {{"since", "3"}});

  const std::string text = fill(*answer->stream);
  EXPECT_THAT(text, HasSubstr("event: gap\ndata: {\"after\":3,\"until\":9,"));
  EXPECT_THAT(text, HasSubstr("id: 10\n"));
}

TEST_F(ApiEventsTest, TellsAReaderThatTheAgentWasRestarted) {
  agent_.add_events(1, 2);
  const auto answer = ask("GET", "/v1/events", {{"since", "500"}});

  const std::string text = fill(*answer->stream);
  EXPECT_THAT(text, HasSubstr("event: gap\ndata: {\"after\":500,\"until\":0,"));
  EXPECT_THAT(text, HasSubstr("id: 1\n"));
}

TEST_F(ApiEventsTest, CutsOffAReaderThatFellBehind) {
  agent_.add_events(1, 3);
  const auto answer = ask("GET", "/v1/events", {{"since", "0"}});
  fill(*answer->stream);
  agent_.events.clear();
  agent_.add_events(100, 101);

  EXPECT_EQ(fill(*answer->stream),
            "event: closed\ndata: {\"reason\":\"too-slow\",\"message\":\"the reader fell behind: "
            "the events after index 3 are no longer kept\"}\n\n");
  EXPECT_EQ(last_state_, http::StreamState::ended);
}

TEST_F(ApiEventsTest, RefusesAnIndexThatIsNone) {
  for (const auto* const text : {"", "x", "-1", "1x", "99999999999999999999"}) {
    const auto answer = ask("GET", "/v1/events", {{"since", text}});
    EXPECT_EQ(answer->status, 400U) << text;
    EXPECT_THAT(answer->body, HasSubstr(R"("field":"since")"));
  }
}

TEST_F(ApiEventsTest, GivesTheKeptEventsWithoutFollowing) {
  agent_.add_events(5, 7);
  const json events = get("/v1/events", {{"since", "5"}, {"follow", "false"}});

  EXPECT_EQ(events["events"].size(), 2U);
  EXPECT_EQ(events["events"][0]["index"], 6);
  EXPECT_EQ(events["gap"], false);
  EXPECT_EQ(get("/v1/events", {{"follow", "false"}})["gap"], true);
}

TEST_F(ApiEventsTest, GivesAllKeptEventsToAReaderFromBeforeARestart) {
  agent_.add_events(1, 3);
  const json events = get("/v1/events", {{"since", "99"}, {"follow", "false"}});

  EXPECT_EQ(events["gap"], true);
  ASSERT_EQ(events["events"].size(), 3U);
  EXPECT_EQ(events["events"][0]["index"], 1);
  EXPECT_EQ(get("/v1/events", {{"since", "3"}, {"follow", "false"}})["gap"], false);
}

}  // namespace
}  // namespace rollcall::agent
