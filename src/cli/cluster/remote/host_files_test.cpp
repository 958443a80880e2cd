// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/cluster/remote/host_files.hpp"

#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cli/cluster/remote/host_facts.hpp"

namespace rollcall::cli {
namespace {

using testing::HasSubstr;
using testing::Not;

RemoteHost host_with(const std::string& settings) {
  auto inventory = parse_inventory("hosts: [{name: db1, settings: " + settings + "}]", "hosts.yaml",
                                   "/usr/bin/env");
  EXPECT_TRUE(inventory.has_value());
  return inventory->hosts.front();
}

std::string config_of(const std::string& settings) {
  const auto config = remote_config({.cluster = "shop"}, host_with(settings), {"10.0.0.1:7420"});
  return config ? *config : to_text(config.error().front(), "hosts.yaml");
}

TEST(RemoteConfig, NamesTheOthersAndFoundsNothing) {
  const std::string text = config_of("{log-level: debug}");

  EXPECT_THAT(text, HasSubstr("cluster: 'shop'\n"));
  EXPECT_THAT(text, HasSubstr("name: 'db1'\n"));
  EXPECT_THAT(text, HasSubstr("log-level: debug\n"));
  EXPECT_THAT(text, HasSubstr("join: [10.0.0.1:7420]\n"));
  EXPECT_THAT(text, Not(HasSubstr("is-introducer")));
}

TEST(RemoteConfig, IsCheckedBeforeAHostIsTouched) {
  EXPECT_THAT(config_of("{probe-interval: 1 parsec}"),
              HasSubstr("hosts.yaml:1:32: settings of db1: probe-interval: found '1 parsec'"));
  EXPECT_THAT(config_of("{http: 'off'}"), HasSubstr("http: found 'off'"));
}

TEST(RemoteConfig, IsKnownAsOwnUntilItIsEdited) {
  std::string text = config_of("{}");
  EXPECT_TRUE(is_own_config(text));

  text += "log-level: debug\n";

  EXPECT_FALSE(is_own_config(text));
  EXPECT_FALSE(is_own_config("cluster: default\n"));
  EXPECT_FALSE(is_own_config(""));
}

TEST(RemoteConfig, NeedsNoRestartForFurtherMembers) {
  const RemoteHost host = host_with("{}");
  const std::string before = *remote_config({}, host, {"10.0.0.1:7420"});
  const std::string after = *remote_config({}, host, {"10.0.0.1:7420", "10.0.0.2:7420"});

  EXPECT_NE(before, after);
  EXPECT_FALSE(needs_restart(before, after));
  EXPECT_TRUE(needs_restart(before, config_of("{}")));
}

TEST(MemberAddress, IsTheInventorysOrWhereSshArrived) {
  RemoteHost host = host_with("{bind: '0.0.0.0:7000'}");
  EXPECT_EQ(member_address(host, "10.0.0.9"), "10.0.0.9:7000");
  EXPECT_FALSE(member_address(host, "fd00::9")) << "the agent listens at IPv4 only";
  EXPECT_EQ(member_address(host_with("{bind: '[::]:7000'}"), "fd00::9"), "[fd00::9]:7000");
  EXPECT_FALSE(member_address(host, "127.0.0.1"));
  EXPECT_FALSE(member_address(host, ""));

  host.address = "192.168.0.1:7000";
  EXPECT_EQ(member_address(host, ""), "192.168.0.1:7000");
  host.address = "192.168.0.1:22";
  EXPECT_FALSE(member_address(host, ""));

  host.address = "192.168.0.1";

  EXPECT_EQ(member_address(host, "127.0.0.1"), "192.168.0.1:7000");
  EXPECT_THAT(*remote_config({}, host, {}), HasSubstr("advertise: '192.168.0.1:7000'"));
}

TEST(ShellWord, StaysOneWord) {
  EXPECT_EQ(shell_word("it's $HOME"), "'it'\\''s $HOME'");
}

TEST(HostFacts, AreReadFromWhatTheHostPrinted) {
  const auto facts = parse_facts(
      "a warning of the shell\n"
      "machine=x86_64\naddress=10.0.0.1\nsystemd=yes\nprogram=ab12\n"
      "config=name: db1\nconfig=# a=b\nkey=cd34\nactive=yes\n"
      "status={\"version\":\"0.2.0\",\"phase\":\"joined\",\"agreement\":{\"role\":\"leader\","
      "\"trouble\":\"\"}}\n"
      "members={\"members\":[{\"name\":\"db2\"},{\"name\":\"db1\"}]}\n");

  ASSERT_TRUE(facts.has_value());
  EXPECT_EQ(facts->machine, "x86_64");
  EXPECT_EQ(facts->config, "name: db1\n# a=b\n");
  EXPECT_EQ(facts->key_hash, "cd34");
  EXPECT_TRUE(facts->is_active && facts->leads_log && !facts->needs_restart);
  EXPECT_EQ(facts->phase, "joined");
  EXPECT_THAT(facts->alive, testing::ElementsAre("db1", "db2"));
}

TEST(HostFacts, OfAStrangeShellAreAnError) {
  const auto facts = parse_facts("This account is currently not available.\n");

  ASSERT_FALSE(facts.has_value());
  EXPECT_THAT(facts.error(), HasSubstr("This account is currently not available."));
  EXPECT_FALSE(parse_facts(""));
  // An agent that is about to end may answer with half a text.
  EXPECT_TRUE(parse_facts("machine=x\nstatus={\"ver\nmembers=\n"));
}

}  // namespace
}  // namespace rollcall::cli
