// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "base/sample_names_test.hpp"
#include "daemon/etcd_members.hpp"
#include "embedded/runtime/etcd/api.hpp"
#include "embedded/runtime/etcd/transport.hpp"

/// etcd with users, and with TLS.
namespace rollcall::runtime::etcd {
namespace {

using namespace std::chrono_literals;

/// One server that lets nobody in but "root" and "rollcall", who may touch /rollcall/ alone.
class EtcdUsersLibraryTest : public EtcdMembers {
 protected:
  EtcdUsersLibraryTest() : EtcdMembers(1) {
    etcd.post("/v3/auth/user/add", R"({"name":"root","password":"all"})");
    etcd.post("/v3/auth/role/add", R"({"name":"root"})");
    etcd.post("/v3/auth/user/grant", R"({"user":"root","role":"root"})");
    etcd.post("/v3/auth/user/add", R"({"name":"rollcall","password":"some"})");
    etcd.post("/v3/auth/role/add", R"({"name":"registry"})");
    etcd.post("/v3/auth/role/grant",
              R"({"name":"registry","perm":{"permType":"READWRITE","key":")" +
                  base64("/rollcall/") + R"(","range_end":")" + base64("/rollcall0") + R"("}})");
    etcd.post("/v3/auth/user/grant", R"({"user":"rollcall","role":"registry"})");
    etcd.post("/v3/auth/enable", "{}");
  }
  [[nodiscard]] EtcdConfig config_with(const std::string& user, const std::string& password) const {
    AgreementOptions options;
    options.registry = etcd.registry();
    options.registry_user = user;
    options.registry_password = password;
    return config_of(options);
  }
};

TEST_F(EtcdUsersLibraryTest, LetsAUserInWhoMayTouchTheKeysOfRollcallAlone) {
  EtcdMember& member = add("a"_host, config_with("rollcall", "some"));
  ASSERT_TRUE(commit(member, "one"));

  // The tokens that etcd gave out end with its process.
  etcd.kill(0);
  etcd.start(0);

  EXPECT_TRUE(commit(member, "two"));
}

TEST_F(EtcdUsersLibraryTest, SaysThatThePasswordIsWrong) {
  EtcdMember& member = add("a"_host, config_with("rollcall", "other"));

  ASSERT_TRUE(until([&] {
    return to_text(member.engine->status().trouble).find("refuses the user \"rollcall\"") !=
           std::string::npos;
  })) << to_text(member.engine->status().trouble);
  member.propose(bytes_of("one"));
  EXPECT_TRUE(until([&] { return !member.refusals.empty(); }));
}

TEST_F(EtcdUsersLibraryTest, SaysThatAUserIsNeeded) {
  EtcdMember& member = add("a"_host);

  EXPECT_TRUE(until([&] {
    return to_text(member.engine->status().trouble).find("user name is empty") != std::string::npos;
  })) << to_text(member.engine->status().trouble);
}

/// One server that speaks TLS alone, and only with those who show a certificate of its authority.
class EtcdTlsLibraryTest : public EtcdMembers {
 protected:
  EtcdTlsLibraryTest() : EtcdMembers(1, test::EtcdCluster::Tls::on) {}
  [[nodiscard]] AgreementOptions options() const {
    AgreementOptions options;
    options.registry = etcd.registry();
    options.registry_ca_file = etcd.certificates().ca;
    options.registry_cert_file = etcd.certificates().client;
    options.registry_key_file = etcd.certificates().client_key;
    return options;
  }
  [[nodiscard]] bool has_trouble_with(EtcdMember& member, const std::string& words) {
    return until(
        [&] { return to_text(member.engine->status().trouble).find(words) != std::string::npos; });
  }
  /// Lets only "root" in, with the password "all".
  void turn_users_on() {
    const EtcdConfig config = config_of(options());
    std::shared_ptr<io::HttpConnection> link;
    bool is_open = false;
    ASSERT_TRUE(test::eventually([&] {
      if (link) link->close();
      link = io::make_http_connection(io, *make_tls(config));
      link->open(config.servers.front(), 1s, [&](auto opened) { is_open = opened.has_value(); });
      return until([&] { return is_open; }, 1s);
    }));
    for (const auto& [path, body] : {std::pair{"user/add", R"({"name":"root","password":"all"})"},
                                     {"role/add", R"({"name":"root"})"},
                                     {"user/grant", R"({"user":"root","role":"root"})"},
                                     {"enable", "{}"}}) {
      std::optional<unsigned> status;
      link->request(gateway_request(std::string("/v3/auth/") + path, body), 5s,
                    [&](auto answer) { status = answer ? answer->status : 0; });
      ASSERT_TRUE(until([&] { return status.has_value(); }));
      ASSERT_EQ(200U, *status) << path;
    }
  }
};

TEST_F(EtcdTlsLibraryTest, CommitsWithCertificatesOnBothSides) {
  EtcdMember& member = add("a"_host, config_of(options()));
  EtcdMember& other = add("b"_host, config_of(options()));

  ASSERT_TRUE(commit(member, "one"));
  ASSERT_TRUE(commit(other, "two"));

  AgreementOptions by_name = options();
  by_name.registry.replace(by_name.registry.find("127.0.0.1"), 9, "localhost");
  EtcdMember& third = add("c"_host, config_of(by_name));
  EXPECT_TRUE(commit(third, "three"));
}

TEST_F(EtcdTlsLibraryTest, TrustsNoServerThatAnotherAuthorityHasSigned) {
  AgreementOptions wrong = options();
  wrong.registry_ca_file = etcd.certificates().other_ca;
  EtcdMember& member = add("a"_host, config_of(wrong));

  EXPECT_TRUE(until([&] {
    return to_text(member.engine->status().trouble).find("certificate verify failed") !=
           std::string::npos;
  })) << to_text(member.engine->status().trouble);
}

TEST_F(EtcdTlsLibraryTest, SaysThatUsersDoNotGoWithACertificateThatHasACommonName) {
  turn_users_on();
  AgreementOptions with_user = options();
  with_user.registry_user = "root";
  with_user.registry_password = "all";
  AgreementOptions named = with_user;
  named.registry_cert_file = etcd.certificates().named_client.certificate;
  named.registry_key_file = etcd.certificates().named_client.key;

  EtcdMember& refused = add("a"_host, config_of(named));
  EtcdMember& member = add("b"_host, config_of(with_user));

  EXPECT_TRUE(has_trouble_with(refused, "certificates that have a CommonName"))
      << to_text(refused.engine->status().trouble);
  EXPECT_TRUE(commit(member, "one"));
}

TEST_F(EtcdTlsLibraryTest, SaysThatTheServersCertificateMustBeForClientsToo) {
  const test::CertificateFiles& files = etcd.certificates().server_only;
  etcd.restart(0,
               {"--cert-file=" + files.certificate.string(), "--key-file=" + files.key.string()});

  EtcdMember& member = add("a"_host, config_of(options()));

  EXPECT_TRUE(has_trouble_with(member, "must be valid for clients too"))
      << to_text(member.engine->status().trouble);
}

TEST_F(EtcdTlsLibraryTest, RefusesFilesThatAreNoCertificates) {
  AgreementOptions wrong = options();
  wrong.registry_ca_file = etcd.certificates().client_key;
  EtcdMember host(*this, "a"_host);

  const auto engine = make_etcd_log(config_of(wrong), io, host);

  ASSERT_FALSE(engine);
  EXPECT_EQ("registry-ca-file", engine.error().field);
  EXPECT_NE(std::string::npos, engine.error().message.find("client.key")) << engine.error().message;
}

}  // namespace
}  // namespace rollcall::runtime::etcd
