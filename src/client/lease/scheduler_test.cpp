// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/lease/scheduler.hpp"

#include <atomic>
#include <future>

#include "client/lease/guard.hpp"
#include "rollcall/lock.hpp"
#include "system/io/process/eventually_test.hpp"

namespace rollcall::lease {
namespace {

using namespace std::chrono_literals;
using io::eventually;

/// Also the backend: a cluster in which every join leads, with a new token.
class SchedulerTest : public testing::Test, public Backend {
 protected:
  void TearDown() override { loop_.stop(); }

  void send(Lane lane, Batch batch, OnAnswers done) override {
    if (lane == Lane::renewals && throws_once_.exchange(false)) throw std::bad_alloc();
    Answers answers;
    for (const Call& call : batch.calls) {
      if (call.request.action == election::Action::join) ++view_;
      if (call.request.action == election::Action::renew) ++renewals_;
      answers.emplace_back(election::Position{.view = view_, .incarnation = view_, .leads = true});
    }
    loop_.post(std::bind_front(done, answers));
  }
  Subscription follow(const std::string&, const std::string&, OnNews) override { return {}; }
  [[nodiscard]] std::size_t calls_max() const override { return 256; }

  Candidate stand(Candidate::OnChange on_change = {}) {
    return Scheduler::stand(scheduler_, {.group = "nightly-backup", .ttl = 1h},
                            std::move(on_change))
        .value();
  }

  std::uint64_t view_ = 0;
  std::atomic<int> renewals_ = 0;
  std::atomic<bool> throws_once_ = false;
  io::EventLoop loop_{"test"};
  io::CallbackPool pool_{loop_};
  std::shared_ptr<Scheduler> scheduler_ = std::make_shared<Scheduler>(loop_, pool_, *this);
};

TEST_F(SchedulerTest, KeepsALeaseAfterAnExceptionOnItsThread) {
  throws_once_ = true;
  const Candidate candidate = stand();
  ASSERT_TRUE(eventually([&] { return candidate.leadership().has_value(); }));

  scheduler_->renew_all();

  EXPECT_TRUE(eventually([&] { return renewals_ > 0 && !candidate.error(); }));
  EXPECT_EQ(candidate.leadership()->token, 1U);
}

TEST_F(SchedulerTest, ReleasesOnlyAfterAGuardedJobHasEnded) {
  Candidate candidate = stand();
  ASSERT_TRUE(eventually([&] { return candidate.leadership().has_value(); }));
  auto guard = Guard::create(candidate).value();

  candidate.resign();
  const int before = renewals_;
  scheduler_->renew_all();

  EXPECT_FALSE(candidate.leadership());
  EXPECT_TRUE(eventually([&] { return renewals_ > before; }));
  EXPECT_FALSE(candidate.status().has_left);
  guard.reset();
  EXPECT_TRUE(eventually([&] { return candidate.status().has_left; }));
}

TEST_F(SchedulerTest, ALockThatWasMovedFromIsNotHeld) {
  std::optional<Lock> source(std::in_place, stand(), 1);
  const Lock target = std::move(*source);
  ASSERT_TRUE(eventually([&] { return target.is_held(); }));

  EXPECT_FALSE(source->is_held());
  EXPECT_EQ(source->release().error().message, "this object was moved from");
  EXPECT_TRUE(target.is_held());
}

TEST_F(SchedulerTest, RenewsWhileACallbackBlocks) {
  std::promise<void> gate;
  std::atomic<bool> is_blocked = false;
  const Candidate candidate = stand([&, opened = gate.get_future().share()] {
    is_blocked = true;
    opened.wait();
  });
  EXPECT_TRUE(eventually([&] { return is_blocked.load(); }));

  scheduler_->renew_all();

  EXPECT_TRUE(eventually([&] { return renewals_ > 0; }));
  gate.set_value();
}

}  // namespace
}  // namespace rollcall::lease
