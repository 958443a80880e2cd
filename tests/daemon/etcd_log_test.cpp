// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <csignal>
#include <functional>
#include <ranges>
#include <stdexcept>

#include "base/sample_names_test.hpp"
#include "daemon/etcd_members.hpp"
#include "protocol/member/log/log_rules.hpp"

namespace rollcall::runtime::etcd {
namespace {

using namespace std::chrono_literals;
using consensus::LogRefusal;

/// Upon three servers of etcd.
class EtcdLogLibraryTest : public EtcdMembers {
 protected:
  void start_three() {
    add("a"_host);
    add("b"_host);
    add("c"_host);
    ASSERT_TRUE(until([&] { return leader() != nullptr; }));
  }
  /// Waits for it: on a busy machine its lease may end, and another leads.
  EtcdMember& await_leader() {
    if (!until([&] { return leader() != nullptr; })) throw std::runtime_error("nobody leads");
    return *leader();
  }
  /// Whether all members that run have so many commands, after the log's version.
  bool all_have(std::size_t count) {
    return until([&] {
      return std::ranges::all_of(members, [&](const auto& entry) {
        return !entry.second->engine || entry.second->committed.size() > count;
      });
    });
  }
  /// Members follow at their own pace, so this waits for the slowest.
  void expect_same_everywhere() {
    EXPECT_TRUE(until([&] {
      std::vector<std::vector<std::string>> logs;
      for (const auto& [name, member] : members) {
        if (member->engine) logs.push_back(texts_of(*member));
      }
      return std::ranges::adjacent_find(logs, std::not_equal_to{}) == logs.end();
    }));
  }
};
using EtcdLogSoloTest = EtcdLogLibraryTest;

TEST_F(EtcdLogLibraryTest, GivesEveryMemberTheSameCommandsInOneOrder) {
  lease_ttl = 60s;  // so that one term lasts on a busy machine too
  start_three();
  constexpr std::size_t each = 200;
  for (std::size_t i = 0; i < each; ++i) {
    for (auto& [name, member] : members) member->propose(bytes_of(name + std::to_string(i)));
  }

  // A follower may not have known the leader yet, and was refused; nothing was lost.
  std::size_t refused = 0;
  ASSERT_TRUE(until([&] {
    refused = 0;
    for (const auto& [name, member] : members) refused += member->refusals.size();
    return members.at("a"_host)->committed.size() + refused > 3 * each;
  }));
  ASSERT_TRUE(all_have(3 * each - refused));
  expect_same_everywhere();
  std::uint64_t index = 0;
  for (const consensus::Committed& one : members.at("b"_host)->committed) {
    EXPECT_EQ(++index, one.index);
    EXPECT_EQ(await_leader().leaderships.back().term, one.term);
  }
  EXPECT_EQ(members.at("a"_host)->registry.snapshot(), members.at("c"_host)->registry.snapshot());
}

TEST_F(EtcdLogSoloTest, AnotherLeadsAtOnceWhenTheDetectorFindsTheLeaderFailed) {
  start_three();
  ASSERT_TRUE(commit(await_leader(), "before"));
  EtcdMember& first = await_leader();
  const std::uint64_t first_term = first.leaderships.back().term;

  end(first);
  const auto since = std::chrono::steady_clock::now();
  tell_peers();

  ASSERT_TRUE(until([&] { return leader() != nullptr; }));
  // The lease alone would have taken two seconds.
  EXPECT_LT(std::chrono::steady_clock::now() - since, 1500ms);
  EXPECT_GT(await_leader().leaderships.back().term, first_term);
  ASSERT_TRUE(commit(some_follower(), "after"));
  ASSERT_TRUE(all_have(2));
  EXPECT_EQ((std::vector<std::string>{"2 before", "3 after"}), texts_of(await_leader()));
}

TEST_F(EtcdLogLibraryTest, AnotherLeadsWhenTheLeadersLeaseEnds) {
  start_three();
  EtcdMember& first = await_leader();

  end(first);  // and nobody's detector says so

  ASSERT_TRUE(until([&] { return leader() != nullptr; }));
  ASSERT_TRUE(commit(some_follower(), "after"));
}

TEST_F(EtcdLogSoloTest, HandsOverWhenItLeaves) {
  start_three();
  EtcdMember& first = await_leader();

  bool has_left = false;
  const auto since = std::chrono::steady_clock::now();
  first.engine->prepare_to_leave(consensus::Departure::stop, [&] { has_left = true; });
  ASSERT_TRUE(until([&] { return has_left; }));
  EXPECT_LT(std::chrono::steady_clock::now() - since, 1s);

  ASSERT_TRUE(until([&] { return leader() != nullptr; }));
  EXPECT_NE(&first, leader());
  EXPECT_LT(std::chrono::steady_clock::now() - since, 1500ms);
  EXPECT_TRUE(commit(first, "still-here"));
}

TEST_F(EtcdLogLibraryTest, AReadSeesWhatWasCommittedBeforeIt) {
  start_three();
  for (int i = 0; i < 20; ++i) {
    EtcdMember& writer = await_leader();
    ASSERT_TRUE(commit(writer, "m" + std::to_string(i)));
    const std::uint64_t committed = writer.committed.back().index;
    EtcdMember& reader = some_follower();
    EXPECT_GE(read(reader), committed);
  }
  EXPECT_TRUE(until([&] { return some_follower().engine->status().stale_for == Duration{}; }));
}

TEST_F(EtcdLogLibraryTest, GoesOnWhileOneServerIsAway) {
  start_three();
  ASSERT_TRUE(commit(await_leader(), "one"));

  for (std::size_t server = 0; server < etcd.size(); ++server) {
    etcd.kill(server);
    EXPECT_TRUE(commit(some_follower(), "without" + std::to_string(server)));
    etcd.start(server);
    ASSERT_TRUE(test::eventually([&] { return etcd.is_serving(); }));
    ASSERT_TRUE(commit(some_follower(), "again" + std::to_string(server)));
  }

  EXPECT_GT(read(some_follower()), 0U);
  expect_same_everywhere();
}

TEST_F(EtcdLogLibraryTest, AnotherLeadsWhenTheLeaderAndTheWatchedServerFallSilent) {
  start_three();
  ASSERT_TRUE(commit(await_leader(), "before"));

  end(await_leader());
  etcd.signal(0, SIGSTOP);  // its connections stay open, as after a loss of power

  ASSERT_TRUE(until([&] { return leader() != nullptr; }));
  EXPECT_TRUE(commit(some_follower(), "after"));
}

TEST_F(EtcdLogLibraryTest, ALeaderThatCannotApplyTheLogHandsOver) {
  lease_ttl = 60s;
  start_three();
  EtcdMember& first = await_leader();

  first.can_apply = false;

  EXPECT_TRUE(until([&] { return !first.leads && leader() != nullptr; }));
}

TEST_F(EtcdLogLibraryTest, ALeaderThatReachesOnlyEtcdIsDeposed) {
  lease_ttl = 60s;
  start_three();
  EtcdMember& first = await_leader();

  first.is_mute = true;

  ASSERT_TRUE(until([&] { return !first.leads && leader() != nullptr; }));
  EXPECT_TRUE(commit(await_leader(), "after"));
}

/// The monitors wait for 3 s more. Together with the three pulses until the leader is stale, that
/// would be longer than a healthy holder can go without a renewal.
TEST_F(EtcdLogLibraryTest, ALeaderWithoutEtcdIgnoresPingsLongBeforeItIsStale) {
  lease_ttl = 60s;
  EtcdConfig slow = config();
  slow.pulse = 2s;
  EtcdMember& first = add("a"_host, slow);
  ASSERT_TRUE(until([&] { return first.leads; }));
  const EtcdMember& monitor = add("b"_host);
  ASSERT_TRUE(until([&] { return monitor.last_sent.has_value(); }));
  const consensus::Frame ping = monitor.last_sent.value_or(consensus::Frame{});
  ASSERT_FALSE(member::refusal_of(ping)) << "an agent would answer it without asking its engine";
  const auto answers_a_ping = [&] {
    first.last_sent.reset();
    first.engine->on_frame("b"_host, ping);
    return first.last_sent.has_value();
  };
  ASSERT_TRUE(until(answers_a_ping));

  for (std::size_t server = 0; server < etcd.size(); ++server) etcd.signal(server, SIGSTOP);

  ASSERT_TRUE(until([&] { return !answers_a_ping(); }));
  EXPECT_EQ(first.engine->status().stale_for, Duration::zero());
}

TEST_F(EtcdLogLibraryTest, LosesNothingWhenAllServersStopAndStart) {
  start_three();
  for (int i = 0; i < 10; ++i) ASSERT_TRUE(commit(await_leader(), "m" + std::to_string(i)));
  const std::vector<std::string> before = texts_of(await_leader());

  etcd.kill_all();
  ASSERT_TRUE(
      until([&] { return !to_text(members.at("a"_host)->engine->status().trouble).empty(); }));
  etcd.start_all();

  ASSERT_TRUE(commit(some_follower(), "after"));
  EtcdMember& late = add("late");
  ASSERT_TRUE(until([&] { return texts_of(late).size() > before.size(); }));
  ASSERT_TRUE(std::ranges::equal(texts_of(late) | std::ranges::views::take(before.size()), before));
  ASSERT_TRUE(until([&] { return texts_of(late) == texts_of(*members.at("a"_host)); }));
  EXPECT_TRUE(until([&] { return to_text(late.engine->status().trouble).empty(); }));
}

TEST_F(EtcdLogLibraryTest, RefusesAndSaysWhyWithoutAMajorityOfServers) {
  start_three();
  ASSERT_TRUE(commit(await_leader(), "before"));
  EtcdMember& member = some_follower();

  etcd.kill(0);
  etcd.kill(1);
  const consensus::ReadToken token = member.read();
  ASSERT_TRUE(until([&] { return !member.read_failures.empty(); }));
  EXPECT_EQ(LogRefusal::no_leader, member.read_failures.front());
  EXPECT_FALSE(member.is_read(token));
  // The lease of the leader runs out: nobody may think that it leads.
  ASSERT_TRUE(until([&] { return leader() == nullptr; }));
  ASSERT_TRUE(until([&] {
    return to_text(member.engine->status().trouble).find(etcd.address(0)) != std::string::npos;
  })) << to_text(member.engine->status().trouble);
  EXPECT_NE(std::string::npos, to_text(member.engine->status().trouble).find("does not answer"));
  EXPECT_GT(member.engine->status().stale_for, Duration{});
  ASSERT_TRUE(until([&] { return !member.warnings.empty(); }));

  etcd.start(0);
  etcd.start(1);
  EXPECT_TRUE(commit(member, "after"));
  EXPECT_TRUE(until([&] { return to_text(member.engine->status().trouble).empty(); }))
      << to_text(member.engine->status().trouble);
  EXPECT_TRUE(until([&] { return member.engine->status().stale_for == Duration{}; }));
  expect_same_everywhere();
}

TEST_F(EtcdLogLibraryTest, ALateMemberBeginsWithTheSnapshotInPlaceOfTheEntriesBeforeIt) {
  EtcdConfig frequent = config();
  frequent.snapshot_entries = 10;
  EtcdMember& a = add("a"_host, frequent);
  add("b"_host, frequent);
  ASSERT_TRUE(until([&] { return leader() != nullptr; }));
  for (int i = 0; i < 35; ++i) ASSERT_TRUE(commit(await_leader(), "m" + std::to_string(i)));

  // Entries that are in a snapshot are not in the log.
  ASSERT_TRUE(until([&] { return etcd.count("/rollcall/test/log/", "/rollcall/test/log0") < 20; }));
  // The next snapshot is there before the one that it replaces is gone.
  ASSERT_TRUE(until(
      [&] { return etcd.count("/rollcall/test/snapshot/", "/rollcall/test/snapshot0") == 1; }));
  EtcdMember& late = add("late", frequent);
  ASSERT_TRUE(until([&] { return late.engine->status().applied >= a.engine->status().applied; }));
  ASSERT_TRUE(until([&] { return late.registry.index() == a.registry.index(); }));

  ASSERT_EQ(1U, late.restored.size());
  EXPECT_LT(late.committed.size(), 25U);
  EXPECT_EQ(late.registry.snapshot(), a.registry.snapshot());
  EXPECT_EQ(35U, late.registry.find("g")->members().size());
}

TEST_F(EtcdLogLibraryTest, TakesCommandsAsLargeAsTheyMayBeAndRefusesLargerOnes) {
  start_three();
  EtcdMember& member = some_follower();
  ASSERT_TRUE(until([&] { return !member.engine->status().leader.empty(); }));

  ByteVector largest(registry::command_bytes_max, std::byte{1});
  member.propose(largest);  // on its way together with the next one
  ByteVector other = largest;
  other.back() = std::byte{2};
  ASSERT_TRUE(commit(member, other));
  ASSERT_TRUE(commit(member, largest));

  EXPECT_EQ(0, std::ranges::count(member.refusals, LogRefusal::too_large));
  largest.push_back(std::byte{1});
  member.propose(largest);
  EXPECT_TRUE(
      until([&] { return std::ranges::count(member.refusals, LogRefusal::too_large) == 1; }));
}

TEST_F(EtcdLogLibraryTest, NeedsNoRevisionsThatEtcdHasCompacted) {
  start_three();
  for (int i = 0; i < 5; ++i) ASSERT_TRUE(commit(await_leader(), "m" + std::to_string(i)));
  EtcdMember& member = some_follower();
  ASSERT_TRUE(all_have(5));

  const std::string answer = etcd.post("/v3/kv/range", R"({"key":"YQ=="})");
  const auto at = answer.find("\"revision\":\"") + 12;
  etcd.post("/v3/kv/compaction",
            R"({"revision":")" + answer.substr(at, answer.find('"', at) - at) + R"("})");

  EXPECT_TRUE(commit(member, "after"));
  EtcdMember& late = add("late");
  EXPECT_TRUE(until([&] { return texts_of(late) == texts_of(member); }));
}

TEST_F(EtcdLogLibraryTest, SaysHowToTurnOnAGatewayThatIsOff) {
  for (std::size_t server = 0; server < etcd.size(); ++server) etcd.restart_without_gateway(server);

  EtcdMember& member = add("a"_host);

  EXPECT_TRUE(until([&] {
    return to_text(member.engine->status().trouble).find("enable-grpc-gateway: true") !=
           std::string::npos;
  })) << to_text(member.engine->status().trouble);
}

TEST_F(EtcdLogLibraryTest, StopsFollowingALogThatWasRemovedAndSaysSo) {
  start_three();
  ASSERT_TRUE(commit(await_leader(), "one"));

  // "/rollcall/" to "/rollcall0"
  etcd.post("/v3/kv/deleterange", R"({"key":"L3JvbGxjYWxsLw==","range_end":"L3JvbGxjYWxsMA=="})");
  end(*members.at("b"_host));
  add("new");

  EtcdMember& old = *members.at("a"_host);
  ASSERT_TRUE(until([&] {
    old.engine->read({});
    return to_text(old.engine->status().trouble).find("restart") != std::string::npos;
  })) << to_text(old.engine->status().trouble);
}

}  // namespace
}  // namespace rollcall::runtime::etcd
