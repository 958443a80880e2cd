// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <chrono>
#include <utility>
#include <variant>

#include <gtest/gtest.h>

#include "base/sample_names_test.hpp"
#include "protocol/consensus/replica/replica.hpp"

/// One replica and every word to and from it: who may begin a log.
namespace rollcall::consensus {
namespace {

using namespace std::chrono_literals;

/// Of "b", which would begin a log.
ReplicaConfig introducer() {
  ReplicaConfig config;
  config.self = "b"_host;
  config.raft.self = raft::VoterId{2};
  config.begins_alone = true;
  return config;
}
const std::vector<Peer> blank_peers = {
    {.name = "a"_host, .life = {}, .voter = 1, .log = {}, .zone = {}, .address = {}},
    {.name = "b"_host, .life = {}, .voter = 2, .log = {}, .zone = {}, .address = {}}};

/// With these peers, for as long as it has something to do.
void run(Replica& replica, const Peers& peers, Instant& now, ReplicaEffects& effects) {
  replica.on_peers(peers, now, effects);
  for (int i = 0; i < 100 && replica.next_deadline() < never; ++i) {
    now = std::max(now, replica.next_deadline());
    replica.on_deadline(now, effects);
  }
}

TEST(ReplicaBeginTest, WhoPromisedDoesNotBegin) {
  const ReplicaConfig config = introducer();
  Instant now{};
  Replica replica = std::move(*Replica::create(config, {}, now));
  ReplicaEffects effects;

  replica.on_frame("a"_host, BeginAsk{.from = raft::VoterId{1}, .token = 9}, now, effects);
  ASSERT_EQ(effects.size(), 1U);
  EXPECT_EQ(std::get<SendFrame>(effects[0]).frame,
            Frame(BeginReply{.granted = true, .log = {}, .token = 9}));
  effects.clear();
  replica.on_frame("c"_host, BeginAsk{.from = raft::VoterId{3}, .token = 1}, now, effects);
  EXPECT_EQ(std::get<SendFrame>(effects.at(0)).frame,
            Frame(BeginReply{.granted = false, .log = {}, .token = 1}));
  effects.clear();
  replica.on_peers(blank_peers, now, effects);
  EXPECT_TRUE(replica.log().is_nobody());

  const Instant promised_until = now + Timing::begin_promise;
  while (now < promised_until) {
    EXPECT_TRUE(replica.log().is_nobody());
    ASSERT_GT(replica.next_deadline(), now);
    now = replica.next_deadline();
    replica.on_deadline(now, effects);
  }
  EXPECT_EQ(now, promised_until);
  EXPECT_FALSE(replica.log().is_nobody());
}

TEST(ReplicaBeginTest, WhoLostItsLogBeginsNoOther) {
  ReplicaConfig config = introducer();
  config.lost_log = {7, 7};
  Instant now{};
  Replica replica = std::move(*Replica::create(config, {}, now));
  ReplicaEffects effects;
  run(replica, blank_peers, now, effects);
  EXPECT_TRUE(replica.log().is_nobody());
  EXPECT_NE(to_text(replica.status(now).trouble).find(to_text(config.lost_log)), std::string::npos)
      << to_text(replica.status(now).trouble);

  // Nor may others: whoever has the log is only not here yet.
  effects.clear();
  replica.on_frame("a"_host, BeginAsk{.from = raft::VoterId{1}, .token = 9}, now, effects);
  ASSERT_EQ(effects.size(), 1U);
  EXPECT_EQ(std::get<SendFrame>(effects[0]).frame,
            Frame(BeginReply{.granted = false, .log = {}, .token = 9}));
}

/// Its voters are only not here yet.
TEST(ReplicaBeginTest, NobodyBeginsALogBesideOneThatOthersFollow) {
  Instant now{};
  Replica replica = std::move(*Replica::create(introducer(), {}, now));
  ReplicaEffects effects;
  std::vector<Peer> peers = blank_peers;
  peers[0].knows_a_log = true;
  run(replica, peers, now, effects);
  EXPECT_TRUE(replica.log().is_nobody());
  run(replica, blank_peers, now, effects);
  EXPECT_FALSE(replica.log().is_nobody());
}

TEST(ReplicaBeginTest, WhoHasLeftAndComesBackLeavesNoMore) {
  ReplicaConfig config;
  config.self = "a"_host;
  config.raft.self = raft::VoterId{1};
  const Instant now{};
  Replica replica = std::move(*Replica::create(config, {}, now));
  ReplicaEffects effects;
  std::vector<Peer> peers = {
      {.name = "a"_host, .life = {1, {1, 1}}, .voter = 1, .log = {}, .zone = {}}};
  replica.on_peers(peers, now, effects);
  replica.prepare_to_leave(now, effects);
  EXPECT_TRUE(replica.has_handed_over());
  replica.on_peers(peers, now, effects);
  EXPECT_TRUE(replica.has_handed_over());

  peers[0].life = {2, {2, 2}};
  replica.on_peers(peers, now, effects);

  EXPECT_FALSE(replica.has_handed_over()) << "there is nothing to hand over";
}

TEST(ReplicaBeginTest, WhoWasStoppedWhileItBeganBeginsTheSameLogAgain) {
  ReplicaConfig config;
  config.self = "a"_host;
  config.raft.self = raft::VoterId{1};
  config.begins_alone = true;
  config.seed = 3;
  const Instant now{};
  const std::vector<Peer> peers = {
      {.name = "a"_host, .life = {}, .voter = 1, .log = {}, .zone = {}, .address = {}}};
  Replica first = std::move(*Replica::create(config, {}, now));
  ReplicaEffects effects;
  first.on_peers(peers, now, effects);
  const LogId log = std::get<KeepLog>(effects.at(0)).log;
  ASSERT_TRUE(std::holds_alternative<raft::Store>(effects.at(1)));

  config.seed = 4;
  config.begins_alone = false;
  Replica again = std::move(*Replica::create(config, {.log = log, .raft = {}}, now));
  effects.clear();
  again.on_peers(peers, now, effects);
  EXPECT_EQ(again.log(), log);
  EXPECT_TRUE(std::holds_alternative<raft::Store>(effects.at(0)));

  // Another member's log is none that it may begin.
  config.raft.self = raft::VoterId{2};
  config.begins_alone = true;
  Replica other = std::move(*Replica::create(config, {.log = log, .raft = {}}, now));
  effects.clear();
  other.on_peers(peers, now, effects);
  EXPECT_TRUE(effects.empty());
}

/// Others may have looked for it meanwhile.
TEST(ReplicaBeginTest, TimeInWhichItWasStoppedIsNoSilence) {
  ReplicaConfig config;
  config.self = "a"_host;
  config.raft.self = raft::VoterId{1};
  config.begins_alone = true;
  config.begin_silence = 3s;
  Instant now{};
  Replica replica = std::move(*Replica::create(config, {}, now));
  ReplicaEffects effects;
  replica.on_peers(
      {{.name = "a"_host, .life = {}, .voter = 1, .log = {}, .zone = {}, .address = {}}}, now,
      effects);
  const auto run_until = [&](Instant end) {
    while (replica.next_deadline() <= end) {
      now = replica.next_deadline();
      replica.on_deadline(now, effects);
    }
  };
  run_until(Instant{} + 2900ms);

  now += 10s;
  replica.on_deadline(now, effects);
  EXPECT_TRUE(replica.log().is_nobody());
  run_until(now + 1s);
  EXPECT_FALSE(replica.log().is_nobody());
}

}  // namespace
}  // namespace rollcall::consensus
