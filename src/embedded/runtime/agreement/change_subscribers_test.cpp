// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/agreement/change_subscribers.hpp"

#include <gtest/gtest.h>

namespace rollcall::runtime {
namespace {

TEST(ChangeSubscribers, WantAGroupOnlyWhileItIsWatched) {
  ChangeSubscribers subscribers;
  std::string heard;
  Subscription watch = subscribers.subscribe(
      "schedulers", [&](const auto& change) { heard += change ? change->view.group : " reset"; });
  EXPECT_TRUE(subscribers.wants("schedulers"));
  EXPECT_FALSE(subscribers.wants("workers"));
  for (const char* group : {"workers", "schedulers"}) {
    subscribers.call(std::make_shared<const ViewChange>(ViewChange{.view = {.group = group}}));
  }
  subscribers.call(nullptr);
  EXPECT_EQ(heard, "schedulers reset");
  watch = {};
  EXPECT_FALSE(subscribers.wants("schedulers"));
  watch = subscribers.subscribe([](const auto&) {});
  EXPECT_TRUE(subscribers.wants("workers"));
}

}  // namespace
}  // namespace rollcall::runtime
