// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/handlers/handler_order.hpp"

#include <gmock/gmock.h>

#include "base/sample_names_test.hpp"

namespace rollcall::agent {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

class HandlerOrderTest : public testing::Test {
 protected:
  static constexpr HandlerOrder::ChainId adder{1};
  static constexpr HandlerOrder::ChainId remover{2};
  static constexpr HandlerOrder::ChainId logger{3};

  void happen(EventType type, const std::string& member,
              const std::vector<HandlerOrder::ChainId>& chains) {
    const Event event{.index = ++index_, .type = type, .member = {.name = member}};
    for (const auto chain : chains) EXPECT_TRUE(order_.add(chain, event));
  }

  std::uint64_t index_ = 0;
  HandlerOrder order_{4};
};

TEST_F(HandlerOrderTest, AlternatesBetweenHandlersOverTwoRestarts) {
  for (int restart = 0; restart < 2; ++restart) {
    happen(EventType::member_leave, "a"_host, {remover});
    happen(EventType::member_join, "a"_host, {adder});
  }

  for (const std::uint64_t leave : {1U, 3U}) {
    EXPECT_THAT(order_.take(adder), IsEmpty());
    EXPECT_THAT(order_.take(remover), ElementsAre(leave));
    EXPECT_THAT(order_.take(adder), IsEmpty());
    order_.finish(remover);
    EXPECT_THAT(order_.take(adder), ElementsAre(leave + 1));
    order_.finish(adder);
  }
  EXPECT_THAT(order_.held_back(), IsEmpty());
}

TEST_F(HandlerOrderTest, HoldsBackOnlyTheSameMemberUntilTheOtherHandlerIsRemoved) {
  happen(EventType::member_join, "a"_host, {adder});
  happen(EventType::member_failed, "a"_host, {logger});
  happen(EventType::member_join, "a"_host, {adder, logger});
  happen(EventType::user_event, "b"_host, {remover});
  happen(EventType::member_failed, "b"_host, {logger});
  happen(EventType::user_event, "a"_host, {logger});

  EXPECT_THAT(order_.take(logger), ElementsAre(5U, 6U));
  EXPECT_THAT(order_.held_back(), ElementsAre(logger));
  order_.finish(logger);
  order_.remove(adder);
  EXPECT_THAT(order_.take(logger), ElementsAre(2U, 3U));
}

TEST_F(HandlerOrderTest, GivesABurstInOneCallAndDropsTheOldestBeyondItsLimit) {
  for (int i = 0; i < 4; ++i) happen(EventType::member_update, "a"_host, {adder, logger});

  EXPECT_FALSE(order_.add(logger, {.index = 5, .type = EventType::view}));
  EXPECT_THAT(order_.take(adder), ElementsAre(1U, 2U, 3U, 4U));
  EXPECT_THAT(order_.take(logger), ElementsAre(2U, 3U, 4U, 5U));
}

}  // namespace
}  // namespace rollcall::agent
