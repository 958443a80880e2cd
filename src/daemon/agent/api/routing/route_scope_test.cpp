// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <filesystem>
#include <fstream>
#include <set>

#include <gmock/gmock.h>

#include "daemon/agent/api/api_fixture_test.hpp"
#include "daemon/agent/auth/sign_in.hpp"
#include "daemon/agent/consul/api.hpp"
#include "daemon/agent/consul/changes.hpp"
#include "daemon/agent/consul/read.hpp"
#include "protocol/seal/token.hpp"

/// Walks the agent's own tables of routes with a token of another team. A new route must refuse it,
/// or be named here. tests/http_api/teams_test.py tests what those exceptions do.
namespace rollcall::agent {
namespace {

class ForeignTokenTest : public ApiTest {
 protected:
  ForeignTokenTest() {
    Member self = make_member("a"_host, MemberState::alive);
    self.services = {{.id = "payments", .name = "payments", .checks = {{.id = "payments-ttl"}}}};
    agent_.list = make_list({self});
    config_.settings.http_allow_get_mutations = true;
  }
  ~ForeignTokenTest() override { std::filesystem::remove(file_); }

  [[nodiscard]] std::string write_token_file() const {
    std::string path = testing::TempDir() + secret_;
    std::ofstream(path) << "write:billing " << seal::token_hash(secret_) << '\n';
    return path;
  }
  [[nodiscard]] http::Request request(const std::string& method, std::string path,
                                      const std::string& body = {}) const {
    for (auto at = path.find('{'); at != std::string::npos; at = path.find('{')) {
      path.replace(at, path.find('}') + 1 - at, "payments");
    }
    return {method, path, {}, {{"Authorization", "Bearer " + secret_}}, body};
  }
  std::shared_ptr<http::RecordedAnswer> ask_consul(const std::string& method, std::string path,
                                                   const std::string& body = {}) {
    consul::ConsulApi port(agent_, {.guard = http::BrowserGuard("0.0.0.0:8500"),
                                    .token_of = [this](const http::Request& one) {
                                      return gate_.token_of(one, now_);
                                    }});
    if (path.ends_with("/state/")) path += "any";
    if (path.ends_with('/')) path += path.contains("/node") ? "a"_host : "payments";
    auto answer = std::make_shared<http::RecordedAnswer>();
    port.handle(request(method, path, body), http::record_into(answer));
    return answer;
  }

  TokenGate::Clock::time_point now_ = TokenGate::Clock::now();
  std::string secret_ = seal::new_token();
  std::string file_ = write_token_file();
  TokenGate gate_{file_, [](const std::string& trouble) { ADD_FAILURE() << trouble; }, now_};
};

TEST_F(ForeignTokenTest, IsRefusedOnEveryRouteThatIsNotAnException) {
  SignIn sign_in(gate_, {}, now_);
  ApiContext guarded = context();
  guarded.sign_in = &sign_in;
  const http::Router router = make_api(guarded, http::BrowserGuard("0.0.0.0:7480"));

  std::set<std::string> admitted;
  for (const http::Route& route : router.routes()) {
    const auto answer = http::ask(router, request(route.method, route.pattern));
    if (answer->status == 403 && answer->body.contains("outside-prefix")) continue;
    admitted.insert(route.method + " " + route.pattern);
    EXPECT_THAT(answer->status == 200 ? answer->body : "",
                testing::Not(testing::HasSubstr("payments")));
  }

  const std::set<std::string> exceptions = {
      // These need no token.
      "GET /", "GET /dashboard/app.css", "GET /dashboard/app.js", "GET /healthz", "GET /readyz",
      "GET /openapi.json", "GET /v1/session", "POST /v1/session", "DELETE /v1/session",
      "PUT /v1/witnesses/{id}",
      // This needs an offer, which only the answer about a lease has.
      "POST /v1/witnesses/{id}/pipe",
      // These read the membership.
      "GET /v1/members", "GET /v1/members/{name}", "GET /v1/members/{name}/rtt", "GET /v1/self",
      "GET /v1/suspects", "GET /v1/status", "GET /v1/protocol", "GET /v1/leader", "GET /v1/views",
      "GET /v1/views/current",
      // These filter their answers.
      "GET /v1/groups", "GET /v1/shards", "GET /v1/services", "GET /v1/events",
      "GET /v1/self/drains",
      // These have names in their bodies, or belong to a stream of the same token.
      "POST /v1/leases", "GET /v1/watches", "PATCH /v1/watches/{id}", "POST /v1/self/serving",
      "PUT /v1/self/serving/{holder}/{key}", "DELETE /v1/self/serving/{holder}/{key}"};
  EXPECT_THAT(admitted, testing::ContainerEq(exceptions));
}

TEST_F(ForeignTokenTest, NeitherChangesNorSeesAServiceOnAnyPathOfConsul) {
  const std::map<std::string_view, std::string> bodies = {
      {"/v1/agent/service/register", R"({"Name":"payments"})"},
      {"/v1/agent/check/register", R"({"Name":"billing","ServiceID":"payments","TTL":"10s"})"},
      {"/v1/agent/check/update/", R"({"Status":"critical"})"}};
  for (const consul::ChangePath& one : consul::change_paths()) {
    const std::string body = one.has_body ? bodies.at(one.path) : "";
    EXPECT_EQ(ask_consul("PUT", std::string(one.path), body)->status, 403U) << one.path;
  }
  for (const consul::ReadPath& one : consul::read_paths()) {
    const auto answer = ask_consul("GET", std::string(one.path));
    EXPECT_EQ(answer->status, one.index == nullptr ? 403U : 200U) << one.path;
    EXPECT_FALSE(answer->status == 200 && answer->body.contains("payments")) << one.path;
  }
}

}  // namespace
}  // namespace rollcall::agent
