// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <filesystem>
#include <fstream>

#include <gmock/gmock.h>

#include "daemon/agreement_cluster.hpp"

/// Agents whose HTTP API asks for tokens.
namespace rollcall::test {
namespace {

using testing::HasSubstr;

class TokensTest : public AgreementTest {
 protected:
  /// A new token, whose line is in the file from now on.
  std::string add_token(const std::string& role) {
    const std::string out = rollcall({"token", "create", role, "--comment", "a test"}).out;
    const std::size_t end = out.find('\n');
    std::ofstream(file(), std::ios::app) << out.substr(end + 1);
    return out.substr(0, end);
  }
  [[nodiscard]] std::string file() const { return (directory() / "tokens").string(); }
  static RunResult ask_with(const AgentProcess& agent, const std::string& token,
                            std::vector<std::string> words) {
    words.insert(words.end(), {"--http", agent.http()});
    return rollcall(words, {"ROLLCALL_TOKEN=" + token});
  }
};

TEST_F(TokensTest, EveryRoleMayDoWhatItIsFor) {
  const std::string reader = add_token("read");
  const std::string writer = add_token("write");
  const std::string owner = add_token("operate");
  AgentProcess& agent = start({.name = host_name(1), .flags = {"--token-file", file()}});

  ASSERT_TRUE(eventually([&] { return agent.status_of("/readyz") == 200; })) << "asks for no token";
  EXPECT_EQ(agent.status_of("/healthz"), 200U);
  EXPECT_EQ(agent.status_of("/v1/members"), 401U);

  const RunResult stranger = ask_with(agent, "", {"members"});
  EXPECT_EQ(stranger.status, 1);
  EXPECT_THAT(stranger.err, HasSubstr("this agent requires a token"));
  EXPECT_EQ(ask_with(agent, reader, {"members"}).status, 0);
  const RunResult too_much = ask_with(agent, reader, {"group", "join", "db", "a"});
  EXPECT_EQ(too_much.status, 1);
  EXPECT_THAT(too_much.err, HasSubstr("this token may read; needed: write"));
  EXPECT_EQ(ask_with(agent, writer, {"group", "join", "db", "a"}).status, 0);
  EXPECT_EQ(ask_with(agent, writer, {"voters", "1"}).status, 1);
  EXPECT_EQ(ask_with(agent, owner, {"voters", "1"}).status, 0);
}

class RolesTest : public TokensTest {
 protected:
  AgentProcess& start_ready(std::vector<std::string> flags = {}) {
    flags.insert(flags.end(), {"--token-file", file()});
    AgentProcess& agent = start({.name = host_name(1), .flags = flags});
    EXPECT_TRUE(eventually([&] { return agent.status_of("/readyz") == 200; }));
    return agent;
  }

  std::string reader_ = add_token("read");
  std::string writer_ = add_token("write");
  std::string owner_ = add_token("operate");
};

TEST_F(RolesTest, OnlyAnOperatorRemovesAMemberOfTheCluster) {
  const AgentProcess& agent = start_ready();
  ASSERT_EQ(ask_with(agent, writer_, {"group", "join", "db", "a"}).status, 0);

  const RunResult refused = ask_with(agent, writer_, {"group", "remove", "cluster", agent.name()});

  EXPECT_THAT(refused.err, HasSubstr("this token may write; needed: operate"));
  EXPECT_EQ(ask_with(agent, writer_, {"group", "remove", "db", "a"}).status, 0);
  EXPECT_EQ(ask_with(agent, owner_, {"group", "remove", "cluster", agent.name()}).status, 0);
}

TEST_F(RolesTest, OnlyAnOperatorSeesTheCredentialsOfHandlersAndChecks) {
  const FreePort closed;
  const std::string url = "http://" + closed.address() + "/hook?token=s3cr3t";
  const AgentProcess& agent = start_ready({"--handler", "user:page=" + url});
  ASSERT_EQ(ask_with(agent, writer_,
                     {"group", "join", "db", "a", "--check", url, "--check-interval", "1m"})
                .status,
            0);
  ASSERT_EQ(ask_with(agent, writer_, {"event", "page"}).status, 0);
  const auto shown_to = [&](const std::string& token, const char* target) {
    return agent.request({.target = target, .token = token}).value_or(http::ClientResponse{}).body;
  };
  const auto is_redacted =
      testing::AllOf(HasSubstr(closed.address()), testing::Not(HasSubstr("s3cr3t")));

  for (const char* target : {"/v1/config", "/v1/config?details=true", "/get", "/v1/groups/db"}) {
    EXPECT_THAT(shown_to(reader_, target), is_redacted) << target;
    EXPECT_THAT(shown_to(writer_, target), is_redacted) << target;
  }
  EXPECT_THAT(shown_to(owner_, "/v1/config"), HasSubstr(url));
  EXPECT_TRUE(eventually([&] { return agent.log().contains("handler user:page"); }));
  EXPECT_THAT(agent.log(), is_redacted);
}

TEST_F(RolesTest, ABlockingQueryOfARemovedTokenIsRefused) {
  const FreePort consul;
  const AgentProcess& agent = start_ready({"--consul-api", consul.address()});
  const std::string url = "http://" + consul.address() + "/v1/health/service/late?token=" + reader_;
  const auto curl = [&](const char* format) {
    return run({"curl", "-so", "/dev/null", "-w", format, url}).out;
  };
  const auto out = directory() / "answer";
  Child query({.command = {"curl", "-sv", url + "&index=" + curl("%header{x-consul-index}")},
               .out = out,
               .err = out});
  ASSERT_TRUE(eventually([&] { return read_file(out).contains("> GET"); }));

  ASSERT_EQ(run({"sed", "-i", "/^read/d", file()}).status, 0);
  ASSERT_TRUE(eventually([&] { return curl("%{http_code}") == "403"; }));
  ASSERT_EQ(ask_with(agent, writer_, {"service", "register", "late", "--port", "1"}).status, 0);

  EXPECT_EQ(query.wait(), 0);
  EXPECT_THAT(read_file(out), HasSubstr("HTTP/1.1 403"));
}

TEST_F(TokensTest, MetricsAreOpenOnlyWhereThatIsSet) {
  add_token("read");
  AgentProcess& usual = start({.name = host_name(1), .flags = {"--token-file", file()}});
  AgentProcess& open =
      start({.name = host_name(2), .flags = {"--token-file", file(), "--open-metrics"}});
  EXPECT_TRUE(eventually([&] { return usual.status_of("/metrics") == 401; }));
  EXPECT_TRUE(eventually([&] { return open.status_of("/metrics") == 200; }));
  EXPECT_EQ(open.status_of("/v1/members"), 401U);
}

TEST_F(TokensTest, AWrongFileIsRefusedAtTheStart) {
  std::ofstream(file()) << "admin abc\n";

  const RunResult refused =
      rollcall({"agent", "--token-file", file(), "--bind", "127.0.0.1:0", "--http", "127.0.0.1:0"});

  EXPECT_EQ(refused.status, 2);
  EXPECT_THAT(refused.err, HasSubstr("line 1: malformed line; allowed: read, write or"));
}

}  // namespace
}  // namespace rollcall::test
