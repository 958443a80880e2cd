// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/io/http/codec.hpp"

#include <boost/beast/http/error.hpp>
#include <gtest/gtest.h>

namespace rollcall::io {
namespace {

using ParseError = boost::beast::http::error;

TEST(HttpCodecTest, LeavesOutEmptyHeadersAndGivesAnEmptyPostALength) {
  const HttpRequest request{
      .method = "POST", .target = "/v1/leave", .headers = {{"If-Match", ""}, {"Accept", "*/*"}}};

  EXPECT_EQ(encode_request(request, "db1:7480"),
            "POST /v1/leave HTTP/1.1\r\nHost: db1:7480\r\nUser-Agent: rollcall\r\n"
            "Accept: */*\r\nContent-Length: 0\r\n\r\n");
}

TEST(HttpCodecTest, SkipsInterimResponsesHoweverTheBytesAreSplit) {
  const std::string_view bytes =
      "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\n"
      "HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\nTransfer-Encoding: chunked\r\n\r\n"
      "2\r\ntw\r\n1\r\no\r\n0\r\n\r\n";
  for (std::size_t split = 0; split < bytes.size(); ++split) {
    SCOPED_TRACE(split);
    HttpResponseParser parser({});

    ASSERT_FALSE(parser.feed(bytes.substr(0, split)));
    EXPECT_FALSE(parser.is_complete());
    ASSERT_FALSE(parser.feed(bytes.substr(split)));

    EXPECT_TRUE(parser.is_complete());
    EXPECT_EQ(parser.response().status, 200U);
    EXPECT_EQ(parser.response().content_type, "text/plain");
    EXPECT_EQ(parser.response().body, "two");
  }
}

TEST(HttpCodecTest, TheEndOfTheConnectionCompletesOnlyABodyWithoutALength) {
  const auto end_after = [](std::string_view bytes) {
    HttpResponseParser parser({});
    EXPECT_FALSE(parser.feed(bytes));
    return parser.feed_end();
  };

  EXPECT_FALSE(end_after("HTTP/1.1 200 OK\r\n\r\nall"));
  EXPECT_EQ(end_after("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhalf"),
            ParseError::partial_message);
  EXPECT_EQ(end_after(""), ParseError::end_of_stream);
}

TEST(HttpCodecTest, RefusesABodyAboveTheLimit) {
  HttpResponseParser parser({.body_bytes_max = 3});

  EXPECT_EQ(parser.feed("HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\n"), ParseError::body_limit);
}

TEST(HttpCodecTest, AllocatesNothingForALengthThatIsOnlyAnnounced) {
  HttpResponseParser parser({});

  EXPECT_FALSE(parser.feed("HTTP/1.1 200 OK\r\nContent-Length: 1000000000000000\r\n\r\nfirst"));
  EXPECT_EQ(parser.response().body, "first");
}

}  // namespace
}  // namespace rollcall::io
