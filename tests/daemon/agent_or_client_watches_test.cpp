// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <array>
#include <atomic>
#include <future>

#include "daemon/agent_or_client.hpp"

namespace rollcall::test {
namespace {

/// Holds a callback until the test lets it go on. It gives up in the end, so that a test that has
/// failed can end its watches.
class CallbackGate {
 public:
  void pass() {
    ++calls_;
    opened_.wait_for(patience);
  }
  void open() { opening_.set_value(); }
  [[nodiscard]] int calls() const { return calls_; }
  [[nodiscard]] bool is_reached() const {
    return eventually([this] { return calls_ > 0; });
  }

 private:
  std::promise<void> opening_;
  std::shared_future<void> opened_ = opening_.get_future();
  std::atomic<int> calls_ = 0;
};

template <class Access>
class ProgramWatchesTest : public AgentOrClient<Access> {
 protected:
  /// Called with the number of instances, members or workers.
  using OnSize = std::function<void(std::size_t)>;
  /// One kind of state: how to watch it, and how to add the next instance, member or worker.
  struct Kind {
    std::string name;
    std::function<Subscription(const OnSize&)> watch;
    std::function<bool(const std::string& id)> add;
  };

  std::array<Kind, 3> kinds() {
    Access& it = this->cluster();
    const auto service = [&it](const OnSize& on_size) {
      return it.watch("ledger", [on_size](const auto& all) { on_size(all.size()); }).value();
    };
    const auto group = [&it](const OnSize& on_size) {
      return it.watch_group("db", [on_size](const auto& all) { on_size(all.members.size()); })
          .value();
    };
    const auto shards = [&it](const OnSize& on_size) {
      return it.watch_shards("billing", [on_size](const auto& map) { on_size(map.workers.size()); })
          .value();
    };
    const auto offer = [&it](const std::string& id) {
      Service one;
      one.name = "ledger";
      one.id = id;
      return it.register_service(one).has_value();
    };
    const auto join = [&it](const char* name, std::uint32_t count, const std::string& id) {
      return it.join_group(name, {.id = id, .ttl = std::chrono::hours(1), .shards = count})
          .has_value();
    };
    return {{{"service", service, offer},
             {"group", group, std::bind_front(join, "db", 0U)},
             {"shards", shards, std::bind_front(join, "billing", 8U)}}};
  }

  /// Returns once another watch has shown the change, which a blocked callback must not delay.
  static bool grow(const Kind& kind, std::size_t size) {
    std::atomic<std::size_t> seen = 0;
    const Subscription watch = kind.watch([&](std::size_t now) { seen = now; });
    return kind.add("node-" + std::to_string(size)) && eventually([&] { return seen == size; });
  }

  /// Runs `action` in the callback of a watch that has been set up, and waits for it.
  bool in_callback(const std::function<void()>& action) {
    CallbackGate gate;
    std::atomic<bool> is_done = false;
    const auto watch = this->cluster().watch_group("db", [&](const Group&) {
      gate.pass();
      action();
      is_done = true;
    });
    gate.open();
    return eventually([&] { return is_done.load(); });
  }
};
TYPED_TEST_SUITE(ProgramWatchesTest, AgentAndClient);

TYPED_TEST(ProgramWatchesTest, ASlowCallbackSkipsToTheLatestState) {
  constexpr std::size_t changes = 8;
  for (const auto& kind : this->kinds()) {
    SCOPED_TRACE(kind.name);
    CallbackGate gate;
    std::atomic<std::size_t> seen = 0;
    const Subscription slow = kind.watch([&](std::size_t size) {
      gate.pass();
      seen = size;
    });
    ASSERT_TRUE(gate.is_reached());

    for (std::size_t size = 1; size <= changes; ++size) ASSERT_TRUE(this->grow(kind, size));
    gate.open();

    EXPECT_TRUE(eventually([&] { return seen == changes; }));
    // The last change may reach this watch a moment after the other one.
    EXPECT_LE(gate.calls(), 3);
  }
}

TYPED_TEST(ProgramWatchesTest, TheLatestGroupHasTheChangesOfAllViewsThatWereSkipped) {
  auto& it = this->cluster();
  CallbackGate gate;
  std::promise<Group> latest;
  const auto slow = it.watch_group("db", [&](const Group& group) {
    gate.pass();
    if (group.view.number == 5) latest.set_value(group);
  });
  ASSERT_TRUE(gate.is_reached());

  for (const auto& id : {client_a, client_b, client_c})
    ASSERT_TRUE(it.join_group("db", {.id = id}));
  ASSERT_TRUE(it.join_group("db", {.id = client_b, .address = "10.0.0.2:5432"}));
  ASSERT_EQ(it.leave_group("db", client_a).value().view, 5U);
  gate.open();

  const Group group = latest.get_future().get();
  EXPECT_EQ(group.view.members, (std::vector{client_b, client_c}));
  EXPECT_EQ(group.members.at(0).spec.address, "10.0.0.2:5432");
}

TYPED_TEST(ProgramWatchesTest, ACallbackThatIsSlowAndThrowsGetsEveryEvent) {
  auto& it = this->cluster();
  CallbackGate gate;
  std::string payloads;
  std::promise<rollcall::Event> view;
  std::promise<rollcall::Event> last;
  const auto watch = it.watch_events(0, [&](const rollcall::Event& event) {
    gate.pass();
    if (event.type == EventType::view) view.set_value(event);
    if (event.type == EventType::user_event) payloads += event.user->payload;
    if (event.type == EventType::user_event && event.user->payload == "5") last.set_value(event);
    throw std::runtime_error("on purpose");
  });
  ASSERT_TRUE(gate.is_reached());

  for (const char* payload : {"1", "2", "3", "4", "5"})
    ASSERT_TRUE(it.send_event("deploy", payload));
  gate.open();

  EXPECT_EQ(last.get_future().get().member.name, host_name(1));
  EXPECT_EQ(payloads, "12345");
  EXPECT_EQ(view.get_future().get().view->leader, host_name(1));
}

TYPED_TEST(ProgramWatchesTest, ACallbackMayLockAndReleaseAndThenThrow) {
  for (const auto& kind : this->kinds()) {
    SCOPED_TRACE(kind.name);
    std::atomic<std::size_t> releases = 0;
    const Subscription watch = kind.watch([&](std::size_t) {
      if (this->cluster().lock("reload", {.ttl = this->lasting}).value().release()) ++releases;
      throw std::runtime_error("on purpose");
    });
    ASSERT_TRUE(eventually([&] { return releases == 1; }));

    ASSERT_TRUE(this->grow(kind, 1));

    EXPECT_TRUE(eventually([&] { return releases >= 2; }));
  }
}

TYPED_TEST(ProgramWatchesTest, ACallbackMayEndItsWatchAndIsNotCalledAgain) {
  for (const auto& kind : this->kinds()) {
    SCOPED_TRACE(kind.name);
    CallbackGate gate;
    std::atomic<bool> has_ended = false;
    Subscription watch;
    watch = kind.watch([&](std::size_t) {
      gate.pass();
      watch = {};
      has_ended = true;
    });
    ASSERT_TRUE(gate.is_reached() && this->grow(kind, 1));

    gate.open();

    ASSERT_TRUE(eventually([&] { return has_ended.load(); }) && this->grow(kind, 2));
    EXPECT_EQ(gate.calls(), 1);
  }
}

TYPED_TEST(ProgramWatchesTest, AWatchThatItsCallbackEndsGivesNoneOfTheEventsThatWait) {
  auto& it = this->cluster();
  std::atomic<int> calls = 0;
  std::atomic<int> sent = 0;
  const auto other = it.watch_events(0, [&](const auto& event) { sent += event.user ? 1 : 0; });
  for (const char* payload : {"1", "2"}) ASSERT_TRUE(it.send_event("deploy", payload));
  CallbackGate gate;
  Subscription watch;
  const auto end_watch = [&](const rollcall::Event&) {
    gate.pass();
    watch = {};
    ++calls;
  };
  watch = it.watch_events(0, end_watch).value();

  gate.open();

  ASSERT_TRUE(eventually([&] { return calls > 0; }) && it.send_event("deploy", "3"));
  ASSERT_TRUE(eventually([&] { return sent == 3; }));
  EXPECT_EQ(calls, 1);
}

TYPED_TEST(ProgramWatchesTest, TheEndOfAWatchWaitsForItsCallback) {
  CallbackGate gate;
  auto watch = this->cluster().watch_group("db", [&](const Group&) { gate.pass(); }).value();
  ASSERT_TRUE(gate.is_reached());

  const auto end = std::async(std::launch::async, [&] { watch = {}; });

  EXPECT_EQ(end.wait_for(std::chrono::milliseconds(50)), std::future_status::timeout);
  gate.open();
  EXPECT_EQ(end.wait_for(patience), std::future_status::ready);
}

TYPED_TEST(ProgramWatchesTest, ACallbackMayWaitForAWatchThatItHasStarted) {
  const auto service = this->kinds().front();

  EXPECT_TRUE(this->in_callback([&] { EXPECT_TRUE(this->grow(service, 1)); }));
}

TYPED_TEST(ProgramWatchesTest, ACallbackMayCloseTheCluster) {
  const auto lock = this->cluster().lock("orders", {.ttl = std::chrono::seconds(2)});
  ASSERT_TRUE(lock);

  ASSERT_TRUE(this->in_callback([this] { this->cluster().close(); }));

  EXPECT_EQ(this->cluster().lock("invoices").error().code, ErrorCode::closed);
  EXPECT_EQ(this->cluster().watch_group("db", [](const Group&) {}).error().code, ErrorCode::closed);
  EXPECT_TRUE(eventually([&] { return !lock->is_held(); }));
}

TYPED_TEST(ProgramWatchesTest, ACallbackMayDestroyTheCluster) {
  EXPECT_TRUE(this->in_callback([this] { this->destroy(); }));
}

}  // namespace
}  // namespace rollcall::test
