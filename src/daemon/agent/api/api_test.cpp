// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/api/api.hpp"

#include <set>

#include <gmock/gmock.h>
#include <nlohmann/json.hpp>

#include "client/api/operations.hpp"
#include "daemon/agent/api/api_fixture_test.hpp"
#include "daemon/agent/api/routing/api_json.hpp"
#include "system/http/raw_socket_test.hpp"

namespace rollcall::agent {
namespace {

using namespace std::chrono_literals;
using nlohmann::json;
using testing::HasSubstr;

TEST_F(ApiTest, KeepsTheOlderPaths) {
  EXPECT_EQ(get("/list_mem")["count"], 3);
  EXPECT_EQ(get("/list_mem")["members"][1],
            json::parse(R"({"id":"10.0.0.1:7420@0000000000000000000000000000000b","incarnation":3,
                            "state":"suspect","last_update":"2023-11-14 22:13:20"})"));
  EXPECT_EQ(get("/list_self")["self_id"], "10.0.0.1:7420@0000000000000000000000000000000a");
  EXPECT_EQ(get("/list_self")["name"], "a"_host);
  EXPECT_EQ(get("/display_suspects").size(), 1U);
}

TEST_F(ApiTest, RefusesSwitchesThatAreNone) {
  for (const auto& [path, name] : {std::pair("/v1/events", "follow"), {"/v1/config", "details"}}) {
    const auto answer = ask("GET", path, {{name, "maybe"}});
    EXPECT_EQ(answer->status, 400U) << path;
    EXPECT_THAT(answer->body, HasSubstr("found 'maybe'; allowed: true or false"));
    EXPECT_EQ(json::parse(answer->body)["error"]["field"], name);
  }
}

TEST_F(ApiTest, DescribesEveryPath) {
  const json document = json::parse(ask("GET", "/openapi.json")->body);
  const http::Router router = make_api(context(), http::BrowserGuard("0.0.0.0:7480"));
  for (const http::Route& route : router.routes()) {
    const bool is_for_all = route.pattern.starts_with("/v1/") && route.pattern != "/v1/session";
    if (!is_for_all) continue;
    std::string method = route.method;
    std::ranges::transform(method, method.begin(), [](char c) { return std::tolower(c); });
    EXPECT_TRUE(document["paths"].contains(route.pattern) &&
                document["paths"][route.pattern].contains(method))
        << route.method << " " << route.pattern;
  }
  const json& rtt = document["paths"]["/v1/members/{name}/rtt"]["get"];
  EXPECT_EQ(rtt["parameters"][0]["in"], "path");
  EXPECT_EQ(rtt["parameters"][1]["name"], "to");
  EXPECT_EQ(ask("GET", "/switches")->status, 404U);
  EXPECT_EQ(ask("GET", "/v1/nothing")->status, 404U);
}

TEST_F(ApiTest, ServesEveryOperationUnderAnIdOfItsOwn) {
  const json document = json::parse(ask("GET", "/openapi.json")->body);

  std::set<std::string> ids;
  for (const json& path : document["paths"]) {
    for (const json& operation : path) ids.insert(operation.at("operationId").get<std::string>());
  }

  for (const api::OperationSchema& known : api::operation_schemas()) {
    if (known.operation.id == api::get_metrics.id) continue;  // this agent counts nothing
    EXPECT_EQ(ids.erase(std::string(known.operation.id)), 1U) << known.operation.id;
  }
}

TEST(ApiJsonTest, WritesTimesInUtc) {
  EXPECT_EQ(time_text(WallTime(0ms)), "1970-01-01T00:00:00.000Z");
  EXPECT_EQ(time_text(WallTime(-1ms)), "1969-12-31T23:59:59.999Z");
  EXPECT_EQ(reference_time_text(WallTime(1'700'000'000'999ms)), "2023-11-14 22:13:20");
}

TEST_F(ApiTest, ServesAllOfItOverTheNetwork) {
  agent_.add_events(1, 2);
  auto server = http::Server::bind("127.0.0.1:0", {});
  ASSERT_TRUE(server.has_value());
  const http::Router router = make_api(context(), http::BrowserGuard((*server)->address()));
  (*server)->start([&router](const http::Request& request, const http::Responder& responder) {
    router.handle(request, responder);
  });
  http::RawSocket socket((*server)->address());

  socket.send("GET /v1/members HTTP/1.1\r\nHost: localhost\r\n\r\n");
  EXPECT_EQ(json::parse(socket.read_answer().body)["count"], 3);
  socket.send("GET /v1/members HTTP/1.1\r\nHost: evil.example\r\n\r\n");
  EXPECT_EQ(socket.read_answer().status, 403);
  socket.send("POST /v1/leave HTTP/1.1\r\nHost: localhost\r\nOrigin: http://evil.example\r\n\r\n");
  EXPECT_EQ(socket.read_answer().status, 403);
  socket.send("GET /v1/events HTTP/1.1\r\nHost: localhost\r\nLast-Event-ID: 1\r\n\r\n");
  EXPECT_THAT(socket.read_head(), HasSubstr("text/event-stream"));
  EXPECT_THAT(socket.read_chunk(), HasSubstr("\nid: 2\n"));

  (*server)->stop(0ms);
}

}  // namespace
}  // namespace rollcall::agent
