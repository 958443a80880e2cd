// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/api/watches/watch_hub.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "base/sample_names_test.hpp"
#include "daemon/agent/api/fake_agent_test.hpp"
#include "system/http/client_events.hpp"
#include "system/io/process/eventually_test.hpp"

namespace rollcall::agent {
namespace {

using nlohmann::json;
using testing::ElementsAre;
using testing::IsEmpty;
using Tell = FakeGroups::Tell;

class WatchTest : public testing::Test {
 protected:
  using Watcher = std::shared_ptr<http::RecordedAnswer>;

  WatchTest() { groups().state.stale_for = Duration::zero(); }

  Watcher watch(http::Pairs query = {}, http::Pairs headers = {}) {
    Watcher watcher =
        api_.ask("GET", "/v1/groups/web/watch", std::move(query), {}, std::move(headers));
    if (watcher->stream) watcher->stream->wake_with([this] { ++api_.wakes; });
    return watcher;
  }
  /// "view 3" for each event that the watcher can read now, "closed" and so on for the others.
  std::vector<std::string> read(const Watcher& watcher) {
    std::string text;
    http::StreamState state = http::StreamState::more;
    while (state == http::StreamState::more || state == http::StreamState::within_frame) {
      std::string piece;
      state = watcher->stream->fill(piece, /*bytes=*/64);
      text += piece;
    }
    has_ended_ = state == http::StreamState::ended;
    http::EventParser parser;
    parser.feed(text);
    std::vector<std::string> events;
    while (const auto event = parser.next()) {
      last_ = json::parse(event->data);
      events.push_back(event->type + (event->id.empty() ? "" : " " + event->id));
    }
    return events;
  }
  void add(int count, Tell tell = Tell::all) {
    for (int i = 0; i < count; ++i) {
      groups().add("web", id_named("w" + std::to_string(++members_)), tell);
    }
  }
  FakeGroups& groups() { return api_.groups; }

  GroupsApi api_;
  json last_;
  bool has_ended_ = false;
  int members_ = 0;
};

TEST_F(WatchTest, EndsWithTheReasonWhenTheAgentBecomesStale) {
  add(1);
  const std::vector watchers = {watch(), watch({{"member", "w1"_id}})};
  for (const Watcher& one : watchers) EXPECT_EQ(read(one).size(), 1U);

  groups().state = {.stale_for = std::chrono::seconds(3), .trouble = "db2 and db3 are silent"};

  for (const Watcher& one : watchers) {
    ASSERT_TRUE(io::eventually([&] { return !read(one).empty(); }));
    EXPECT_TRUE(has_ended_);
    EXPECT_EQ(last_["reason"], "no-quorum");
    EXPECT_THAT(last_.value("message", ""), testing::EndsWith("db2 and db3 are silent"));
  }
}

TEST_F(WatchTest, AStaleAgentSendsWhatItHasBeforeItEndsTheStream) {
  add(2);
  groups().state.stale_for = std::chrono::minutes(5);

  EXPECT_THAT(read(watch()), ElementsAre("view 2", "closed"));
  EXPECT_THAT(read(watch({{"since", "1"}})), ElementsAre("view 2", "closed"));
}

TEST_F(WatchTest, AStaleAgentDoesNotSayThatThereIsNoSuchGroup) {
  groups().state.stale_for = std::chrono::minutes(5);
  groups().read_error = Error{ErrorCode::no_quorum, "db2 and db3 are silent"};

  EXPECT_EQ(watch()->status, 503U);
  EXPECT_EQ(watch({{"wait", "true"}})->status, 503U);
}

TEST_F(WatchTest, NamesNoFormerLeaderOfAForgottenGroup) {
  const auto earlier = watch({{"wait", "true"}});
  ASSERT_THAT(read(earlier), ElementsAre("view 0"));
  add(2);
  ASSERT_THAT(read(earlier), ElementsAre("view 1", "view 2"));
  add(1);
  groups().groups.erase("web");

  const auto later = watch({{"wait", "true"}});
  EXPECT_THAT(read(later), ElementsAre("view 0"));

  groups().groups["web"].view.number = 3;
  add(1);
  EXPECT_THAT(read(later), ElementsAre("view 4"));
  EXPECT_THAT(read(earlier), ElementsAre("view 3", "view 4"));
}

TEST_F(WatchTest, BeginsWithThePresentViewAndGoesOn) {
  add(2);
  const auto watcher = watch();

  EXPECT_THAT(read(watcher), ElementsAre("view 2"));
  EXPECT_EQ(last_["members"], json::parse(R"(["<#w1>","<#w2>"])"_named));
  EXPECT_EQ(last_["joined"].size(), 2U);
  EXPECT_THAT(read(watcher), IsEmpty());

  add(2);
  EXPECT_THAT(read(watcher), ElementsAre("view 3", "view 4"));
  EXPECT_EQ(last_["joined"][0]["id"], "w4"_id);
  EXPECT_EQ(last_["cause"], "joined");
  EXPECT_EQ(last_["left"], json::array());
  EXPECT_GT(api_.wakes, 0);
}

TEST_F(WatchTest, GoesOnAfterTheViewThatTheReaderHas) {
  add(4);

  EXPECT_THAT(read(watch({{"since", "2"}})), ElementsAre("view 3", "view 4"));
  EXPECT_THAT(read(watch({{"since", "0"}})), ElementsAre("view 1", "view 2", "view 3", "view 4"));
  EXPECT_THAT(read(watch({{"since", "4"}})), IsEmpty());
  EXPECT_THAT(read(watch({{"since", "0"}}, {{"Last-Event-ID", "3"}})), ElementsAre("view 4"));
}

TEST_F(WatchTest, BeginsAnewWhereTheReadersViewIsNoLongerKept) {
  add(4);
  groups().kept_after = 3;

  EXPECT_THAT(read(watch({{"since", "1"}})), ElementsAre("reset 4"));
  EXPECT_EQ(last_["members"][3]["id"], "w4"_id);
  EXPECT_EQ(last_["members"][3]["address"], "10.0.0.1:80");
}

TEST_F(WatchTest, AReaderFromAnAgentThatIsAheadWaitsForThisOne) {
  add(2);
  const auto answer = watch({{"since", "9"}});

  // It compares the numbers first, and reads the members only for the reset.
  EXPECT_THAT(groups().asked,
              ElementsAre("get web", "get web linearizable", "get web linearizable"));
  EXPECT_THAT(read(answer), ElementsAre("reset 2"));

  groups().read_error = Error{ErrorCode::no_quorum, "nobody decides", {}};
  EXPECT_EQ(watch({{"since", "9"}})->status, 503U);
}

TEST_F(WatchTest, OnlyAMajorityTellsAReaderThatItsGroupIsUnknown) {
  EXPECT_EQ(watch({{"since", "9"}})->status, 404U);

  groups().read_error = Error{ErrorCode::no_quorum, "nobody decides", {}};
  EXPECT_EQ(watch({{"since", "9"}})->status, 503U);
}

TEST_F(WatchTest, EndsWhenAnotherLogHasLowerNumbersAndResumesWithAReset) {
  add(3);
  const auto watcher = watch();
  read(watcher);

  groups().groups.clear();
  groups().kept_after = 9;
  add(1, Tell::nobody);
  groups().tell_of_a_hole();

  EXPECT_THAT(read(watcher), ElementsAre("closed"));
  const auto resumed = watch({{"since", "3"}});
  EXPECT_THAT(read(resumed), ElementsAre("reset 1"));
  add(1);
  EXPECT_THAT(read(resumed), ElementsAre("view 2"));
}

TEST_F(WatchTest, NothingThatHappensWhileTheStreamBeginsIsLostOrTwice) {
  add(3);
  groups().hold();
  const auto watcher = watch({{"since", "1"}});
  add(1);
  groups().release();  // the group, as of view 3; the history is asked for now
  add(1);

  EXPECT_THAT(read(watcher), ElementsAre("view 2", "view 3", "view 4", "view 5"));

  groups().hold();
  const auto second = watch();
  add(2);
  groups().release();
  EXPECT_THAT(read(second), ElementsAre("view 5", "view 6", "view 7"));
}

TEST_F(WatchTest, AsksForViewsThatWereSkipped) {
  add(1);
  const auto watcher = watch();
  const auto second = watch();
  EXPECT_THAT(read(watcher), ElementsAre("view 1"));
  EXPECT_THAT(read(second), ElementsAre("view 1"));
  groups().asked.clear();

  add(3, Tell::nobody);
  groups().tell_of_a_hole();
  add(1);

  EXPECT_THAT(read(watcher), ElementsAre("view 2", "view 3", "view 4", "view 5"));
  EXPECT_THAT(read(second), ElementsAre("view 2", "view 3", "view 4", "view 5"));
  EXPECT_THAT(groups().asked, ElementsAre("changes web 1"));  // once for both
}

TEST_F(WatchTest, NoticesASkippedViewThatItWasNotToldOf) {
  add(1);
  const auto watcher = watch();
  read(watcher);

  add(1, Tell::nobody);
  add(1);

  EXPECT_THAT(read(watcher), ElementsAre("view 2", "view 3"));
}

TEST_F(WatchTest, BeginsAnewWhereSkippedViewsAreNoLongerKept) {
  add(1);
  const auto watcher = watch();
  read(watcher);

  add(3, Tell::nobody);
  groups().kept_after = 3;
  groups().tell_of_a_hole();

  EXPECT_THAT(read(watcher), ElementsAre("reset 4"));
  add(1);
  EXPECT_THAT(read(watcher), ElementsAre("view 5"));
}

TEST_F(WatchTest, AReaderThatIsTooSlowIsToldWhereToComeBack) {
  add(1);
  const auto slow = watch();
  const auto quick = watch();
  read(slow);
  read(quick);

  constexpr std::size_t few = WatchFeed::frames_max / 8;
  for (std::size_t told = 0; told <= WatchFeed::frames_max; told += few) {
    add(static_cast<int>(few));
    EXPECT_EQ(read(quick).size(), few);
  }

  EXPECT_THAT(read(slow), ElementsAre("closed"));
  EXPECT_TRUE(has_ended_);
  EXPECT_EQ(last_["reason"], "too-slow");
  EXPECT_THAT(last_["message"].get<std::string>(), testing::HasSubstr("since=1"));
}

TEST_F(WatchTest, AReaderIsTooSlowEarlierIfViewsAreLarge) {
  const auto add_hosts = [&](std::size_t count) {
    for (std::size_t i = 0; i < count; ++i) {
      groups().add("cluster", sample::host_name(static_cast<std::size_t>(++members_)));
    }
  };
  add_hosts(1);
  const auto watcher = api_.ask("GET", "/v1/groups/cluster/watch");
  read(watcher);

  add_hosts(300);
  EXPECT_EQ(read(watcher).size(), 300U) << "2 MB";
  add_hosts(300);
  EXPECT_THAT(read(watcher), ElementsAre("closed")) << "6 MB";
  EXPECT_EQ(last_["reason"], "too-slow");
  EXPECT_THAT(last_["message"].get<std::string>(), testing::HasSubstr("since=301"));
}

TEST_F(WatchTest, FollowsTheViewsOfTheCluster) {
  groups().add("cluster", "a"_host);
  groups().add("cluster", "b"_host);
  const auto by_parameter = api_.ask("GET", "/v1/views", {{"follow", "true"}, {"since", "1"}});
  const auto by_header = api_.ask("GET", "/v1/views", {}, {}, {{"Accept", "text/event-stream"}});

  EXPECT_THAT(read(by_parameter), ElementsAre("view 2"));
  EXPECT_THAT(read(by_header), ElementsAre("view 2"));
  groups().add("cluster", "c"_host);
  EXPECT_THAT(read(by_parameter), ElementsAre("view 3"));
  EXPECT_THAT(read(by_header), ElementsAre("view 3"));
}

TEST_F(WatchTest, WhoWatchesOneGroupHearsNothingOfOthers) {
  add(1);
  const auto watcher = watch();
  read(watcher);
  const int wakes = api_.wakes;

  groups().add("other", "o1");

  EXPECT_EQ(api_.wakes, wakes);
  EXPECT_THAT(read(watcher), IsEmpty());
}

TEST_F(WatchTest, ABurstOfChangesWakesAWatcherOnce) {
  add(1);
  const auto watcher = watch();
  read(watcher);

  add(20);

  EXPECT_EQ(api_.wakes, 1);
  EXPECT_EQ(read(watcher).size(), 20U);
}

}  // namespace
}  // namespace rollcall::agent
