// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <array>
#include <atomic>
#include <csignal>
#include <future>
#include <latch>
#include <mutex>
#include <thread>

#include <gmock/gmock.h>

#include "daemon/agent_or_client.hpp"

namespace rollcall::test {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;

template <class Access>
class ProgramLeasesTest : public AgentOrClient<Access> {
 protected:
  /// The strictest callback that there is: a member's runs on its agreement thread.
  Subscription on_change_of(const std::string& group, const std::function<void()>& action) {
    if constexpr (std::same_as<Access, rollcall::Agent>) {
      return this->cluster().groups()->on_change_of(group, [action](const auto&) { action(); });
    } else {
      const auto if_changed = [action](const Group& now) {
        if (now.view.number > 0) action();
      };
      return this->cluster().watch_group(group, if_changed).value();
    }
  }

  /// Calls run_shards() on a thread, which the result stops and waits for.
  std::jthread start_worker(const std::string& id, std::uint32_t count, const ShardWork& work) {
    return std::jthread([this, id, count, work](const std::stop_token& stop) {
      const ShardOptions options{.count = count, .balance_after = 0s, .id = id, .ttl = 1h};
      const auto end = this->cluster().run_shards("billing", work, options, stop);
      EXPECT_TRUE(end) << end.error().message;
    });
  }
};
TYPED_TEST_SUITE(ProgramLeasesTest, AgentAndClient);

TYPED_TEST(ProgramLeasesTest, ALockThatAnotherHoldsSaysSoAndComesWithAHigherTokenLater) {
  auto& it = this->cluster();
  auto first = it.lock("orders/42", {.ttl = this->lasting, .id = client_a}).value();

  const auto refused = it.lock("orders/42", {.timeout = 0s, .ttl = this->lasting});

  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::timeout);
  EXPECT_TRUE(refused.error().is_held);
  EXPECT_THAT(refused.error().message, testing::EndsWith(client_a + " holds it"));
  EXPECT_TRUE(first.release());
  EXPECT_GT(it.lock("orders/42", {.ttl = this->lasting}).value().token(), first.token());
}

TEST(ClientLibraryTest, DoesNotCallALockHeldIfItCannotAsk) {
  const FreePort nobody;
  auto client = rollcall::Client::create({.http = nobody.address()}).value();

  const auto refused = client.lock("orders/42", {.timeout = 0s, .ttl = 1s});

  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::timeout);
  EXPECT_FALSE(refused.error().is_held);
}

using WaiterTest = AgreementTest;

TEST_F(WaiterTest, DoesNotCallALockHeldAfterItsAgentHasFallenSilent) {
  const Agents agents = start_voters(1);
  auto client = rollcall::Client::create({.http = agents[0]->http()}).value();
  ASSERT_TRUE(client.wait_until_ready(patience));
  const auto held = client.lock("orders/42", {.ttl = 1h}).value();
  auto waiter = std::async(std::launch::async, [&] {
    return client.lock("orders/42", {.timeout = 5s, .ttl = 1h}).error();
  });
  ASSERT_TRUE(eventually(
      [&] { return client.group("orders/42").value_or(Group()).view.members.size() == 2; }));

  agents[0]->signal(SIGSTOP);
  const Error error = waiter.get();
  agents[0]->signal(SIGCONT);

  EXPECT_EQ(error.code, ErrorCode::timeout);
  EXPECT_FALSE(error.is_held) << error.message;
}

TYPED_TEST(ProgramLeasesTest, OneWarningNamesTheShardsWhoseFunctionsDoNotStop) {
  std::atomic<int> begun = 0;
  std::array<std::latch, 2> may_return{std::latch(1), std::latch(1)};
  const ShardWork work = [&](const OwnedShard& shard) {
    ++begun;
    may_return.at(shard.number()).wait();
  };
  testing::internal::CaptureStderr();
  std::jthread worker([&](const std::stop_token& stop) {
    const ShardOptions options{.count = 2, .hand_over_time = 1h, .ttl = 2s};
    EXPECT_TRUE(this->cluster().run_shards("billing", work, options, stop));
  });
  EXPECT_TRUE(eventually([&] { return begun == 2; }));

  worker.request_stop();

  EXPECT_TRUE(eventually([] { return read_file("/proc/self/fd/2").contains("not returned: 0"); }));
  may_return[0].count_down();
  EXPECT_TRUE(eventually(
      [&] { return this->cluster().shard_map("billing").value().shards.at(0).owner.empty(); }));
  may_return[1].count_down();
  worker.join();
  const std::string said = testing::internal::GetCapturedStderr();
  EXPECT_EQ(said.find("not returned"), said.rfind("not returned")) << said;
}

TYPED_TEST(ProgramLeasesTest, ACallbackEndsLeasesWithoutWaitingForItself) {
  auto& it = this->cluster();
  const std::vector<std::string> names = {"orders", "invoices", "refunds", "payouts"};
  std::vector<rollcall::Lock> locks;
  locks.reserve(names.size());
  for (const auto& name : names) locks.push_back(it.lock(name, {.ttl = this->lasting}).value());
  std::optional member = it.member_of("crawlers", {.ttl = this->lasting}).value();
  std::optional worker = it.shards("billing", {.ttl = this->lasting}).value();
  std::optional leader = it.lead({.group = "jobs", .ttl = this->lasting}).value();
  ASSERT_TRUE(eventually([&] { return leader->leadership().has_value(); }));
  std::promise<std::chrono::nanoseconds> took;
  const Subscription watch = this->on_change_of("signal", [&] {
    const auto began = std::chrono::steady_clock::now();
    EXPECT_TRUE(locks.front().release());
    locks.clear();
    member.reset();
    worker.reset();
    leader.reset();
    took.set_value(std::chrono::steady_clock::now() - began);
  });

  ASSERT_TRUE(it.join_group("signal", {.id = client_a}));

  // A single release that waits in vain takes this long.
  EXPECT_LT(took.get_future().get(), 5s);
  for (const char* name :
       {"orders", "invoices", "refunds", "payouts", "crawlers", "billing", "jobs"}) {
    EXPECT_TRUE(eventually([&] { return this->ids_in(name).empty(); })) << name;
  }
}

TYPED_TEST(ProgramLeasesTest, TheCallbackOfALeaderMayLockAndResign) {
  auto& it = this->cluster();
  std::promise<Candidate*> made;
  std::atomic<bool> has_locked = false;
  const auto on_change = [&, self = made.get_future().share()] {
    if (!self.get()->leadership()) return;
    has_locked = it.lock("migration", {.ttl = this->lasting}).has_value();
    self.get()->resign();
  };

  auto leader = it.lead({.group = "jobs", .ttl = this->lasting}, on_change).value();
  made.set_value(&leader);

  EXPECT_TRUE(eventually([&] { return leader.status().has_left; }));
  EXPECT_TRUE(has_locked);
}

TYPED_TEST(ProgramLeasesTest, ALeaderThatHangsIsReplacedAndJoinsAgainOnlyWhenItAsks) {
  const auto lead_and_hang = [this](const std::string& id) {
    const CandidateOptions options{
        .group = "jobs", .id = id, .ttl = 1s, .is_quiet = true, .progress_timeout = 500ms};
    Candidate candidate = this->cluster().lead(options).value();
    EXPECT_TRUE(eventually([&] { return candidate.leadership().has_value(); })) << id;
    return candidate;
  };
  const Candidate first = lead_and_hang(client_a);

  const Candidate second = lead_and_hang(client_b);

  // The first has the whole lease of the second in which to come back.
  EXPECT_TRUE(eventually([this] {
    const auto ids = this->ids_in("jobs");
    EXPECT_THAT(ids, testing::Not(testing::Contains(client_a)));
    return ids != std::vector{client_b};
  }));
  EXPECT_TRUE(eventually([&] { return first.leadership().has_value(); }));
}

// --- run_shards() --------------------------------------------------------------------------------

/// The calls of a function for shards, in order.
class ShardDiary {
 public:
  struct Entry {
    std::string what;
    std::uint32_t shard = 0;
    std::uint64_t token = 0;
  };

  /// Returns how often that has happened to this shard.
  std::ptrdiff_t note(const std::string& what, const OwnedShard& shard) {
    const std::lock_guard lock(mutex_);
    entries_.push_back({what, shard.number(), shard.token()});
    return std::ranges::count_if(entries_, [&](const Entry& one) {
      return one.what == what && one.shard == shard.number();
    });
  }

  /// Notes "NAME begins", and after the request to stop "NAME saves" if it may still write.
  void work(const std::string& name, const OwnedShard& shard) {
    note(name + " begins", shard);
    while (!shard.wait_stop(1h)) {
    }
    note(name + (shard.is_held() ? " saves" : " has lost"), shard);
  }

  /// The first entry that says this, once there are `count` of them.
  Entry await(const std::string& what, std::ptrdiff_t count = 1) {
    EXPECT_TRUE(eventually([&] { return std::ranges::count(all(), what, &Entry::what) >= count; }))
        << what;
    const std::vector<Entry> entries = all();
    const auto found = std::ranges::find(entries, what, &Entry::what);
    return found == entries.end() ? Entry() : *found;
  }

  std::vector<std::string> of(std::uint32_t shard) {
    std::vector<std::string> story;
    for (const Entry& one : all()) {
      if (one.shard == shard) story.push_back(one.what);
    }
    return story;
  }

 private:
  std::vector<Entry> all() {
    const std::lock_guard lock(mutex_);
    return entries_;
  }

  std::mutex mutex_;
  std::vector<Entry> entries_;
};

TYPED_TEST(ProgramLeasesTest, AShardWhoseFunctionThrowsIsTriedAgainAndTheOtherGoesOn) {
  ShardDiary diary;

  const auto worker = this->start_worker(client_a, 2, [&](const OwnedShard& shard) {
    if (diary.note("called", shard) == 1 && shard.number() == 0) {
      throw std::runtime_error("on purpose");
    }
    diary.work("a", shard);
  });

  diary.await("a begins", 2);
  EXPECT_THAT(diary.of(0), ElementsAre("called", "called", "a begins"));
  EXPECT_THAT(diary.of(1), ElementsAre("called", "a begins"));
}

TYPED_TEST(ProgramLeasesTest, AShardIsTriedAgainWhateverItsFunctionThrows) {
  struct Foreign {};
  ShardDiary diary;

  const auto worker = this->start_worker(client_a, 1, [&](const OwnedShard& shard) {
    if (diary.note("called", shard) == 1) throw Foreign();
    diary.work("a", shard);
  });

  diary.await("a begins");
  EXPECT_THAT(diary.of(0), ElementsAre("called", "called", "a begins"));
}

TYPED_TEST(ProgramLeasesTest, AFunctionThatReturnsUnaskedReleasesItsShard) {
  ShardDiary diary;

  const auto worker = this->start_worker(client_a, 1, [&](const OwnedShard& shard) {
    if (diary.note("called", shard) > 1) diary.work("a", shard);
  });

  EXPECT_GT(diary.await("a begins").token, diary.await("called").token);
}

TYPED_TEST(ProgramLeasesTest, AShardGoesToASecondWorkerAfterTheFirstHasSavedIt) {
  ShardDiary diary;
  const auto first =
      this->start_worker(client_a, 2, std::bind_front(&ShardDiary::work, &diary, "a"));
  diary.await("a begins", 2);

  const auto second =
      this->start_worker(client_b, 2, std::bind_front(&ShardDiary::work, &diary, "b"));

  const ShardDiary::Entry moved = diary.await("b begins");
  EXPECT_THAT(diary.of(moved.shard), ElementsAre("a begins", "a saves", "b begins"));
  EXPECT_THAT(diary.of(1 - moved.shard), ElementsAre("a begins"));
  EXPECT_GT(moved.token, diary.await("a saves").token);
}

TYPED_TEST(ProgramLeasesTest, AStopRequestLetsEachFunctionSaveAndLeavesTheGroup) {
  ShardDiary diary;
  auto worker = this->start_worker(client_a, 2, std::bind_front(&ShardDiary::work, &diary, "a"));
  diary.await("a begins", 2);

  worker.request_stop();
  worker.join();

  EXPECT_THAT(diary.of(0), ElementsAre("a begins", "a saves"));
  EXPECT_THAT(diary.of(1), ElementsAre("a begins", "a saves"));
  EXPECT_THAT(this->ids_in("billing"), testing::IsEmpty());
}

}  // namespace
}  // namespace rollcall::test
