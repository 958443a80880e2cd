// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <gmock/gmock.h>
#include <nlohmann/json.hpp>

#include "daemon/agent/api/fake_agent_test.hpp"
#include "daemon/agent/consul/api.hpp"
#include "daemon/agent/consul/duration.hpp"
#include "daemon/agent/consul/filter.hpp"
#include "daemon/agent/consul/filter_fields.hpp"
#include "daemon/agent/consul/registration.hpp"
#include "daemon/discovery/members_test.hpp"
#include "system/http/recording_responder_test.hpp"

namespace rollcall::agent::consul {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;
using Json = nlohmann::ordered_json;

TEST(ConsulDuration, IsAsGoWritesIt) {
  EXPECT_EQ(parse_go_duration("1m30s"), Duration(90s));
  EXPECT_EQ(parse_go_duration("9.98s"), Duration(9980ms));
  EXPECT_EQ(parse_go_duration("120000ms"), Duration(2min));
  for (const char* const text : {"", "10", "s", "1m30", "x1s", "99999999h"}) {
    EXPECT_EQ(parse_go_duration(text), std::nullopt) << text;
  }
}

const Json& an_instance() {
  static const Json json = Json::parse(
      R"({"Service":{"Service":"web-1","Tags":["eu","v2"],"Meta":{"env":"prod","my.key":"a"},"Port":80},)"
      R"("Node":{"Meta":{}},"Checks":[{"Status":"passing"},{"Status":"warning"}]})");
  return json;
}

/// The error, where there is one.
std::string answer_of(const std::string& filter) {
  const auto parsed = parse_filter(filter, health_fields());
  if (!parsed) return parsed.error();
  return (*parsed)(an_instance()) ? "yes" : "no";
}

TEST(ConsulFilter, UnderstandsAllComparisons) {
  for (const char* const text :
       {R"(Service.Meta.env == "prod")", R"("eu" in Service.Tags)", "Service.Port == 80",
        R"(Service.Tags contains "v2" and Service.Meta.env != "test")", "Checks is not empty",
        R"(not ("us" in Service.Tags or Service.Port == 81))", R"("us" not in Service.Tags)",
        "Service.Tags not contains `us`", "Service.Tags is not empty", "Node.Meta is empty",
        R"(Service.Meta["my.key"] == a)", R"("env" in Service.Meta)", "Service.Service contains eb",
        R"(Service.Service matches "^web-\\d$")", "Service.Service matches `b-[0-9]`",
        R"(Service.Service not matches "^b")", "Service.Meta.env matches `^(?i)PROD$`"}) {
    EXPECT_EQ(answer_of(text), "yes") << text;
    EXPECT_EQ(answer_of("not (" + std::string(text) + ")"), "no") << text;
  }
}

TEST(ConsulFilter, OneItemOfAListIsEnough) {
  EXPECT_EQ(answer_of(R"(Checks.Status == "warning")"), "yes");
  EXPECT_EQ(answer_of(R"(Checks.Status != "passing")"), "yes") << "one of them is not";
  EXPECT_EQ(answer_of(R"(Checks.Status == "critical")"), "no");
}

TEST(ConsulFilter, WhatRollcallDoesNotHaveIsAsInAServiceWithoutIt) {
  EXPECT_EQ(answer_of(R"(Service.Kind == "")"), "yes");
  EXPECT_EQ(answer_of("Service.Kind != `connect-proxy`"), "yes");
  EXPECT_EQ(answer_of("Service.Connect.Native == false"), "yes");
  EXPECT_EQ(answer_of("Service.Proxy.Upstreams is empty"), "yes");
  EXPECT_EQ(answer_of("Service.Proxy.Upstreams.DestinationName != db"), "no") << "there is none";
  EXPECT_EQ(answer_of("Service.Meta.no == ``"), "no") << "a key that is not there has no value";
  EXPECT_EQ(answer_of("Service.Meta.no != prod"), "yes");
}

TEST(ConsulFilter, SaysWhatItDoesNotUnderstand) {
  for (const char* const text :
       {"", "ID", "Node.ID ==", "Node.ID == b c", "(Node.ID == b", "Node.ID is full", "\"a", "a in",
        "Node.ID matches", "Node[", "[", "Node.ID.x == 1"}) {
    EXPECT_THAT(answer_of(text), testing::Not(testing::AnyOf("yes", "no"))) << text;
  }
  EXPECT_EQ(answer_of(R"(Service.Meta["] == x)"), "no") << "a slip, taken for a key";
  EXPECT_EQ(answer_of("Service.Prot == 80").substr(0, 61),
            "unknown field 'Service.Prot'; allowed: Service.Address, Servi");
  EXPECT_EQ(answer_of("Nodes.ID == a"), "unknown field 'Nodes'; allowed: Checks, Node, Service");
  EXPECT_EQ(answer_of("Service.Port matches `8`"),
            "'Service.Port' cannot be compared in this way; allowed: == and !=");
  EXPECT_THAT(answer_of("Service.Port == http"), HasSubstr("Service.Port: found 'http'; allowed"));
  EXPECT_THAT(answer_of("Node.ID matches `(`"), HasSubstr("'(' is not a regular expression"));
  EXPECT_THAT(answer_of(R"(Node.ID matches "\d")"), HasSubstr("allowed after a backslash"));
  std::string deep;
  for (int i = 0; i < 5000; ++i) deep += "not ";
  EXPECT_EQ(answer_of(deep + "Node.ID == b"), "it is nested too deeply");
}

TEST(ConsulFilter, AnExpressionTakesLittleTimeAndMemory) {
  Json object = an_instance();
  object["Service"]["Service"] = std::string(20'000, 'a');
  const auto slow = parse_filter("Service.Service matches `^(a|a?)+$`", health_fields());
  ASSERT_TRUE(slow.has_value());
  EXPECT_TRUE((*slow)(object)) << "a backtracking engine would not come to an end";
  EXPECT_THAT(answer_of("Node.ID matches `((a{100}){100}){100}`"),
              HasSubstr("is not a regular expression"));
}

std::string problem_of(const std::string& body) {
  const auto made = service_in(Json::parse(body));
  return made ? "" : made.error();
}

/// Clients ask for 5 s where the check looks every 10 s.
TEST(ConsulRegistration, RemovesNothingWithinAMinute) {
  const auto after = [](const std::string& time) {
    const auto made = service_in(
        Json::parse(R"({"name":"web","check":{"ttl":"10s","DeregisterCriticalServiceAfter":")" +
                    time + R"("}})"));
    return made ? made->checks.at(0).remove_after : Duration::max();
  };
  EXPECT_EQ(after("5s"), 1min);
  EXPECT_EQ(after("0s"), 0s);
  EXPECT_EQ(after("2m"), 2min);
}

TEST(ConsulRegistration, TakesFieldsHoweverTheyAreWritten) {
  const auto made = service_in(Json::parse(
      R"({"name":"web","service_id":"x","ID":"web-1","Port":80,"tags":["eu"],"Check":null,
          "Meta":{"Ab_C":"d"},"enabletagoverride":false,
          "Checks":[{"http":"http://10.0.0.1/up","Interval":"10s","timeout":"2s",
                     "DeregisterCriticalServiceAfter":"1m30s","FailuresBeforeCritical":3}]})"));
  ASSERT_TRUE(made.has_value()) << made.error();
  const NamedCheck check{.id = "service:web-1",
                         .check = {.type = CheckType::http,
                                   .target = "http://10.0.0.1/up",
                                   .interval = 10s,
                                   .timeout = 2s,
                                   .misses = 3},
                         .remove_after = 90s};
  EXPECT_EQ(*made, (Service{.id = "web-1",
                            .name = "web",
                            .port = 80,
                            .tags = {"eu"},
                            .meta = {{"Ab_C", "d"}},
                            .checks = {check}}));
}

TEST(ConsulRegistration, PutsTlsIntoTheSchemeOfACheck) {
  const auto target_of = [](const std::string& fields) {
    const auto made =
        service_in(Json::parse(R"({"Name":"web","Check":{"Interval":"1s",)" + fields + "}}"));
    if (!made) return made.error();
    return std::string(to_text(made->checks.at(0).check.type)) + " " +
           made->checks.at(0).check.target;
  };
  EXPECT_EQ(target_of(R"("HTTP":"https://a/up","TLSSkipVerify":false)"), "http https://a/up");
  EXPECT_EQ(target_of(R"("HTTP":"https://a/up","TLSSkipVerify":true)"),
            "http https+insecure://a/up");
  EXPECT_EQ(target_of(R"("HTTP":"http://a/up","TLSSkipVerify":true)"), "http http://a/up");
  EXPECT_EQ(target_of(R"("GRPC":"a:1/my.Service")"), "grpc grpc://a:1/my.Service");
  EXPECT_EQ(target_of(R"("GRPC":"a:1","GRPCUseTLS":true)"), "grpc grpcs://a:1");
  EXPECT_EQ(target_of(R"("GRPC":"a:1","GRPCUseTLS":true,"TLSSkipVerify":true)"),
            "grpc grpcs+insecure://a:1");
}

void expect_same_service(From from, const std::string& odd, const std::string& plain) {
  const auto read = [from](const std::string& fields) {
    return service_in(Json::parse("{" + fields + R"(,"name":"web"})"), from);
  };
  const auto made = read(odd);
  ASSERT_TRUE(made.has_value()) << odd << ": " << made.error();
  EXPECT_EQ(*made, read(plain).value()) << odd;
}

TEST(ConsulRegistration, ReadsOddFormsLikeThePlainOnes) {
  const char* const nothing = R"("id":"web")";
  const char* const http = R"("check":{"http":"http://a/up","interval":"100ms"})";
  const std::vector<std::pair<const char*, const char*>> cases = {
      {R"("check":{},"checks":[],"meta":[],"weights":{},"port":"","tags":null)", nothing},
      {R"("check":[],"checks":[{},null],"connect":{"native":false})", nothing},
      {R"("Locality":{"Region":"eu-central-1"})", nothing},
      {R"("tags":[],"TAGS":["a","",null])", R"("tags":["a"])"},
      {R"("meta":[{"env":"prod"}])", R"("meta":{"env":"prod"})"},
      {R"("address":"[::1]")", R"("address":"::1")"},
      {R"("address":"10.0.0.7:80")", R"("address":"10.0.0.7","port":80)"},
      {R"("address":"[::1]:80","port":80)", R"("address":"::1","port":80)"},
      {R"("check":[{"http":"http://a/up","interval":"50ms","shell":"/bin/sh"}])", http},
      {R"("check":{"tcp":"a:1","http":"http://a/up","interval":"100ms"})", http},
      {R"("check":{"http":"http://a/up","interval":"100ms","header":{"A":null}})", http}};
  for (const auto& [odd, plain] : cases) {
    expect_same_service(From::request, odd, plain);
    expect_same_service(From::file, odd, plain);
  }
  expect_same_service(From::file, R"("connect":{"native":"false"})", nothing);
  expect_same_service(From::file, R"("enable_tag_override":"FALSE")", nothing);
  expect_same_service(From::file, R"("weights":[{"passing":"1"}])", nothing);
  expect_same_service(From::file, R"("tags":[2])", R"("tags":["2"])");
}

TEST(ConsulRegistration, SaysWhatIsWrong) {
  EXPECT_EQ(problem_of("{}"), "Missing service name");
  EXPECT_THAT(problem_of(R"({"name":"web","connect":{"sidecar_service":{}}})"),
              HasSubstr("no service mesh"));
  EXPECT_THAT(problem_of(R"({"Name":"web","Port":"80"})"), HasSubstr("Port: found \"80\""));
  EXPECT_THAT(problem_of(R"({"Name":"web","Address":"0.0.0.0"})"), HasSubstr("Address: "));
  const auto problem_of_check = [](const std::string& fields) {
    return problem_of(R"({"Name":"web","Check":{"Interval":"1s",)" + fields + "}}");
  };
  EXPECT_THAT(problem_of_check(R"("Args":["x"])"), HasSubstr("allowed: TTL, HTTP, TCP and GRPC"));
  EXPECT_THAT(problem_of_check(R"("HTTP":"http://a","Header":{"Host":"a"})"),
              HasSubstr("Header: 'Host' needs a list"));
  EXPECT_THAT(problem_of_check(R"("HTTP":"https://a","TLSServerName":"b")"),
              HasSubstr("\"TLSServerName\" is unknown, or not available"));
  EXPECT_THAT(problem_of_check(R"("HTTP":"http://a","TTL":"1s")"), HasSubstr("needs one of"));
  EXPECT_THAT(problem_of_check(R"("TCP":"a:1","Args":["x"])"), HasSubstr("cannot set a command"));
  EXPECT_THAT(problem_of(R"({"name":"web","connect":[{"sidecar_service":[{}]}]})"),
              HasSubstr("no service mesh"));
  EXPECT_THAT(problem_of_check(R"("GRPC":"a:1","GRPCUseTLS":"yes")"),
              HasSubstr("allowed: true or false"));
  EXPECT_THAT(problem_of(R"({"Name":"web","Check":{"TCP":"a:1"}})"), HasSubstr("an Interval"));
  EXPECT_THAT(problem_of(R"({"Name":"web","Check":{"TTL":"1"}})"), HasSubstr("found \"1\""));
  EXPECT_THAT(problem_of(R"({"Name":"web","Chek":{"TTL":"1s"}})"),
              HasSubstr("\"Chek\" is unknown"));
}

/// An agent with members that a test gives it. Its own services are those of a real member.
class KnowingAgent final : public agent::GroupsAgent {
 public:
  discovery::MembersForTest known;

  [[nodiscard]] MemberList members() const override { return known.list(); }
  void change_services(const ServiceChange& change, Agent::DoneCallback done) override {
    const auto result = real_.change_services(change);
    Member self = members().self();
    self.services = real_.members().self().services;
    known.set(self);
    registrations += int{std::holds_alternative<RegisterService>(change)};
    done(result);
  }
  void join(const std::vector<std::string>& seeds, Agent::JoinCallback done) override {
    joined = seeds.at(0);
    done({});
  }
  int registrations = 0;
  std::string joined;

 private:
  Agent real_ = Agent::create({.name = "web-01.prod.example.com", .bind = "127.0.0.1:0"}).value();
};

class ConsulApiTest : public testing::Test {
 protected:
  ConsulApiTest() {
    agent_.known.set({.name = "a",
                      .id = "0123456789abcdef0123456789abcdef",
                      .address = "10.0.0.1:7420",
                      .tags = {{"rack", "1"}}});
  }
  std::shared_ptr<http::RecordedAnswer> ask(const std::string& method, const std::string& path,
                                            http::Pairs query = {}, const std::string& body = {},
                                            http::Pairs headers = {}) {
    auto answer = std::make_shared<http::RecordedAnswer>();
    api_.handle({.method = method,
                 .raw_path = path,
                 .query = std::move(query),
                 .headers = std::move(headers),
                 .body = body},
                http::record_into(answer));
    return answer;
  }
  Json get(const std::string& path, http::Pairs query = {}) {
    return Json::parse(ask("GET", path, std::move(query))->body);
  }

  KnowingAgent agent_;
  bool is_complete_ = true;
  ConsulApi api_{agent_,
                 {.place = {.datacenter = "prod"},
                  .guard = http::BrowserGuard("127.0.0.1:8500"),
                  .knows_services = [this] { return is_complete_; }}};
};

TEST_F(ConsulApiTest, ShowsAServiceAsConsulDoes) {
  EXPECT_EQ(
      ask("PUT", "/v1/agent/service/register", {},
          R"({"Name":"web","Port":80,"Tags":["eu"],"Check":{"TTL":"10s","Status":"passing"}})")
          ->status,
      200U);
  const Json health = get("/v1/health/service/web", {{"passing", ""}});
  ASSERT_EQ(health.size(), 1U);
  EXPECT_EQ(health[0]["Node"]["ID"], "01234567-89ab-cdef-0123-456789abcdef");
  EXPECT_EQ(health[0]["Node"]["Address"], "10.0.0.1");
  EXPECT_EQ(health[0]["Service"]["Service"], "web");
  EXPECT_EQ(health[0]["Service"]["Port"], 80);
  EXPECT_EQ(health[0]["Checks"][1]["CheckID"], "service:web");
  EXPECT_EQ(get("/v1/catalog/services"), Json::parse(R"({"web":["eu"]})"));
  EXPECT_EQ(get("/v1/catalog/service/web")[0]["ServiceID"], "web");
  EXPECT_EQ(get("/v1/catalog/service/web", {{"tag", "us"}}), Json::array());
  EXPECT_EQ(get("/v1/catalog/service/no"), Json::array());
  EXPECT_EQ(get("/v1/catalog/node/no"), Json());
  EXPECT_EQ(get("/v1/health/state/any").size(), 2U);
  EXPECT_EQ(get("/v1/catalog/nodes", {{"node-meta", "rack:2"}}), Json::array());
  EXPECT_EQ(get("/v1/agent/self")["Config"]["Datacenter"], "prod");
  EXPECT_TRUE(get("/v1/agent/services").contains("web"));
}

TEST_F(ConsulApiTest, RegisteringAgainIsNoChange) {
  const std::string body = R"({"Name":"web","Port":80,"Check":{"TTL":"1h","Status":"passing"}})";
  ask("PUT", "/v1/agent/service/register", {}, body);
  const std::vector<Service> before = agent_.members().self().services;
  ask("PUT", "/v1/agent/service/register", {}, body);
  EXPECT_EQ(agent_.members().self().services, before);
  EXPECT_EQ(agent_.registrations, 2) << "the first may not have been stored";
}

TEST_F(ConsulApiTest, RegisteringAgainRenewsATtl) {
  const std::string body = R"({"Name":"web","Port":80,"Check":{"TTL":"10s","Status":"passing"}})";
  ask("PUT", "/v1/agent/service/register", {}, body);
  ask("PUT", "/v1/agent/service/register", {}, body);
  EXPECT_EQ(agent_.registrations, 2);
  ask("PUT", "/v1/agent/check/warn/service:web");
  ask("PUT", "/v1/agent/service/register", {}, R"({"Name":"web","Port":81,"Check":{"TTL":"10s"}})");
  EXPECT_EQ(agent_.registrations, 3);
  EXPECT_EQ(agent_.members().self().services[0].health, Health::warning)
      << "what its check has found goes on to count";
}

TEST_F(ConsulApiTest, ACheckOutlivesARegistrationWithoutOne) {
  const std::string plain = R"({"Name":"web","Port":80})";
  ask("PUT", "/v1/agent/service/register", {}, plain);
  EXPECT_EQ(
      ask("PUT", "/v1/agent/check/register", {}, R"({"ID":"mine","ServiceID":"web","TTL":"10s"})")
          ->status,
      200U);
  EXPECT_EQ(agent_.members().self().services[0].health, Health::critical) << "it has said nothing";
  ask("PUT", "/v1/agent/service/register", {}, plain);
  EXPECT_EQ(agent_.members().self().services[0].checks.at(0).ttl, 10s);
  EXPECT_EQ(agent_.members().self().services[0].health, Health::critical);
  EXPECT_TRUE(get("/v1/agent/checks").contains("mine"));
  EXPECT_EQ(get("/v1/agent/service/web")["Meta"], Json::object());
  EXPECT_EQ(ask("PUT", "/v1/agent/check/pass/mine")->status, 200U);
  ask("PUT", "/v1/agent/check/register", {}, R"({"ID":"other","ServiceID":"web","TTL":"10s"})");
  EXPECT_EQ(get("/v1/agent/checks").size(), 2U);
  ask("PUT", "/v1/agent/check/fail/mine");
  ask("PUT", "/v1/agent/service/register", {{"replace-existing-checks", ""}}, plain);
  EXPECT_EQ(agent_.members().self().services[0].checks.size(), 0U);
  EXPECT_EQ(agent_.members().self().services[0].health, Health::passing)
      << "nothing would ever say otherwise";
}

TEST_F(ConsulApiTest, SaysNothingBeforeItKnows) {
  is_complete_ = false;
  const auto early = ask("GET", "/v1/health/service/web");
  ASSERT_NE(early->late, nullptr);
  EXPECT_FALSE(early->late->look(http::LateAnswer::Time::left).has_value());
  EXPECT_EQ(early->late->look(http::LateAnswer::Time::over)->status, 500U);
  is_complete_ = true;
  EXPECT_EQ(early->late->look(http::LateAnswer::Time::left)->status, 200U);
}

TEST_F(ConsulApiTest, WaitsForTheNextChangeOfWhatIsAskedFor) {
  const auto now = ask("GET", "/v1/health/service/web");
  const std::string index = now->header("X-Consul-Index");
  EXPECT_GT(std::stoull(index), 0U);
  const auto late = ask("GET", "/v1/health/service/web", {{"index", index}, {"wait", "10s"}});
  ASSERT_NE(late->late, nullptr) << "also for a service that is not there";
  EXPECT_FALSE(late->late->look(http::LateAnswer::Time::left).has_value());

  Member other{.name = "b", .address = "10.0.0.2:7420"};
  agent_.known.set(other);
  EXPECT_FALSE(late->late->look(http::LateAnswer::Time::left).has_value()) << "another change";
  other.services = {{.id = "web", .name = "web"}};
  agent_.known.set(other);
  const auto answer = late->late->look(http::LateAnswer::Time::left);
  ASSERT_TRUE(answer.has_value());
  EXPECT_EQ(Json::parse(*answer->body).size(), 1U);

  // Of before a restart, or of another agent.
  const auto foreign = ask("GET", "/v1/catalog/services", {{"index", "9007199254740992"}});
  ASSERT_NE(foreign->late, nullptr);
  EXPECT_FALSE(foreign->late->look(http::LateAnswer::Time::left).has_value()) << "or it would spin";
  EXPECT_EQ(foreign->late->look(http::LateAnswer::Time::over)->status, 200U);
  EXPECT_EQ(ask("GET", "/v1/catalog/services", {{"index", "x"}})->status, 400U);
  EXPECT_EQ(ask("GET", "/v1/catalog/services", {{"index", "1"}, {"wait", "10"}})->status, 400U);
}

TEST_F(ConsulApiTest, TakesTheWordOfServices) {
  ask("PUT", "/v1/agent/service/register", {}, R"({"Name":"web","Check":{"TTL":"1h"}})");
  const auto reported = [this] {
    const Service service = agent_.members().self().services.at(0);
    return std::string(to_text(service.health)) + " " + service.note;
  };
  EXPECT_EQ(ask("GET", "/v1/agent/check/pass/service:web", {{"note", "fine"}})->status, 200U);
  EXPECT_EQ(reported(), "passing fine");
  EXPECT_EQ(ask("PUT", "/v1/agent/check/update/service%3Aweb", {},
                R"({"Status":"critical","Output":"down"})")
                ->status,
            200U);
  EXPECT_EQ(reported(), "critical down");
  const auto unknown = ask("PUT", "/v1/agent/check/pass/service:no");
  EXPECT_EQ(unknown->status, 404U);
  EXPECT_THAT(unknown->body, HasSubstr("does not have associated TTL"));
}

TEST_F(ConsulApiTest, RefusesClearly) {
  EXPECT_THAT(ask("GET", "/v1/kv/a")->body, HasSubstr("rollcall does not support"));
  EXPECT_EQ(ask("GET", "/v1/kv/a")->status, 501U);
  EXPECT_EQ(ask("DELETE", "/v1/agent/service/register")->header("Allow"), "PUT, GET");
  EXPECT_THAT(ask("GET", "/v1/catalog/nodes", {{"dc", "dc1"}})->body,
              HasSubstr("No path to datacenter"));
  EXPECT_THAT(ask("GET", "/v1/catalog/nodes", {{"filter", "a"}})->body, HasSubstr("filter: found"));
  for (const char* const path : {"/v1/catalog/nodes", "/v1/health/service/web",
                                 "/v1/catalog/services", "/v1/agent/services"}) {
    const auto answer = ask("GET", path, {{"filter", "Adress == a"}});
    EXPECT_EQ(answer->status, 400U) << path;
    EXPECT_THAT(answer->body, HasSubstr("unknown field 'Adress'")) << path;
  }
  // An image on a web page would be asked for like this.
  EXPECT_EQ(ask("GET", "/v1/agent/service/deregister/web", {}, {},
                {{"Host", "localhost:8500"}, {"Sec-Fetch-Site", "cross-site"}})
                ->status,
            403U);
}

TEST_F(ConsulApiTest, LeavesTheServicesOfTheConfigurationAlone) {
  const Service own = {.id = "disk",
                       .name = "disk",
                       .check = {.type = CheckType::command, .target = "true", .interval = 1s}};
  agent_.change_services(RegisterService{own}, [](const auto&) {});
  const auto answer = ask("PUT", "/v1/agent/service/register", {}, R"({"Name":"disk","Port":1})");
  EXPECT_EQ(answer->status, 400U);
  EXPECT_THAT(answer->body, HasSubstr("the agent's own configuration has the service 'disk'"));
  EXPECT_EQ(agent_.members().self().services.at(0).check, own.check);
  EXPECT_EQ(agent_.registrations, 1);
}

TEST_F(ConsulApiTest, TakesTokensWhereTheseClientsPutThem) {
  std::string seen;
  const auto gate = [&seen](const http::Request& request,
                            http::Right) -> std::optional<http::Response> {
    seen = request.header("Authorization").value_or("none");
    if (seen == "Bearer good") return std::nullopt;
    return http::error_response({.status = 401, .code = "x", .message = "no token"});
  };
  ConsulApi guarded(agent_, {.place = {.datacenter = "prod"},
                             .guard = http::BrowserGuard("127.0.0.1:8500"),
                             .gate = gate});
  const auto ask_with = [&](http::Pairs query, http::Pairs headers) {
    auto answer = std::make_shared<http::RecordedAnswer>();
    guarded.handle({.method = "GET",
                    .raw_path = "/v1/agent/self",
                    .query = std::move(query),
                    .headers = std::move(headers),
                    .body = {}},
                   http::record_into(answer));
    return answer->status;
  };
  EXPECT_EQ(ask_with({{"token", "good"}}, {}), 200U);
  EXPECT_EQ(ask_with({}, {{"X-Consul-Token", "good"}}), 200U);
  EXPECT_EQ(ask_with({}, {{"Authorization", "Bearer good"}}), 200U);
  EXPECT_EQ(ask_with({}, {}), 403U);
  EXPECT_EQ(seen, "none");
}

TEST_F(ConsulApiTest, JoinsAtItsOwnPortUnlessAnotherIsGiven) {
  agent_.known.set({.name = "a", .address = "10.0.0.1:8301"});
  ask("PUT", "/v1/agent/join/db-02.prod.example.com");
  EXPECT_EQ(agent_.joined, "db-02.prod.example.com:8301");
  ask("PUT", "/v1/agent/join/10.0.0.2:7420");
  EXPECT_EQ(agent_.joined, "10.0.0.2:7420");
}

}  // namespace
}  // namespace rollcall::agent::consul
