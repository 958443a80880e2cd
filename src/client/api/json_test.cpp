// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/api/json.hpp"

#include <gmock/gmock.h>
#include <nlohmann/json.hpp>

#include "base/sample_names_test.hpp"
#include "client/api/operations.hpp"

namespace rollcall::api {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;

template <class T>
std::expected<T, FieldProblem> parsed(const char* text, Source source = Source::request) {
  return from_json<T>(Reader::Json::parse(text), source);
}

template <class T>
std::string problem_in(const char* text, Source source = Source::request) {
  const auto value = parsed<T>(text, source);
  return value ? "none" : value.error().field + ": " + value.error().message;
}

TEST(ApiJson, WritesAndReadsAMember) {
  const Member member{.name = "db1"_host,
                      .id = "0f",
                      .address = "[fd00::1]:7420",
                      .state = MemberState::suspect,
                      .incarnation = 3,
                      .since = WallTime(1'709'251'199'123ms),
                      .tags = {{"note", "a \"b\"\n"}},
                      .rtt = 1'050us,
                      .version = "0.2.0"};

  const std::string text = to_json(member);

  EXPECT_EQ(text, R"({"name":"<db1>","id":"0f","address":"[fd00::1]:7420","state":"suspect",)"
                  R"("incarnation":3,"since":"2024-02-29T23:59:59.123Z",)"
                  R"("tags":{"note":"a \"b\"\n"},"rtt_ms":1.050,"version":"0.2.0"})"_named);
  EXPECT_EQ(to_json(answer_or_default<Member>(text)), text);
}

TEST(ApiJson, ReplacesBytesThatAreNotUtf8) {
  EXPECT_EQ(to_json(std::string("a\xFF")), "\"a\xEF\xBF\xBD\"");
}

TEST(ApiJson, WritesEmptyListsAndObjects) {
  EXPECT_EQ(to_json(MemberList()), R"({"cluster":"","self":"","count":0,"members":[]})");
  EXPECT_EQ(to_json(GroupMemberSpec()), "{}");
  EXPECT_EQ(to_json(Agreement()), R"({"engine":"off"})");
}

TEST(ApiJson, OmitsTheMembersOfAViewThatDoesNotListThem) {
  EXPECT_EQ(to_json(View{.group = "g", .number = 2, .leader = "a"_host}),
            R"({"group":"g","view":2,"leader":"<a>","cause":"","term":0,"index":0})"_named);
  EXPECT_EQ(to_json(View{.group = "g", .number = 3}),
            R"({"group":"g","view":3,"leader":"","members":[],"cause":"","term":0,"index":0})");
}

TEST(ApiJson, GivesDefaultsToWhatAnOlderAgentDoesNotSend) {
  const auto status = answer_or_default<Status>(R"({"name":"<db1>","probes":7,"later":[1]})"_named);

  EXPECT_EQ(status.name, "db1"_host);
  EXPECT_EQ(status.counters.probes, 7U);
  EXPECT_EQ(status.counters.unproven, 0U);
  EXPECT_EQ(status.agreement.engine, "off");
  EXPECT_FALSE(status.agreement.state.has_value());
}

TEST(ApiJson, ReadsWhatItCanOfAMalformedAnswer) {
  const auto list = answer_or_default<MemberList>(
      R"({"count":-1,"members":[7,{"name":"<db1>","state":"asleep","rtt_ms":1e300,)"
      R"("since":"9999-01-01T00:00:00Z","incarnation":4294967296,"tags":[]}]})"_named);

  ASSERT_EQ(list.members.size(), 2U);
  EXPECT_EQ(list.count, 0U);
  EXPECT_EQ(list.members[0]->name, "");
  EXPECT_EQ(list.members[1]->name, "db1"_host);
  EXPECT_EQ(to_text(list.members[1]->state), "unknown");
  EXPECT_EQ(list.members[1]->since, WallTime());
  EXPECT_EQ(list.members[1]->incarnation, 0U);
}

TEST(ApiJson, RefusesAnswersThatAreNotJsonOrTooDeep) {
  EXPECT_FALSE(from_answer<Status>("<html>").has_value());
  EXPECT_FALSE(
      from_answer<RawJson>(std::string(100'000, '[') + std::string(100'000, ']')).has_value());
  EXPECT_TRUE(from_answer<std::string>("\"\\\"" + std::string(100, '[') + "\"").has_value());
}

TEST(ApiJson, NamesWhatIsWrongInARequest) {
  EXPECT_EQ(problem_in<Service>(R"({"port":65536})"),
            "port: found 65536; allowed: a whole number from 0 to 65535");
  EXPECT_EQ(problem_in<Service>(R"({"tags":["a",1]})"), "tags: found 1; allowed: text");
  EXPECT_EQ(problem_in<Service>(R"({"health":"ill"})"),
            R"(health: found "ill"; allowed: passing, warning or critical)");
  EXPECT_EQ(problem_in<Service>(R"({"check":{"type":"tcp","misses":0}})"),
            "check.misses: found 0; allowed: a whole number from 1 to 100");
  EXPECT_EQ(problem_in<Service>(R"({"check":{"type":"http","target":"a","url":"b"}})"),
            "check.url: both target and url are given; allowed: one of them");
  EXPECT_EQ(problem_in<Report>(R"({"note":""})"), "health: the field is missing");
  EXPECT_TRUE(
      problem_in<Report>(R"({"health":null})").starts_with("health: found null; allowed: "));
  EXPECT_EQ(problem_in<Report>(R"({"health":"passing","port":1})"),
            "port: unknown field 'port'; allowed: health, note");
  EXPECT_EQ(problem_in<Service>(R"({"port":null,"check":null})"), "none");
}

TEST(ApiJson, TakesNumbersAsTextOnlyFromAConfiguration) {
  EXPECT_EQ(parsed<Service>(R"({"port":"80"})", Source::configuration)->port, 80);
  EXPECT_FALSE(parsed<Service>(R"({"port":"80"})").has_value());
}

TEST(ApiJson, IgnoresUnknownFieldsOfAPeerButNotWrongOnes) {
  EXPECT_EQ(problem_in<LogOrder>(R"({"bytes":1,"later":1})", Source::peer), "none");
  EXPECT_EQ(problem_in<LogOrder>(R"({"bytes":1,"texts":[{"text":"a"}]})", Source::peer),
            "texts[0].count: the field is missing");
}

TEST(ApiChecks, ShortenOnlyATimeoutThatIsNotGiven) {
  const GroupCheck too_slow{.type = CheckType::tcp, .interval = 1s};

  EXPECT_EQ(parsed<GroupCheck>(R"({"type":"tcp","interval":"1s"})")->timeout, 1s);
  EXPECT_EQ(to_json(too_slow), R"({"type":"tcp","interval":"1s","timeout":"2s"})");
  EXPECT_EQ(parsed<GroupCheck>(to_json(too_slow).c_str()), too_slow);
}

TEST(ApiSchema, ListsTheFieldsOfFlatMembersInPlace) {
  std::vector<std::string> fields;
  for (const Schema& one : Codec<Groups>::schema({}).properties) {
    fields.push_back(std::string(one.field.name) + (one.is_always_written ? " " : "? ") +
                     std::string(one.type) + (one.is_nullable ? " or null" : ""));
  }

  EXPECT_THAT(fields,
              ElementsAre("count integer", "total integer", "unknown_leases? integer",
                          "groups array", "consistency? string", "stale_ms? number or null"));
}

TEST(Reader, StopsAtTheFirstWrongElementOfAList) {
  const auto list = nlohmann::ordered_json::array({1, 2, 3});
  const std::vector<JsonNode> nodes = flatten(list);
  std::optional<FieldProblem> problem;
  int visits = 0;

  Reader(JsonView(nodes.data()), Source::request, problem).for_each([&visits](const Reader& one) {
    ++visits;
    one.refuse({}, "text");
  });

  EXPECT_EQ(visits, 1);
}

}  // namespace
}  // namespace rollcall::api
