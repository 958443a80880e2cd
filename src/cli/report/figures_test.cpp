// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/report/figures.hpp"

#include <chrono>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <nlohmann/json.hpp>

#include "base/sample_names_test.hpp"
#include "cli/report/output.hpp"

namespace rollcall::cli::report {
namespace {

using namespace std::chrono_literals;
using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

const WallTime begin = WallTime(1'000'000s);

/// A member's account this long after the beginning; each second it sends 100 bytes, and uses 1 %
/// of a core. Its clock may be ahead.
Account account(const std::string& id, Microseconds after, Microseconds ahead = 0us) {
  return {.id = id,
          .time = begin + after + ahead,
          .asked = begin + after,
          .answered = begin + after + 1ms,
          .uptime = 100s + after,
          .cpu = after / 100,
          .bytes_sent = static_cast<std::uint64_t>(after / 10ms)};
}

SeenEvent event(std::uint64_t index, Microseconds after, const std::string& type,
                const std::string& member) {
  return {.index = index,
          .time = begin + after,
          .type = "member-" + type,
          .member = member,
          .id = member + "-1"};
}

/// Three members over ten seconds; c crashes after four.
Recording recording() {
  Recording result{.begun = begin, .ended = begin + 10s};
  for (const std::string& name : {"a"_host, "b"_host, "c"_host}) {
    result.accounts[name] = {account(name + "-1", 0s), account(name + "-1", 2s)};
  }
  for (const std::string& name : {"a"_host, "b"_host}) {
    result.accounts[name].push_back(account(name + "-1", 10s));
  }
  result.silent["c"_host] = "gone";
  result.crash = {.member = "c"_host, .id = "<c>-1"_named, .time = begin + 4s};
  result.accounts["a"_host].back().events = {event(7, 4s + 3ms, "failed", "c"_host)};
  result.accounts["b"_host].back().events = {event(5, 4s + 1ms, "suspect", "c"_host),
                                             event(6, 4s + 2ms, "failed", "c"_host)};
  return result;
}

std::vector<std::string> lines(const std::vector<Accusation>& accusations) {
  std::vector<std::string> result;
  result.reserve(accusations.size());
  for (const Accusation& one : accusations) {
    result.push_back(one.member + " by " + std::to_string(one.seen_by));
  }
  return result;
}

TEST(ReportFiguresTest, TellWhoNoticedTheCrashWhen) {
  const Figures figures = figures_of(recording());
  ASSERT_TRUE(figures.crash);
  ASSERT_EQ(figures.crash->detections.size(), 2U);
  EXPECT_EQ(figures.crash->detections[0].observer, "b"_host);
  EXPECT_EQ(figures.crash->detections[0].after, 2ms);
  EXPECT_EQ(figures.crash->detections[1].after, 3ms);
  EXPECT_THAT(figures.crash->unaware, IsEmpty());
  EXPECT_THAT(figures.false_failures, IsEmpty());
  EXPECT_THAT(figures.false_suspicions, IsEmpty()) << "the suspicion was right";
  EXPECT_THAT(figures.silent, IsEmpty()) << "nobody expects an answer of what has crashed";
}

TEST(ReportFiguresTest, TellWhoDidNotNotice) {
  Recording it = recording();
  it.accounts["a"_host].back().events.clear();
  // This one began after the crash, and never saw c alive.
  it.accounts["d"_host] = {account("<d>-1"_named, 6s), account("<d>-1"_named, 10s)};
  EXPECT_THAT(figures_of(it).crash->unaware, ElementsAre("a"_host));
}

TEST(ReportFiguresTest, HoldClocksAgainstOneAnother) {
  Recording it = recording();
  // The clock of a is an hour ahead, as all its answers show.
  for (Account& one : it.accounts["a"_host]) one.time += 1h;
  it.accounts["a"_host].back().events.front().time += 1h;
  EXPECT_NEAR(figures_of(it).crash->detections[1].after.count(), 3, 0.6);

  EXPECT_EQ(clock_ahead(recording().accounts["a"_host]), 0us) << "nothing speaks against that";
  EXPECT_EQ(clock_ahead({}), 0us);
}

TEST(ReportFiguresTest, TellARightVerdictFromAWrongOne) {
  Recording it = recording();
  it.accounts["a"_host][1].events = {event(3, 1s, "failed", "b"_host),
                                     event(4, 1s, "suspect", "b"_host)};
  // Told again, as each event is.
  it.accounts["a"_host][2].events.push_back(event(3, 1s, "failed", "b"_host));
  it.accounts["b"_host][2].events.push_back(event(9, 7s, "failed", "e"_host));
  const Figures figures = figures_of(it);
  EXPECT_THAT(lines(figures.false_failures), ElementsAre("<b> by 1"_named));
  EXPECT_THAT(lines(figures.false_suspicions), ElementsAre("<b> by 1"_named));
  EXPECT_THAT(lines(figures.other_failures), ElementsAre("<e> by 1"_named));
}

TEST(ReportFiguresTest, KnowAProcessThatHasAnotherIdSinceItWasDeclaredFailed) {
  Recording it = recording();
  it.accounts["a"_host][1].events = {event(3, 1s, "failed", "b"_host)};
  it.accounts["b"_host][1].id = it.accounts["b"_host][2].id = "<b>-2"_named;
  const Figures figures = figures_of(it);
  EXPECT_THAT(lines(figures.false_failures), ElementsAre("<b> by 1"_named));
  EXPECT_THAT(figures.other_failures, IsEmpty());
  EXPECT_NEAR(figures.members[1].usage.bytes_sent, 100, 1e-6);
}

TEST(ReportFiguresTest, MeasureWhatMembersUse) {
  const Figures figures = figures_of(recording());
  ASSERT_EQ(figures.members.size(), 3U) << "c counts for as long as it ran";
  for (const MemberFigures& member : figures.members) {
    EXPECT_NEAR(member.usage.bytes_sent, 100, 1e-6) << member.name;
    EXPECT_NEAR(member.usage.cpu, 0.01, 1e-6) << member.name;
  }
  ASSERT_EQ(figures.moments.size(), 2U);
  EXPECT_EQ(figures.moments[1].since_begin, 10s);
  EXPECT_NEAR(figures.moments[1].bytes_sent.median, 100, 1e-6);
}

TEST(ReportFiguresTest, PassOverARestart) {
  Recording it = recording();
  for (const auto after : {8s, 10s}) {
    it.accounts["c"_host].push_back(account("<c>-2"_named, after));
    it.accounts["c"_host].back().uptime = after - 7s;
  }
  const Figures figures = figures_of(it);
  EXPECT_NEAR(figures.members[2].usage.bytes_sent, 100, 1e-6);
  EXPECT_THAT(figures.crash->unaware, IsEmpty());
}

TEST(ReportFiguresTest, AreShownToPeopleAndPrograms) {
  const Figures figures = figures_of(recording());
  const std::string text = figures_text(figures, terminal::Colours::off);
  EXPECT_THAT(text,
              AllOf(HasSubstr("first to know"), HasSubstr("2 ms (<b>)"_named),
                    HasSubstr("all 2 knew"), HasSubstr("3 ms (<a>)"_named), HasSubstr("100 B/s")));
  const terminal::Json json = figures_json(figures);
  EXPECT_EQ(json["crash"]["detected"][0].dump(), R"({"member":"<b>","after_ms":2.0})"_named);
  EXPECT_EQ(json["members"][0]["cpu_percent"], 1.0);
  EXPECT_THAT(figures_page(figures), AllOf(HasSubstr("Who knew when"), Not(HasSubstr("http"))));
}

TEST(ReportFiguresTest, OfNobodyAreEmpty) {
  const Figures figures = figures_of({.begun = begin, .ended = begin + 3s});
  EXPECT_THAT(figures_text(figures, terminal::Colours::off), HasSubstr("0 members for 3 s"));
  EXPECT_THAT(figures_page(figures), HasSubstr("0 members"));
  EXPECT_EQ(percentile({}, 0.5), 0);
}

}  // namespace
}  // namespace rollcall::cli::report
