// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/log/agreement_front.hpp"

#include <deque>

#include <gtest/gtest.h>

#include "base/leading.hpp"
#include "protocol/member/log/status_pacer.hpp"

namespace rollcall::member {
namespace {

/// A member that has replayed a view which db2 leads.
class AgreementFrontTest : public testing::Test {
 protected:
  AgreementFrontTest() {
    registry::MemberSpec leader;
    leader.id = "db2";
    leader.life.id = {.high = 2, .low = 2};
    front_.on_status(of_log_, {}, effects_);
    commit({{}, registry::ChangeCluster{.removed = {}, .joined = {leader}}});
  }

  AgreementFront::News give(consensus::LogEvent event) {
    effects_.clear();
    agreement_.on_log(std::move(event), {}, effects_);
    return front_.review({}, effects_);
  }
  void commit(const registry::Command& command) {
    give(consensus::Committed{.term = 1, .index = ++index_, .command = encode(command)});
  }
  AgreementFront::News hear_leader() {
    return give(consensus::Leadership{.term = 1, .leader = "db2"});
  }
  AgreementFront::News confirm_read() {
    return give(consensus::ReadReady{std::get<consensus::ReadFromLog>(effects_.back()).token});
  }

  consensus::Agreement agreement_{{.self = "db1", .cluster = {1, 1}, .session = {1, 2}, .cut = {}},
                                  {}};
  AgreementFront front_{agreement_, "db1"};
  consensus::AgreementEffects effects_;
  consensus::LogStatus of_log_{.log = {1, 3}};
  std::uint64_t index_ = 0;
};

TEST_F(AgreementFrontTest, HearingALeaderDoesNotEndTheReplay) {
  EXPECT_FALSE(hear_leader().has_new_view);

  EXPECT_FALSE(front_.is_open());
  EXPECT_FALSE(front_.leader());
  EXPECT_TRUE(front_.gate().should_wait(ReadGate::wait_max));
  EXPECT_EQ(front_.status(of_log_, {}).unready.kind, consensus::Reason::Kind::not_caught_up);
}

TEST_F(AgreementFrontTest, AnnouncesThePresentStateAfterItsOwnRead) {
  hear_leader();

  const auto news = confirm_read();

  EXPECT_TRUE(news.must_read_again && news.has_new_view && news.has_new_leader);
  EXPECT_EQ(front_.leader().value_or(ClusterLeader()).name, "db2");
  EXPECT_FALSE(front_.status(of_log_, {}).unready);
  EXPECT_TRUE(effects_.empty());
}

TEST_F(AgreementFrontTest, ProposesAJoinWithoutARead) {
  hear_leader();
  confirm_read();

  front_.submit(front_.next_token(), registry::Join{"jobs", {.id = "a"}}, never, {}, effects_);

  ASSERT_EQ(effects_.size(), 1U);
  EXPECT_TRUE(std::holds_alternative<consensus::ProposeToLog>(effects_.back()));
}

TEST_F(AgreementFrontTest, ALeaderWhoseReplayHasStoppedAnswersNothing) {
  give(consensus::Restored{.term = 1, .index = 9, .snapshot = {}});

  give(consensus::Leadership{.is_leading = true, .term = 2, .leader = "db1"});
  confirm_read();

  EXPECT_FALSE(front_.is_open());
}

TEST_F(AgreementFrontTest, AMemberThatHasStoppedApplyingIsNotReadyAndGrowsStale) {
  hear_leader();
  confirm_read();

  give(consensus::Restored{.term = 1, .index = 9, .snapshot = {}});

  const auto status = front_.status(of_log_, Instant() + std::chrono::seconds(5));
  EXPECT_TRUE(to_text(status.unready).contains("stopped following"));
  EXPECT_EQ(status.stale_for, std::chrono::seconds(5));
}

TEST_F(AgreementFrontTest, AForkWithdrawsReadsAndTheLeader) {
  hear_leader();
  confirm_read();

  of_log_.fork = {consensus::Reason::Kind::second_leader};
  of_log_.stale_for = stale_forever;
  front_.on_status(of_log_, Instant() + std::chrono::hours(1), effects_);
  const auto news = front_.review({}, effects_);

  EXPECT_TRUE(news.must_read_again && news.has_new_leader);
  EXPECT_FALSE(front_.is_open());
  EXPECT_FALSE(front_.gate().should_wait(ReadGate::wait_max));
  EXPECT_FALSE(front_.leader());
  EXPECT_EQ(front_.current_at(), Instant());
}

TEST_F(AgreementFrontTest, TheLeasesOfDeadProcessesTakeTurnsAndAllEnd) {
  const auto join = [this](const std::string& group) {
    registry::Join action{.group = group, .member = {}};
    action.member.id = "billing-7c9d8f6b5d-x2k4p";
    action.member.ttl = std::chrono::seconds(10);
    commit({{}, action});
    return registry::MemberName{group, action.member.id};
  };
  hear_leader();
  const std::vector few{join("scheduler"), join("reports")};
  std::vector<registry::MemberName> many;
  while (many.size() < 4 * AgreementFront::ending_max) {
    many.push_back(join("orders/" + std::to_string(many.size())));
  }
  const auto count_left = [this](const std::vector<registry::MemberName>& holders) {
    return static_cast<std::size_t>(std::ranges::count_if(
        holders, [this](const auto& one) { return agreement_.registry().find_member(one); }));
  };
  std::deque<registry::Command> proposed;
  const auto commit_until = [&](const auto& is_done) {
    while (true) {
      for (const auto& effect : std::exchange(effects_, {})) {
        const auto* const proposal = std::get_if<consensus::ProposeToLog>(&effect);
        if (proposal) proposed.push_back(registry::decode_command(proposal->command).value());
      }
      if (proposed.empty() || is_done()) return;
      commit(proposed.front());
      proposed.pop_front();
    }
  };

  front_.end_leases(many, {}, effects_);
  front_.end_leases(few, {}, effects_);

  commit_until([&] { return count_left(few) == 0; });
  EXPECT_EQ(count_left(few), 0U);
  EXPECT_GT(count_left(many), 2 * AgreementFront::ending_max);
  commit_until([] { return false; });
  EXPECT_EQ(count_left(many), 0U);
}

class StaleFrontTest : public AgreementFrontTest {
 protected:
  void age_copy(Duration age) {
    hear_leader();
    confirm_read();
    of_log_.stale_for = age;
    front_.on_status(of_log_, {}, effects_);
    effects_.clear();
  }
  void renew_with_copy_of_age(Duration age) {
    age_copy(age);
    front_.renew(front_.next_token(), {"nightly-backup", "worker-1"}, until_, {}, effects_);
    front_.review({}, effects_);
  }
  [[nodiscard]] bool sends_renewal() const {
    return std::ranges::any_of(effects_, [](const auto& effect) {
      const auto* const send = std::get_if<consensus::SendToMember>(&effect);
      return send != nullptr && std::holds_alternative<consensus::Renew>(send->frame);
    });
  }

  Instant until_{std::chrono::milliseconds(2500)};
};

TEST_F(StaleFrontTest, AMemberThatIsSlightlyBehindRenewsAtOnce) {
  renew_with_copy_of_age(std::chrono::milliseconds(2999));

  EXPECT_TRUE(sends_renewal());
}

TEST_F(StaleFrontTest, AStaleMemberRenewsOnlyAfterItHasCaughtUp) {
  renew_with_copy_of_age(std::chrono::seconds(3));
  ASSERT_FALSE(sends_renewal());

  EXPECT_TRUE(confirm_read().is_current_again);

  EXPECT_TRUE(sends_renewal());
  EXPECT_EQ(front_.status(of_log_, {}).stale_for, Duration::zero());
}

TEST_F(StaleFrontTest, AStaleMemberStartsALeaseOnlyAfterItHasCaughtUp) {
  const auto proposes = [this] {
    return std::ranges::any_of(effects_, [](const auto& effect) {
      return std::holds_alternative<consensus::ProposeToLog>(effect);
    });
  };
  age_copy(std::chrono::seconds(3));
  const registry::Join join{.group = "nightly-backup",
                            .member = {.id = "worker-1", .ttl = std::chrono::seconds(10)}};

  front_.submit(front_.next_token(), join, until_, {}, effects_);
  front_.review({}, effects_);
  ASSERT_FALSE(proposes());

  confirm_read();
  EXPECT_TRUE(proposes());
}

TEST_F(StaleFrontTest, AMemberThatStaysStaleSaysThatNothingWasRenewed) {
  renew_with_copy_of_age(std::chrono::seconds(3));

  agreement_.on_deadline(until_, effects_);
  front_.review(until_, effects_);

  EXPECT_FALSE(sends_renewal());
  EXPECT_EQ(std::get<consensus::HeartbeatAnswered>(effects_.back()).result,
            std::unexpected(consensus::RequestFailure::no_leader));
}

}  // namespace
}  // namespace rollcall::member
