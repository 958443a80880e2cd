// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/consensus/coordinator/lease_notes.hpp"

#include <gtest/gtest.h>

namespace rollcall::consensus {
namespace {

using namespace std::chrono_literals;

/// The leader of term 2 has noted that 6 s are left of a lease of 10 s.
class LeaseNotesTest : public testing::Test {
 protected:
  void SetUp() override {
    registry::Join join{.group = "jobs", .member = {}};
    join.member.id = "worker";
    join.member.ttl = 10s;
    const ByteVector command = registry::encode({.request = {}, .action = join});
    ASSERT_TRUE(registry_.apply({.term = 1, .index = 1, .command = command}));
    ASSERT_EQ(lead(2, 1), 10s);
    now_ += 4s;
    commit_note();
  }
  /// Returns the time that the lease gets.
  Duration lead(std::uint64_t term, std::uint64_t previous) {
    leadership_ = {.is_leading = true, .term = term, .leader = {}, .previous_term = previous};
    AgreementEffects effects;
    notes_.on_leading({now_, registry_, leadership_, true, effects});
    return keeper_.next_deadline() - now_;
  }
  void commit_note() {
    ASSERT_EQ(notes_.next_deadline(now_), now_);
    const Committed entry{leadership_.term, registry_.index() + 1, notes_.next_entry(now_)};
    ASSERT_TRUE(registry_.apply({entry.term, entry.index, entry.command}));
    ASSERT_TRUE(notes_.on_committed(entry));
  }
  bool renews() {
    return keeper_.on_heartbeat("jobs", "worker", now_) == registry::Heartbeat::renewed;
  }

  Instant now_{};
  Leadership leadership_;
  registry::Registry registry_{LifeId{1, 2}};
  registry::LeaseKeeper keeper_;
  LeaseNotes notes_{keeper_};
};

TEST_F(LeaseNotesTest, PassFromLeaderToLeader) {
  EXPECT_EQ(lead(5, 2), 6s);
  commit_note();
  EXPECT_EQ(lead(6, 5), 6s);
}

TEST_F(LeaseNotesTest, AreVoidAfterALeaderThatWroteNone) {
  EXPECT_EQ(lead(4, 3), 10s);
}

TEST_F(LeaseNotesTest, AreVoidAfterASnapshot) {
  notes_.on_restored();
  EXPECT_EQ(lead(3, 2), 10s);
}

TEST_F(LeaseNotesTest, AreWithdrawnBeforeARenewalCounts) {
  EXPECT_FALSE(renews());
  EXPECT_FALSE(renews());
  commit_note();
  EXPECT_TRUE(renews());
  EXPECT_EQ(notes_.next_deadline(now_), never);
  EXPECT_EQ(lead(3, 2), 10s);
}

TEST_F(LeaseNotesTest, AreWithdrawnByALeaderThatResumesItsTerm) {
  lead(2, 1);
  EXPECT_FALSE(renews());
  commit_note();
  EXPECT_TRUE(renews());
  EXPECT_EQ(lead(3, 2), 10s);
}

}  // namespace
}  // namespace rollcall::consensus
