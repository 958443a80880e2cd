// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <fstream>
#include <iterator>
#include <mutex>
#include <vector>

#include <gmock/gmock.h>

#include "base/text.hpp"
#include "daemon/agents.hpp"
#include "system/http/server.hpp"

/// What agents do by themselves when something has happened.
namespace rollcall::test {
namespace {

using testing::HasSubstr;

class HandlersTest : public ProcessTest {
 protected:
  static std::size_t count_in(const std::string& text, const std::string& part) {
    std::size_t count = 0;
    for (std::size_t at = 0; (at = text.find(part, at)) != std::string::npos; ++at) ++count;
    return count;
  }
};
using HandlersSoloTest = HandlersTest;

TEST_F(HandlersTest, RunACommandWithTheEventsThatAreWanted) {
  const auto out = directory() / "events";
  AgentProcess& first =
      start({.name = host_name(1),
             .flags = {"--handler", "member-failed,member-leave=cat >> " + out.string()}});
  AgentProcess& second = start({.name = host_name(2), .join = {first.bind()}});
  AgentProcess& third = start({.name = host_name(3), .join = {first.bind()}});
  ASSERT_TRUE(await_all_see_all({&first, &second, &third}));
  second.kill();
  third.signal(SIGTERM);
  EXPECT_TRUE(eventually([&] { return count_in(read_file(out), "\n") == 2; })) << read_file(out);
  std::ifstream lines(out);
  for (std::string line; std::getline(lines, line);) {
    const Json event = Json::parse(line);
    EXPECT_EQ(event["type"],
              event["member"]["name"] == host_name(2) ? "member-failed" : "member-leave");
  }
}

TEST_F(HandlersTest, HearWhatProgramsTellFromThenOn) {
  const auto out = directory() / "deploys";
  AgentProcess& first = start({.name = host_name(1)});
  ASSERT_TRUE(eventually([&] { return first.status_of("/healthz") == 200; }));
  const auto tell = [&](const std::string& name, const std::string& payload) {
    EXPECT_EQ(rollcall({"event", name, payload, "--http", first.http()}).status, 0);
  };
  tell("deploy", "old");
  const AgentProcess& second =
      start({.name = host_name(2),
             .join = {first.bind()},
             .flags = {"--handler", "user:deploy=cat >> " + out.string()}});
  ASSERT_TRUE(eventually([&] { return second.phase() == "joined"; }));
  ASSERT_TRUE(second.await([&] { return second.count("user-event", host_name(1)) == 1; }));
  tell("other", "x");
  tell("deploy", "new");
  EXPECT_TRUE(eventually([&] { return read_file(out).contains("\"payload\":\"new\""); }));
  EXPECT_EQ(count_in(read_file(out), "\n"), 1U) << read_file(out);
}

TEST_F(HandlersTest, PostToAUrl) {
  std::mutex mutex;
  std::string posted;
  auto server = http::Server::bind("127.0.0.1:0", {});
  ASSERT_TRUE(server.has_value());
  (*server)->start([&](const http::Request& request, const http::Responder& responder) {
    const std::lock_guard lock(mutex);
    posted = request.method + " " + request.raw_path + " " + request.body;
    responder.respond(http::json_response(200, ""));
  });
  start({.name = host_name(1),
         .flags = {"--handler", "member=http://" + (*server)->address() + "/hook"}});
  EXPECT_TRUE(eventually([&] {
    const std::lock_guard lock(mutex);
    return posted.starts_with("POST /hook [{") && posted.contains("member-join");
  })) << posted;
  (*server)->stop(std::chrono::milliseconds(0));
}

TEST_F(HandlersTest, GoOnUntilTheStateOfAServiceIsTaken) {
  const auto out = directory() / "state";
  const AgentProcess& agent = start({.name = host_name(1),
                                     .flags = {"--service", "web:80", "--handler",
                                               "service:web=test -e " + out.string() +
                                                   ".there || { echo not yet; exit 3; }"
                                                   "; cat > " +
                                                   out.string()}});
  EXPECT_TRUE(eventually([&] { return agent.log().contains("retrying: exit code 3: not yet"); }))
      << agent.log();
  std::ofstream(out.string() + ".there") << "";
  EXPECT_TRUE(eventually([&] { return read_file(out).contains("\"count\":1"); })) << agent.log();
}

/// Other services wake it too. Its pauses are of 1 s, 2 s, 4 s and so on.
TEST_F(HandlersTest, KeepTheirPausesWhileOtherServicesChange) {
  const auto runs = directory() / "runs";
  const AgentProcess& agent =
      start({.name = host_name(1),
             .flags = {"--service", "web:80", "--handler",
                       "service:web=date +%s.%N >> " + runs.string() + "; exit 3"}});
  const auto times = [&] {
    std::ifstream lines(runs);
    return std::vector<double>(std::istream_iterator<double>(lines), {});
  };
  int port = 1;
  ASSERT_TRUE(eventually([&] {
    const std::string other = std::to_string(++port);
    static_cast<void>(
        rollcall({"service", "register", "other", "--port", other, "--http", agent.http()}));
    return times().size() > 2;
  })) << agent.log();
  // 1 s and 2 s, but for what a clock may be corrected by.
  EXPECT_GT(times()[2] - times()[0], 2.9);
}

TEST_F(HandlersTest, AreCheckedAtTheStart) {
  const RunResult result = rollcall({"agent", "--handler", "member-fialed=x"});
  EXPECT_EQ(result.status, 2);
  EXPECT_THAT(result.err, HasSubstr("handler: found 'member-fialed'; allowed: service:NAME"));
}

/// nginx in front of twelve servers (the agents' own HTTP), ten of which fail together.
TEST_F(HandlersSoloTest, KeepTheUpstreamsOfNginx) {
  use_ipv4();
  constexpr std::size_t servers = 12;
  constexpr std::size_t failing = 10;
  const FreePort port;
  const std::string place = directory().string();
  const std::string nginx =
      "nginx -p " + place + " -e " + place + "/nginx.log -c " + place + "/nginx.conf";
  std::ofstream(place + "/web.conf") << "upstream web { server 127.0.0.1:1; }\n";
  std::ofstream(place + "/nginx.conf")
      << "daemon off; pid " << place << "/nginx.pid; error_log " << place
      << "/nginx.log notice;\nworker_processes 1;\nevents {}\nhttp {\n  access_log off;\n  include "
      << place << "/web.conf;\n  client_body_temp_path " << place << "/1; proxy_temp_path " << place
      << "/2; fastcgi_temp_path " << place << "/3; uwsgi_temp_path " << place
      << "/4; scgi_temp_path " << place << "/5;\n  server { listen 127.0.0.1:" << port.number()
      << "; location / { proxy_pass http://web; proxy_set_header Host localhost; } }\n}\n";
  // Only a master that is asked to end takes its workers along.
  struct Proxy {
    Child master;
    ~Proxy() {
      master.signal(SIGTERM);
      master.wait();
    }
  };
  const Proxy proxy{Child({.command = {"sh", "-c", "exec " + nginx},
                           .out = place + "/proxy.out",
                           .err = place + "/proxy.err"})};

  // A line for each run, written before the upstreams are: nginx writes its own log later.
  const std::string handler = "service:web=echo >> " + place + "/runs; " +
                              shell_word(ROLLCALL_SOURCE_DIR "/examples/nginx/upstreams.py") + " " +
                              place + "/web.conf " + nginx + " -s reload";
  std::vector<AgentProcess*> agents = {
      &start({.name = host_name(1), .flags = {"--handler", handler}})};
  while (agents.size() < servers) {
    agents.push_back(
        &start({.name = host_name(agents.size() + 1), .join = {agents.front()->bind()}}));
  }
  for (const AgentProcess* agent : agents) {
    ASSERT_TRUE(eventually([&] {
      return rollcall({"service", "register", "web", "--port", std::to_string(agent->http_port()),
                       "--http", agent->http()})
                 .status == 0;
    }));
  }
  const auto upstreams = [&] { return count_in(read_file(place + "/web.conf"), "server "); };
  const auto reloads = [&] { return count_in(read_file(place + "/nginx.log"), "reconfiguring"); };
  ASSERT_TRUE(eventually([&] { return upstreams() == servers; })) << agents.front()->log();
  ASSERT_TRUE(eventually([&] { return reloads() > 0; })) << read_file(place + "/nginx.log");

  const auto runs = [&] { return count_in(read_file(place + "/runs"), "\n"); };
  const std::size_t before = reloads();
  const std::size_t runs_before = runs();
  const auto killed_at = std::chrono::steady_clock::now();
  for (std::size_t i = servers - failing; i < servers; ++i) agents[i]->signal(SIGKILL);
  ASSERT_TRUE(eventually([&] { return upstreams() == servers - failing && reloads() > before; }));
  // One run covers all that fail within 200 ms: one or two runs, unless the machine is busy.
  const auto more_runs = static_cast<std::int64_t>(runs() - runs_before);
  const auto took = std::chrono::steady_clock::now() - killed_at;
  EXPECT_LE(more_runs, 1 + took / std::chrono::milliseconds(200));
  EXPECT_LT(more_runs, failing);
  // A worker that was told to end may still answer for a moment.
  const auto answered = [&] {
    const auto answer =
        http::fetch({"127.0.0.1", port.number()}, {.target = "/healthz"}, std::chrono::seconds(10));
    return answer && answer->status == 200;
  };
  for (int i = 0; i < 100; ++i) EXPECT_TRUE(answered()) << "request " << i;
}

}  // namespace
}  // namespace rollcall::test
