// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <csignal>
#include <memory>
#include <sstream>

#include <gmock/gmock.h>

#include "daemon/agents.hpp"
#include "daemon/program.hpp"

/// The ordered stream of events, read through breaks.
namespace rollcall::test {
namespace {

using testing::HasSubstr;

std::vector<Json> lines_of(const std::string& text) {
  std::vector<Json> lines;
  std::istringstream stream(text);
  for (std::string line; std::getline(stream, line);) {
    Json json = Json::parse(line, nullptr, false);
    if (json.is_object()) lines.push_back(std::move(json));
  }
  return lines;
}

/// Without a hole, beginning where it should.
void expect_consecutive(const std::vector<Json>& events, std::uint64_t first) {
  for (const Json& event : events) EXPECT_EQ(event["index"], first++) << event.dump();
}

class EventsTest : public ProcessTest {
 protected:
  /// `rollcall events` in the background; what it printed so far is in out().
  Child& follow(const AgentProcess& agent) {
    child_ = std::make_unique<Child>(
        ChildPlan{.command = {program_under_test(), "events", "--json", "--http", agent.http()},
                  .out = directory() / "out",
                  .err = directory() / "err"});
    return *child_;
  }
  [[nodiscard]] std::string out() const { return read_file(directory() / "out"); }
  [[nodiscard]] std::string err() const { return read_file(directory() / "err"); }
  [[nodiscard]] bool has_printed(const std::string& type, const std::string& member) const {
    for (const Json& event : lines_of(out())) {
      const Json& who = event["member"];
      if (event["type"] == type && (who.is_string() ? who == member : who["name"] == member))
        return true;
    }
    return false;
  }

 private:
  std::unique_ptr<Child> child_;
};

TEST_F(EventsTest, AreNumberedWithoutAGapAndReadFromAnyIndex) {
  const auto cluster = start_cluster(3);

  const std::vector<Json> all = cluster[0]->events();
  ASSERT_GE(all.size(), 2U);
  const auto first = all.front()["index"].get<std::uint64_t>();
  expect_consecutive(all, first);

  const RunResult rest = rollcall({"events", "--no-follow", "--since", std::to_string(first),
                                   "--json", "--http", cluster[0]->http()});
  EXPECT_EQ(rest.status, 0) << rest.err;
  const std::vector<Json> later = lines_of(rest.out);
  ASSERT_GE(later.size(), all.size() - 1);
  expect_consecutive(later, first + 1);

  // An index from before a restart is lower, unless the clock was set back.
  for (const auto& [since, remark] :
       {std::pair(first - 1000, "no longer kept"), {first + 1'000'000, "the newest event is"}}) {
    const RunResult from_before =
        rollcall({"events", "--no-follow", "--since", std::to_string(since), "--json", "--http",
                  cluster[0]->http()});
    EXPECT_EQ(from_before.status, 0) << from_before.err;
    EXPECT_THAT(from_before.err, HasSubstr(remark));
    expect_consecutive(lines_of(from_before.out), first);
    EXPECT_GE(lines_of(from_before.out).size(), all.size());
  }
}

TEST_F(EventsTest, AreFollowedAsTheyHappen) {
  const auto cluster = start_cluster(3);
  Child& follower = follow(*cluster[0]);
  ASSERT_TRUE(eventually([&] { return has_printed("member-join", host_name(3)); }))
      << out() << err();

  cluster[2]->kill();

  EXPECT_TRUE(eventually([&] { return has_printed("member-failed", host_name(3)); }))
      << out() << err();
  expect_consecutive(lines_of(out()), cluster[0]->events().at(0)["index"].get<std::uint64_t>());
  EXPECT_TRUE(follower.is_running());
}

TEST_F(EventsTest, AreReadFromTheBeginningWhenTheAgentWasRestarted) {
  const auto cluster = start_cluster(2);
  Child& follower = follow(*cluster[0]);
  ASSERT_TRUE(eventually([&] { return has_printed("member-join", host_name(2)); }))
      << out() << err();

  cluster[0]->kill();
  cluster[0]->start();
  ASSERT_TRUE(await_all_see_all(cluster));
  cluster[1]->signal(SIGTERM);

  EXPECT_TRUE(eventually([&] { return has_printed("member-leave", host_name(2)); }))
      << out() << err();
  EXPECT_TRUE(follower.is_running());
  EXPECT_THAT(err(), HasSubstr("restarted"));
}

TEST_F(EventsTest, EndWhenTheAgentDoesNotComeBack) {
  AgentProcess& agent = *start_cluster(2)[0];
  Child follower(
      {.command = {program_under_test(), "events", "--retry", "200ms", "--http", agent.http()},
       .out = directory() / "out",
       .err = directory() / "err"});
  ASSERT_TRUE(eventually([&] { return !out().empty(); })) << err();

  agent.kill();

  EXPECT_EQ(follower.wait(), 3);
  EXPECT_THAT(err(), HasSubstr("no agent answers"));
}

TEST_F(EventsTest, DoNotStopTheAgentWhenAReaderTakesNothing) {
  const auto cluster = start_cluster(2);
  Child& reader = follow(*cluster[0]);
  ASSERT_TRUE(eventually([&] { return !out().empty(); })) << err();
  reader.signal(SIGSTOP);

  cluster[1]->kill();

  EXPECT_TRUE(cluster[0]->await_state(host_name(2), "failed"));
  EXPECT_EQ(cluster[0]->status_of("/healthz"), 200U);
}

TEST_F(EventsTest, OfProgramsReachAllOnceAndInOrder) {
  constexpr int count = 20;
  const auto cluster = start_cluster(3);
  const auto heard = [](const AgentProcess& agent) {
    std::vector<std::string> list;
    for (const Json& event : agent.events()) {
      if (event["type"] != "user-event") continue;
      list.push_back(event["member"]["name"].get<std::string>() + " " +
                     event["user"]["payload"].get<std::string>() +
                     (event["user"]["replayed"] == true ? " replayed" : ""));
    }
    return list;
  };
  std::vector<std::string> wanted;
  std::vector<std::string> replayed;
  for (int i = 0; i < count; ++i) {
    const RunResult sent =
        rollcall({"event", "deploy", std::to_string(i), "--http", cluster[1]->http()});
    ASSERT_EQ(sent.status, 0) << sent.err;
    wanted.push_back(host_name(2) + " " + std::to_string(i));
    replayed.push_back(wanted.back() + " replayed");
  }
  for (const AgentProcess* agent : cluster) {
    EXPECT_TRUE(eventually([&] { return heard(*agent) == wanted; }))
        << testing::PrintToString(heard(*agent));
  }
  const AgentProcess& late = start({.name = "late", .join = {cluster[0]->bind()}});
  EXPECT_TRUE(eventually([&] { return heard(late) == replayed; }))
      << testing::PrintToString(heard(late));
}

}  // namespace
}  // namespace rollcall::test
