// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <chrono>
#include <filesystem>
#include <fstream>

#include <gmock/gmock.h>

#include "daemon/agreement_cluster.hpp"
#include "support/certificates.hpp"

/// Agents whose HTTP API speaks TLS, and the clients that people use.
namespace rollcall::test {
namespace {

using namespace std::chrono_literals;
using testing::AllOf;
using testing::HasSubstr;

class TlsTest : public AgreementTest {
 protected:
  [[nodiscard]] static std::vector<std::string> flags_for(const CertificateFiles& files) {
    return {"--http-cert-file", files.certificate, "--http-key-file", files.key};
  }
  /// An agent that is in its cluster and has a log.
  AgentProcess& start_ready(const std::vector<std::string>& flags) {
    AgentProcess& agent = start({.name = host_name(1), .flags = flags});
    EXPECT_TRUE(eventually([&] { return ask(agent, {"status"}).status == 0; }));
    EXPECT_TRUE(eventually([&] { return status_of(agent, "/readyz") == 200; }));
    return agent;
  }
  [[nodiscard]] static std::string url(const AgentProcess& agent, const std::string& path = {}) {
    return "https://" + agent.http() + path;
  }
  /// The words as a command to that agent.
  [[nodiscard]] RunResult ask(const AgentProcess& agent, const std::vector<std::string>& words,
                              std::vector<std::string> environment = {}) const {
    environment.push_back("ROLLCALL_CA_FILE=" + authority_.certificate().string());
    environment.push_back("ROLLCALL_HTTP=" + url(agent));
    return rollcall(words, environment);
  }
  [[nodiscard]] unsigned status_of(const AgentProcess& agent, const std::string& path) const {
    const auto answer = http::fetch(
        {"127.0.0.1", agent.http_port(), http::TlsFiles{.authorities = authority_.certificate()}},
        {.target = path}, 10s);
    return answer ? answer->status : 0;
  }
  [[nodiscard]] std::string ca() const { return authority_.certificate(); }

  Authority authority_{directory(), "ca"};
  CertificateFiles files_ = authority_.sign("agent");
};

TEST_F(TlsTest, CommandsAndOtherClientsSpeakToAnAgent) {
  const AgentProcess& agent = start_ready(flags_for(files_));

  const RunResult status = ask(agent, {"status", "--json"});
  EXPECT_EQ(Json::parse(status.out)["security"]["http"], "tls") << status.err;
  EXPECT_EQ(rollcall({"members", "--http", url(agent), "--ca-file", ca()}).status, 0);
  EXPECT_EQ(ask(agent, {"group", "join", "db", "a"}).status, 0);
  EXPECT_EQ(ask(agent, {"backup", directory() / "backup"}).status, 0);
  const RunResult events = ask(agent, {"events", "--since", "0", "--no-follow"});
  EXPECT_EQ(events.status, 0) << events.err;
  EXPECT_THAT(events.out, HasSubstr(host_name(1)));
  const RunResult led =
      ask(agent, {"group", "lead", "job", host_name(1), "--", "echo", "it leads"});
  EXPECT_EQ(led.status, 0) << led.err;
  EXPECT_THAT(led.out, HasSubstr("it leads"));

  const RunResult curl = run({"curl", "-sS", "--cacert", ca(), url(agent, "/v1/self")});
  EXPECT_THAT(curl.out, HasSubstr("\"name\":\"" + host_name(1) + "\"")) << curl.err;
  const std::string script =
      "import http.client, ssl, sys\n"
      "context = ssl.create_default_context(cafile=sys.argv[1])\n"
      "client = http.client.HTTPSConnection(sys.argv[2], context=context)\n"
      "for _ in range(3):\n"
      "    client.request('GET', '/healthz')\n"
      "    print(client.getresponse().read())\n";
  const RunResult python = run({"python3", "-c", script, ca(), agent.http()});
  EXPECT_EQ(python.status, 0) << python.err;
}

TEST_F(TlsTest, SpeaksNoVersionBefore12) {
  AgentProcess& agent = start_ready(flags_for(files_));
  const auto speak = [&](const std::string& version) {
    return run({"sh", "-c",
                "openssl s_client -connect " + agent.http() + " -CAfile " + ca() +
                    " -cipher ALL:@SECLEVEL=0 " + version + " </dev/null"})
        .status;
  };

  EXPECT_EQ(speak("-tls1_3"), 0);
  EXPECT_EQ(speak("-tls1_2"), 0);
  EXPECT_NE(speak("-tls1_1"), 0);
}

TEST_F(TlsTest, SaysWhatToTypeWhereTheSchemeIsWrong) {
  const AgentProcess& secure = start_ready(flags_for(files_));
  AgentProcess& plain = start({.name = host_name(2), .join = {secure.bind()}});
  ASSERT_TRUE(eventually([&] { return plain.status_of("/healthz") == 200; }));

  const RunResult open = rollcall({"members", "--http", secure.http()});
  EXPECT_EQ(open.status, 1);
  EXPECT_THAT(open.err, HasSubstr("uses TLS; give its address as https://HOST:PORT"));
  const RunResult other = rollcall({"members", "--http", url(plain)});
  EXPECT_EQ(other.status, 3);
  EXPECT_THAT(other.err, HasSubstr("does not use TLS; write --http " + plain.http()));
  const RunResult unknown = rollcall({"members", "--http", url(secure)});
  EXPECT_EQ(unknown.status, 3);
  EXPECT_THAT(unknown.err, AllOf(HasSubstr("certificate is refused"), HasSubstr("--ca-file FILE")));
  const RunResult curl = run({"curl", "-sS", "http://" + secure.http() + "/v1/self"});
  EXPECT_THAT(curl.out, HasSubstr("this port uses TLS: put https:// before its address"));
}

TEST_F(TlsTest, EndsTheStreamsOfAnAuthorityThatIsRemoved) {
  const Authority clients(directory(), "clients");
  const CertificateFiles known = clients.sign("known");
  std::vector<std::string> flags = flags_for(files_);
  flags.insert(flags.end(), {"--http-client-ca-file", clients.certificate()});
  const AgentProcess& agent = start({.name = host_name(1), .flags = flags});
  const auto out = directory() / "events";
  Child reader({.command = {"curl", "-sN", "--retry", "60", "--retry-delay", "1",
                            "--retry-connrefused", "--cacert", ca(), "--cert", known.certificate,
                            "--key", known.key, url(agent, "/v1/events?since=0")},
                .out = out,
                .err = out});
  ASSERT_TRUE(eventually([&] { return read_file(out).contains(agent.name()); })) << read_file(out);

  std::filesystem::rename(Authority(directory(), "others").certificate(), clients.certificate());

  EXPECT_TRUE(reader.wait().has_value()) << "the stream is still open";
  EXPECT_TRUE(eventually([&] { return agent.log().contains("now uses the new certificate"); }));
}

TEST_F(TlsTest, AsksClientsForACertificateWhereItHasAnAuthority) {
  const Authority clients(directory(), "clients");
  const CertificateFiles known = clients.sign("known");
  std::vector<std::string> flags = flags_for(files_);
  flags.insert(flags.end(), {"--http-client-ca-file", clients.certificate()});
  AgentProcess& agent = start({.name = host_name(1), .flags = flags});
  const std::vector<std::string> shown = {"ROLLCALL_CERT_FILE=" + known.certificate.string(),
                                          "ROLLCALL_CERT_KEY_FILE=" + known.key.string()};

  EXPECT_TRUE(eventually([&] { return ask(agent, {"self"}, shown).status == 0; }));
  const RunResult stranger = ask(agent, {"self"});
  EXPECT_EQ(stranger.status, 3);
  EXPECT_THAT(stranger.err, HasSubstr("it requires a client certificate"));
  const RunResult curl = run({"curl", "-sS", "--cacert", ca(), "--cert", known.certificate, "--key",
                              known.key, url(agent, "/healthz")});
  EXPECT_EQ(curl.status, 0) << curl.err;
}

TEST_F(TlsTest, TakesNewFilesWithoutARestart) {
  AgentProcess& agent = start_ready(flags_for(files_));
  const int pid = agent.pid();
  const Authority next(directory(), "next");

  std::ofstream(files_.certificate) << "half of a file";
  EXPECT_TRUE(eventually([&] { return agent.log().contains("the previous certificate"); }));
  EXPECT_EQ(status_of(agent, "/healthz"), 200U);
  static_cast<void>(next.sign("agent"));

  EXPECT_TRUE(eventually([&] {
    return rollcall({"self", "--http", url(agent), "--ca-file", next.certificate()}).status == 0;
  }));
  EXPECT_EQ(agent.pid(), pid);
}

TEST_F(TlsTest, WrongFilesAreRefusedAtTheStart) {
  const auto refusal = [](const CertificateFiles& files) {
    const RunResult result =
        rollcall({"agent", "--bind", "127.0.0.1:0", "--http", "127.0.0.1:0", "--http-cert-file",
                  files.certificate, "--http-key-file", files.key});
    EXPECT_EQ(result.status, 2) << result.err;
    return result.err;
  };

  EXPECT_THAT(refusal(authority_.sign("old", {.days = -1})),
              AllOf(HasSubstr("old.pem expired on"), HasSubstr("this machine's clock")));
  EXPECT_THAT(refusal({files_.certificate, authority_.sign("other").key}),
              HasSubstr("other.key does not contain the key of the certificate in"));
  const RunResult alone = rollcall({"agent", "--http-cert-file", files_.certificate});
  EXPECT_EQ(alone.status, 2);
  EXPECT_THAT(alone.err, HasSubstr("found without http-key-file; allowed: both, or none"));
}

TEST_F(TlsTest, AClusterOnOneMachineSpeaksIt) {
  const std::string where = directory() / "cluster";
  const FreePort member;
  const FreePort api;
  const std::vector<std::string> environment = {"ROLLCALL_CA_FILE=" + ca()};
  std::vector<std::string> up = {"cluster",     "up",
                                 "--nodes",     "1",
                                 "--dir",       where,
                                 "--base-port", std::to_string(member.number()),
                                 "--base-http", std::to_string(api.number()),
                                 "--"};
  const std::vector<std::string> flags = flags_for(files_);
  up.insert(up.end(), flags.begin(), flags.end());

  const RunResult started = rollcall(up, environment);
  const RunResult told =
      rollcall({"cluster", "exec", "--dir", where, "--", "rollcall", "self"}, environment);
  rollcall({"cluster", "down", "--purge", "--dir", where}, environment);

  EXPECT_EQ(started.status, 0) << started.err;
  EXPECT_EQ(told.status, 0) << told.err;
  EXPECT_THAT(told.out, HasSubstr("node1"));
}

TEST_F(TlsTest, BothSidesTrustAnIntermediateCaButNotItsSibling) {
  const Authority middle(directory(), "middle", &authority_);
  const Authority sibling(directory(), "sibling", &authority_);
  auto flags = flags_for(middle.sign("server"));
  flags.insert(flags.end(), {"--http-client-ca-file", middle.certificate()});
  const AgentProcess& agent = start({.name = host_name(1), .flags = flags});
  const auto members = [&](const Authority& trusted, const CertificateFiles& own) {
    return rollcall({"members", "--http", url(agent), "--ca-file", trusted.certificate(),
                     "--cert-file", own.certificate, "--cert-key-file", own.key})
        .status;
  };
  const CertificateFiles client = middle.sign("client");

  EXPECT_TRUE(eventually([&] { return members(middle, client) == 0; }));
  EXPECT_EQ(members(sibling, client), 3);
  EXPECT_EQ(members(middle, sibling.sign("stranger")), 3);
}

}  // namespace
}  // namespace rollcall::test
