// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/config/own_address.hpp"

#include <gmock/gmock.h>

#include "embedded/runtime/embedding/loopback_check.hpp"

namespace rollcall::agent {
namespace {

/// The bind of an agent with these flags, on a host with these addresses.
std::string bind_on_host(const std::string& on_ipv4, const std::string& on_both,
                         std::vector<std::string> flags = {},
                         const std::string& protection = "--key-file=cluster.key") {
  flags.push_back(protection);
  const auto no_variables = [](const std::string&) { return std::nullopt; };
  Config config = load_config(parse_flags(flags), no_variables, {}).value();
  choose_default_bind(config, {.on_ipv4 = parse_address(on_ipv4 + ":7420").value(),
                               .on_both = parse_address(on_both + ":7420").value()});
  return runtime::bind_of(config.settings);
}

TEST(DefaultBindTest, IsIpv6OnAHostWithOnlyIpv6) {
  EXPECT_EQ(bind_on_host("127.0.0.1", "[fd77::1]"), "[::]:7420");
  EXPECT_EQ(bind_on_host("127.0.0.1", "[fd77::1]", {"--join=[fd77::2]"}), "[::]:7420");
  EXPECT_EQ(bind_on_host("127.0.0.1", "[fd77::1]", {"--advertise=[fd77::1]"}), "[::]:7420");
}

TEST(DefaultBindTest, IsIpv4OnAHostWithIpv4OrWithoutANetwork) {
  EXPECT_EQ(bind_on_host("10.0.0.1", "10.0.0.1"), "0.0.0.0:7420");
  EXPECT_EQ(bind_on_host("10.0.0.1", "[fd77::1]"), "0.0.0.0:7420");
  EXPECT_EQ(bind_on_host("127.0.0.1", "[::1]"), "0.0.0.0:7420");
}

TEST(DefaultBindTest, IsLoopbackWithoutAKeyUnlessTheMemberIsInsecure) {
  EXPECT_EQ(bind_on_host("127.0.0.1", "[fd77::1]", {}, "--insecure=false"), "127.0.0.1:7420");
  EXPECT_EQ(bind_on_host("127.0.0.1", "[fd77::1]", {}, "--insecure"), "[::]:7420");
}

TEST(DefaultBindTest, NeverReplacesAGivenBind) {
  for (const std::string flag : {"--bind", "--bind-addr"}) {
    EXPECT_EQ(bind_on_host("127.0.0.1", "[fd77::1]", {flag, "0.0.0.0:7420"}), "0.0.0.0:7420");
  }
}

TEST(DefaultBindTest, WaitsForIpv4IfTheClusterUsesIt) {
  for (const std::string flag : {"--join=10.0.0.2", "--advertise=10.0.0.1"}) {
    EXPECT_EQ(bind_on_host("127.0.0.1", "[fd77::1]", {flag}), "0.0.0.0:7420") << flag;
  }
}

TEST(DefaultBindTest, IgnoresALinkLocalIpv4AddressUnlessTheClusterMayUseIt) {
  EXPECT_EQ(bind_on_host("169.254.172.2", "[fd77::1]", {"--join=[fd77::2]"}), "[::]:7420");
  EXPECT_EQ(bind_on_host("169.254.172.2", "[fd77::1]", {"--join=169.254.172.3"}), "0.0.0.0:7420");
  EXPECT_EQ(bind_on_host("169.254.172.2", "[fd77::1]"), "0.0.0.0:7420");
}

}  // namespace
}  // namespace rollcall::agent
