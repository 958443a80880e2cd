// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <list>

#include <gtest/gtest.h>

#include "base/samples.hpp"
#include "client_process_test.hpp"

namespace rollcall::sim::agreement {
namespace {

/// Tasks of one client that each want one lock for 5 ms, and wait for it for a second.
class HotLock : public testing::Test, public LogScript {
 protected:
  static constexpr Duration timeout = 1s;

  HotLock()
      : LogScript({.snapshot_entries = 2048, .disk_delay_max = 5ms, .has_real_limits = true}) {}

  /// Returns the turns in the last four of six seconds. `wants_more` gets the tasks so far and the
  /// time.
  int turns_with(const std::function<bool(int, Duration)>& wants_more) {
    const Instant start = world.now();
    for (int asked = 0; world.now() < start + 6s; world.run_for(1ms)) {
      if (world.now() < start + 2s) turns_ = 0;
      for (; wants_more(asked, world.now() - start); ++asked) {
        tasks_.push_back(
            {client_.stand({.group = "orders/7", .id = sample::client_id(++ids_)}), world.now()});
      }
      client_.step();
      tasks_.remove_if([this](Task& task) { return step(task); });
    }
    return turns_;
  }

  struct Task {
    std::shared_ptr<election::Candidacy> lock;
    Instant asked_at;
    Instant done_at = never;
  };

  /// Returns true when the task has ended.
  bool step(Task& task) {
    const Instant now = world.now();
    if (task.done_at == never && task.lock->show_token(now) != 0) {
      task.done_at = now + 5ms;
      ++turns_;
    }
    const Instant gives_up_at = task.asked_at + timeout + task.lock->overtime(timeout);
    return now >= (task.done_at == never ? gives_up_at : task.done_at) && task.lock->resign(now);
  }

  ClientProcess client_{*this, {1}, 1};
  std::list<Task> tasks_;
  std::size_t ids_ = 0;
  int turns_ = 0;
};

TEST_F(HotLock, KeepsMostOfItsTurnsAtTwiceItsCapacity) {
  for (int voter = 0; voter < 3; ++voter) start({.begins_alone = voter == 0});
  ASSERT_TRUE(gets_voters({0, 1, 2}));
  const int capacity = turns_with([this](int, Duration) { return tasks_.size() < 16; });
  ASSERT_GT(capacity, 100);

  const int turns =
      turns_with([&](int asked, Duration time) { return asked * 4s < 2 * capacity * time; });

  EXPECT_GE(turns, capacity * 7 / 10) << capacity;
}

}  // namespace
}  // namespace rollcall::sim::agreement
