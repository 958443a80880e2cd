// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <memory>
#include <set>
#include <string>

#include <gtest/gtest.h>

#include "client/api/types/leases.hpp"
#include "daemon/agent/api/fake_agent_test.hpp"

namespace rollcall::agent {
namespace {

http::Work work_of(http::Request request) {
  static GroupsAgent agent;
  static const http::Router router =
      make_api({.agent = agent, .config = [] { return std::make_shared<const Config>(); }},
               http::BrowserGuard("0.0.0.0:7480"));
  return router.work_of(request);
}

TEST(RouteWork, ABatchIsAsUrgentAsItsLeastUrgentCall) {
  using Action = api::LeaseAction;
  for (const auto& [action, work] : {std::pair(Action::read, http::Work::renewal),
                                     {Action::renew, http::Work::renewal},
                                     {Action::release, http::Work::release},
                                     {Action::hand_over, http::Work::release},
                                     {Action::drain, http::Work::release},
                                     {Action::join, http::Work::write}}) {
    const api::LeaseCalls batch{
        .calls = {{.action = Action::renew, .group = "action", .id = "join"}, {.action = action}}};
    EXPECT_EQ(work_of({.method = "POST", .raw_path = "/v1/leases", .body = api::to_json(batch)}),
              work);
  }
}

TEST(RouteWork, AHoldIsAWriteOnlyWhileItMayJoin) {
  using enum http::Work;
  const std::string renewal_of_another = R"({"action":"hold","group":"end","ticket":"t1-3"})";
  const std::string before = R"({"calls":[)" + renewal_of_another + ",{";
  const std::string after = R"(,"action":"hold"},)" + renewal_of_another + "]}";
  for (const auto& [fields, work] : {
           std::pair(R"("ticket":"t1-7")", renewal),
           {R"("released": [ ], "end": false, "ticket" : "t1-7")", renewal},
           {R"("released":null,"ticket":"t1-7","member":{"meta":{"end":"true","a":"\"}{"}})",
            renewal},
           {R"("ticket":"t1-7","released":[ {"shard":3,"token":7}])", release},
           {R"("ticket":"t1-7","end":true)", release},
           {R"("ticket":"t1-7","drain":true)", release},
           {R"("end": true)", release},
           {R"("member":{"ttl":"10s","meta":{"ticket":"INC-4711"}})", write},
           {R"("ticket":"")", write},
           {R"("ticket":null)", write},
       }) {
    const std::string body = std::string(before).append(fields).append(after);
    EXPECT_EQ(work_of({.method = "POST", .raw_path = "/v1/leases", .body = body}), work) << fields;
    for (std::size_t size = 0; size < body.size(); size += 7) {
      EXPECT_EQ(work_of({.method = "POST", .raw_path = "/v1/leases", .body = body.substr(0, size)}),
                write)
          << "a body that is not JSON must not pass renewals";
    }
  }
}

TEST(RouteWork, NamesInAPathDoNotChangeItsKind) {
  using enum http::Work;
  EXPECT_EQ(work_of({"POST", "/v1/groups/orders%2F7/members/db1/heartbeat"}), renewal);
  EXPECT_EQ(work_of({"POST", "/v1/groups/orders/members/heartbeat"}), write);
  EXPECT_EQ(work_of({"DELETE", "/v1/groups/orders/members/db1"}), release);
  EXPECT_EQ(work_of({"GET", "/v1/groups/shards"}), other);
  EXPECT_EQ(work_of({"GET", "/v1/groups/orders/shards"}), shard_map);
  EXPECT_EQ(work_of({"GET", "/v1/groups"}), listing);
  EXPECT_EQ(work_of({"GET", "/healthz"}), probe);
}

TEST(RouteWork, AnEscapeInAPathOrABodyDoesNotChangeItsKind) {
  using enum http::Work;
  EXPECT_EQ(work_of({"POST", "/v1/groups/orders/members/db1/heart%62eat"}), renewal);
  EXPECT_EQ(work_of({"GET", "/v1/%67roups/orders/shards"}), shard_map);
  const std::string body = R"({"calls":[{"\u0061ction":"j\u006fin"}]})";
  EXPECT_EQ(work_of({.method = "POST", .raw_path = "/v1/leases", .body = body}), write);
}

TEST(RouteWork, WhatNeedsNoMajorityNeverWaitsBehindWhatDoes) {
  const auto read = [](const char* path, const char* consistency) {
    return work_of({"GET", path, {{"consistency", consistency}}});
  };
  const std::set<http::Work> need_majority = {
      read("/v1/groups/orders/shards", "linearizable"),
      read("/v1/groups", "linearizable"),
      work_of({"GET", "/v1/backup"}),
      work_of({"PUT", "/v1/groups/orders/members/db1"}),
      work_of({"DELETE", "/v1/groups/orders/members/db1"}),
      work_of({"POST", "/v1/groups/orders/members/db1/heartbeat"})};

  for (const char* const path : {"/v1/groups/orders/shards", "/v1/groups", "/v1/backup"}) {
    EXPECT_FALSE(need_majority.contains(read(path, "local"))) << path;
  }
  for (const char* const path : {"/v1/self/services/web/health", "/v1/witnesses/4711"}) {
    EXPECT_FALSE(need_majority.contains(work_of({"PUT", path}))) << path;
    EXPECT_TRUE(is_urgent(work_of({"PUT", path}))) << path;
  }
}

}  // namespace
}  // namespace rollcall::agent
