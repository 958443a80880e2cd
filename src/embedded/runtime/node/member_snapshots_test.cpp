// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/node/member_snapshots.hpp"

#include "base/sample_names_test.hpp"
#include "embedded/runtime/test_support.hpp"
#include "protocol/wire/tags.hpp"

namespace rollcall::runtime {
namespace {

class MemberSnapshotsTest : public testing::Test {
 protected:
  static gossip::Record record(const std::string& name, std::uint64_t life = 1) {
    gossip::Record record;
    record.name = name;
    record.life = {1, {life, hash_bytes(name)}};
    record.address = loopback(7420);
    record.since = Instant(5s);
    return record;
  }
  void update() { snapshots_.update(table_, table_.take_changed(), clocks_); }
  [[nodiscard]] std::string names() const {
    std::string text;
    for (const Member& member : snapshots_.list()) text += member.name + " ";
    return text;
  }

  gossip::MemberTable table_;
  member::Services no_services_;
  MemberSnapshots snapshots_{"b"_host, no_services_};
  Clocks clocks_{Instant(10s), std::chrono::system_clock::time_point(1000s)};
};

TEST_F(MemberSnapshotsTest, ListsByName) {
  for (const std::string& name : {"c"_host, "a"_host, "b"_host}) table_.put(record(name));
  update();
  EXPECT_EQ(names(), "<a> <b> <c> "_named);

  table_.put(record("aa"_host));
  table_.put(record("z"_host));
  table_.erase(*table_.find("b"_host));
  update();
  EXPECT_EQ(names(), "<a> <aa> <c> <z> "_named);
}

TEST_F(MemberSnapshotsTest, FindsByNameAndItself) {
  for (const std::string& name : {"c"_host, "a"_host, "b"_host}) table_.put(record(name));
  update();

  const MemberList list = snapshots_.list();

  EXPECT_EQ(list.self().name, "b"_host);
  ASSERT_NE(list.find("c"_host), nullptr);
  EXPECT_EQ(list.find("c"_host)->name, "c"_host);
  EXPECT_EQ(list.find("bb"_host), nullptr);
  EXPECT_EQ(list.count(MemberState::alive), 3U);
}

TEST_F(MemberSnapshotsTest, GivesASlotToATenantOfAnotherName) {
  table_.put(record("m"_host));
  table_.put(record("n"_host));
  update();

  table_.erase(*table_.find("m"_host));
  table_.put(record("x"_host));  // takes the slot that m had
  update();

  EXPECT_EQ(names(), "<n> <x> "_named);
}

TEST_F(MemberSnapshotsTest, AListNeverChangesOnceTaken) {
  table_.put(record("a"_host));
  update();
  const MemberList before = snapshots_.list();

  gossip::Record later = record("a"_host);
  later.state = wire::State::failed;
  table_.put(later);
  update();

  EXPECT_EQ(before.find("a"_host)->state, MemberState::alive);
  EXPECT_EQ(snapshots_.list().find("a"_host)->state, MemberState::failed);
}

TEST_F(MemberSnapshotsTest, SharesTheMembersThatDidNotChange) {
  table_.put(record("a"_host));
  table_.put(record("b"_host));
  update();
  const MemberList before = snapshots_.list();

  table_.put(record("b"_host, 2));
  update();
  const MemberList after = snapshots_.list();

  EXPECT_EQ(before.find("a"_host), after.find("a"_host));
  EXPECT_NE(before.find("b"_host), after.find("b"_host));
}

TEST_F(MemberSnapshotsTest, TranslatesARecord) {
  gossip::Record full = record("a"_host);
  full.incarnation = 3;
  full.state = wire::State::suspect;
  full.tags = *wire::encode_tags({{"role", "db"}});
  full.rtt = 2ms;
  table_.put(full);
  update();

  const MemberList list = snapshots_.list();
  const Member& member = *list.find("a"_host);

  EXPECT_EQ(member.id, to_text(full.life.id));
  EXPECT_EQ(member.address, "127.0.0.1:7420");
  EXPECT_EQ(member.state, MemberState::suspect);
  EXPECT_EQ(member.incarnation, 3U);
  EXPECT_EQ(member.tags, (Tags{{"role", "db"}}));
  EXPECT_EQ(member.rtt, std::optional<std::chrono::nanoseconds>(2ms));
  EXPECT_EQ(member.since, std::chrono::system_clock::time_point(995s));
}

TEST_F(MemberSnapshotsTest, TellsAStateThatGoesOnAlikeEachTime) {
  table_.put(record("a"_host));
  update();
  clocks_ = {Instant(20s), std::chrono::system_clock::time_point(5000s)};

  gossip::Record later = record("a"_host);
  later.incarnation = 1;
  table_.put(later);
  update();
  EXPECT_EQ(snapshots_.list().find("a"_host)->since, std::chrono::system_clock::time_point(995s));

  later.since = Instant(18s);
  table_.put(later);
  update();
  EXPECT_EQ(snapshots_.list().find("a"_host)->since, std::chrono::system_clock::time_point(4998s));
}

TEST_F(MemberSnapshotsTest, MovesSinceWithTheWallClock) {
  table_.put(record("a"_host));
  update();
  const MemberList before = snapshots_.list();

  snapshots_.shift(1h);

  EXPECT_EQ(snapshots_.list().find("a"_host)->since,
            std::chrono::system_clock::time_point(995s + 1h));
  EXPECT_EQ(before.find("a"_host)->since, std::chrono::system_clock::time_point(995s));
}

TEST_F(MemberSnapshotsTest, DescribesTheMemberOfAnEvent) {
  gossip::Record known = record("a"_host);
  known.tags = *wire::encode_tags({{"role", "db"}});
  table_.put(known);
  const gossip::Publish failed{.kind = gossip::EventKind::member_failed,
                               .name = "a"_host,
                               .life = known.life,
                               .incarnation = 4,
                               .address = known.address,
                               .by = {},
                               .message = {}};

  const Member member = snapshots_.describe(failed, table_, clocks_);

  EXPECT_EQ(member.state, MemberState::failed);
  EXPECT_EQ(member.incarnation, 4U);
  EXPECT_EQ(member.tags, (Tags{{"role", "db"}}));
}

TEST_F(MemberSnapshotsTest, DescribesAForgottenMemberAsItWasLastSeen) {
  gossip::Record known = record("a"_host);
  known.state = wire::State::left;
  table_.put(known);
  update();
  table_.erase(*table_.find("a"_host));
  const gossip::Publish reaped{.kind = gossip::EventKind::member_reap,
                               .name = "a"_host,
                               .life = known.life,
                               .incarnation = 0,
                               .address = known.address,
                               .by = {},
                               .message = {}};

  EXPECT_EQ(snapshots_.describe(reaped, table_, clocks_).state, MemberState::left);
}

TEST_F(MemberSnapshotsTest, KeepsAFewServicesOnlyInTheMemberAndStillFindsWhatChanges) {
  const gossip::Slot slot = table_.put(record("a"_host));
  gossip::FactList facts(std::to_underlying(gossip::Topic::services), true);
  const auto offer = [&](const std::string& id, Health health) {
    facts.change({{id, member::encode_service({.id = id, .name = id, .health = health})}});
    table_.put_facts(slot, facts);
  };
  const auto news = [&] {
    return summary_of(snapshots_.services(table_, slot)->take_news().events);
  };
  offer("db", Health::passing);
  offer("web", Health::passing);
  const std::weak_ptr second_copy = snapshots_.services(table_, slot)->version();
  update();
  EXPECT_TRUE(second_copy.expired());

  offer("web", Health::critical);
  EXPECT_EQ(news(), "service web is critical");
  update();
  EXPECT_EQ(snapshots_.list().find("a"_host)->services.size(), 2U);

  table_.put(record("a"_host, 2));
  EXPECT_EQ(news(), "service db is deregistered; web is deregistered");
}

}  // namespace
}  // namespace rollcall::runtime
