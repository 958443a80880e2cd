// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/consensus/coordinator/heartbeats.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include <gtest/gtest.h>

#include "base/prng.hpp"
#include "protocol/consensus/coordinator/proposals.hpp"
#include "protocol/consensus/coordinator/reads.hpp"
#include "protocol/registry/commands.hpp"

namespace rollcall::consensus {
namespace {

using namespace std::chrono_literals;
using registry::Heartbeat;

AgreementConfig config_of_a() {
  AgreementConfig config;
  config.self = "a";
  return config;
}

/// The leader, whose log may have more than has been applied here.
class HeartbeatsTest : public testing::Test {
 protected:
  HeartbeatsTest() { keeper_.on_leading(registry_, now_); }

  std::uint64_t apply(decltype(registry::Command::action) action) {
    const auto applied = registry_.apply(
        {.term = 1,
         .index = ++index_,
         .command = registry::encode({.request = {}, .action = std::move(action)})});
    EXPECT_TRUE(applied.has_value());
    keeper_.on_applied(*applied, registry_, now_);
    return index_;
  }
  std::uint64_t join() {
    registry::Join join{.group = "jobs", .member = {}};
    join.member.id = "x";
    join.member.address = "10.0.0.1:1";
    join.member.ttl = 2s;
    return apply(std::move(join));
  }
  void evict(std::uint64_t granted) {
    apply(registry::Evict{registry::Cause::removed, {{"jobs", "x", granted}}});
  }
  void heartbeat() {
    heartbeats_.heartbeat(RequestToken{1}, {"jobs", "x"}, now_ + 1s, keeper_, at());
  }
  void renew(std::uint64_t token = 7) {
    heartbeats_.on_renew("b", {.token = token, .group = "jobs", .id = "x"}, keeper_, at());
  }
  /// The log confirms the read that was asked for last.
  void confirm() {
    ASSERT_FALSE(reads().empty());
    confirm(reads().back());
  }
  void confirm(ReadToken read) {
    effects_.clear();
    heartbeats_.on_ready(read, at());
    heartbeats_.check_invariants();
  }
  [[nodiscard]] std::vector<ReadToken> reads() const {
    std::vector<ReadToken> found;
    for (const AgreementEffect& effect : effects_) {
      const auto* const asked = std::get_if<ReadFromLog>(&effect);
      if (asked != nullptr) found.push_back(asked->token);
    }
    return found;
  }
  /// The tokens of the other member's renewals that are answered.
  [[nodiscard]] std::vector<std::uint64_t> replies() const {
    std::vector<std::uint64_t> found;
    for (const AgreementEffect& effect : effects_) {
      const auto* const sent = std::get_if<SendToMember>(&effect);
      if (sent != nullptr) found.push_back(std::get<RenewReply>(sent->frame).token);
    }
    return found;
  }
  void pass(Duration time) {
    now_ += time;
    if (heartbeats_.next_deadline() <= now_) heartbeats_.on_deadline(keeper_, at());
    heartbeats_.check_invariants();
  }
  /// What this member's client, or the other member, is told.
  std::optional<Heartbeat> told() {
    for (const AgreementEffect& effect : effects_) {
      if (const auto* const own = std::get_if<HeartbeatAnswered>(&effect)) return *own->result;
      if (const auto* const sent = std::get_if<SendToMember>(&effect)) {
        return std::get<RenewReply>(sent->frame).outcome;
      }
    }
    return std::nullopt;
  }
  Moment at() {
    return {.now = now_,
            .registry = registry_,
            .leadership = leadership_,
            .is_leading = true,
            .effects = effects_};
  }

  Instant now_{};
  std::uint64_t index_ = 0;
  registry::Registry registry_{LifeId{1, 2}};
  registry::LeaseKeeper keeper_;
  Leadership leadership_{.is_leading = true, .term = 1, .leader = "a"};
  AgreementEffects effects_;
  LeaseHeartbeats heartbeats_{config_of_a()};
};

TEST_F(HeartbeatsTest, TwoProcessesOfAMemberAskWithDifferentTokens) {
  leadership_ = {.is_leading = false, .term = 1, .leader = "b"};
  const Moment moment{.now = now_,
                      .registry = registry_,
                      .leadership = leadership_,
                      .is_leading = false,
                      .effects = effects_};
  Prng prng(1);
  for (int process = 0; process < 2; ++process) {
    AgreementConfig config = config_of_a();
    config.session = prng.life_id();
    LeaseHeartbeats(config).heartbeat(RequestToken{1}, {"jobs", "x"}, now_ + 1s, keeper_, moment);
    Reads(config).read(RequestToken{2}, now_ + 1s, moment);
    Proposals(ProposalOwner::requests, config).add({}, moment);
  }

  ASSERT_EQ(effects_.size(), 6U);
  EXPECT_NE(std::get<Renew>(std::get<SendToMember>(effects_[0]).frame).token,
            std::get<Renew>(std::get<SendToMember>(effects_[3]).frame).token);
  EXPECT_NE(std::get<ReadFromLog>(effects_[1]).token, std::get<ReadFromLog>(effects_[4]).token);
  EXPECT_NE(std::get<ProposeToLog>(effects_[2]).token, std::get<ProposeToLog>(effects_[5]).token);
}

TEST_F(HeartbeatsTest, WhatIsStillThereWhenTheReadIsReadyIsRenewed) {
  join();
  heartbeat();
  confirm();
  EXPECT_EQ(told(), Heartbeat::renewed);
}

TEST_F(HeartbeatsTest, WhoWasEvictedByWhatWasNotAppliedYetHasRenewedNothing) {
  const std::uint64_t granted = join();
  heartbeat();
  evict(granted);
  confirm();
  EXPECT_EQ(told(), Heartbeat::no_such_lease);

  const std::uint64_t again = join();
  effects_.clear();
  renew();
  evict(again);
  confirm();
  EXPECT_EQ(told(), Heartbeat::no_such_lease);
}

/// The operator's agent can apply a drain before a leader with a slow disk does.
TEST_F(HeartbeatsTest, WhoWasDrainedByWhatWasNotAppliedYetIsToldSo) {
  join();
  renew();
  const std::uint64_t incarnation = registry_.find("jobs")->leader()->since;
  apply(registry::Drain{{"jobs", "x", incarnation}});
  confirm();
  EXPECT_EQ(told(), Heartbeat::expiring);
}

TEST_F(HeartbeatsTest, WhoseJoinWasNotAppliedYetIsNotedOnceMore) {
  renew();
  join();
  confirm();
  EXPECT_EQ(told(), Heartbeat::not_leading);

  evict(index_);
  effects_.clear();
  heartbeat();
  join();
  confirm();
  EXPECT_EQ(told(), std::nullopt);
  now_ = heartbeats_.next_deadline();
  heartbeats_.on_deadline(keeper_, at());
  confirm();
  EXPECT_EQ(told(), Heartbeat::renewed);
}

/// It has no lease, and is told so at once.
TEST_F(HeartbeatsTest, AMemberWithoutALeaseIsNotAskedToWait) {
  registry::Join join{.group = "jobs", .member = {}};
  join.member.id = "x";
  join.member.address = "10.0.0.1:1";
  apply(std::move(join));
  heartbeat();
  confirm();
  EXPECT_EQ(told(), Heartbeat::no_such_lease);
}

TEST_F(HeartbeatsTest, ASlowReadDoesNotHoldBackTheNextAndConfirmsNothingThatCameLater) {
  join();
  renew(1);
  pass(10ms);
  renew(2);
  renew(3);
  EXPECT_EQ(reads().size(), 1U);

  pass(240ms);
  const std::vector<ReadToken> asked = reads();
  ASSERT_EQ(asked.size(), 2U);

  confirm(asked[0]);
  EXPECT_EQ(replies(), (std::vector<std::uint64_t>{1}));
  confirm(asked[1]);
  EXPECT_EQ(replies(), (std::vector<std::uint64_t>{2, 3}));
}

TEST_F(HeartbeatsTest, FewReadsAreOpenAndTheLastConfirmsAllBeforeIt) {
  join();
  for (std::uint64_t token = 1; token <= 60; ++token) {
    renew(token);
    pass(1s);
  }
  const std::vector<ReadToken> asked = reads();
  ASSERT_EQ(asked.size(), 8U);

  confirm(asked.back());
  EXPECT_EQ(replies().size(), 8U);
  confirm();
  EXPECT_EQ(replies().size(), 52U);
  confirm(asked.front());
  EXPECT_TRUE(effects_.empty());
}

TEST_F(HeartbeatsTest, AnOverloadedLogIsAskedAgainAfterAPause) {
  join();
  renew(1);
  const ReadToken refused = reads().at(0);
  effects_.clear();

  heartbeats_.on_failed(refused, LogRefusal::overloaded, at());
  renew(2);
  EXPECT_TRUE(effects_.empty());

  pass(Timing::retry_min);
  confirm();
  EXPECT_EQ(replies(), (std::vector<std::uint64_t>{1, 2}));
}

TEST_F(HeartbeatsTest, ManyMembersShareARoundButNoneWaitsTwiceInARow) {
  join();
  int rounds = 0;
  for (int member = 0; member < 200; ++member) {
    effects_.clear();
    now_ += 2ms;
    heartbeats_.on_renew("db" + std::to_string(member), {7, "jobs", "x"}, keeper_, at());
    if (effects_.empty()) continue;
    confirm();
    ++rounds;
  }
  EXPECT_LE(rounds, 40);
  EXPECT_LE(heartbeats_.next_deadline(), now_ + 20ms);

  heartbeats_.on_renew("db100", {8, "jobs", "x"}, keeper_, at());
  confirm();
  EXPECT_EQ(told(), Heartbeat::renewed);
}

}  // namespace
}  // namespace rollcall::consensus
