// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/log/detour.hpp"

#include <gtest/gtest.h>

#include "base/samples.hpp"

namespace rollcall::member {
namespace {

class DetourTest : public testing::Test {
 protected:
  DetourTest() {
    for (const std::string& name : {leader_, source_}) {
      consensus::Peer& peer = peers_.emplace_back();
      peer.name = name;
      peer.voter = peers_.size();
    }
    detour_.on_peers(peers_);
    (void)detour_.on_frame(source_, consensus::FetchReply(), now_);
    detour_.on_unreachable(leader_, now_);
  }
  bool arrives(const std::string& through, const consensus::Frame& frame) {
    consensus::Relay relay{.member = leader_, .is_passed_on = true, .frame = {}};
    consensus::encode_frame(frame, relay.frame);
    return std::holds_alternative<Detour::Arrived>(detour_.on_frame(through, relay, now_));
  }

  std::string leader_ = sample::host_name(1);
  std::string source_ = sample::host_name(2);
  Instant now_{};
  std::vector<consensus::Peer> peers_;
  Detour detour_{sample::host_name(0)};
};

TEST_F(DetourTest, GoesThroughTheSourceUntilTheLeaderIsHeardDirectly) {
  EXPECT_EQ(detour_.copy_of(leader_, consensus::ProposeFrame(), now_).value().to, source_);
  EXPECT_FALSE(
      detour_.copy_of(leader_, consensus::Renew(), now_ + consensus::Timing::detour_lifetime));
  (void)detour_.on_frame(leader_, consensus::RenewReply(), now_);
  EXPECT_FALSE(detour_.copy_of(leader_, consensus::Renew(), now_));
}

TEST_F(DetourTest, AlsoGoesThroughTheSourceWhileARenewalIsOverdue) {
  (void)detour_.on_frame(leader_, consensus::RenewReply(), now_);
  EXPECT_FALSE(detour_.copy_of(leader_, consensus::Renew(), now_));

  now_ += 2 * consensus::Timing::detour_after;
  EXPECT_EQ(detour_.copy_of(leader_, consensus::Renew(), now_).value().to, source_);

  (void)detour_.on_frame(leader_, consensus::RenewReply(), now_);
  EXPECT_FALSE(detour_.copy_of(leader_, consensus::Renew(), now_));
}

TEST_F(DetourTest, DropsTheFramesOfAnOutdatedMemberButNotOfAListedOneWithItsName) {
  const std::string old = sample::host_name(3);
  consensus::Peer& self = peers_.emplace_back();
  self.name = sample::host_name(0);
  self.outdated = {leader_, old};
  std::ranges::sort(self.outdated);
  detour_.on_peers(peers_);
  const auto arrives_from = [this](const std::string& name) {
    return std::holds_alternative<Detour::Arrived>(
        detour_.on_frame(name, consensus::Renew(), now_));
  };

  EXPECT_FALSE(arrives_from(old));
  EXPECT_TRUE(arrives_from(leader_));
  EXPECT_TRUE(arrives_from(sample::host_name(4))) << "a newcomer whose record is on its way";
}

TEST_F(DetourTest, TakesNoReportInAnothersNameAndRepliesOnlyFromItsSource) {
  EXPECT_TRUE(arrives(source_, consensus::RenewReply()));
  EXPECT_FALSE(arrives(sample::host_name(3), consensus::RenewReply()));
  EXPECT_FALSE(arrives(source_, consensus::CutReport()));
  EXPECT_FALSE(arrives(source_, consensus::Relay{.member = source_, .frame = {}}));
}

}  // namespace
}  // namespace rollcall::member
