// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/io/process/callback_pool.hpp"

#include <atomic>
#include <future>

#include "system/io/process/eventually_test.hpp"

namespace rollcall::io {
namespace {

class CallbackPoolTest : public testing::Test {
 protected:
  ~CallbackPoolTest() override { loop_.stop(); }

  EventLoop loop_{"test"};
  CallbackPool pool_{loop_};
};

TEST_F(CallbackPoolTest, ABlockedCallbackHoldsUpOnlyItsOwnQueue) {
  const auto slow = pool_.make_queue();
  const auto other = pool_.make_queue();
  std::promise<void> gate;
  std::atomic<int> of_slow = 0;
  std::atomic<int> of_other = 0;

  slow->post([opened = gate.get_future().share()] { opened.wait(); });
  slow->post([&] { ++of_slow; });
  other->post([&] { ++of_other; });

  EXPECT_TRUE(eventually([&] { return of_other == 1; }));
  EXPECT_EQ(of_slow, 0);
  gate.set_value();
  EXPECT_TRUE(eventually([&] { return of_slow == 1; }));
}

TEST_F(CallbackPoolTest, ACallbackCanCloseItsOwnQueue) {
  const auto queue = pool_.make_queue();
  std::atomic<int> calls = 0;

  queue->post([&] {
    queue->post([&] { calls += 10; });
    queue->close();
    ++calls;
  });

  EXPECT_TRUE(eventually([&] { return calls > 0; }));
  queue->close();
  EXPECT_EQ(calls, 1);
}

}  // namespace
}  // namespace rollcall::io
