// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <filesystem>
#include <thread>

#include <gmock/gmock.h>

#include "daemon/agents.hpp"
#include "daemon/program.hpp"
#include "system/http/server.hpp"

/// What members ask one another, and how far apart they are.
namespace rollcall::test {
namespace {

using testing::AllOf;
using testing::HasSubstr;

class QueriesTest : public ProcessTest {
 protected:
  void start_three(const std::vector<std::string>& flags) { agents_ = start_cluster(3, flags); }
  RunResult ask(std::vector<std::string> words) {
    words.insert(words.begin(), "query");
    words.insert(words.end(), {"--http", agents_.front()->http()});
    return rollcall(words);
  }

  std::vector<AgentProcess*> agents_;
};

TEST_F(QueriesTest, AreAnsweredByCommands) {
  start_three(
      {"--handler", "query:say=cat; echo end", "--handler", "query:bad=echo no >&2; exit 3"});
  const RunResult all = ask({"say", "what?"});
  EXPECT_EQ(all.status, 0) << all.err;
  for (const std::string& member : {host_name(1), host_name(2), host_name(3)}) {
    std::string expected = member + R"(: {"type":"query","name":"say","payload":"what?","from":")";
    expected.append(host_name(1)).append("\"}\n").append(member).append(": end\n");
    EXPECT_THAT(all.out, HasSubstr(expected));
  }
  const RunResult one = ask({"bad", "--member", host_name(2)});
  EXPECT_EQ(one.status, 1);
  EXPECT_EQ(one.err, "rollcall: query: " + host_name(2) + ": exit code 3: no\n");
  const RunResult none = ask({"other", "--member", host_name(2), "--member", host_name(3)});
  EXPECT_EQ(none.status, 1);
  EXPECT_THAT(none.err, AllOf(HasSubstr("query:other=COMMAND"),
                              HasSubstr("on " + host_name(2) + ", " + host_name(3))));
}

TEST_F(QueriesTest, CommandsGetTheEnvironmentWithoutTheKey) {
  agents_ = {&start(
      {.name = "ip-172-31-20-101.ec2.internal",
       .flags = {"--handler", "query:env=echo ${ROLLCALL_KEY-unset} $AWS_REGION"},
       .environment = {"ROLLCALL_KEY=" + rollcall({"keygen"}).out, "AWS_REGION=eu-west-1"}})};
  ASSERT_TRUE(eventually([&] { return agents_.front()->status_of("/readyz") == 200; }));

  EXPECT_EQ(ask({"env"}).out, "ip-172-31-20-101.ec2.internal: unset eu-west-1\n");
  EXPECT_EQ(agents_.front()->get("/v1/status")["security"]["sealed"], true);
}

TEST_F(QueriesTest, AnAnswerIsWholeOrFails) {
  start_three({"--handler", "query:long=seq 20000", "--handler",
               "query:full=printf %032768d 0; echo", "--handler",
               R"(query:tabs=printf '\ta\t\tb\033')"});
  const std::string member = host_name(2);

  const RunResult cut = ask({"long", "--member", member});
  EXPECT_EQ(cut.status, 1);
  EXPECT_EQ(cut.out, "");
  EXPECT_THAT(cut.err, HasSubstr("too long; allowed: at most 32768 bytes"));
  EXPECT_EQ(ask({"full", "--member", member}).out, member + ": " + std::string(32768, '0') + "\n");
  EXPECT_THAT(ask({"tabs", "--member", member}).out, HasSubstr(": \ta\t\tb\\x1"));
}

TEST_F(QueriesTest, AreAnsweredByAUrl) {
  auto server = http::Server::bind("127.0.0.1:0", {});
  ASSERT_TRUE(server.has_value());
  (*server)->start([](const http::Request& request, const http::Responder& responder) {
    responder.respond(http::json_response(200, "heard " + request.body));
  });
  start_three({"--handler", "query:say=http://" + (*server)->address() + "/hook"});
  const RunResult result = ask({"say", "--member", host_name(3)});
  EXPECT_EQ(result.status, 0) << result.err;
  EXPECT_THAT(result.out, HasSubstr(host_name(3) + ": heard {\"type\":\"query\",\"name\":\"say\""));
  (*server)->stop(std::chrono::milliseconds(0));
}

TEST_F(QueriesTest, DoNotHoldUpAnAgentThatEnds) {
  const auto begun = directory() / "begun";
  start_three({"--handler", "query:slow=touch " + begun.string() + "; sleep 60"});
  RunResult result;
  std::jthread asker([&] { result = ask({"slow", "--member", host_name(2), "--timeout", "1m"}); });
  ASSERT_TRUE(eventually([&] { return std::filesystem::exists(begun); }));
  agents_[1]->signal(SIGTERM);
  EXPECT_EQ(agents_[1]->wait(), 0);
  asker.join();
  EXPECT_EQ(result.status, 1);
  EXPECT_THAT(result.err, HasSubstr(host_name(2) + ": it "));
}

TEST_F(QueriesTest, DistancesAreKnownOfOtherMembers) {
  use_no_extras();
  start_three({});
  RunResult result;
  const auto knows = [&] {
    result = rollcall({"rtt", host_name(2), host_name(3), "--http", agents_.front()->http()});
    return result.status == 0;
  };
  EXPECT_TRUE(eventually(knows)) << result.err;
  EXPECT_THAT(result.out,
              HasSubstr(" ms between " + host_name(2) + " and " + host_name(3) + ", estimated\n"));
  EXPECT_EQ(agents_[0]->count("member-update", host_name(2)), 0U) << "which is no news";
  result = rollcall({"rtt", host_name(9), "--http", agents_.front()->http()});
  EXPECT_THAT(result.err, HasSubstr("no member named '" + host_name(9) + "' is known"));

  agents_[2]->kill();
  EXPECT_TRUE(eventually([&] { return !knows(); }));
  EXPECT_THAT(result.err, HasSubstr("'" + host_name(3) + "' has failed, and only live members"));
}

}  // namespace
}  // namespace rollcall::test
