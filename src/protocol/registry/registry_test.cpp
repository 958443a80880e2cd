// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/registry/registry.hpp"

#include <string>

#include <gtest/gtest.h>

#include "base/sample_names_test.hpp"
#include "protocol/registry/limits.hpp"
#include "protocol/registry/test_commands.hpp"

namespace rollcall::registry {
namespace {

/// Applies commands one after the other, in term 1, and says views as text.
class RegistryTest : public testing::Test {
 protected:
  Applied apply(decltype(Command::action) action, RequestId request = {}) {
    const ByteVector bytes = encode({.request = request, .action = std::move(action)});
    auto applied = registry_.apply({.term = 1, .index = ++index_, .command = bytes});
    EXPECT_TRUE(applied.has_value());
    registry_.check_invariants();
    return applied ? std::move(*applied) : Applied{};
  }
  Status join(std::string group, MemberSpec spec) {
    return apply(Join{std::move(group), std::move(spec)}).result.status;
  }
  Status change(std::vector<ClusterRemoval> removed, std::vector<MemberSpec> joined) {
    return apply(ChangeCluster{std::move(removed), std::move(joined)}).result.status;
  }
  static std::string text(const View& view) {
    std::string text = std::to_string(view.number) + " " + std::string(to_text(view.cause)) + ":";
    for (const std::string& id : view.members) text += " " + id;
    return text;
  }
  [[nodiscard]] std::string view(std::string_view group) const {
    return text(registry_.find(group)->view());
  }
  [[nodiscard]] std::string views(std::string_view group) const {
    std::string all;
    for (const View& one : registry_.views_since(group, 0, 100)) all += text(one) + "\n";
    return all;
  }

  Registry registry_{LifeId{7, 7}};
  std::uint64_t index_ = 0;
};

TEST_F(RegistryTest, NumbersTheViewsOfEachGroup) {
  join("jobs", client("a"_id));
  join("web", client("a"_id));
  join("jobs", client("b"_id));
  apply(Leave{"jobs", "a"_id, {}});

  EXPECT_EQ(views("jobs"),
            "1 joined: <#a>\n"
            "2 joined: <#a> <#b>\n"
            "3 left: <#b>\n"_named);
  EXPECT_EQ(views("web"), "1 joined: <#a>\n"_named);
  const View last = registry_.find("jobs")->view();
  EXPECT_EQ(last.leader, "b"_id);
  EXPECT_EQ(last.term, 1U);
  EXPECT_EQ(last.index, 4U);
}

TEST_F(RegistryTest, LetsTheLongestStandingLead) {
  join("jobs", client("z"_id));
  join("jobs", client("a"_id));
  EXPECT_EQ(registry_.find("jobs")->leader()->spec.id(), "z"_id);
  apply(Leave{"jobs", "z"_id, {}});
  join("jobs", client("z"_id));
  EXPECT_EQ(registry_.find("jobs")->leader()->spec.id(), "a"_id);
  EXPECT_EQ(view("jobs"), "4 joined: <#a> <#z>"_named);
}

TEST_F(RegistryTest, MakesAViewOfWhatIsNewAndNoneOfARepetition) {
  EXPECT_EQ(join("jobs", client("a"_id, 5s)), Status::done);
  const Applied again = apply(Join{"jobs", client("a"_id, 5s)});
  EXPECT_EQ(again.result.status, Status::unchanged);
  EXPECT_EQ(again.result.number, 1U);
  EXPECT_TRUE(again.changes.empty());
  ASSERT_TRUE(again.renewed.has_value());
  EXPECT_EQ(again.renewed->granted, 2U);

  MemberSpec moved = client("a"_id, 5s);
  moved.address = "10.0.0.2:80";
  EXPECT_EQ(join("jobs", moved), Status::done);
  EXPECT_EQ(view("jobs"), "2 updated: <#a>"_named);
}

TEST_F(RegistryTest, PutsANewLifeAtTheEndAndRefusesAnOldOne) {
  MemberSpec a = client("a"_id);
  a.life = life(2);
  join("jobs", a);
  join("jobs", client("b"_id));
  a.life = life(3);
  EXPECT_EQ(join("jobs", a), Status::done);
  EXPECT_EQ(view("jobs"), "3 rejoined: <#b> <#a>"_named);
  a.life = life(2);
  EXPECT_EQ(join("jobs", a), Status::stale_life);
  EXPECT_EQ(apply(Leave{"jobs", "a"_id, life(2)}).result.status, Status::no_such_member);
  // Who does not say its life is the one that is there.
  EXPECT_EQ(join("jobs", client("a"_id)), Status::unchanged);
  EXPECT_EQ(registry_.find("jobs")->find("a"_id)->spec.life(), life(3));
}

TEST_F(RegistryTest, EvictsOnlyTheLeaseThatIsNamed) {
  const std::uint64_t first = apply(Join{"jobs", client("a"_id, 1s)}).result.granted;
  const std::uint64_t second = apply(Join{"jobs", client("a"_id, 1s)}).result.granted;
  EXPECT_EQ(apply(Evict{Cause::expired, {{"jobs", "a"_id, first}}}).result.status,
            Status::lease_renewed);
  EXPECT_EQ(view("jobs"), "1 joined: <#a>"_named);
  EXPECT_EQ(apply(Evict{Cause::expired, {{"jobs", "a"_id, second}}}).result.status, Status::done);
  EXPECT_EQ(view("jobs"), "2 expired:");
  EXPECT_EQ(registry_.find("jobs")->leader(), nullptr);
}

TEST_F(RegistryTest, EvictsManyInOneViewAGroup) {
  for (const std::string& id : {"a"_id, "b"_id, "c"_id}) join("jobs", client(id, 1s));
  join("web", client("a"_id, 1s));
  const Applied applied =
      apply(Evict{Cause::expired, {{"jobs", "a"_id, 1}, {"jobs", "c"_id, 3}, {"web", "a"_id, 4}}});
  EXPECT_EQ(applied.changes.size(), 2U);
  EXPECT_EQ(view("jobs"), "4 expired: <#b>"_named);
  EXPECT_EQ(view("web"), "2 expired:");
}

TEST_F(RegistryTest, KeepsTheNumberOfAnEmptyGroup) {
  join("jobs", client("a"_id));
  apply(Leave{"jobs", "a"_id, {}});
  join("jobs", client("a"_id));
  EXPECT_EQ(view("jobs"), "3 joined: <#a>"_named);
}

TEST_F(RegistryTest, MakesNoGroupForAMemberThatItRefuses) {
  EXPECT_EQ(apply(Leave{"jobs", "a"_id, {}}).result.status, Status::no_such_group);
  EXPECT_EQ(apply(Evict{Cause::removed, {{"jobs", "a"_id, 1}}}).result.status,
            Status::no_such_group);
  EXPECT_EQ(registry_.groups().size(), 1U);
}

TEST_F(RegistryTest, ChangesTheClusterInOneViewForAWholeBatch) {
  change({},
         {server("m1"_host, 1), server("m2"_host, 1), server("m3"_host, 1), server("m4"_host, 1)});
  EXPECT_EQ(view("cluster"), "1 joined: <m1> <m2> <m3> <m4>"_named);
  EXPECT_EQ(change({{"m1"_host, life(1), Cause::failed}, {"m3"_host, life(1), Cause::left}},
                   {server("m5"_host, 1)}),
            Status::done);
  EXPECT_EQ(view("cluster"), "2 failed: <m2> <m4> <m5>"_named);
  EXPECT_EQ(registry_.cluster().leader()->spec.id(), "m2"_host);
}

TEST_F(RegistryTest, TellsARemovedLifeToComeBackAsANewOne) {
  change({}, {server("m1"_host, 1), server("m2"_host, 1)});
  change({{"m1"_host, life(1), Cause::failed}}, {});
  EXPECT_TRUE(registry_.is_removed("m1"_host, life(1)));
  EXPECT_FALSE(registry_.is_removed("m2"_host, life(1)));
  EXPECT_EQ(change({}, {server("m1"_host, 1)}), Status::removed_life);
  EXPECT_EQ(change({}, {server("m1"_host, 2)}), Status::done);
  EXPECT_EQ(view("cluster"), "3 joined: <m2> <m1>"_named);
}

TEST_F(RegistryTest, RemovesOnlyTheLifeThatIsMeant) {
  change({}, {server("m1"_host, 1)});
  change({}, {server("m1"_host, 2)});
  EXPECT_EQ(view("cluster"), "2 rejoined: <m1>"_named);
  EXPECT_EQ(change({{"m1"_host, life(1), Cause::failed}}, {}), Status::no_such_member);
  EXPECT_EQ(view("cluster"), "2 rejoined: <m1>"_named);
  EXPECT_TRUE(registry_.is_removed("m1"_host, life(1)));
}

TEST_F(RegistryTest, PutsWhoAsksForAutoIntoTheSmallestGroupAndLeavesItThere) {
  const Applied first = apply(Join{"auto", client("x"_id)});
  EXPECT_EQ(first.result.group, "default");
  join("web", client("a"_id));
  join("jobs", client("a"_id));
  join("jobs", client("b"_id));
  join("default", client("y"_id));
  EXPECT_EQ(apply(Join{"auto", client("z"_id)}).result.group, "web");
  const Applied again = apply(Join{"auto", client("x"_id)});
  EXPECT_EQ(again.result.group, "default");
  EXPECT_EQ(again.result.status, Status::unchanged);
}

TEST_F(RegistryTest, PutsNobodyByAutoIntoAGroupWhoseLeaderKeepsItForHimself) {
  MemberSpec alone = client("a"_id);
  alone.meta = {{"auto", "off"}};
  join("default", alone);
  EXPECT_EQ(apply(Join{"auto", client("x"_id)}).result.group, "default-2");
  apply(Leave{"default", "a"_id, {}});
  apply(Leave{"default-2", "x"_id, {}});
  const auto back = Registry::restore(registry_.snapshot(), {7, 7});
  ASSERT_TRUE(back.has_value());
  EXPECT_TRUE(back->find("default")->is_reserved()) << "also while nobody leads it";
  EXPECT_EQ(back->snapshot(), registry_.snapshot());
  EXPECT_EQ(apply(Join{"auto", client("x"_id)}).result.group, "default-2");
  join("default", client("b"_id));
  EXPECT_EQ(apply(Join{"auto", client("b"_id)}).result.group, "default") << "it is like others now";
}

TEST_F(RegistryTest, DoesARequestOnceAndAnswersItTwiceAlike) {
  const RequestId request{.client = {0, 1}, .sequence = 1, .answered_below = 1};
  const Applied first = apply(Join{"jobs", client("a"_id)}, request);
  apply(Leave{"jobs", "a"_id, {}});
  const Applied again = apply(Join{"jobs", client("a"_id)}, request);
  EXPECT_EQ(again.result, first.result);
  EXPECT_TRUE(again.changes.empty());
  EXPECT_EQ(view("jobs"), "2 left:");
}

TEST_F(RegistryTest, RefusesARequestWhoseAnswerIsGone) {
  const LifeId me{0, 1};
  apply(Join{"jobs", client("a"_id)}, {.client = me, .sequence = 1, .answered_below = 1});
  apply(Join{"jobs", client("b"_id)}, {.client = me, .sequence = 2, .answered_below = 2});
  EXPECT_EQ(apply(Leave{"jobs", "a"_id, {}}, {.client = me, .sequence = 1, .answered_below = 1})
                .result.status,
            Status::already_answered);
  EXPECT_EQ(apply(Leave{"jobs", "a"_id, {}}, {.client = {0, 2}, .sequence = 9, .answered_below = 8})
                .result.status,
            Status::unknown_session);
  EXPECT_EQ(view("jobs"), "2 joined: <#a> <#b>"_named);
}

TEST_F(RegistryTest, BoundsTheRequestsOfOneClient) {
  RequestId request{.client = {0, 1}, .sequence = 0, .answered_below = 1};
  for (std::size_t i = 0; i < session_results_max; ++i) {
    ++request.sequence;
    EXPECT_NE(apply(Leave{"jobs", "a"_id, {}}, request).result.status, Status::too_many_requests);
  }
  ++request.sequence;
  EXPECT_EQ(apply(Leave{"jobs", "a"_id, {}}, request).result.status, Status::too_many_requests);
  request.answered_below = 2;
  EXPECT_EQ(apply(Leave{"jobs", "a"_id, {}}, request).result.status, Status::no_such_group);
}

TEST_F(RegistryTest, ForgetsTheSessionThatWasUsedLongestAgo) {
  for (std::uint64_t one = 1; one <= sessions_max + 1; ++one) {
    const ByteVector bytes =
        encode({.request = {.client = {0, one}, .sequence = 1, .answered_below = 1},
                .action = Leave{"jobs", "a"_id, {}}});
    ASSERT_TRUE(registry_.apply({.term = 1, .index = ++index_, .command = bytes}).has_value());
  }
  registry_.check_invariants();
  const auto second = [&](std::uint64_t who) {
    return apply(Leave{"jobs", "a"_id, {}},
                 {.client = {0, who}, .sequence = 2, .answered_below = 2})
        .result.status;
  };
  EXPECT_EQ(second(1), Status::unknown_session);
  EXPECT_EQ(second(2), Status::no_such_group);
}

TEST_F(RegistryTest, AnswersBytesThatAreNoCommandAndGoesOn) {
  const auto refused =
      registry_.apply({.term = 1, .index = ++index_, .command = as_bytes("\x01garbage")});
  ASSERT_TRUE(refused.has_value());
  EXPECT_EQ(refused->result.status, Status::malformed);
  EXPECT_EQ(registry_.index(), 1U);
  EXPECT_EQ(join("jobs", client("a"_id)), Status::done);
}

TEST_F(RegistryTest, StopsAtACommandOfALaterVersion) {
  join("jobs", client("a"_id));
  const ByteVector before = registry_.snapshot();
  ByteVector bytes = encode({.request = {}, .action = Leave{"jobs", "a"_id, {}}});
  bytes[0] = std::byte{command_version + 1};
  const auto refused = registry_.apply({.term = 1, .index = 2, .command = bytes});
  ASSERT_FALSE(refused.has_value());
  EXPECT_EQ(refused.error(), CommandError::too_new);
  EXPECT_EQ(registry_.snapshot(), before);
}

TEST_F(RegistryTest, ForgetsAnEmptyGroupOnlyForANewOneAndNeverGoesBackBehindItsNumber) {
  for (std::size_t i = 0; i + 1 < narrow_groups_max; ++i) {
    const std::string name = "g" + std::to_string(i);
    const ByteVector bytes =
        upgrade::encode_old({.action = Join{name, client("a"_id)}, .is_narrow = true});
    ASSERT_TRUE(registry_.apply({.term = 1, .index = ++index_, .command = bytes}).has_value());
  }
  const auto join_one_more = [this] {
    const ByteVector bytes =
        upgrade::encode_old({.action = Join{"one-more", client("a"_id)}, .is_narrow = true});
    return registry_.apply({.term = 1, .index = ++index_, .command = bytes})->result.status;
  };
  EXPECT_EQ(join_one_more(), Status::too_many_groups);
  for (const char* const name : {"g5", "g3"}) {
    const ByteVector bytes = upgrade::encode_old({.action = Leave{name, "a"_id, {}}});
    ASSERT_TRUE(registry_.apply({.term = 1, .index = ++index_, .command = bytes}).has_value());
  }
  EXPECT_EQ(join_one_more(), Status::done);
  EXPECT_EQ(registry_.find("g5"), nullptr);
  EXPECT_NE(registry_.find("g3"), nullptr);
  EXPECT_EQ(view("one-more"), "3 joined: <#a>"_named);
  EXPECT_EQ(registry_.deltas_since("one-more", 0).error(), WatchError::too_old);
  EXPECT_EQ(registry_.deltas_since("one-more", 2)->size(), 1U);
}

/// Without the check of the invariants, which goes through all members.
Status apply_next(Registry& registry, const Command& command) {
  const ByteVector bytes = encode_as_read(command);
  return registry.apply({1, registry.index() + 1, bytes}).value().result.status;
}

TEST_F(RegistryTest, GoesBeyondTheNarrowLimitOfGroupsOnlyAfterAWideJoin) {
  const auto lock = [this](std::size_t number, bool is_wide = false) {
    return apply_next(registry_, {.action = Join{"job-" + std::to_string(number), client("a"_id)},
                                  .is_old = true,
                                  .is_narrow = !is_wide});
  };
  for (std::size_t i = 1; i < narrow_groups_max; ++i) ASSERT_EQ(lock(i), Status::done);
  EXPECT_EQ(lock(0), Status::too_many_groups);
  EXPECT_EQ(registry_.snapshot()[8], std::byte{2}) << "earlier releases can still read it";

  EXPECT_EQ(lock(0, /*is_wide=*/true), Status::done);
  registry_ = Registry::restore(registry_.snapshot(), registry_.cluster_id()).value();
  for (std::size_t i = narrow_groups_max; i < 12'000; ++i) ASSERT_EQ(lock(i), Status::done);
  EXPECT_EQ(registry_.snapshot()[8], std::byte{4});

  for (std::size_t i = 0; i < 12'000; ++i) {
    apply_next(registry_,
               {.action = Leave{"job-" + std::to_string(i), "a"_id, {}}, .is_old = true});
  }
  EXPECT_EQ(lock(0), Status::done);
  EXPECT_EQ(registry_.groups().size(), narrow_groups_max);
  EXPECT_FALSE(registry_.is_wide());
  EXPECT_EQ(registry_.find("job-0")->number(), 3U) << "a forgotten group's tokens go on growing";
  registry_.check_invariants();
}

TEST_F(RegistryTest, HasRoomForTheClusterWhenClientsHaveFilledIt) {
  const auto add = [this](std::size_t number, bool is_wide = false) {
    const Join join{"web-" + std::to_string(number % 3),
                    client("worker-" + std::to_string(number))};
    return apply_next(registry_, {.action = join, .is_old = true, .is_narrow = !is_wide});
  };
  for (std::size_t i = 0; i < members_max; ++i) ASSERT_EQ(add(i), Status::done);
  const ChangeCluster newcomer{{}, {server("m1"_host, 1)}};

  EXPECT_EQ(apply_next(registry_, {.action = newcomer, .is_old = true, .is_narrow = true}),
            Status::too_many_members);
  EXPECT_EQ(apply_next(registry_, {.action = newcomer, .is_old = true}), Status::done);
  EXPECT_EQ(add(members_max, /*is_wide=*/true), Status::too_many_members);
  EXPECT_EQ(add(0), Status::unchanged);
  EXPECT_TRUE(Registry::restore(registry_.snapshot(), registry_.cluster_id()));
}

TEST_F(RegistryTest, LiftsAllNumbersOnceForEachLogThatItMeets) {
  constexpr std::uint64_t floor = std::uint64_t{1} << 40U;
  join("jobs", client("a"_id));
  join("jobs", client("b"_id));
  join("empty", client("c"_id));
  apply(Leave{"empty", "c"_id, {}});
  const Applied applied = apply(Renumber{floor, {1, 1}, false});
  EXPECT_TRUE(applied.is_renumbered);
  const Group& jobs = *registry_.find("jobs");
  EXPECT_EQ(jobs.number(), floor);
  EXPECT_EQ(to_text(jobs.cause()), "renumbered");
  EXPECT_EQ(jobs.leader()->spec.id(), "a"_id) << "nobody came or went";
  EXPECT_EQ(jobs.find("b"_id)->since, floor) << "its token is the new number";
  EXPECT_EQ(registry_.deltas_since("jobs", 1).error(), WatchError::too_old);

  EXPECT_FALSE(apply(Renumber{2 * floor, {1, 1}, false}).is_renumbered) << "that log is known";
  EXPECT_TRUE(apply(Renumber{floor, {1, 1}, true}).is_renumbered) << "it has got a leader since";
  EXPECT_EQ(registry_.find("jobs")->number(), floor + renumber_step) << "the clock stood still";

  join("empty", client("c"_id));
  EXPECT_GT(registry_.find("empty")->number(), floor + renumber_step);
  join("new", client("c"_id));
  EXPECT_GT(registry_.find("new")->number(), floor) << "there may have been one of that name";
}

TEST_F(RegistryTest, TellsAReaderThatResumesWhatItMissed) {
  for (const std::string& id : {"a"_id, "b"_id, "c"_id}) join("jobs", client(id));
  const auto deltas = registry_.deltas_since("jobs", 1);
  ASSERT_TRUE(deltas.has_value());
  ASSERT_EQ(deltas->size(), 2U);
  EXPECT_EQ((*deltas)[0].number, 2U);
  EXPECT_EQ((*deltas)[0].joined.front().spec.id(), "b"_id);
  EXPECT_EQ((*deltas)[1].number, 3U);
  EXPECT_TRUE(registry_.deltas_since("jobs", 3)->empty());
  EXPECT_EQ(registry_.deltas_since("jobs", 4).error(), WatchError::in_future);
  EXPECT_EQ(registry_.deltas_since("web", 0).error(), WatchError::no_such_group);
}

TEST_F(RegistryTest, KeepsTheViewsOfTheClusterWhateverClientsDo) {
  change({}, {server("m1"_host, 1)});
  for (std::size_t i = 0; i < history_views_max + 10; ++i) {
    MemberSpec spec = client("a"_id);
    spec.address = std::to_string(i);
    const ByteVector bytes = encode({.request = {}, .action = Join{"jobs", spec}});
    ASSERT_TRUE(registry_.apply({.term = 1, .index = ++index_, .command = bytes}).has_value());
  }
  EXPECT_EQ(views("cluster"), "1 joined: <m1>\n"_named);
  EXPECT_EQ(registry_.deltas_since("jobs", 1).error(), WatchError::too_old);
  EXPECT_EQ(registry_.deltas_since("jobs", history_views_max)->size(), 10U);
}

TEST_F(RegistryTest, HasAnOldSnapshotOfVersion3OnlyAfterALeaderWasNamed) {
  const auto version_after = [this](const ChangeCluster& change) {
    apply_next(registry_, {.action = change, .is_old = true});
    return Registry::restore(registry_.snapshot(), registry_.cluster_id()).value().snapshot()[8];
  };

  EXPECT_EQ(version_after({{}, {server("a", 1), server("b", 1)}}), std::byte{2});
  EXPECT_EQ(version_after({{}, {}, "b"}), std::byte{3});
}

TEST_F(RegistryTest, ANamedLeaderSwapsPlacesWithTheFirstInTheSameView) {
  const std::string a = sample::host_name(1);
  const std::string b = sample::host_name(2);
  const std::string c = sample::host_name(3);
  change({}, {server(a, 1), server(b, 1)});
  EXPECT_EQ(apply(ChangeCluster{{}, {}, a}).result.status, Status::unchanged);
  EXPECT_EQ(apply(ChangeCluster{{}, {}, c}).result.status, Status::no_such_member);

  apply(ChangeCluster{{}, {}, b});
  apply(ChangeCluster{{{b, life(1), Cause::failed}}, {server(c, 1)}, c});

  registry_ = Registry::restore(registry_.snapshot(), registry_.cluster_id()).value();
  EXPECT_EQ(views("cluster"), "1 joined: " + a + " " + b + "\n2 updated: " + b + " " + a +
                                  "\n3 failed: " + c + " " + a + "\n");
}

}  // namespace
}  // namespace rollcall::registry
