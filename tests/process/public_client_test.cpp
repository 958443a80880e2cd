// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <future>

#include <gtest/gtest.h>

#include "process/agreement_cluster.hpp"
#include "rollcall/client.hpp"

namespace rollcall::test {
namespace {

/// The rest of Client is tested through the Python package, in tests/programs.
using PublicClientTest = AgreementTest;

TEST_F(PublicClientTest, GivesTypedEventsAlsoToACallbackThatThrows) {
  const Agents agents = start_voters(1);
  auto client =
      rollcall::Client::create({.http = agents[0]->http(), .timeout = std::chrono::minutes(1)});
  ASSERT_TRUE(client && client->wait_until_ready(patience));
  std::promise<rollcall::Event> view;
  std::promise<rollcall::Event> sent;
  const auto watch = client->watch_events(0, [&](const rollcall::Event& event) {
    if (event.type == EventType::view) view.set_value(event);
    if (event.type == EventType::user_event) sent.set_value(event);
    throw std::runtime_error("on purpose");
  });

  ASSERT_TRUE(watch && client->send_event("deploy", "version=1.4.2"));

  const rollcall::Event event = sent.get_future().get();
  EXPECT_EQ(event.user->payload, "version=1.4.2");
  EXPECT_EQ(event.member.name, client->members()->self().name);
  EXPECT_EQ(view.get_future().get().view->leader, event.member.name);
}

}  // namespace
}  // namespace rollcall::test
