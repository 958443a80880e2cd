// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "base/sample_names_test.hpp"
#include "daemon/agent/api/fake_agent_test.hpp"
#include "daemon/agent/api/routing/api_json.hpp"

namespace rollcall::agent {
namespace {

using namespace std::chrono_literals;
using nlohmann::json;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

// NOLINTNEXTLINE(bugprone-throwing-static-initialization): that would only fail the tests
const std::string member_path = "/v1/groups/web/members/<#w1>"_named;

class ApiGroupsTest : public testing::Test {
 protected:
  json put(const std::string& body) {
    const auto answer = api_.ask("PUT", member_path, {}, body);
    EXPECT_EQ(answer->status, 200U) << answer->body;
    return json::parse(answer->body);
  }
  /// What a refused request was told, which must not have gone further.
  json refused(const std::string& method, const std::string& path, http::Pairs query,
               const std::string& body, unsigned status) {
    groups().asked.clear();
    const auto answer = api_.ask(method, path, std::move(query), body);
    EXPECT_EQ(answer->status, status) << method << " " << path << " " << body << answer->body;
    EXPECT_THAT(groups().asked, IsEmpty()) << method << " " << path << " " << body;
    return json::parse(answer->body)["error"];
  }
  FakeGroups& groups() { return api_.groups; }

  GroupsApi api_;
};

TEST_F(ApiGroupsTest, AMemberJoinsWithWhatItSaysOfItself) {
  groups().outcome = GroupOutcome{.changed = true, .group = "web", .view = 7, .leads = true};

  const json answer =
      put(R"({"address":"10.0.0.7:80","ttl":"10s","meta":{"role":"db"},"check":{"type":"http",)"
          R"("url":"http://10.0.0.7/up","interval":"1s","timeout":"500ms","misses":2}})");

  EXPECT_EQ(
      answer,
      json::parse(R"({"group":"web","id":"<#w1>","view":7,"changed":true,"leads":true})"_named));
  const GroupMemberSpec& spec = groups().spec;
  EXPECT_EQ(spec.id, "w1"_id);
  EXPECT_EQ(spec.address, "10.0.0.7:80");
  EXPECT_EQ(spec.ttl, 10s);
  EXPECT_EQ(spec.meta.at("role"), "db");
  EXPECT_EQ(spec.check.type, CheckType::http);
  EXPECT_EQ(spec.check.target, "http://10.0.0.7/up");
  EXPECT_EQ(spec.check.interval, 1s);
  EXPECT_EQ(spec.check.timeout, 500ms);
  EXPECT_EQ(spec.check.misses, 2);
  EXPECT_EQ(groups().last_timeout, Groups::default_timeout);
}

TEST_F(ApiGroupsTest, AMemberNeedNotSayAnything) {
  groups().outcome = GroupOutcome{.changed = false, .group = "web", .view = 7, .leads = false};

  EXPECT_EQ(put("")["changed"], false);
  EXPECT_EQ(put("{}")["changed"], false);
  EXPECT_EQ(put(R"({"ttl":null,"check":null})")["leads"], false);
  EXPECT_EQ(groups().spec.ttl, 0s);
}

TEST_F(ApiGroupsTest, AutoAnswersWhereTheMemberWent) {
  groups().outcome = GroupOutcome{.changed = true, .group = "small", .view = 3, .leads = false};

  const auto answer = api_.ask("PUT", "/v1/groups/auto/members/<#w1>"_named, {{"timeout", "1s"}});

  EXPECT_EQ(json::parse(answer->body)["group"], "small");
  EXPECT_EQ(groups().last_timeout, 1s);
}

TEST_F(ApiGroupsTest, RefusesABodyThatIsNotAsItMustBeAndNamesTheField) {
  struct Case {
    std::string body;
    std::string field;
    std::string message;
  };
  const std::vector<Case> cases = {
      {"{", "", "is not JSON"},
      {R"({"ttl":"10s",})", "", "a trailing comma at line 1, column 14"},
      {"\xFF\xFE{", "", "not in UTF-8"},
      {"[]", "", "not a JSON object"},
      {R"({"adress":"x"})", "adress", "allowed: address, ttl, meta, check"},
      {R"({"address":1})", "address", "found 1; allowed: text"},
      {R"({"ttl":10})", "ttl", "allowed: a duration as text"},
      {R"({"ttl":"ten"})", "ttl", "allowed: a duration as text"},
      {R"({"ttl":"-1s"})", "ttl", "allowed: a duration as text"},
      {R"({"ttl":"1s","ttl":"2s"})", "ttl", "given twice"},
      {R"({"meta":["a"]})", "meta", "an object whose values are text"},
      {R"({"meta":{"a":1}})", "meta.a", "found 1; allowed: text"},
      {R"({"check":"ftp"})", "check", "allowed: tcp://HOST:PORT"},
      {R"({"check":{}})", "check.type", R"(allowed: "tcp", "http" or "grpc")"},
      {R"({"check":{"type":"icmp"}})", "check.type", R"(found "icmp")"},
      {R"({"check":{"type":"tcp"}})", "check.target", "there is nothing to check"},
      {R"({"check":{"type":"tcp","port":80}})", "check.port", "allowed: type, target, url"},
      {R"({"check":{"type":"tcp","target":"h:1","url":"u"}})", "check.url", "one of them"},
      {R"({"check":{"type":"tcp","target":"h:1","misses":0}})", "check.misses", "from 1 to 100"},
      {R"({"check":{"type":"tcp","target":"h:1","misses":2.5}})", "check.misses", "whole number"},
      {R"({"check":{"type":"tcp","target":"h:1","interval":1}})", "check.interval", "duration"},
  };
  for (const Case& one : cases) {
    const json error = refused("PUT", member_path, {}, one.body, 400);
    EXPECT_EQ(error.value("field", ""), one.field) << one.body;
    EXPECT_THAT(error["message"].get<std::string>(), HasSubstr(one.message)) << one.body;
  }
}

TEST_F(ApiGroupsTest, CountsTheCallsOfABatchBeforeItReadsThem) {
  const json batch = {{"calls", std::vector(257, json::object())}};

  const json error = refused("POST", "/v1/leases", {}, batch.dump(), 400);

  EXPECT_EQ(error["message"], "found '257 calls'; allowed: at most 256");
}

TEST_F(ApiGroupsTest, SaysThatOnlyAnIncarnationIsGone) {
  groups().outcome = std::unexpected(Error{ErrorCode::unknown_member, "no such member", "id"});

  const auto answer = api_.ask("DELETE", member_path, {{"incarnation", "5"}});

  EXPECT_THAT(answer->body, HasSubstr("with the incarnation 5"));
}

TEST_F(ApiGroupsTest, RefusesNamesAndParametersThatAreNone) {
  EXPECT_EQ(refused("PUT", "/v1/groups/a%09b/members/w1", {}, "", 400)["field"], "group");
  EXPECT_EQ(refused("PUT", "/v1/groups/web/members/%2e%2E%2F", {}, "", 400)["field"], "id");
  EXPECT_EQ(refused("PUT", "/v1/groups/web/members/" + std::string(129, 'x'), {}, "", 400)["field"],
            "id");
  EXPECT_EQ(refused("GET", "/v1/groups/a%00b", {}, "", 400)["field"], "group");
  EXPECT_EQ(refused("GET", "/v1/groups/a%09b/watch", {}, "", 400)["field"], "group");
  EXPECT_EQ(refused("PUT", member_path, {{"timeout", "1h"}}, "", 400)["field"], "timeout");
  EXPECT_EQ(refused("PUT", member_path, {{"ttl", "1s"}}, "", 400)["field"], "ttl");
  EXPECT_EQ(refused("DELETE", member_path, {{"cause", "boredom"}}, "", 400)["field"], "cause");
  EXPECT_EQ(refused("GET", "/v1/groups/web", {{"consistency", "eventual"}}, "", 400)["field"],
            "consistency");
  EXPECT_EQ(refused("GET", "/v1/groups", {{"consistency", "strong"}}, "", 400)["field"],
            "consistency");
  EXPECT_EQ(refused("GET", "/v1/groups/web/watch", {{"since", "-1"}}, "", 400)["field"], "since");
  EXPECT_EQ(refused("GET", "/v1/views", {{"since", "x"}}, "", 400)["field"], "since");
  EXPECT_EQ(refused("POST", member_path + "/heartbeat", {}, "[1]", 400)["code"], "invalid-value");
  EXPECT_EQ(refused("DELETE", member_path, {}, R"({"why":1})", 400)["code"], "invalid-value");
}

TEST_F(ApiGroupsTest, TheClusterItselfIsNotJoinedByClients) {
  for (const std::string method : {"PUT", "DELETE"}) {
    EXPECT_EQ(refused(method, "/v1/groups/cluster/members/<#w1>"_named, {}, "", 409)["code"],
              "not-allowed");
  }
  EXPECT_EQ(
      refused("POST", "/v1/groups/cluster/members/<#w1>/heartbeat"_named, {}, "", 409)["code"],
      "not-allowed");

  groups().outcome = GroupOutcome{.changed = true, .group = "cluster", .view = 9, .leads = false};
  EXPECT_EQ(
      api_.ask("DELETE", "/v1/groups/cluster/members/<n3>"_named, {{"cause", "removed"}})->status,
      200U);
  EXPECT_THAT(groups().asked, ElementsAre("remove cluster <n3>"_named));
}

TEST_F(ApiGroupsTest, AMemberLeavesOrIsRemoved) {
  groups().outcome = GroupOutcome{.changed = true, .group = "web", .view = 8, .leads = false};

  const auto left = api_.ask("DELETE", member_path);
  api_.ask("DELETE", member_path, {{"cause", "left"}});
  api_.ask("DELETE", member_path, {{"cause", "removed"}});

  EXPECT_EQ(json::parse(left->body),
            json::parse(R"({"group":"web","id":"<#w1>","view":8,"changed":true})"_named));
  EXPECT_THAT(groups().asked, ElementsAre("leave web <#w1>"_named, "leave web <#w1>"_named,
                                          "remove web <#w1>"_named));
}

TEST_F(ApiGroupsTest, AHeartbeatIsAnsweredOrTheMemberToldToJoinAgain) {
  const std::string path = member_path + "/heartbeat";
  EXPECT_EQ(json::parse(api_.ask("POST", path)->body),
            json::parse(R"({"group":"web","id":"<#w1>","renewed":true})"_named));

  groups().heartbeat_result =
      std::unexpected(Error{ErrorCode::unknown_member, "no such member", {}});
  const auto answer = api_.ask("POST", path);

  EXPECT_EQ(answer->status, 404U);
  EXPECT_EQ(json::parse(answer->body)["error"]["code"], "unknown-member");
  EXPECT_THAT(answer->body, HasSubstr("it must join again"));
}

TEST_F(ApiGroupsTest, EveryFailureHasItsStatus) {
  struct Case {
    ErrorCode error;
    unsigned status;
    std::string code;
    std::string retry_after;
  };
  const std::vector<Case> cases = {
      {ErrorCode::no_quorum, 503, "no-quorum", "1"},
      {ErrorCode::overloaded, 503, "overloaded", "1"},
      {ErrorCode::timeout, 504, "timeout", ""},
      {ErrorCode::invalid_option, 400, "invalid-value", ""},
      {ErrorCode::not_allowed, 409, "not-allowed", ""},
      {ErrorCode::gone, 410, "gone", ""},
      {ErrorCode::closed, 503, "stopping", ""},
  };
  for (const Case& one : cases) {
    groups().outcome = std::unexpected(Error{one.error, "why it is so", "ttl"});
    for (const std::string method : {"PUT", "DELETE"}) {
      const auto answer = api_.ask(method, member_path);
      EXPECT_EQ(answer->status, one.status) << one.code;
      EXPECT_EQ(answer->header("Retry-After"), one.retry_after) << one.code;
      const json error = json::parse(answer->body)["error"];
      EXPECT_EQ(error["code"], one.code);
      EXPECT_EQ(error["message"], "why it is so");
      EXPECT_EQ(error["field"], "ttl");
    }
  }
}

TEST_F(ApiGroupsTest, ShowsAGroupWithHowFreshItIs) {
  groups().add("web", "w1"_id);
  groups().add("web", "w2"_id);
  groups().groups["web"].members[1].spec.ttl = 1500ms;
  groups().groups["web"].members[1].responsible = "n2"_host;
  groups().state.stale_for = 1'500us;

  const auto answer = api_.ask("GET", "/v1/groups/web");

  EXPECT_EQ(answer->status, 200U);
  EXPECT_EQ(
      json::parse(answer->body),
      json::parse(
          R"({"group":"web","view":2,"leader":"<#w1>","term":2,"index":102,"cause":"joined","count":2,)"
          R"("members":[{"id":"<#w1>","address":"10.0.0.1:80","meta":{},"since":1,"ttl":null,)"
          R"("responsible":""},{"id":"<#w2>","address":"10.0.0.1:80","meta":{},"since":2,)"
          R"("ttl":"1500ms","responsible":"<n2>"}],"consistency":"local","stale_ms":1.5})"_named));
}

TEST_F(ApiGroupsTest, ALinearizableReadNeedsAQuorumAndALocalOneDoesNot) {
  groups().add("web", "w1"_id);
  groups().read_error = Error{ErrorCode::no_quorum, "1 of 3 voters is here", {}};

  const auto refused = api_.ask("GET", "/v1/groups/web", {{"consistency", "linearizable"}});
  const auto local = api_.ask("GET", "/v1/groups/web", {{"consistency", "local"}});
  const auto list = api_.ask("GET", "/v1/groups", {{"consistency", "linearizable"}});

  EXPECT_EQ(refused->status, 503U);
  EXPECT_EQ(refused->header("Retry-After"), "1");
  EXPECT_EQ(list->status, 503U);
  EXPECT_EQ(local->status, 200U);
  EXPECT_TRUE(json::parse(local->body)["stale_ms"].is_null());

  groups().read_error.reset();
  const json fresh =
      json::parse(api_.ask("GET", "/v1/groups/web", {{"consistency", "linearizable"}})->body);
  EXPECT_EQ(fresh["consistency"], "linearizable");
  EXPECT_EQ(fresh["stale_ms"], 0);
}

TEST_F(ApiGroupsTest, ListsGroups) {
  groups().add("web", "w1"_id);
  groups().add("web", "w2"_id);
  groups().add("db", "d1"_id);

  const json list = json::parse(api_.ask("GET", "/v1/groups")->body);

  EXPECT_EQ(list["count"], 2);
  EXPECT_EQ(list["groups"][0],
            json::parse(R"({"group":"db","view":1,"leader":"<#d1>","members":1})"_named));
  EXPECT_EQ(list["groups"][1],
            json::parse(R"({"group":"web","view":2,"leader":"<#w1>","members":2})"_named));
}

TEST_F(ApiGroupsTest, SaysThatAGroupIsUnknown) {
  for (const std::string path : {"/v1/groups/nobody", "/v1/groups/nobody/watch"}) {
    const auto answer = api_.ask("GET", path);
    EXPECT_EQ(answer->status, 404U) << path;
    EXPECT_EQ(json::parse(answer->body)["error"]["code"], "unknown-group") << path;
  }
}

TEST_F(ApiGroupsTest, AGetOfWhatOnlyChangesIsRefused) {
  for (const auto& path : {member_path, member_path + "/heartbeat"}) {
    const auto answer = api_.ask("GET", path);
    EXPECT_EQ(answer->status, 405U) << path;
    EXPECT_THAT(answer->header("Allow"), testing::Not(IsEmpty()));
  }
}

TEST_F(ApiGroupsTest, AConditionIsRefusedAndNotPassedOver) {
  for (const char* const header : {"If-None-Match", "If-Match"}) {
    for (const char* const method : {"PUT", "DELETE"}) {
      const auto answer = api_.ask(method, member_path, {}, {}, {{header, "*"}});
      EXPECT_EQ(answer->status, 400U) << method << " " << header;
      EXPECT_EQ(json::parse(answer->body)["error"]["field"], header);
    }
  }
  EXPECT_THAT(groups().asked, IsEmpty());
}

TEST_F(ApiGroupsTest, AMistypedConsistencyIsNotAnsweredWithALocalRead) {
  groups().add("web", "w1"_id);
  for (const auto& [path, others] : {std::pair("/v1/groups", "prefix, agent, search, order, limit"),
                                     {"/v1/groups/web", "limit"}}) {
    const json error = refused("GET", path, {{"consistancy", "linearizable"}}, "", 400);
    EXPECT_EQ(error["field"], "consistancy") << path;
    EXPECT_EQ(
        error["message"],
        "this path takes no such parameter; allowed: consistency, timeout, " + std::string(others));
  }
}

TEST_F(ApiGroupsTest, ShowsTheViewsOfTheClusterAndItsLeader) {
  groups().add("cluster", "a"_host);
  groups().add("cluster", "b"_host);
  groups().cluster_leader =
      ClusterLeader{.name = "a"_host, .address = "10.0.0.1:7420", .view = 1, .term = 2};

  const json all = json::parse(api_.ask("GET", "/v1/views")->body);
  const json later = json::parse(api_.ask("GET", "/v1/views", {{"since", "1"}})->body);
  groups().state.stale_for = 2ms;
  const auto newest = api_.ask("GET", "/v1/views/current");
  const json current = json::parse(newest->body);

  EXPECT_EQ(all["count"], 2);
  EXPECT_EQ(later["views"],
            json::parse(R"([{"group":"cluster","view":2,"leader":"<a>","members":["<a>","<b>"],)"
                        R"("cause":"joined","term":2,"index":102}])"_named));
  EXPECT_EQ(current, later["views"][0]);
  EXPECT_EQ(newest->header("X-Rollcall-Stale-Ms"), "2.000");
  EXPECT_EQ(json::parse(api_.ask("GET", "/v1/leader")->body),
            json::parse(R"({"name":"<a>","address":"10.0.0.1:7420","view":1,"term":2})"_named));
}

TEST_F(ApiGroupsTest, SaysWhyThereIsNoLeaderAndNoView) {
  groups().cluster_leader =
      std::unexpected(Error{ErrorCode::no_quorum, "no log was begun yet", {}});

  const auto leader = api_.ask("GET", "/v1/leader");
  const auto current = api_.ask("GET", "/v1/views/current");

  EXPECT_EQ(leader->status, 503U);
  EXPECT_EQ(leader->header("Retry-After"), "1");
  EXPECT_EQ(json::parse(leader->body)["error"]["message"], "no log was begun yet");
  EXPECT_EQ(current->status, 503U);
}

TEST_F(ApiGroupsTest, TheMinorityOfAPartitionHasNoLeader) {
  groups().cluster_leader =
      ClusterLeader{.name = "a"_host, .address = "10.0.0.1:7420", .view = 1, .term = 2};
  groups().state.trouble = "1 of 3 voters is here";

  const auto answer = api_.ask("GET", "/v1/leader");

  EXPECT_EQ(answer->status, 503U);
  EXPECT_EQ(json::parse(answer->body)["error"]["message"],
            "1 of 3 voters is here; the last leader known here is <a>, of view 1"_named);
}

TEST_F(ApiGroupsTest, TheStatusTellsHowTheAgreedSideIsDoing) {
  AgreementStatus& state = groups().state;
  state = {.engine = "raft",
           .log = "ab",
           .role = "voter",
           .term = 3,
           .leader = "n1"_host,
           .commit = 9,
           .applied = 8,
           .voters = {"n1"_host, "a"_host},
           .learners = {"n4"_host},
           .stale_for = 20ms,
           .trouble = "1 of 3 voters is here",
           .voters_in_memory = {"a"_host},
           .voters_wanted = 3,
           .unready = "wait",
           .given_up = {{.log = "1f", .successor = "2e", .file = "/data/given-up-1f.backup"}},
           .voters_lack = "<b> is missing"_named};

  const json status = json::parse(api_.ask("GET", "/v1/status")->body);

  EXPECT_EQ(
      status["agreement"],
      json::parse(
          R"({"engine":"raft","role":"voter","term":3,"leader":"<n1>","log":"ab",)"
          R"("commit":9,"applied":8,"voters":["<n1>","<a>"],"learners":["<n4>"],)"
          R"("stale_ms":20.0,"trouble":"1 of 3 voters is here",)"
          R"("voters_wanted":3,"voters_in_memory":["<a>"],"unready":"wait",)"
          R"("voters_lack":"<b> is missing",)"
          R"("leases_lost":{"not-renewed":0,"process-ended":0,"check-failed":0,"condemned":0,)"
          R"("removed":0,"drained":0},)"
          R"("given_up":[{"log":"1f","successor":"2e","file":"/data/given-up-1f.backup"}]})"_named));
}

TEST_F(ApiGroupsTest, IsReadyOnceAnUpdateMayGoOn) {
  groups().state.unready = "of 3 voters, these do not answer: <b>"_named;

  const auto answer = api_.ask("GET", "/readyz");

  EXPECT_EQ(answer->status, 503U);
  EXPECT_EQ(json::parse(answer->body)["error"]["message"], groups().state.unready);
  EXPECT_EQ(api_.ask("GET", "/readyz", {{"for", "membership"}})->status, 200U);
  const auto mistyped = api_.ask("GET", "/readyz", {{"for", "members"}});
  EXPECT_EQ(mistyped->status, 400U);
  EXPECT_THAT(mistyped->body, HasSubstr("allowed: membership"));
  groups().state.unready.clear();
  EXPECT_EQ(api_.ask("GET", "/readyz")->status, 200U);
}

TEST_F(ApiGroupsTest, ServesWhileAVoterIsMissingButLetsNoOtherBeStopped) {
  const auto ask = [this](const std::string& purpose) {
    return api_.ask("GET", "/readyz", {{"for", purpose}});
  };
  groups().state = {.stale_for = std::chrono::nanoseconds::zero()};
  EXPECT_EQ(ask("restart")->status, 200U);

  groups().state.voters_lack = "of 3 voters, these do not answer: <b>"_named;
  EXPECT_EQ(ask("serving")->status, 200U);
  EXPECT_EQ(ask("restart")->status, 503U);
  EXPECT_EQ(json::parse(ask("restart")->body)["error"]["message"], groups().state.voters_lack);

  groups().state.trouble = "no leader";
  EXPECT_EQ(ask("serving")->status, 503U);
  groups().state = {};
  EXPECT_THAT(ask("serving")->body, HasSubstr("has not caught up"));
}

TEST_F(ApiGroupsTest, AnOperatorSaysHowManyShallVote) {
  const auto answer = api_.ask("PUT", "/v1/voters", {}, R"({"voters":5})");

  EXPECT_EQ(answer->status, 200U);
  EXPECT_EQ(json::parse(answer->body), json::parse(R"({"voters":5})"));
  EXPECT_THAT(groups().asked, ElementsAre("voters 5"));
  for (const char* body :
       {"", "{}", "5", R"({"voters":"5"})", R"({"voters":-1})", R"({"voters":3,"wait":1})"}) {
    EXPECT_THAT(refused("PUT", "/v1/voters", {}, body, 400)["message"], HasSubstr("voters"));
  }
}

TEST_F(ApiGroupsTest, LeavingSaysWhetherItsVoteWaitsForIt) {
  EXPECT_EQ(json::parse(api_.ask("POST", "/v1/leave")->body),
            json::parse(R"({"left":true,"keeps_vote":false})"));
  groups().state.voters = {"a"_host, "b"_host};
  EXPECT_EQ(json::parse(api_.ask("POST", "/v1/leave")->body)["keeps_vote"], true);
}

TEST(ApiGroups, WithoutAnAgreedSideEverythingAboutItIsRefused) {
  GroupsAgent agent(nullptr);
  const http::Router router =
      make_api({.agent = agent, .config = [] { return std::make_shared<const Config>(); }},
               http::BrowserGuard("0.0.0.0:7480"));
  const std::vector<std::pair<std::string, std::string>> asked = {
      {"GET", "/v1/groups"},
      {"GET", "/v1/groups/web"},
      {"GET", "/v1/views"},
      {"GET", "/v1/groups/web/watch"},
      {"GET", "/v1/leader"},
      {"GET", "/v1/views/current"},
      {"PUT", member_path},
      {"DELETE", member_path},
      {"POST", member_path + "/heartbeat"}};
  for (const auto& [method, path] : asked) {
    auto recorded = std::make_shared<http::RecordedAnswer>();
    http::Request request;
    request.method = method;
    request.raw_path = path;
    router.handle(request, http::record_into(recorded));
    EXPECT_EQ(recorded->status, 409U) << method << " " << path;
    EXPECT_THAT(recorded->body, HasSubstr("agreement: on")) << path;
  }
}

TEST(ApiEvents, ViewsAndLeadersAreTold) {
  Event event;
  event.index = 4;
  event.type = EventType::view;
  event.view = std::make_shared<const View>(View{.group = "cluster",
                                                 .number = 3,
                                                 .leader = "a"_host,
                                                 .members = {"a"_host, "b"_host},
                                                 .cause = "joined",
                                                 .term = 1,
                                                 .index = 12});
  std::string text = api::to_json(to_api(event));
  EXPECT_EQ(json::parse(text)["leader"], "a"_host);
  EXPECT_EQ(json::parse(text)["view"]["members"], json::parse(R"(["<a>","<b>"])"_named));

  event.type = EventType::leader_changed;
  event.view.reset();
  text = api::to_json(to_api(event));
  EXPECT_EQ(json::parse(text)["leader"], "");
  EXPECT_TRUE(json::parse(text)["view"].is_null());
}

}  // namespace
}  // namespace rollcall::agent
