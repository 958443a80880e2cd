// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/cluster/remote/inventory.hpp"

#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace rollcall::cli {
namespace {

using testing::HasSubstr;

const std::string some_program = "/usr/bin/env";

Inventory good(const std::string& text) {
  auto inventory = parse_inventory(text, "/etc/hosts.yaml", some_program);
  EXPECT_TRUE(inventory.has_value())
      << to_text(inventory.has_value() ? documents::Problem{} : inventory.error().front(), "");
  return inventory.value_or(Inventory{});
}

/// All that is wrong, a line each.
std::string wrong(const std::string& text) {
  const auto inventory = parse_inventory(text, "/etc/hosts.yaml", some_program);
  std::string lines;
  if (inventory) return "nothing";
  for (const auto& problem : inventory.error()) lines += to_text(problem, "hosts.yaml") + "\n";
  return lines;
}

TEST(Inventory, IsAListOfNamesAtLeast) {
  const Inventory inventory = good("hosts: [db1, db2]");

  ASSERT_EQ(inventory.hosts.size(), 2U);
  EXPECT_EQ(inventory.cluster, "default");
  EXPECT_EQ(inventory.hosts[1].name, "db2");
  EXPECT_EQ(inventory.hosts[1].ssh, "db2");
  EXPECT_EQ(inventory.hosts[1].program, some_program);
}

TEST(Inventory, SaysHowAHostIsReached) {
  const Inventory inventory = good(
      "hosts:\n"
      "  - {name: a, ssh: admin@10.0.0.1:2222, address: 192.168.0.1}\n"
      "  - {name: b, ssh: 'fd00::7'}\n");

  EXPECT_EQ(inventory.hosts[0].ssh, "admin@10.0.0.1");
  EXPECT_EQ(inventory.hosts[0].ssh_port, 2222);
  EXPECT_EQ(inventory.hosts[0].address, "192.168.0.1");
  EXPECT_EQ(inventory.hosts[1].ssh, "fd00::7");
  EXPECT_EQ(inventory.hosts[1].ssh_port, 0);
}

TEST(Inventory, LetsAHostDifferFromTheOthers) {
  const Inventory inventory = good(
      "settings: {log-level: debug, tag: {zone: a}}\n"
      "hosts: [one, {name: two, settings: {tag: {zone: b}}}]\n");

  EXPECT_EQ(inventory.hosts[0].settings.at("tag").value, "{zone: a}");
  EXPECT_EQ(inventory.hosts[1].settings.at("tag").value, "{zone: b}");
  EXPECT_EQ(inventory.hosts[1].settings.at("log-level").value, "debug");
}

TEST(Inventory, NamesEverythingThatIsWrong) {
  const std::string text = wrong(
      "ssh-config:\n"
      "settings: {data-dir: /x}\n"
      "hosts: [a, a, 'b c', {ssh: -oProxyCommand=x}, {name: d, ssh: 'd:99999', adress: e}]\n");

  EXPECT_THAT(text, HasSubstr("hosts.yaml:1:1"));
  EXPECT_THAT(text, HasSubstr("hosts.yaml:2:12: settings.data-dir: cannot be set here"));
  EXPECT_THAT(text, HasSubstr("hosts.yaml:3:12: hosts[1]: found 'a' again"));
  EXPECT_THAT(text, HasSubstr("hosts.yaml:3:15: hosts[2]: found 'b c'"));
  EXPECT_THAT(text, HasSubstr("hosts[3].name: found none"));
  EXPECT_THAT(text, HasSubstr("hosts[3].ssh: found '-oProxyCommand=x'"));
  EXPECT_THAT(text, HasSubstr("hosts[4].ssh: the port: found '99999'"));
  EXPECT_THAT(text, HasSubstr("hosts[4].adress: unknown key; did you mean address?"));
}

TEST(Inventory, NeedsHosts) {
  for (const std::string text : {"", "hosts:", "hosts: []", "hosts: {a: b}", "cluster: x"}) {
    EXPECT_THAT(wrong(text), HasSubstr("allowed: ")) << text;
  }
  EXPECT_THAT(wrong("hosts: ["), HasSubstr("YAML"));
}

TEST(InventoryQuoteTest, IsRefusedWhereItOpens) {
  const auto inventory = parse_inventory(
      "hosts: [db1.example.org]\nsettings:\n  log-file: \"/var/log/r\n  allow: 10.0.0.0/8\n",
      "hosts.yaml", "rollcall");

  ASSERT_FALSE(inventory.has_value());
  EXPECT_THAT(to_text(inventory.error().front(), "hosts.yaml"),
              testing::StartsWith("hosts.yaml:3:13: the quote that opens here is not closed"));
}

TEST(Inventory, ReadsSettingsAsAConfigurationFileDoes) {
  const GivenSettings settings = good(
                                     "settings:\n"
                                     "  log-level: debug\n"
                                     "  seeds:\n    - db9\n"
                                     "  http:\n    address: 127.0.0.1:7481\n"
                                     "  service:\n    - name: web\n      tags:\n        - eu\n"
                                     "hosts: [{name: db1, settings: {log_level: warn}}]\n")
                                     .hosts.at(0)
                                     .settings;

  EXPECT_EQ(settings.at("log-level").value, "warn");
  EXPECT_EQ(settings.at("join").value, "[db9]");
  EXPECT_EQ(settings.at("http").value, "127.0.0.1:7481");
  EXPECT_EQ(settings.at("service").value, "[{name: web, tags: [eu]}]");
  EXPECT_THAT(wrong("settings: {vote: auto, vote: never}"),
              HasSubstr("1:24: settings.vote: given twice"));
  EXPECT_THAT(wrong("settings: {data_dir: /srv}"), HasSubstr("cannot be set here"));
}

TEST(Inventory, ReadsIpv6WithAPort) {
  const RemoteHost host = good("hosts: [{name: db1, ssh: 'admin@[fd00::1]:2222'}]").hosts.at(0);

  EXPECT_EQ(host.ssh, "admin@fd00::1");
  EXPECT_EQ(host.ssh_port, 2222);
}

TEST(Inventory, OfAnsibleIsRecognised) {
  for (const std::string text : {"[db]\ndb[01:38].example.org\n", "db1 ansible_host=10.0.0.2\n",
                                 "all:\n  children:\n    db:\n      hosts:\n        db1:\n"}) {
    EXPECT_THAT(wrong(text), HasSubstr("ansible-inventory -i /etc/hosts.yaml --list")) << text;
  }
  EXPECT_THAT(wrong("hosts: db1, db2"), HasSubstr("this is not a list"));
}

TEST(Inventory, GivesSshNoAddressThatItWouldReadAsAnother) {
  for (const std::string host :
       {"10.0.0.010", "10.0.7", "{name: db1, ssh: 'admin@10.0.0.010:22'}"}) {
    EXPECT_THAT(wrong("hosts: [" + host + "]"), HasSubstr("without leading zeros")) << host;
  }
  EXPECT_EQ(good("hosts: [10.0.0.10]").hosts.at(0).ssh, "10.0.0.10");
}

}  // namespace
}  // namespace rollcall::cli
