// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <gmock/gmock.h>

#include "daemon/agent/api/api.hpp"
#include "daemon/agent/api/fake_agent_test.hpp"
#include "daemon/agent/files/dashboard_files.hpp"

namespace rollcall::agent {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

/// An agent that lets nobody read.
class ApiDashboardTest : public testing::Test {
 protected:
  ApiDashboardTest()
      : router_(make_api({agent_, [] { return std::make_shared<const Config>(); }},
                         http::BrowserGuard("127.0.0.1:7480"))) {
    router_.set_gate([](const http::Request&, http::Right needed) {
      return needed == http::Right::open
                 ? std::nullopt
                 : std::optional(http::error_response({.status = 401, .code = "", .message = ""}));
    });
  }
  std::shared_ptr<http::RecordedAnswer> get(const std::string& path, http::Pairs headers = {}) {
    http::Request request;
    request.method = "GET";
    request.raw_path = path;
    request.headers = std::move(headers);
    return http::ask(router_, request);
  }

  GroupsAgent agent_{nullptr};
  http::Router router_;
};

TEST_F(ApiDashboardTest, ShowsThePageToEverybody) {
  const auto page = get("/");

  EXPECT_EQ(page->status, 200U);
  EXPECT_THAT(page->body, StartsWith("<!doctype html>"));
  EXPECT_THAT(page->header("Content-Security-Policy"), HasSubstr("script-src 'self';"));
  EXPECT_EQ(get("/v1/members")->status, 401U);
}

TEST_F(ApiDashboardTest, HasAllThatThePageNames) {
  const std::string page = get("/")->body;
  for (const EmbeddedFile& file : dashboard_files()) {
    if (file.name == "index.html") continue;
    const std::string path = "/dashboard/" + std::string(file.name);
    EXPECT_THAT(page, HasSubstr("\"" + path + "\""));
    EXPECT_EQ(get(path)->body, file.plain);
  }
}

TEST_F(ApiDashboardTest, CompressesForThoseWhoTakeIt) {
  const auto page = get("/", {{"Accept-Encoding", "br, gzip"}});
  EXPECT_EQ(page->header("Content-Encoding"), "gzip");
  EXPECT_THAT(page->body, StartsWith("\x1f\x8b"));

  for (const auto* const refusal : {"", "br", "gzip;q=0", "gzip; q=0.0, br"}) {
    const auto plain = get("/", {{"Accept-Encoding", refusal}});
    EXPECT_EQ(plain->header("Content-Encoding"), "") << refusal;
    EXPECT_THAT(plain->body, StartsWith("<!doctype html>")) << refusal;
  }
  EXPECT_EQ(get("/", {{"Accept-Encoding", "gzip;q=0.5"}})->header("Content-Encoding"), "gzip");
}

TEST_F(ApiDashboardTest, SendsNothingToABrowserThatHasIt) {
  const auto first = get("/dashboard/app.js", {{"Accept-Encoding", "gzip"}});
  const http::Pairs again = {{"Accept-Encoding", "gzip"}, {"If-None-Match", first->header("ETag")}};

  EXPECT_EQ(get("/dashboard/app.js", again)->status, 304U);
  EXPECT_EQ(get("/dashboard/app.js", again)->body, "");
  EXPECT_EQ(get("/dashboard/app.css", again)->status, 200U);
  EXPECT_EQ(get("/dashboard/app.js", {again[1]})->status, 200U) << "it has the compressed one";
}

TEST_F(ApiDashboardTest, NeedsNobodyToSignInWhereNoTokenIsAskedFor) {
  EXPECT_EQ(get("/v1/session")->body, "{\"tokens\":false,\"role\":\"operate\"}\n");
}

}  // namespace
}  // namespace rollcall::agent
