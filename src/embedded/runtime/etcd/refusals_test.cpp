// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/etcd/refusals.hpp"

#include <string>

#include <gtest/gtest.h>

namespace rollcall::runtime::etcd {
namespace {

/// What the text says, by its version's name for the code; "3.4" stands for 3.5 as well.
Cure cure_in(const std::string& json) {
  const auto refusal = read_refusal(json);
  EXPECT_TRUE(refusal) << json;
  return refusal ? cure_of(*refusal) : Cure::none;
}

TEST(EtcdRefusalsTest, TakesFaultsThatPassForNoFinalWordInEveryVersion) {
  // A stream's error of 3.4 and 3.5, one of 3.6, and one whose code is not known at all.
  EXPECT_EQ(Cure::other_server,
            cure_in(R"({"error":{"grpc_code":14,"http_code":503,"message":"etcdserver: no leader",)"
                    R"("http_status":"Service Unavailable"}})"));
  EXPECT_EQ(Cure::other_server,
            cure_in(R"({"error":{"code":14,"message":"etcdserver: no leader"}})"));
  EXPECT_EQ(Cure::other_server, cure_in(R"({"error":{"message":"stream ended"}})"));
  // A server that is stopping cancels what it was asked.
  EXPECT_EQ(Cure::other_server, cure_in(R"({"error":{"code":1,"message":"context canceled"}})"));
  EXPECT_EQ(Cure::none,
            cure_in(R"({"code":7,"message":"etcdserver: permission denied","details":[]})"));
}

TEST(EtcdRefusalsTest, LeavesAServerThatCannotDoItByWhateverCode) {
  for (const char* code : {"14", "9"}) {  // 3.4 and 3.5; 3.6
    for (const char* words : {"rpc not supported for learner", "not capable"}) {
      EXPECT_EQ(Cure::other_server, cure_in(std::string(R"({"message":"etcdserver: )") + words +
                                            R"(","code":)" + code + "}"));
    }
  }
}

TEST(EtcdRefusalsTest, KnowsThatUsersAreOffFromWhatElseIsNotPossible) {
  const auto off =
      read_refusal(R"({"code":9,"message":"etcdserver: authentication is not enabled"})");
  const auto learner =
      read_refusal(R"({"code":9,"message":"etcdserver: rpc not supported for learner"})");

  EXPECT_TRUE(says_users_are_off(*off));
  EXPECT_FALSE(says_users_are_off(*learner));
}

TEST(EtcdRefusalsTest, SaysWhatMustBeSetUpDifferently) {
  // etcd 3.4.23 said these; 3.5 and 3.6 have the same sentences in their source.
  const ServerFault named =
      fault_in({.status = 400,
                .body = "CommonName of client sending a request against "
                        "gateway will be ignored and not used as expected\n"});
  EXPECT_TRUE(named.is_setup);
  EXPECT_NE(std::string::npos, named.why.find("registry-cert-file")) << named.why;

  const ServerFault off = fault_in({.status = 404, .body = "404 page not found\n"});
  EXPECT_TRUE(off.is_setup);
  EXPECT_NE(std::string::npos, off.why.find("enable-grpc-gateway: true")) << off.why;

  const ServerFault host =
      fault_in({.status = 421,
                .body = "\netcd received your request, but the Host header was unrecognized.\n"});
  EXPECT_TRUE(host.is_setup);
  EXPECT_NE(std::string::npos, host.why.find("--host-whitelist")) << host.why;
}

TEST(EtcdRefusalsTest, SaysThatAServersCertificateMustBeForClientsToo) {
  // Two of 3.4.23, and one of later versions.
  for (const char* message :
       {"connection closed",
        "connection error: desc = \\\"transport: failed to write client preface: write tcp: write: "
        "connection reset by peer\\\"",
        "connection error: desc = \\\"error reading server preface: remote error: tls: bad "
        "certificate\\\""}) {
    const ServerFault fault = fault_in(
        {.status = 503, .body = std::string(R"({"code":14,"message":")") + message + R"("})"});
    EXPECT_TRUE(fault.is_setup);
    EXPECT_NE(std::string::npos, fault.why.find("valid for clients too")) << fault.why;
  }
}

TEST(EtcdRefusalsTest, RepeatsWhatAServerSaysElse) {
  const ServerFault said =
      fault_in({.status = 503, .body = R"({"code":14,"message":"no leader"})"});
  EXPECT_EQ("says: no leader", said.why);
  EXPECT_FALSE(said.is_setup);
  EXPECT_EQ("answers with HTTP status 502", fault_in({.status = 502, .body = "<html>"}).why);
}

}  // namespace
}  // namespace rollcall::runtime::etcd
