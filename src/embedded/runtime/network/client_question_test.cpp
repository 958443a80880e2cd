// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/network/client_question.hpp"

#include <gmock/gmock.h>

namespace rollcall::runtime {
namespace {

using namespace std::string_literals;
using testing::HasSubstr;
using testing::StartsWith;

member::ClientTarget target(const std::string& url) {
  return member::parse_target({.kind = registry::CheckKind::http, .target = url}).value();
}

/// "well: status 200", or "nothing yet".
std::string text(const std::optional<ClientQuestion::Finding>& finding) {
  if (!finding) return "nothing yet";
  return (finding->is_well ? "well: " : "ill: ") + finding->found;
}

TEST(HttpQuestionTest, TakesTheFirstAnswerThatIsNoHint) {
  const auto question = make_http_question(target("http://web:81/up?x"));
  EXPECT_THAT(question->words(), StartsWith("GET /up?x HTTP/1.1\r\nHost: web:81\r\n"));

  EXPECT_EQ(text(question->hear("HTTP/1.1 103 Early Hints\r\nLink: a\r\n\r\nHTTP/1.1 2")),
            "nothing yet");
  EXPECT_EQ(question->words(), "");
  EXPECT_EQ(text(question->hear("04 No Content")), "nothing yet");
  EXPECT_EQ(text(question->hear("\r\n")), "well: status 204");
}

TEST(HttpQuestionTest, SaysWhatIsNoAnswer) {
  const auto hear = [](const std::string& words) {
    return text(make_http_question(target("http://web/"))->hear(words));
  };
  EXPECT_EQ(hear("HTTP/1.1 503 No\r\nContent-Length: 9\r\n\r\nbody"), "ill: status 503");
  EXPECT_THAT(hear("SSH-2.0-OpenSSH_9.2\r\n\r\n"), StartsWith("ill: no HTTP answer: "));
}

TEST(HttpQuestionTest, JudgesALargeAnswerByItsHead) {
  const auto question = make_http_question(target("http://web/"));

  EXPECT_EQ(text(question->hear("HTTP/1.1 200 OK\r\nContent-Length: 9000000\r\n\r\n")),
            "well: status 200");
}

/// A frame of HTTP/2 for the first stream, or the connection: RFC 9113, section 4.1.
std::string frame(char type, char flags, bool is_of_stream, const std::string& content) {
  return "\0\0"s + static_cast<char>(content.size()) + type + flags + "\0\0\0"s +
         static_cast<char>(is_of_stream ? 1 : 0) + content;
}
/// A field that is written out: RFC 7541, section 6.2.2.
std::string field(const std::string& name, const std::string& value) {
  return "\0"s + static_cast<char>(name.size()) + name + static_cast<char>(value.size()) + value;
}

constexpr char data = 0;
constexpr char headers = 1;
constexpr char reset = 3;
constexpr char settings = 4;
constexpr char goes_on = 4;  // END_HEADERS
constexpr char ends = 5;     // and END_STREAM
// NOLINTNEXTLINE(bugprone-throwing-static-initialization): that would only fail the tests
const std::string head = field(":status", "200") + field("content-type", "application/grpc");

class GrpcQuestionTest : public testing::Test {
 protected:
  GrpcQuestionTest() {
    words_ = question_->words();
    EXPECT_EQ(text(question_->hear(frame(settings, 0, false, ""))), "nothing yet");
    EXPECT_EQ(question_->words(), frame(settings, 1, false, "")) << "it is acknowledged";
  }
  std::string hear(const std::string& words) { return text(question_->hear(words)); }
  /// HealthCheckResponse.
  std::string hear_status(const std::string& message) {
    EXPECT_EQ(hear(frame(headers, goes_on, true, head)), "nothing yet");
    EXPECT_EQ(hear(frame(data, 0, true, "\0\0\0\0"s + static_cast<char>(message.size()) + message)),
              "nothing yet");
    return hear(frame(headers, ends, true, field("grpc-status", "0")));
  }

  std::unique_ptr<ClientQuestion> question_ = make_grpc_question(target("grpc://web:1/my.Web"));
  std::string words_;
};

TEST_F(GrpcQuestionTest, AsksForTheServiceByName) {
  EXPECT_THAT(words_, StartsWith("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"));
  EXPECT_THAT(words_, HasSubstr("my.Web"));
}

TEST_F(GrpcQuestionTest, IsWellWhereItIsServing) {
  EXPECT_EQ(hear_status("\x08\x01"), "well: SERVING");
}
TEST_F(GrpcQuestionTest, IsIllWhereItIsNotServing) {
  EXPECT_EQ(hear_status("\x08\x02"), "ill: NOT_SERVING");
}
TEST_F(GrpcQuestionTest, IsIllWhereNothingIsKnown) {
  EXPECT_EQ(hear_status(""), "ill: UNKNOWN");
}
TEST_F(GrpcQuestionTest, TakesAnUnknownStatusForNone) {
  EXPECT_EQ(hear_status("\x08\x7F"), "ill: UNKNOWN");
}

TEST_F(GrpcQuestionTest, SaysWhatTheServerLacks) {
  EXPECT_EQ(hear(frame(headers, ends, true, head + field("grpc-status", "12"))),
            "ill: it does not offer grpc.health.v1.Health");
}
TEST_F(GrpcQuestionTest, SaysWhatIsNoAnswerOfGrpc) {
  EXPECT_EQ(hear(frame(headers, ends, true, field(":status", "404"))), "ill: status 404");
}
TEST_F(GrpcQuestionTest, SaysThatItBrokeOff) {
  EXPECT_EQ(hear(frame(reset, 0, true, "\0\0\0\x02"s)), "ill: its answer was cut off");
}

TEST(GrpcQuestionAlone, SaysThatAServerSpeaksOtherwise) {
  const auto question = make_grpc_question(target("grpc://web:1"));
  question->words();
  EXPECT_THAT(text(question->hear("HTTP/1.1 400 Bad Request\r\n\r\n")),
              StartsWith("ill: no HTTP/2 answer"));
}

TEST(HttpCheck, JudgesTheStatusLineAlone) {
  for (const char* const answer :
       {"HTTP/1.1 200 OK\n", "HTTP/1.1 200\r\n", "HTTP/1.0  200 OK\r\nno header\r\n",
        "HTTP/1.1 200 OK\r\nContent-Length: 9000000\r\n\r\n",
        "HTTP/1.1 103\nLink: </a.css>\n\nHTTP/1.1 200 OK\n"}) {
    EXPECT_EQ(make_http_question({})->hear(answer), (ClientQuestion::Finding{true, "status 200"}))
        << answer;
  }
}

TEST(HttpCheck, GoesToAnAddressThatIsAUrl) {
  EXPECT_EQ(member::with_host("http:///", "https://10.0.0.7:9021"), "https://10.0.0.7:9021");
  EXPECT_EQ(member::with_host("http:///up", "http://10.0.0.7:9021/"), "http://10.0.0.7:9021/up");
  EXPECT_EQ(member::with_host("", "http://10.0.0.7:9021"), "10.0.0.7:9021");
}

}  // namespace
}  // namespace rollcall::runtime
