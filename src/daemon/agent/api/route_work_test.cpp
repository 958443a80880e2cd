// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/api/route_work.hpp"

#include <gtest/gtest.h>

#include "client/api/types/leases.hpp"

namespace rollcall::agent {
namespace {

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
    for (std::size_t size = 0; size < body.size(); ++size) {
      const http::Work cut =
          work_of({.method = "POST", .raw_path = "/v1/leases", .body = body.substr(0, size)});
      EXPECT_TRUE(cut == renewal || cut == work) << body.substr(0, size);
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

}  // namespace
}  // namespace rollcall::agent
