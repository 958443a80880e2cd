// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <future>
#include <new>

#include <boost/asio/post.hpp>

#include "base/sample_names_test.hpp"
#include "embedded/runtime/embedding/agent_agreement.hpp"
#include "embedded/runtime/embedding/groups_impl.hpp"
#include "embedded/runtime/embedding/groups_rig_test.hpp"
#include "embedded/runtime/network/loop.hpp"

namespace rollcall::runtime {
namespace {

using namespace std::chrono_literals;

/// A founder on a loop of the test's own, on which the test can throw.
class AgentFailureTest : public GroupsTest {
 protected:
  AgentFailureTest() { EXPECT_TRUE(cluster_is(agent_, {"a"_host})); }

  [[nodiscard]] Options on_loop(Options given) const {
    given.loop = loop_;
    return given;
  }
  static void run_out_of_memory() { throw std::bad_alloc(); }
  void fail_loop() { boost::asio::post(loop_->impl().io(), &run_out_of_memory); }

  std::shared_ptr<Loop> loop_ = std::make_shared<Loop>();
  Agent agent_ = start(on_loop(voter("a"_host)));
};

TEST_F(AgentFailureTest, RefusesRequestsAndNamesNoLeader) {
  ASSERT_TRUE(io::eventually([&] { return agent_.groups()->leader().has_value(); }));
  ASSERT_FALSE(agent_.failure());

  fail_loop();

  ASSERT_TRUE(io::eventually([&] { return !agent_.group("cluster"); }));
  EXPECT_EQ(agent_.failure().value_or(Error()).message,
            "this member has stopped: this process is out of memory");
  EXPECT_FALSE(agent_.groups()->leader());
  EXPECT_FALSE(agent_.lookup("web"));
  EXPECT_FALSE(agent_.wait_until_ready());
  EXPECT_FALSE(Agent::create(on_loop(options("b"_host))));
}

TEST_F(AgentFailureTest, LooksLikeACrashToOthersAndEndsPendingRequests) {
  Agent other = start(voter("b"_host, agent_.address()));
  ASSERT_TRUE(cluster_is(agent_, {"a"_host, "b"_host}));
  const auto silent = other.answer_queries("never", [](const auto&, const auto&) {});
  std::promise<bool> has_succeeded;
  agent_.query({.name = "never", .members = {"b"_host}, .timeout = 1h},
               {.done = [&](const auto& end) { has_succeeded.set_value(end.has_value()); }});

  fail_loop();

  EXPECT_FALSE(has_succeeded.get_future().get());
  EXPECT_TRUE(io::eventually([&] {
    const MemberList list = other.members();
    return list.find("a"_host) != nullptr && list.find("a"_host)->state == MemberState::failed;
  }));
}

TEST_F(AgentFailureTest, CanBeReplacedWithItsDataAfterAnExceptionOnTheDiskThread) {
  ASSERT_TRUE(agent_.join_group("jobs", client("x"_id, 1h)));

  ASSERT_TRUE(loop_->impl().disk().post(&run_out_of_memory));
  ASSERT_TRUE(io::eventually([&] { return agent_.failure().has_value(); }));
  agent_.close();

  const Agent again = start(voter("a"_host));
  EXPECT_TRUE(io::eventually([&] { return members(again, "jobs") == Names{"x"_id}; }));
}

TEST_F(GroupsTest, AnExceptionInTheAgreementEndsTheRequestsOfItsTurnAndLaterOnes) {
  const auto loop = open_agreement(options("a"_host), {}, {}, nullptr, {}).value();
  GroupsImpl groups(loop, [] { return true; });
  std::promise<ErrorCode> dropped;
  loop->post([](AgreementLoop::Standing) { throw std::bad_alloc(); });
  groups.join("jobs", client("x"_id), 1h,
              [&](const auto& joined) { dropped.set_value(joined.error().code); });

  loop->start({.command = [](const auto&) {}, .tell = [](const auto&) {}});

  EXPECT_EQ(dropped.get_future().get(), ErrorCode::closed);
  EXPECT_EQ(groups.get("jobs").error().code, ErrorCode::closed);
  loop->close();
}

}  // namespace
}  // namespace rollcall::runtime
