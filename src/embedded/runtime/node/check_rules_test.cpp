// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/node/check_rules.hpp"

#include <gmock/gmock.h>

#include "embedded/runtime/network/client_question.hpp"

namespace rollcall::runtime {
namespace {

TEST(CheckRules, ARequestHasTheMethodHeadersAndPasswordOfItsCheck) {
  const GroupCheck check{.type = CheckType::http,
                         .target = "http://Aladdin:open%20sesame@0.0.0.0:8080/up",
                         .timeout = std::chrono::seconds(30),
                         .method = "POST",
                         .headers = {{"host", "shop.example.com"}},
                         .body = "{}"};
  ASSERT_FALSE(problem_with_check(check, {}, false));
  const member::ClientTarget target = target_of(check, {"10.0.0.7", 80}).value();
  EXPECT_EQ(to_text(target.host_port), "127.0.0.1:8080");
  EXPECT_EQ(make_http_question(target)->words(),
            "POST /up HTTP/1.1\r\nUser-Agent: rollcall\r\nAccept: */*\r\nConnection: "
            "close\r\nContent-Length: 2\r\nAuthorization: Basic "
            "QWxhZGRpbjpvcGVuIHNlc2FtZQ==\r\nhost: shop.example.com\r\n\r\n{}");
}

TEST(CheckRules, ARefusalRepeatsNoSecret) {
  for (const GroupCheck& check :
       {GroupCheck{.type = CheckType::http, .target = "http://ops:sesame@db1:0/"},
        {.type = CheckType::http, .target = "http://ops:sesame/1@db1/"},
        {.type = CheckType::tcp, .target = "ops:sesame@db1:80"},
        {.type = CheckType::http, .headers = {{"X-Token", "sesame\r\nHost: a"}}}}) {
    EXPECT_THAT(problem_with_check(check, {}, true).value().message,
                testing::Not(testing::HasSubstr("sesame")));
  }
}

}  // namespace
}  // namespace rollcall::runtime
