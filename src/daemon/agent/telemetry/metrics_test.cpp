// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/telemetry/metrics.hpp"

#include <gmock/gmock.h>

#include "daemon/agent/telemetry/metrics_text.hpp"
#include "system/http/recording_responder_test.hpp"

namespace rollcall::agent {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;

Event event_of(EventType type, const std::string& member, std::chrono::milliseconds at) {
  Event event;
  event.type = type;
  event.member.name = member;
  event.time = std::chrono::system_clock::time_point(at);
  return event;
}

TEST(MetricsTextTest, EscapesLabelsAndAddsUpBuckets) {
  MetricsText out;
  out.family("a", MetricsText::Type::gauge, "What it is.").sample(0.5, {{"b", "x\"\\\ny"}});
  DurationHistogram times;
  times.add(100us);
  times.add(2ms);
  times.add(1min);
  out.family("h", MetricsText::Type::histogram, "Times.").sample(times, {{"k", "v"}});
  const std::string text = out.take();
  EXPECT_THAT(text, HasSubstr("# HELP rollcall_a What it is.\n# TYPE rollcall_a gauge\n"
                              "rollcall_a{b=\"x\\\"\\\\\\ny\"} 0.5\n"));
  EXPECT_THAT(text, HasSubstr("rollcall_h_bucket{k=\"v\",le=\"0.0001\"} 1\n"));
  EXPECT_THAT(text, HasSubstr("rollcall_h_bucket{k=\"v\",le=\"0.0025\"} 2\n"));
  EXPECT_THAT(text, HasSubstr("rollcall_h_bucket{k=\"v\",le=\"10\"} 2\n"));
  EXPECT_THAT(text, HasSubstr("rollcall_h_bucket{k=\"v\",le=\"+Inf\"} 3\n"
                              "rollcall_h_sum{k=\"v\"} 60.0021\nrollcall_h_count{k=\"v\"} 3\n"));
}

TEST(MetricsTest, KnowsHowSuspicionsEnd) {
  Metrics metrics;
  metrics.on_event(event_of(EventType::member_suspect, "a", 1'000ms));
  metrics.on_event(event_of(EventType::member_suspect, "b", 1'000ms));
  metrics.on_event(event_of(EventType::member_alive, "a", 1'300ms));
  metrics.on_event(event_of(EventType::member_failed, "b", 3'000ms));
  metrics.on_event(event_of(EventType::member_failed, "c", 3'000ms));
  const Metrics::Numbers numbers = metrics.numbers();
  EXPECT_EQ(numbers.refuted.sum, 300ms);
  EXPECT_EQ(numbers.failed.sum, 2s) << "c was never suspected";
  EXPECT_EQ(numbers.events.at(static_cast<std::size_t>(EventType::member_failed)), 2U);
}

TEST(MetricsTest, ExportsCountersUnderTheNamesOfTheTable) {
  const auto self = std::make_shared<const Member>(Member{.name = "a"});
  const MemberList members("a", std::make_shared<const MemberList::Storage>(1, self));

  const std::string page =
      metrics_page({.status = {.probes = 7, .failures = 2, .pauses = 3}, .members = members});

  EXPECT_THAT(page, HasSubstr("\nrollcall_probes_total 7\n"));
  EXPECT_THAT(page, HasSubstr("\nrollcall_verdicts_total 2\n"));
  EXPECT_THAT(page, HasSubstr("\nrollcall_pauses_total 3\n"));
  EXPECT_THAT(page, testing::Not(HasSubstr("rollcall_ ")));
}

TEST(MetricsTest, TellsADrainedServiceFromAFailedOne) {
  Member self{.name = "a"};
  self.services = {{.id = "web-1", .name = "web", .drained = "deploy"}, {.id = "db", .name = "db"}};
  const auto page = [&self] {
    const auto list =
        std::make_shared<const MemberList::Storage>(1, std::make_shared<Member>(self));
    return metrics_page({.members = MemberList("a", list)});
  };

  EXPECT_THAT(page(), HasSubstr("rollcall_service_drained{service=\"web\",id=\"web-1\"} 1\n"));
  EXPECT_THAT(page(), HasSubstr("rollcall_service_drained{service=\"db\",id=\"db\"} 0\n"));
  self.drained = "";
  EXPECT_THAT(page(), HasSubstr("rollcall_service_drained{service=\"db\",id=\"db\"} 1\n"));
}

TEST(MetricsTest, CountsAnswersOnTheirWay) {
  Metrics metrics;
  const auto answer = std::make_shared<http::RecordedAnswer>();
  metrics.counted(http::record_into(answer)).respond(http::json_response(404, "no"));
  EXPECT_EQ(answer->status, 404U);
  EXPECT_EQ(metrics.numbers().answers.at(4), 1U);
}

}  // namespace
}  // namespace rollcall::agent
