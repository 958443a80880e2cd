// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <fstream>

#include <gmock/gmock.h>

#include "daemon/agreement_cluster.hpp"
#include "daemon/program.hpp"
#include "support/certificates.hpp"

/// Checks over TLS and by gRPC, of servers that others wrote.
namespace rollcall::test {
namespace {

using testing::HasSubstr;
using testing::Not;

class ServiceChecksTest : public AgreementTest {
 protected:
  /// An agent that trusts the test's authority, as a machine does where it is installed.
  AgentProcess& start_trusting() {
    AgentProcess& agent =
        start({.name = host_name(1),
               .environment = {"SSL_CERT_FILE=" + authority_.certificate().string()}});
    EXPECT_TRUE(eventually([&] { return agent.status_of("/healthz") == 200; }));
    return agent;
  }
  /// nginx: /up is answered with 200, /down with 503; TLS on one port, plain HTTP on the other.
  std::unique_ptr<Child> start_nginx(const CertificateFiles& files) {
    const std::string place = directory().string();
    std::ofstream(place + "/nginx.conf")
        << "daemon off; master_process off; pid " << place << "/nginx.pid; error_log " << place
        << "/nginx.log;\nworker_processes 1;\nevents {}\nhttp {\n  access_log off;\n"
        << "  client_body_temp_path " << place << "/1; proxy_temp_path " << place
        << "/2; fastcgi_temp_path " << place << "/3; uwsgi_temp_path " << place
        << "/4; scgi_temp_path " << place << "/5;\n  server {\n    listen " << tls_.address()
        << " ssl;\n    listen " << plain_.address() << ";\n    ssl_certificate "
        << files.certificate.string() << ";\n    ssl_certificate_key " << files.key.string()
        << ";\n    location /up { return 200 well; }\n    location /down { return 503; }\n  }\n}\n";
    auto nginx = std::make_unique<Child>(ChildPlan{
        .command = {"nginx", "-p", place, "-e", place + "/nginx.log", "-c", place + "/nginx.conf"},
        .out = place + "/nginx.out",
        .err = place + "/nginx.err"});
    expect_listening(tls_);
    return nginx;
  }
  std::unique_ptr<Child> start_grpc(const FreePort& port, const std::vector<std::string>& files) {
    std::vector<std::string> command = {"/usr/bin/python3",
                                        ROLLCALL_SOURCE_DIR "/tests/daemon/grpc_health_server.py",
                                        port.address()};
    command.insert(command.end(), files.begin(), files.end());
    const auto log = directory() / "grpc.log";
    auto server = std::make_unique<Child>(ChildPlan{.command = command, .out = log, .err = log});
    expect_listening(port);
    return server;
  }
  /// What a check finds first is told at once; another reason for the same health comes later.
  static void expect_listening(const FreePort& port) { EXPECT_TRUE(await_listener(port)); }

  static void offer(const AgentProcess& agent, const std::string& name, const std::string& check) {
    const RunResult result =
        rollcall({"service", "register", name, "--port", "80", "--check", check, "--check-interval",
                  "2s", "--check-timeout", "2s", "--check-misses", "1", "--http", agent.http()});
    EXPECT_EQ(result.status, 0) << result.err;
  }
  /// "passing: status 200".
  static std::string health(const AgentProcess& agent, const std::string& name) {
    const Json answer = agent.get("/v1/services/" + name + "?critical=true");
    const Json list = answer.value("instances", Json::array());
    if (list.size() != 1) return "none";
    return list[0].value("health", "") + ": " + list[0].value("note", "");
  }
  static testing::AssertionResult comes_to(const AgentProcess& agent, const std::string& name,
                                           const std::string& wanted) {
    if (eventually([&] { return health(agent, name) == wanted; })) {
      return testing::AssertionSuccess();
    }
    return testing::AssertionFailure() << name << " is " << health(agent, name);
  }

  FreePort tls_;
  FreePort plain_;
  Authority authority_{directory(), "ca"};
  Authority stranger_{directory(), "stranger"};
};

TEST_F(ServiceChecksTest, AskOverTlsAndVerifyTheCertificate) {
  AgentProcess& agent = start_trusting();
  auto nginx = start_nginx(authority_.sign("server"));
  const auto maps = [&] { return read_file("/proc/" + std::to_string(agent.pid()) + "/maps"); };
  if (!read_file(program_under_test()).contains("libssl.so.3")) {
    EXPECT_THAT(maps(), Not(HasSubstr("libssl"))) << "nobody has asked for TLS yet";
  }

  const std::string server = "https://" + tls_.address();
  offer(agent, "up", server + "/up");
  offer(agent, "named", "https://localhost:" + std::to_string(tls_.number()) + "/up");
  offer(agent, "down", server + "/down");
  offer(agent, "plain", "https://" + plain_.address() + "/up");
  offer(agent, "unencrypted", "http://" + tls_.address() + "/up");
  const RunResult expected =
      rollcall({"service", "register", "expected", "--port", "80", "--check", server + "/down",
                "--check-status", "503", "--check-interval", "2s", "--http", agent.http()});
  EXPECT_EQ(expected.status, 0) << expected.err;
  EXPECT_TRUE(comes_to(agent, "expected", "passing: status 503"));
  EXPECT_TRUE(comes_to(agent, "up", "passing: status 200"));
  EXPECT_TRUE(comes_to(agent, "named", "passing: status 200"));
  EXPECT_TRUE(comes_to(agent, "down", "critical: status 503"));
  EXPECT_TRUE(comes_to(agent, "plain", "critical: it does not speak TLS"));
  EXPECT_TRUE(comes_to(agent, "unencrypted", "critical: status 400"));
  EXPECT_THAT(maps(), HasSubstr("libssl"));

  nginx.reset();
  EXPECT_TRUE(comes_to(agent, "up", "critical: Connection refused"));
}

TEST_F(ServiceChecksTest, RefuseACertificateUnlessToldToTakeAny) {
  AgentProcess& agent = start_trusting();
  const auto expect_refused = [&](const std::string& name, const CertificateFiles& files,
                                  const std::string& why) {
    const auto nginx = start_nginx(files);
    offer(agent, name, "https://" + tls_.address() + "/up");
    offer(agent, name + "-any", "https+insecure://" + tls_.address() + "/up");
    EXPECT_TRUE(comes_to(agent, name, "critical: its certificate is refused: " + why));
    EXPECT_TRUE(comes_to(agent, name + "-any", "passing: status 200"));
  };

  expect_refused("other", authority_.sign("other", {.names = "DNS:example.org"}),
                 "it is not for 127.0.0.1");
  expect_refused("old", authority_.sign("old", {.days = -1}), "certificate has expired");
  expect_refused("strange", stranger_.sign("strange"), "unable to get local issuer certificate");
}

TEST_F(ServiceChecksTest, AskByGrpc) {
  AgentProcess& agent = start_trusting();
  const CertificateFiles files = authority_.sign("server");
  auto plain = start_grpc(plain_, {});
  const auto secured = start_grpc(tls_, {files.certificate, files.key});

  offer(agent, "whole", "grpc://" + plain_.address());
  offer(agent, "web", "grpc://" + plain_.address() + "/web");
  offer(agent, "db", "grpc://" + plain_.address() + "/db");
  offer(agent, "no", "grpc://" + plain_.address() + "/no");
  offer(agent, "secured", "grpcs://" + tls_.address() + "/web");
  offer(agent, "any", "grpcs+insecure://" + tls_.address());
  EXPECT_TRUE(comes_to(agent, "whole", "passing: SERVING"));
  EXPECT_TRUE(comes_to(agent, "web", "passing: SERVING"));
  EXPECT_TRUE(comes_to(agent, "db", "critical: NOT_SERVING"));
  EXPECT_TRUE(comes_to(agent, "no", "critical: it does not know the service 'no'"));
  EXPECT_TRUE(comes_to(agent, "secured", "passing: SERVING"));
  EXPECT_TRUE(comes_to(agent, "any", "passing: SERVING"));

  plain.reset();
  EXPECT_TRUE(comes_to(agent, "web", "critical: Connection refused"));
}

TEST_F(ServiceChecksTest, AServerOfAnotherProtocolIsNoAnswerByGrpc) {
  AgentProcess& agent = start_trusting();
  const auto nginx = start_nginx(authority_.sign("server"));

  offer(agent, "web", "grpc://" + plain_.address());

  EXPECT_TRUE(comes_to(agent, "web", "critical: no HTTP/2 answer, but HTTP/1"));
}

TEST_F(ServiceChecksTest, AMemberOfAGroupIsAskedAlike) {
  AgentProcess& agent = start_trusting();
  ASSERT_TRUE(eventually([&] { return agent.status_of("/readyz") == 200; }));
  auto nginx = start_nginx(authority_.sign("server"));
  const auto join = [&](const std::string& id, const std::string& check) {
    return rollcall({"group", "join", "web", id, "--address", tls_.address(), "--check", check,
                     "--check-interval", "2s", "--check-misses", "2", "--http", agent.http()});
  };

  EXPECT_EQ(join("stays", "https:///up").status, 0);
  EXPECT_EQ(join("goes", "https:///down").status, 0);
  EXPECT_TRUE(
      eventually([&] { return ids(group(agent, "web")) == std::vector<std::string>{"stays"}; }));
  EXPECT_EQ(group(agent, "web")["members"][0]["check"]["target"],
            "https://" + tls_.address() + "/up");
  nginx.reset();
  EXPECT_TRUE(eventually([&] { return ids(group(agent, "web")).empty(); }));
}

}  // namespace
}  // namespace rollcall::test
