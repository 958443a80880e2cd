// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/consensus/coordinator/leader_choice.hpp"

#include <gmock/gmock.h>

#include "base/samples.hpp"

namespace rollcall::consensus {
namespace {

/// A view of three, of which the first avoids leading.
class LeaderChoiceTest : public testing::Test {
 protected:
  void SetUp() override {
    registry::ViewDelta draft;
    for (std::size_t i = 0; i < 3; ++i) {
      Peer& peer = peers_.emplace_back();
      registry::MemberSpec spec;
      spec.id = peer.name = sample::host_name(i);
      spec.life = peer.life = {1, {7, i}};
      peer.avoids_leading = i == 0;
      cluster_.add(registry::Record(spec), 1, draft);
    }
  }
  [[nodiscard]] ClusterPicture picture() const {
    ClusterPicture made(peers_[1].name, std::chrono::seconds(5));
    made.set_peers(peers_, {});
    made.set_view(cluster_, {});
    return made;
  }
  [[nodiscard]] std::string chosen() const { return leader_after({}, cluster_, picture()); }

  std::vector<Peer> peers_;
  registry::Group cluster_{"cluster", 0};
};

TEST_F(LeaderChoiceTest, TakesTheFirstLiveMemberThatIsWilling) {
  EXPECT_EQ(chosen(), peers_[1].name);
  peers_[1].state = Peer::State::failed;
  EXPECT_EQ(chosen(), peers_[2].name);
  peers_[2].avoids_leading = true;
  EXPECT_EQ(chosen(), "");
}

TEST_F(LeaderChoiceTest, TellsAnOperatorWhatStandsInTheWay) {
  using testing::HasSubstr;
  EXPECT_EQ(why_not_leader(peers_[1].name, picture()), "");
  EXPECT_THAT(why_not_leader(peers_[0].name, picture()), HasSubstr("vote: never"));
  peers_[2].state = Peer::State::suspect;
  EXPECT_THAT(why_not_leader(peers_[2].name, picture()), HasSubstr("not alive"));
}

TEST_F(LeaderChoiceTest, AnUnknownMemberIsNotFailedWhileBatchesMayBringIt) {
  using std::chrono::seconds;
  peers_.pop_back();
  peers_[1].awaits_members = true;
  ClusterPicture seen = picture();
  seen.set_view(cluster_, Instant(seconds(30)));
  EXPECT_TRUE(seen.failed().empty());
  peers_[1].awaits_members = false;
  seen.set_peers(peers_, Instant(seconds(40)));
  EXPECT_TRUE(seen.failed().empty());
  seen.on_deadline(Instant(seconds(45)));
  EXPECT_EQ(seen.failed().size(), 1U);
}

}  // namespace
}  // namespace rollcall::consensus
