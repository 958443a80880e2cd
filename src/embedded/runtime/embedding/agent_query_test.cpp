// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <atomic>
#include <future>
#include <map>
#include <mutex>
#include <thread>

#include <gmock/gmock.h>

#include "base/sample_names_test.hpp"
#include "embedded/runtime/test_support.hpp"
#include "rollcall/agent.hpp"

namespace rollcall::runtime {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::StartsWith;

std::string line_of(const QueryAnswer& answer) {
  return answer.member + " " + std::string(to_text(answer.state)) +
         (answer.text.empty() ? "" : ": " + answer.text);
}

/// Real agents in this process, whose programs ask one another.
class AgentQueryTest : public testing::Test {
 protected:
  AgentQueryTest() {
    for (const std::string& name : {"a"_host, "b"_host, "c"_host}) {
      Options options;
      options.name = name;
      options.cluster = "test";
      options.bind = "127.0.0.1:0";
      options.allow_faults = true;
      options.tags = {{"zone", name == "c"_host ? "us" : "eu"}};
      if (!agents_.empty()) options.seeds = {agents_.front().address()};
      auto agent = Agent::create(options);
      EXPECT_TRUE(agent) << agent.error().message;
      agents_.push_back(std::move(*agent));
    }
    EXPECT_TRUE(io::eventually([this] {
      return std::ranges::all_of(agents_, [](const Agent& agent) {
        return agent.members().count(MemberState::alive) == 3;
      });
    }));
  }

  /// "a answered: text" for each, or the error.
  std::vector<std::string> ask(const Query& query) {
    const auto answers = agents_.front().query(query);
    if (!answers) return {answers.error().message};
    std::vector<std::string> lines;
    for (const QueryAnswer& answer : *answers) lines.push_back(line_of(answer));
    return lines;
  }
  /// Says whose question it is, and what was asked.
  Subscription echo(std::size_t agent) {
    return agents_[agent].answer_queries("echo",
                                         [](const ReceivedQuery& query, const AnswerQuery& answer) {
                                           answer(query.from + " asks " + query.payload);
                                         });
  }

  std::vector<Agent> agents_;
};

TEST_F(AgentQueryTest, AllAnswerAndThoseWhoCannotSaySo) {
  const auto first = echo(0);
  const auto second = echo(1);
  EXPECT_THAT(ask({.name = "echo", .payload = "this"}),
              ElementsAre("<a> answered: <a> asks this"_named, "<b> answered: <a> asks this"_named,
                          "<c> unknown"_named));
}

TEST_F(AgentQueryTest, EveryMemberTellsWhomItReaches) {
  const auto reaches = [](const std::string& name) {
    return HasSubstr(R"({"member":")" + name +
                     R"(","state":"alive","stream":true,"heard":true,"small_only":false})");
  };
  EXPECT_THAT(
      ask({.name = "rollcall-paths"}),
      ElementsAre(AllOf(StartsWith("<a> answered: "_named), reaches("b"_host), reaches("c"_host)),
                  AllOf(StartsWith("<b> answered: "_named), reaches("a"_host), reaches("c"_host)),
                  AllOf(StartsWith("<c> answered: "_named), reaches("a"_host), reaches("b"_host))));
}

TEST_F(AgentQueryTest, EveryMemberGivesAnAccountOfItself) {
  const auto accounts = ask({.name = "rollcall-report", .payload = "60"});
  ASSERT_EQ(accounts.size(), 3U);
  for (const std::string& account : accounts) {
    EXPECT_THAT(account, AllOf(HasSubstr(R"(answered: {"time_us":)"), HasSubstr(R"("cpu_us":)"),
                               HasSubstr(R"("has_all_events":true,"events":[{"index":)")));
  }
  EXPECT_THAT(accounts[0], HasSubstr(R"("type":"member-join","member":"<b>","id":")"_named +
                                     agents_[0].members().find("b"_host)->id + '"'));
  EXPECT_THAT(ask({.name = "rollcall-report", .payload = "0", .members = {"a"_host}}),
              ElementsAre(HasSubstr(R"("events":[]})")));
  for (const std::string payload : {"", "x", "-1", "3601"}) {
    EXPECT_THAT(
        ask({.name = "rollcall-report", .payload = payload, .members = {"b"_host}}),
        ElementsAre("<b> failed: the payload must be a number of seconds from 0 to 3600"_named));
  }
}

TEST_F(AgentQueryTest, AnAskerLearnsWhenAProcessEnds) {
  std::promise<QueryAnswer> ended;
  std::atomic<bool> is_heard = false;
  agents_[0].query({.name = "rollcall-life", .members = {"c"_host}},
                   {.on_answer = [&](const QueryAnswer& answer) {
                     if (answer.state != AnswerState::heard) return ended.set_value(answer);
                     is_heard = true;
                   }});
  ASSERT_TRUE(io::eventually([&] { return is_heard.load(); }));
  EXPECT_THAT(ask({.name = "rollcall-life", .members = {"b"_host}, .timeout = 1h}),
              ElementsAre("<b> failed: the timeout must be at most 2m"_named));
  agents_.pop_back();
  auto end = ended.get_future();
  ASSERT_EQ(end.wait_for(5s), std::future_status::ready);
  EXPECT_EQ(end.get().state, AnswerState::silent);
}

TEST_F(AgentQueryTest, OnlyThoseThatAreMeantAreAsked) {
  ASSERT_TRUE(agents_[1].register_service({.name = "web", .port = 80}));
  ASSERT_TRUE(io::eventually(
      [this] { return !agents_.front().members().find("b"_host)->services.empty(); }));
  const auto asked = [this](Query query) {
    query.name = "none";
    return ask(query);
  };
  EXPECT_THAT(asked({.members = {"c"_host}}), ElementsAre("<c> unknown"_named));
  EXPECT_THAT(asked({.tags = {{"zone", "eu"}}}),
              ElementsAre("<a> unknown"_named, "<b> unknown"_named));
  EXPECT_THAT(asked({.tags = {{"zone", "eu"}}, .service = "web"}),
              ElementsAre("<b> unknown"_named));
  EXPECT_THAT(asked({.service = "mail"}), IsEmpty());
  EXPECT_THAT(asked({.members = {"d"_host}}), ElementsAre("no member named '<d>' is known"_named));
}

TEST_F(AgentQueryTest, AnAnswerMayTakeLongerThanAStreamMayBeSilent) {
  std::jthread thinker;
  const auto slow = agents_[1].answer_queries(
      "slow", [&thinker](const ReceivedQuery& query, const AnswerQuery& answer) {
        EXPECT_GT(query.timeout, 15s);
        thinker = std::jthread([answer] {
          std::this_thread::sleep_for(5500ms);
          answer(std::unexpected("no idea"));
          answer("too late");
        });
      });
  EXPECT_THAT(ask({.name = "slow", .members = {"b"_host}, .timeout = 20s}),
              ElementsAre("<b> failed: no idea"_named));
}

TEST_F(AgentQueryTest, WhoHearsAndDoesNotAnswerInTimeIsSilent) {
  const auto never = agents_[1].answer_queries("never", [](const auto&, const auto&) {});
  const auto mine = agents_[0].answer_queries("never", [](const auto&, const auto&) {});
  std::vector<std::string> heard;
  std::promise<std::size_t> asked;
  agents_.front().query(
      {.name = "never", .timeout = 3s},
      {.on_answer = [&heard](const QueryAnswer& answer) { heard.push_back(line_of(answer)); },
       .done = [&asked](const auto& end) { asked.set_value(end.value()); }});
  EXPECT_EQ(asked.get_future().get(), 3U);
  EXPECT_THAT(heard, testing::UnorderedElementsAre("<a> heard"_named, "<b> heard"_named,
                                                   "<c> unknown"_named,
                                                   "<b> silent: it did not answer in time"_named,
                                                   "<a> silent: it did not answer in time"_named));
}

TEST_F(AgentQueryTest, WhoFailsMeanwhileIsNotWaitedFor) {
  const auto never = agents_[1].answer_queries("never", [](const auto&, const auto&) {});
  std::jthread closer;
  std::promise<std::string> told;
  agents_.front().query({.name = "never", .members = {"b"_host}, .timeout = 1min},
                        {.on_answer = [&](const QueryAnswer& answer) {
                          if (answer.state == AnswerState::heard) {
                            closer = std::jthread([this] { agents_[1].close(); });
                          } else {
                            told.set_value(line_of(answer));
                          }
                        }});
  const std::string last = told.get_future().get();
  EXPECT_THAT(last, HasSubstr("<b> silent: it "_named)) << last;
  EXPECT_THAT(ask({.name = "never", .members = {"b"_host}}),
              ElementsAre(AllOf(HasSubstr("<b> silent: it "_named))));
}

TEST_F(AgentQueryTest, AnAnswerThatIsTooLongIsNone) {
  const auto sized =
      agents_[1].answer_queries("sized", [](const ReceivedQuery& query, const AnswerQuery& answer) {
        answer(std::string(std::stoul(query.payload), 'x'));
      });
  const auto fits =
      agents_.front().query({.name = "sized", .payload = "32768", .members = {"b"_host}});
  EXPECT_EQ(fits->front().text.size(), 32'768U);
  EXPECT_THAT(ask({.name = "sized", .payload = "32769", .members = {"b"_host}}),
              ElementsAre("<b> failed: its answer has 32769 bytes; allowed: at most 32768"_named));
}

TEST_F(AgentQueryTest, TheLatestAnswersUntilItsSubscriptionEnds) {
  auto first = std::make_unique<Subscription>(agents_[0].answer_queries(
      "who", [](const auto&, const AnswerQuery& answer) { answer("first"); }));
  auto second = std::make_unique<Subscription>(agents_[0].answer_queries(
      "who", [](const auto&, const AnswerQuery& answer) { answer("second"); }));
  EXPECT_THAT(ask({.name = "who", .members = {"a"_host}}),
              ElementsAre("<a> answered: second"_named));
  first.reset();
  EXPECT_THAT(ask({.name = "who", .members = {"a"_host}}),
              ElementsAre("<a> answered: second"_named));
  second.reset();
  EXPECT_THAT(ask({.name = "who", .members = {"a"_host}}), ElementsAre("<a> unknown"_named));
}

TEST_F(AgentQueryTest, EndsWhenNobodyWantsItAnyMore) {
  const auto never = agents_[1].answer_queries("never", [](const auto&, const auto&) {});
  std::promise<std::size_t> asked;
  agents_.front().query({.name = "never", .members = {"b"_host}, .timeout = 1h},
                        {.done = [&asked](const auto& end) { asked.set_value(end.value()); },
                         .is_wanted = [] { return false; }});
  EXPECT_EQ(asked.get_future().get(), 1U);
}

TEST_F(AgentQueryTest, AProgramMayCloseItsAgentWhenItIsAsked) {
  const auto first =
      agents_[0].answer_queries("end", [this](const auto&, const auto&) { agents_[0].close(); });
  const auto second =
      agents_[1].answer_queries("end", [this](const auto&, const auto&) { agents_[1].close(); });
  EXPECT_THAT(ask({.name = "end"}), ElementsAre(HasSubstr("closed")));
}

TEST_F(AgentQueryTest, AnAnswerMayComeAfterTheAgentHasGone) {
  std::promise<AnswerQuery> promise;
  auto late = std::make_unique<Subscription>(agents_[1].answer_queries(
      "late", [&promise](const auto&, const AnswerQuery& answer) { promise.set_value(answer); }));
  agents_.front().query({.name = "late", .members = {"b"_host}}, {});
  const AnswerQuery answer = promise.get_future().get();
  late.reset();
  agents_.clear();
  answer("there is nobody to hear it");
}

TEST_F(AgentQueryTest, IsChecked) {
  EXPECT_EQ(agents_[0].query({.name = "a b"}).error().field, "name");
  EXPECT_EQ(agents_[0].query({.name = "a", .timeout = 1ms}).error().message,
            "found 1ms; allowed: 100ms to 1h");
  agents_[0].close();
  EXPECT_EQ(agents_[0].query({.name = "a"}).error().code, ErrorCode::closed);
}

/// Counts up to a last part, and says when it is destroyed.
class Counter final : public AnswerSource {
 public:
  Counter(int last, std::atomic<int>& made, std::atomic<int>& ended)
      : last_(last),
        made_(made),
        ended_(ended) {}
  ~Counter() override { ++ended_; }
  void next(GivePart give) override {
    ++made_;
    ++number_;
    give(AnswerPart{.text = std::to_string(number_), .is_last = number_ == last_});
  }

 private:
  int number_ = 0;
  int last_;
  std::atomic<int>& made_;
  std::atomic<int>& ended_;
};

class AgentPartsTest : public AgentQueryTest {
 protected:
  Subscription count(std::size_t agent, int last) {
    return agents_[agent].answer_in_parts("count", [this, last](const ReceivedQuery&) {
      return std::make_unique<Counter>(last, made_, ended_);
    });
  }

  std::atomic<int> made_ = 0;
  std::atomic<int> ended_ = 0;
};

TEST_F(AgentPartsTest, ComeInOrderFromEachMember) {
  const auto own = count(0, 300);
  const auto other = count(1, 300);
  std::map<std::string, std::string> told;
  std::promise<std::size_t> done;
  agents_.front().query(
      {.name = "count"},
      {.on_answer =
           [&](const QueryAnswer& answer) { told[answer.member] += line_of(answer) + " "; },
       .done = [&](const auto& asked) { done.set_value(asked.value_or(0)); },
       .on_part =
           [&](const std::string& member, const std::string& text, const auto& next) {
             told[member] += text + " ";
             next();
           }});
  EXPECT_EQ(done.get_future().get(), 3U);
  std::string all;
  for (int i = 1; i < 300; ++i) all += std::to_string(i) + " ";
  EXPECT_EQ(told["a"_host], "<a> heard "_named + all + "<a> answered: 300 "_named);
  EXPECT_EQ(told["b"_host], "<b> heard "_named + all + "<b> answered: 300 "_named);
  EXPECT_EQ(told["c"_host], "<c> unknown "_named);
  EXPECT_TRUE(io::eventually([this] { return ended_ == 2; }));
}

TEST_F(AgentPartsTest, WaitForTheReaderAndEndWithIt) {
  const auto own = count(0, 300);
  const auto other = count(1, 300);
  std::mutex mutex;
  std::vector<std::function<void()>> nexts;
  std::atomic<bool> is_wanted = true;
  agents_.front().query({.name = "count", .members = {"a"_host, "b"_host}},
                        {.is_wanted = [&] { return is_wanted.load(); },
                         .on_part =
                             [&](const std::string&, const std::string&, const auto& next) {
                               const std::scoped_lock lock(mutex);
                               nexts.push_back(next);
                             }});
  EXPECT_TRUE(io::eventually([&] {
    const std::scoped_lock lock(mutex);
    return nexts.size() == 2;
  }));
  EXPECT_EQ(made_, 2);

  is_wanted = false;
  nexts.front()();
  EXPECT_TRUE(io::eventually([this] { return ended_ == 2; }));
  EXPECT_EQ(made_, 2);
}

TEST_F(AgentPartsTest, ASourceThatThrowsFailsOnlyItsAnswer) {
  struct Throwing final : AnswerSource {
    void next(GivePart) override { throw std::runtime_error("on purpose"); }
  };
  const auto parts = agents_[1].answer_in_parts(
      "count", [](const ReceivedQuery&) { return std::make_unique<Throwing>(); });
  std::promise<AnswerState> state;
  const auto on_answer = [&state](const QueryAnswer& answer) {
    if (answer.state != AnswerState::heard) state.set_value(answer.state);
  };

  agents_.front().query(
      {.name = "count", .members = {"b"_host}},
      {.on_answer = on_answer, .on_part = [](const auto&, const auto&, const auto&) {}});

  EXPECT_EQ(state.get_future().get(), AnswerState::failed);
  EXPECT_TRUE(agents_[1].send_event("deploy"));
}

TEST_F(AgentPartsTest, GoOnIfIsWantedThrows) {
  const auto parts = count(1, 3);

  agents_.front().query({.name = "count", .members = {"b"_host}},
                        {.is_wanted = []() -> bool { throw std::runtime_error("on purpose"); },
                         .on_part = [](const auto&, const auto&, const auto& next) { next(); }});

  EXPECT_TRUE(io::eventually([this] { return ended_ == 1; }));
  EXPECT_EQ(made_, 3);
}

/// Who may send any query must not reach these by their name.
TEST_F(AgentPartsTest, GoOnlyToThoseWhoAskForParts) {
  const auto parts = count(1, 1);
  const auto whole = echo(1);
  EXPECT_THAT(ask({.name = "count", .members = {"b"_host}}), ElementsAre("<b> unknown"_named));
  EXPECT_THAT(ask({.name = "count/parts", .members = {"b"_host}}),
              ElementsAre(HasSubstr("allowed")));
  std::promise<QueryAnswer> told;
  agents_.front().query({.name = "echo", .members = {"b"_host}},
                        {.on_answer =
                             [&told](const QueryAnswer& answer) {
                               if (answer.state != AnswerState::heard) told.set_value(answer);
                             },
                         .on_part = [](const auto&, const auto&, const auto&) {}});
  EXPECT_EQ(told.get_future().get().state, AnswerState::unknown);
}

}  // namespace
}  // namespace rollcall::runtime
