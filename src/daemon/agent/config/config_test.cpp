// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/config/config.hpp"

#include <cstdio>
#include <fstream>
#include <sstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>
#include <unistd.h>

namespace rollcall::agent {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;

using Variables = std::map<std::string, std::string>;

Environment from(Variables variables) {
  return [variables = std::move(variables)](const std::string& name) -> std::optional<std::string> {
    const auto found = variables.find(name);
    return found == variables.end() ? std::nullopt : std::optional(found->second);
  };
}

/// The text of all problems, a line each; the empty text if there is none.
std::string problems_of(const std::expected<Config, ConfigProblems>& config) {
  std::string text;
  if (config) return text;
  for (const ConfigProblem& problem : config.error()) text += to_text(problem) + "\n";
  return text;
}

std::expected<Config, ConfigProblems> from_yaml(const std::string& yaml) {
  return resolve({parse_config_text(yaml, "agent.yaml")});
}
std::expected<Config, ConfigProblems> from_flags(const std::vector<std::string>& arguments) {
  return resolve({parse_flags(arguments).raw});
}
std::expected<Config, ConfigProblems> from_variables(Variables variables) {
  return resolve({read_environment(from(std::move(variables)))});
}

TEST(ConfigTest, ReadsTheGossipDetector) {
  const auto config = from_yaml(
      "detector: heartbeat\nfail-time: 3s\naccrual-threshold: 8\nheartbeat-cast: broadcast\n");

  ASSERT_TRUE(config.has_value()) << problems_of(config);
  const Options& options = config->settings;
  EXPECT_EQ(options.detector, Detector::gossip);
  EXPECT_EQ(options.fail_time, 3s);
  EXPECT_EQ(options.accrual_threshold, 8);
  EXPECT_EQ(options.heartbeat_cast, HeartbeatCast::broadcast);
  EXPECT_EQ(config_json(*config)["accrual-threshold"], 8);
  EXPECT_EQ(config_json(*resolve({}))["accrual-threshold"], "off");
}

TEST(ConfigTest, ReadsYaml) {
  const auto config = from_yaml(R"(
name: a
cluster: "test"
join: [db1, "10.0.0.2:9000"]
tag: {role: db, zone: eu=1}
suspicion: disabled
suspicion-time: 1.5s
probe_interval: 2s
indirect-probes: 5
drop-rate: 0.25
is-introducer: true
http: off
http.allow_get_mutations: true
detector: swim
gossip-fanout: auto
)");

  ASSERT_TRUE(config.has_value()) << problems_of(config);
  const Settings& settings = config->settings;
  EXPECT_EQ(settings.name, "a");
  EXPECT_EQ(settings.cluster, "test");
  EXPECT_EQ(settings.seeds, (std::vector<std::string>{"db1:7420", "10.0.0.2:9000"}));
  EXPECT_EQ(settings.tags, (Tags{{"role", "db"}, {"zone", "eu=1"}}));
  EXPECT_FALSE(settings.suspicion);
  EXPECT_EQ(settings.suspicion_time, 1500ms);
  EXPECT_EQ(settings.probe_interval, 2s);
  EXPECT_EQ(settings.indirect_probes, 5U);
  EXPECT_EQ(settings.drop_rate, 0.25);
  EXPECT_TRUE(settings.agreement.is_introducer);
  EXPECT_EQ(settings.http, "");
  EXPECT_TRUE(settings.http_allow_get_mutations);
  EXPECT_EQ(settings.detector, Detector::pingack);
  EXPECT_EQ(settings.gossip_fanout, 0U);
}

TEST(ConfigTest, ReadsJsonAndNestedMaps) {
  const auto config = from_yaml(
      "{\n\t\"name\": \"a\",\n\t\"http\": {\"address\": \"[::1]\", \"allow_get_mutations\": "
      "true},\n"
      "\t\"join\": \"a:1, b\"\n}\n");

  ASSERT_TRUE(config.has_value()) << problems_of(config);
  EXPECT_EQ(config->settings.http, "[::1]:7480");
  EXPECT_TRUE(config->settings.http_allow_get_mutations);
  EXPECT_EQ(config->settings.seeds, (std::vector<std::string>{"a:1", "b:7420"}));
}

TEST(ConfigTest, TakesAnEmptyFile) {
  EXPECT_TRUE(from_yaml("").has_value());
  EXPECT_TRUE(from_yaml("# nothing\n").has_value());
}

struct BadYaml {
  std::string name;
  std::string yaml;
  std::string message;
};
class BadYamlTest : public testing::TestWithParam<BadYaml> {};

TEST_P(BadYamlTest, NamesThePlaceTheFindingAndWhatIsAllowed) {
  EXPECT_THAT(problems_of(from_yaml(GetParam().yaml)), HasSubstr(GetParam().message));
}

INSTANTIATE_TEST_SUITE_P(
    Kinds, BadYamlTest,
    testing::ValuesIn(std::vector<BadYaml>{
        {"UnknownKey", "name: a\nprobe-intervall: 1s\n",
         "agent.yaml:2:1: probe-intervall: no such key; did you mean probe-interval?\n"},
        {"UnknownNestedKey", "http:\n  allow_get: true\n",
         "agent.yaml:2:3: http.allow_get: no such key"},
        {"NothingNear", "xyzzy: 1\n", "no such key; 'rollcall agent --help' lists them all"},
        {"StrayComma", "{},", "agent.yaml:1:3: found a second document; allowed: one\n"},
        {"Latin1", "name: a\ndata-dir: /tmp/\xE9\n",
         "agent.yaml:2:1: data-dir: found bytes that are not UTF-8; allowed: text in UTF-8\n"},
        {"FileInFile", "config: x\n",
         "agent.yaml:1:1: config: a configuration file cannot name another one; remove this\n"},
        {"SuspicionZero", "suspicion-time: 0s\n",
         "suspicion-time: found '0s'; allowed: auto, or a duration from 100ms to 1h, as in 250ms "
         "or "
         "1.5s\n"},
        {"CrashZero", "crash-after: 0ms\n",
         "crash-after: found '0ms'; allowed: never, or a duration from 1ms to 10000h"},
        {"StatsZero", "stats-interval: 0s\n",
         "stats-interval: found '0s'; allowed: off, or a duration from 100ms to 10000h"},
        {"FanoutZero", "gossip-fanout: 0\n",
         "gossip-fanout: found '0'; allowed: auto, or a whole number from 1 to 64\n"},
        {"UnspecifiedSeed", "join: ['0.0.0.0:7420']\n",
         "found '0.0.0.0:7420'; allowed: HOST:PORT of a member"},
        {"TagTwice", "tag: [a=1, a=2]\n",
         "tag: found 'a=2', but 'a' is already given; allowed: each key once\n"},
        {"DnsDomain", "dns: 127.0.0.1:53\ndns-domain: a b\n",
         "agent.yaml:2:1: dns-domain: found 'a b'; allowed: a domain, such as rollcall or"},
        {"OtherDetector", "detector: raft\n", "found 'raft'; allowed: pingack or gossip\n"},
        {"GossipOfSwim", "detector: gossip\nprofile: swim\n", "agent.yaml:1:1: detector: gossip"},
        {"FailTimeZero", "fail-time: 0s\n",
         "fail-time: found '0s'; allowed: auto, or a duration from 100ms to 1h"},
        {"ShortFailTime", "fail-time: 300ms\n", "agent.yaml:1:1: fail-time: 300ms is below"},
        {"PhiZero", "accrual-threshold: 0\n",
         "accrual-threshold: found '0'; allowed: off, or a number from 1 to 100\n"},
        {"PhiTooHigh", "accrual-threshold: 1000\n",
         "agent.yaml:1:1: accrual-threshold: found '1000'; allowed: off, or a number from 1 to "
         "100\n"},
        {"NotACast", "heartbeat-cast: anycast\n",
         "found 'anycast'; did you mean unicast? allowed: unicast or broadcast\n"},
        {"NoUnit", "probe-interval: 5\n",
         "found '5', which has no unit; allowed: auto, or a duration from 50ms"},
        {"WrongUnit", "suspicion-time: 5 parsecs\n",
         "suspicion-time: found '5 parsecs'; allowed: auto, or a duration from 100ms to 1h"},
        {"Negative", "probe-interval: -1s\n", "found '-1s'"},
        {"OutOfRange", "probe-interval: 1ms\nprobe-timeout: 1ms\n",
         "agent.yaml:1:1: probe-interval: found '1ms'; allowed: auto, or a duration from 50ms to "
         "10m"},
        {"Contradiction", "probe-interval: 1s\nprobe-timeout: 2s\n",
         "agent.yaml:2:1: probe-timeout: 2s is above probe-interval (1s)"},
        {"NotASwitch", "is-introducer: maybe\n", "found 'maybe'; allowed: true or false\n"},
        {"NotSuspicion", "suspicion: maybe\n", "found 'maybe'; allowed: enabled or disabled\n"},
        {"NotACount", "indirect-probes: three\n",
         "found 'three'; allowed: a whole number from 0 to 16\n"},
        {"NotAShare", "drop-rate: 1.5\n",
         "found '1.5'; allowed: a share from 0 to 1, as in 0.05 or 5%\n"},
        {"NotAName", "name: a b\n", "found 'a b'; allowed: 1 to 128 letters"},
        {"NotAnAddress", "bind: here:there\n", "found 'here:there'; allowed: HOST:PORT"},
        {"PortTooHigh", "join: [a:70000]\n", "found 'a:70000'; allowed: HOST:PORT"},
        {"ListForWord", "name: [a]\n", "name: found a list; allowed: NAME\n"},
        {"MapForList", "join: {a: b}\n", "no such key"},
        {"NoValue", "name:\n", "agent.yaml:1:1: name: has no value"},
        {"Twice", "name: a\nname: b\n", "agent.yaml:2:1: name: given twice"},
        {"TwiceByAlias", "join: a\nseeds: b\n", "agent.yaml:2:1: seeds: given twice"},
        {"TagWithEquals", "tag: {a=b: c}\n", "found 'a=b'; allowed: a key without '='"},
        {"NoYaml", "name: [a\n", "this is not YAML"},
        {"NoMap", "- a\n- b\n", "agent.yaml:1:1: expected a map"},
        {"UnclosedQuote", "tag:\n  role: \"db\nkey-file: k\ntoken-file: t\n",
         "agent.yaml:2:9: the quote that opens here is not closed"},
        {"TwoDocuments", "name: a\n---\nname: b\n", "found a second document"},
        {"DeepMaps", "a: {b: {c: {d: {e: {f: g}}}}}\n", "nested too deeply"},
    }),
    [](const auto& instance) { return instance.param.name; });

TEST(ConfigTest, ReportsAllProblemsAtOnce) {
  EXPECT_EQ(problems_of(from_yaml("probe-interval: x\nnam: a\n")),
            "agent.yaml:1:1: probe-interval: found 'x'; allowed: auto, or a duration from 50ms to "
            "10m, as in "
            "250ms or 1.5s, with a unit of ns, us, ms, s, m or h\n"
            "agent.yaml:2:1: nam: no such key; did you mean name?\n");
}

TEST(ConfigTest, ReadsFlags) {
  const auto config = from_flags({"--name=a", "--join", "x,y:1", "--introducer", "z", "--tag",
                                  "k=v,w", "--tag", "l=m", "--is-introducer", "--daemon=false",
                                  "--http-allow-get-mutations", "--suspicion-time", "2m"});

  ASSERT_TRUE(config.has_value()) << problems_of(config);
  EXPECT_EQ(config->settings.name, "a");
  EXPECT_EQ(config->settings.seeds, (std::vector<std::string>{"x:7420", "y:1", "z:7420"}));
  EXPECT_EQ(config->settings.tags, (Tags{{"k", "v,w"}, {"l", "m"}}));
  EXPECT_TRUE(config->settings.agreement.is_introducer);
  EXPECT_FALSE(config->settings.daemon);
  EXPECT_TRUE(config->settings.http_allow_get_mutations);
  EXPECT_EQ(config->settings.suspicion_time, 2min);
}

TEST(ConfigTest, RefusesBadFlags) {
  EXPECT_EQ(problems_of(from_flags({"--probe-timout", "1s"})),
            "flag --probe-timout: no such key; did you mean probe-timeout?\n");
  EXPECT_THAT(
      problems_of(from_flags({"--dns-domain", "a..b"})),
      HasSubstr("flag --dns-domain: found 'a..b'; allowed: a domain, such as rollcall or "));
  EXPECT_EQ(problems_of(from_flags({"--name", "a", "--name", "b"})),
            "flag --name: given 2 times; allowed: once\n");
  EXPECT_THAT(problems_of(from_flags({"--probe-timeout", "1"})),
              HasSubstr("flag --probe-timeout: found '1', which has no unit"));
  EXPECT_EQ(
      problems_of(from_flags({"stray"})),
      "command line: 'stray' is not a flag of agent; 'rollcall agent --help' lists them all\n");
  EXPECT_EQ(problems_of(from_flags({"--tag", "a=1", "--tag", "a=2"})),
            "flag --tag: found 'a=2', but 'a' is already given; allowed: each key once\n");
  EXPECT_EQ(problems_of(from_flags({"--probe-interval", "1ms"})),
            "flag --probe-interval: found '1ms'; allowed: auto, or a duration from 50ms to 10m, as "
            "in 250ms "
            "or 1.5s\n");
  EXPECT_THAT(problems_of(from_flags({"--name"})), HasSubstr("--name"));
  for (const char* join : {",", "a:1,,b:2", "a:1,"}) {
    EXPECT_THAT(problems_of(from_flags({"--join", join})),
                HasSubstr("flag --join: found '" + std::string(join) + "'; allowed: HOST:PORT"));
  }
  EXPECT_THAT(problems_of(from_flags({"--probe-interval", "10001h"})),
              HasSubstr("found '10001h'; allowed: auto, or a duration from 50ms to 10m"));
  EXPECT_THAT(problems_of(from_flags({"--suspicion-time", "-1s"})),
              HasSubstr("found '-1s'; allowed: auto, or a duration from 100ms to 1h"));
  EXPECT_THAT(problems_of(from_flags({"--probe-interval", "s"})),
              HasSubstr("found 's'; allowed: auto, or a duration from 50ms to 10m, as in 250ms or "
                        "1.5s, with a unit "
                        "of ns, us, ms, s, m or h"));
  for (const char* service : {"web:x", "web:0", "a b", "web:80,,db", "eu..web:80"}) {
    EXPECT_THAT(problems_of(from_flags({"--service", service})),
                HasSubstr("allowed: NAME:PORT, or NAME alone"));
  }
}

TEST(ConfigTest, ReadsOneDashAsTwo) {
  const auto config =
      from_flags({"-allow=10.0.0.0/24", "-introducer", "10.0.0.1:7420", "-is-introducer",
                  "-handler", "all=true", "-token_file=t", "-log-file", "-out.log"});

  ASSERT_TRUE(config.has_value()) << problems_of(config);
  EXPECT_THAT(config->settings.allow, testing::ElementsAre("10.0.0.0/24"));
  EXPECT_THAT(config->settings.seeds, testing::ElementsAre("10.0.0.1:7420"));
  EXPECT_TRUE(config->settings.agreement.is_introducer);
  EXPECT_EQ(config->settings.handlers, (schema::HandlerMap{{"all", "true"}}));
  EXPECT_EQ(config->settings.token_file, "t");
  EXPECT_EQ(config->settings.log_file, "-out.log");
  EXPECT_EQ(parse_flags({"-config", "x.yaml"}).config_file, "x.yaml");
  EXPECT_TRUE(parse_flags({"-h"}).help);
}

TEST(ConfigTest, DropsNoFlagSilently) {
  EXPECT_THAT(problems_of(from_flags({"---allow=10.0.0.0/24"})), HasSubstr("more than two dashes"));
  EXPECT_THAT(problems_of(from_flags({"-htp=off"})), HasSubstr("did you mean http?"));
  EXPECT_THAT(problems_of(from_flags({"--log-file", "--key-file=k"})),
              HasSubstr("--log-file needs a value"));
  EXPECT_THAT(problems_of(from_flags({"--accept-unsigned="})), HasSubstr("has nothing after '='"));
}

TEST(ConfigTest, KnowsHelpAndTheFile) {
  EXPECT_TRUE(parse_flags({"--help"}).help);
  EXPECT_EQ(parse_flags({"--config", "x.yaml"}).config_file, "x.yaml");
  for (const Key& key : schema::all_keys()) {
    EXPECT_THAT(help_text(), HasSubstr(std::string(key.help.substr(0, 12)))) << key.name;
  }
}

TEST(ConfigTest, ReadsTheEnvironment) {
  const auto config = from_variables({{"ROLLCALL_PROBE_INTERVAL", "3s"},
                                      {"ROLLCALL_TAG", "a=1,b=2"},
                                      {"ROLLCALL_HTTP_ALLOW_GET_MUTATIONS", "true"}});

  ASSERT_TRUE(config.has_value()) << problems_of(config);
  EXPECT_EQ(config->settings.probe_interval, 3s);
  EXPECT_EQ(config->settings.tags, (Tags{{"a", "1"}, {"b", "2"}}));
  EXPECT_TRUE(config->settings.http_allow_get_mutations);
  EXPECT_EQ(
      problems_of(from_variables({{"ROLLCALL_DROP_RATE", "x"}})),
      "environment variable ROLLCALL_DROP_RATE: drop-rate: found 'x'; allowed: a share from 0 "
      "to 1, as in 0.05 or 5%\n");
}

TEST(ConfigTest, LeavesTheUrlOfAnAgentToCommands) {
  const auto config = from_variables({{"ROLLCALL_HTTP", "https://10.0.0.1:7480"}});

  ASSERT_TRUE(config.has_value()) << problems_of(config);
  EXPECT_EQ(config->settings.http, Settings().http);
  EXPECT_THAT(config->warnings, testing::ElementsAre(HasSubstr("ROLLCALL_HTTP is ignored")));
}

TEST(ConfigTest, ReadsTheNamesOfOlderSystems) {
  const Variables older = {{"NODE_ID", "node1"},
                           {"NODE_IP", "10.0.0.1"},
                           {"NODE_PORT", "8001"},
                           {"SEED_NODES", "node2:8002,node3:8003"}};

  const auto config = from_variables(older);
  ASSERT_TRUE(config.has_value()) << problems_of(config);
  EXPECT_EQ(config->settings.name, "node1");
  EXPECT_EQ(config->settings.advertise, "10.0.0.1");
  EXPECT_EQ(config->settings.bind, ":8001");
  EXPECT_EQ(config->settings.seeds, (std::vector<std::string>{"node2:8002", "node3:8003"}));

  Variables both = older;
  both["ROLLCALL_NAME"] = "ours";
  both["ROLLCALL_BIND"] = "10.0.0.9:9";
  both["ROLLCALL_ADVERTISE"] = "10.0.0.9";
  both["ROLLCALL_JOIN"] = "node9";
  const auto ours = from_variables(both);
  ASSERT_TRUE(ours.has_value()) << problems_of(ours);
  EXPECT_EQ(ours->settings.name, "ours");
  EXPECT_EQ(ours->settings.bind, "10.0.0.9:9");
  EXPECT_EQ(ours->settings.advertise, "10.0.0.9");
  EXPECT_EQ(ours->settings.seeds, std::vector<std::string>{"node9:7420"});
}

TEST(ConfigTest, TakesAnOlderPortForTheKindOfTheOlderAddress) {
  const auto config = from_variables({{"NODE_IP", "2001:db8::1"}, {"NODE_PORT", "8001"}});

  ASSERT_TRUE(config.has_value()) << problems_of(config);
  EXPECT_EQ(config->settings.bind, "[::]:8001");
}

TEST(ConfigTest, TakesNamesOfSrvRecordsForSeeds) {
  const auto config = from_yaml("join: [_rollcall._udp.example.org, 'srv:example.com', db1]\n");

  ASSERT_TRUE(config.has_value()) << problems_of(config);
  EXPECT_EQ(config->settings.seeds,
            (std::vector<std::string>{"_rollcall._udp.example.org", "_rollcall._udp.example.com",
                                      "db1:7420"}));
  EXPECT_THAT(problems_of(from_yaml("join: srv:example.org:7420\n")),
              HasSubstr("found 'srv:example.org:7420'; allowed: HOST:PORT of a member"));
}

TEST(ConfigTest, ReadsHowToFindMembersOnTheLan) {
  const auto config = from_flags({"--broadcast", "--broadcast-port", "7555", "--hosts", "/h"});

  ASSERT_TRUE(config.has_value()) << problems_of(config);
  const Options& options = config->settings;
  EXPECT_TRUE(options.broadcast);
  EXPECT_EQ(options.broadcast_port, 7555);
  EXPECT_EQ(options.hosts_file, "/h");
  EXPECT_FALSE(from_flags({})->settings.broadcast);
  EXPECT_THAT(problems_of(from_flags({"--broadcast-port", "65536"})),
              HasSubstr("broadcast-port: found '65536'; allowed: a whole number from 1 to 65535"));
  EXPECT_THAT(problems_of(from_flags({"--broadcast-port", "0"})),
              HasSubstr("found '0'; allowed: a whole number from 1 to 65535"));
}

/// As a container's platform gives it when the command that makes the key has failed.
TEST(ConfigTest, AnEmptyKeyMakesNoOpenCluster) {
  const std::string refusal = "environment variable ROLLCALL_KEY: is empty; give it a key";
  EXPECT_THAT(problems_of(load_config({}, from({}), {"ROLLCALL_KEY"})), HasSubstr(refusal));
  EXPECT_THAT(problems_of(load_config({}, from({{"ROLLCALL_KEY", " \n"}}), {})),
              HasSubstr(refusal));
  EXPECT_EQ(load_config({}, from({{"ROLLCALL_KEY", "k"}}), {})->settings.keys, "k");
  EXPECT_EQ(load_config({}, from({}), {})->settings.keys, "");
  const auto with_file = load_config(parse_flags({"--key-file", "/f"}), from({}), {"ROLLCALL_KEY"});
  EXPECT_EQ(problems_of(with_file), "");
}

/// They may be others' names: Kubernetes has NODE_PORT=tcp://… where a service is called node.
TEST(ConfigTest, IgnoresOlderNamesThatMakeNoSenseOrAreOverruled) {
  const auto warning_of = [](const Variables& variables) {
    const auto config = load_config({}, from(variables), {});
    EXPECT_TRUE(config) << problems_of(config);
    return config && config->warnings.size() == 1 ? config->warnings.front() : std::string("none");
  };
  EXPECT_EQ(warning_of({{"NODE_IP", "10.0.0.1:55"}}),
            "NODE_IP is ignored: found '10.0.0.1:55'; allowed: a host or IP address; the port goes "
            "in NODE_PORT");
  EXPECT_EQ(warning_of({{"NODE_IP", "fe80::1"}}), "none");
  EXPECT_THAT(warning_of({{"NODE_PORT", "tcp://10.96.12.3:80"}}),
              HasSubstr("NODE_PORT is ignored"));
  EXPECT_THAT(warning_of({{"SEED_NODES", "0.0.0.0:1"}}), HasSubstr("SEED_NODES is ignored"));
  EXPECT_EQ(warning_of({{"NODE_ID", "a"}, {"ROLLCALL_NAME", "b"}}),
            "NODE_ID is overridden: name is from environment variable ROLLCALL_NAME");
}

/// YAML's on, off, yes and no come back from many tools as true and false.
TEST(ConfigTest, TakesSwitchesAsToolsRewriteThem) {
  const auto config = from_yaml(
      "http: false\nagreement: True\nsuspicion: FALSE\nbootstrap-expect: false\n"
      "stats-interval: no\nbroadcast: 'on'\n");
  ASSERT_TRUE(config) << problems_of(config);
  EXPECT_EQ(config->settings.http, "");
  EXPECT_TRUE(config->settings.agreement.enabled);
  EXPECT_FALSE(config->settings.suspicion);
  EXPECT_EQ(config->settings.agreement.bootstrap_expect, 0U);
  EXPECT_EQ(config->settings.stats_interval, Duration::zero());
  EXPECT_TRUE(config->settings.broadcast);
  EXPECT_THAT(problems_of(from_yaml("http: true\n")),
              HasSubstr("found 'true'; allowed: HOST:PORT"));
}

TEST(ConfigTest, SaysThatAnIpv6AddressInAListNeedsQuotes) {
  EXPECT_THAT(problems_of(from_yaml("join: [[::1]:31201]\n")),
              HasSubstr("IPv6 addresses in quotes"));
}

TEST(ConfigTest, NamesWhatIsWrongWithAnEmptyItemATabAndAZone) {
  EXPECT_THAT(problems_of(from_yaml("join:\n  - a\n  -\n")), HasSubstr("an item without a value"));
  EXPECT_THAT(problems_of(from_yaml("http:\n\taddress: 127.0.0.1:1\n")),
              HasSubstr("line 2 begins with a tab; allowed: spaces"));
  EXPECT_THAT(problems_of(from_yaml("join: '[fe80::1%eth0]:7420'\n")),
              HasSubstr("without a zone such as %eth0"));
}

TEST(ConfigTest, TakesNamesAsPeopleWriteThem) {
  const auto flags = from_flags({"--probe_interval", "2s", "--data_dir=/d", "--is_introducer"});
  ASSERT_TRUE(flags) << problems_of(flags);
  EXPECT_EQ(flags->settings.probe_interval, 2s);
  EXPECT_EQ(flags->settings.data_dir, "/d");
  EXPECT_TRUE(flags->settings.agreement.is_introducer);

  const auto variables = from_variables({{"ROLLCALL_TAGS", "a=b"},
                                         {"ROLLCALL_HTTP_ADDRESS", "127.0.0.1:1"},
                                         {"ROLLCALL_BROADCAST", "1"}});
  ASSERT_TRUE(variables) << problems_of(variables);
  EXPECT_EQ(variables->settings.tags, (Tags{{"a", "b"}}));
  EXPECT_EQ(variables->settings.http, "127.0.0.1:1");
  EXPECT_TRUE(variables->settings.broadcast);
  EXPECT_TRUE(ignored_variables({"ROLLCALL_SEEDS"}).empty());

  EXPECT_EQ(problems_of(from_flags({"--daemon", "true"})),
            "command line: 'true' is not a flag of agent; give the value of a flag such as "
            "--daemon after '=', as in --daemon=true\n");
}

/// A resolver would take it for 0.0.107.38.
TEST(ConfigTest, RefusesAPortForAHost) {
  EXPECT_THAT(problems_of(from_yaml("bind: 27430\n")),
              HasSubstr("bind: found '27430'; allowed: HOST:PORT"));
}

TEST(ConfigTest, TakesBlanksAroundTagsInAVariable) {
  const auto config = from_variables({{"ROLLCALL_TAG", "role=db, zone=eu"}});
  ASSERT_TRUE(config) << problems_of(config);
  EXPECT_EQ(config->settings.tags, (Tags{{"role", "db"}, {"zone", "eu"}}));
}

/// `docker --env-file` keeps the quotes.
TEST(ConfigTest, ReadsVariablesWithoutTheQuotesAroundThem) {
  ::setenv("ROLLCALL_TEST_QUOTES", "\"/data\"", 1);
  EXPECT_EQ(process_environment()("ROLLCALL_TEST_QUOTES"), "/data");
  ::setenv("ROLLCALL_TEST_QUOTES", "''", 1);
  EXPECT_EQ(process_environment()("ROLLCALL_TEST_QUOTES"), std::nullopt);
  ::unsetenv("ROLLCALL_TEST_QUOTES");
}

TEST(ConfigTest, WarnsOfVariablesThatItIgnores) {
  EXPECT_EQ(
      ignored_variables({"ROLLCALL_NAME", "ROLLCALL_CONFIG", "ROLLCALL_NAM", "ROLLCALL_QQQQ"}),
      (std::vector<std::string>{"ROLLCALL_NAM is ignored: no such key; did you mean ROLLCALL_NAME?",
                                "ROLLCALL_QQQQ is ignored: no such key"}));
}

TEST(ConfigTest, PutsFlagsOverTheEnvironmentOverTheFile) {
  const RawConfig file =
      parse_config_text("name: file\ncluster: file\ndata-dir: file\ntag: {a: b}\n", "agent.yaml");
  const RawConfig environment =
      read_environment(from({{"ROLLCALL_NAME", "env"}, {"ROLLCALL_CLUSTER", "env"}}));
  const RawConfig flags = parse_flags({"--name", "flag", "--tag", "c=d"}).raw;

  const auto config = resolve({file, environment, flags});

  ASSERT_TRUE(config.has_value());
  EXPECT_EQ(config->settings.name, "flag");
  EXPECT_EQ(config->settings.cluster, "env");
  EXPECT_EQ(config->settings.data_dir, "file");
  EXPECT_EQ(config->settings.tags, (Tags{{"c", "d"}}));
  EXPECT_EQ(to_text(config->origin_of("name")), "flag --name");
  EXPECT_EQ(to_text(config->origin_of("cluster")), "environment variable ROLLCALL_CLUSTER");
  EXPECT_EQ(to_text(config->origin_of("data-dir")), "agent.yaml:3:1");
  EXPECT_EQ(to_text(config->origin_of("bind")), "default");
}

TEST(ConfigTest, ShortensTheDefaultTimeoutWithTheInterval) {
  EXPECT_EQ(from_yaml("probe-interval: 300ms")->settings.probe_timeout, 150ms);
  EXPECT_EQ(from_yaml("probe-interval: 10s")->settings.probe_timeout, 500ms);
}

TEST(ConfigTest, DumpsAFileThatSaysTheSame) {
  const auto good = from_yaml(
      "name: a-1\ncluster: 'null'\njoin: [x, y:1]\ntag: {role: \"a b: #c\", e: '', n: '1'}\n"
      "drop-rate: 0.1\nhttp: off\nsuspicion: disabled\nprofile: swim\ncrash-after: 1h\n"
      "data-dir: /var/lib/with space\nprobe-interval: 123456us\n");
  ASSERT_TRUE(good.has_value()) << problems_of(good);
  const auto again = from_yaml(dump_yaml(*good));

  ASSERT_TRUE(again.has_value()) << problems_of(again) << dump_yaml(*good);
  EXPECT_EQ(config_json(*again), config_json(*good)) << dump_yaml(*good);
}

TEST(ConfigTest, ShowsDurationsAsTextAndTheRestAsItIs) {
  const auto config = from_yaml("tag: {a: b}\njoin: x\ndrop-rate: 0.5\n");
  const auto json = config_json(*config);

  EXPECT_EQ(json["probe-interval"], "1s");
  EXPECT_EQ(json["suspicion-time"], "auto");
  EXPECT_EQ(json["suspicion"], "enabled");
  EXPECT_EQ(json["is-introducer"], false);
  EXPECT_EQ(json["indirect-probes"], 3);
  EXPECT_EQ(json["drop-rate"], 0.5);
  EXPECT_EQ(json["tag"]["a"], "b");
  EXPECT_EQ(json["join"][0], "x:7420");
  EXPECT_EQ(json.size(), schema::all_keys().size());
  EXPECT_EQ(config_details_json(*config)["join"]["origin"], "agent.yaml:2:1");
}

class FilesTest : public testing::Test {
 protected:
  ~FilesTest() override { std::remove(path_.c_str()); }
  void write(const std::string& text) const { std::ofstream(path_) << text; }
  std::string path_ = testing::TempDir() + "rollcall_config_test." + std::to_string(::getpid());
};

TEST_F(FilesTest, ReadsAHostsFile) {
  write("# the seeds\none\n  two:9000  \n\n[::1]:7 # last\n");
  const auto config = from_flags({"--join", "zero", "--hosts", path_});

  EXPECT_EQ(seeds_of(*config),
            (std::vector<std::string>{"zero:7420", "one:7420", "two:9000", "[::1]:7"}));
}

TEST_F(FilesTest, RefusesABadHostsFile) {
  write("one\ntwo three\n");
  EXPECT_EQ(to_text(seeds_of(*from_flags({"--hosts", path_})).error()),
            path_ + ":2:1: hosts: found 'two three'; allowed: one HOST or HOST:PORT per line");
  EXPECT_THAT(to_text(seeds_of(*from_flags({"--hosts", "/nowhere"})).error()),
              HasSubstr("/nowhere: hosts: cannot be read: no such file or directory; give a file "
                        "with one HOST or HOST:PORT per line"));
  EXPECT_THAT(to_text(seeds_of(*from_flags({"--hosts", "/"})).error()),
              HasSubstr("/: hosts: is not a regular file; "));
}

std::expected<Config, ConfigProblems> loaded_with(const std::vector<std::string>& arguments) {
  return load_config(parse_flags(arguments), from({}), {});
}

TEST_F(FilesTest, RefusesAnEmptiedFileUnlessTheKeyComesFromElsewhere) {
  write("");
  EXPECT_THAT(problems_of(load_config_file(path_)), HasSubstr(": is empty"));
  EXPECT_THAT(problems_of(loaded_with({"--config", path_})), HasSubstr(": is empty"));
  EXPECT_TRUE(loaded_with({"--config", path_, "--key-file", "/etc/key"}));

  write(std::string(512, '\0'));
  EXPECT_FALSE(load_config_file(path_));
}

TEST_F(FilesTest, TakesFilesThatHaveNoSettingsOnPurpose) {
  EXPECT_TRUE(loaded_with({"--config", "/dev/null"}));
  for (const char* const text : {"\n", "{}", "# nothing yet\n"}) {
    write(text);
    EXPECT_TRUE(loaded_with({"--config", path_})) << text;
  }
}

TEST_F(FilesTest, RefusesFilesThatCannotBeRead) {
  EXPECT_THAT(problems_of(load_config_file("/nowhere.yaml")),
              HasSubstr("/nowhere.yaml: cannot be read: No such file or directory"));
  EXPECT_THAT(problems_of(load_config_file("/")), HasSubstr("/: cannot be read"));
  write(std::string((1U << 20U) + 1, '#'));
  EXPECT_THAT(problems_of(load_config_file(path_)), HasSubstr("is longer than"));
}

TEST_F(FilesTest, TakesTheFileFromTheEnvironment) {
  write("name: from-file\n");
  const auto config = load_config(parse_flags({}), from({{"ROLLCALL_CONFIG", path_}}), {});
  EXPECT_EQ(config->settings.name, "from-file");
}

TEST(ConfigTest, TakesAllAboutAgreement) {
  const auto config = from_flags({"--bootstrap-expect",
                                  "3",
                                  "--voters",
                                  "5",
                                  "--agreement",
                                  "on",
                                  "--voter-replace-after",
                                  "1m",
                                  "--election-timeout",
                                  "1s",
                                  "--registry",
                                  "etcds://10.0.0.1:2379,[::1],etcd.example.org",
                                  "--registry-user",
                                  "u",
                                  "--registry-password-file",
                                  "/p",
                                  "--registry-ca-file",
                                  "/ca",
                                  "--registry-cert-file",
                                  "/c",
                                  "--registry-key-file",
                                  "/k"});
  ASSERT_TRUE(config.has_value()) << problems_of(config);

  const AgreementOptions& made = config->settings.agreement;

  EXPECT_TRUE(made.enabled);
  EXPECT_EQ(made.bootstrap_expect, 3);
  EXPECT_EQ(made.voters, 5U);
  EXPECT_EQ(made.voter_replace_after, 1min);
  EXPECT_EQ(made.election_timeout, 1s);
  EXPECT_EQ(made.registry, "etcds://10.0.0.1:2379,[::1],etcd.example.org");
  EXPECT_EQ(made.registry_user, "u");
  EXPECT_EQ(made.registry_ca_file, "/ca");
  EXPECT_EQ(made.registry_cert_file, "/c");
  EXPECT_EQ(made.registry_key_file, "/k");
  EXPECT_TRUE(resolve({})->settings.agreement.enabled);
  EXPECT_FALSE(from_flags({"--agreement", "off"})->settings.agreement.enabled);
}

TEST(ConfigTest, RefusesWhatContradictsAboutAgreement) {
  struct Case {
    std::vector<std::string> flags;
    std::string problem;
  };
  const std::vector<Case> cases = {
      {{"--voters", "2"}, "flag --voters: found '2'; allowed: 1, 3 or 5"},
      {{"--agreement", "maybe"}, "flag --agreement: found 'maybe'"},
      {{"--bootstrap-expect", "1001"},
       "found '1001'; allowed: off, or a whole number from 1 to 1000"},
      {{"--bootstrap-expect", "3", "--is-introducer"}, "together with is-introducer"},
      {{"--election-timeout", "1ms"}, "found '1ms'; allowed: a duration from 50ms to 1m"},
      {{"--voter-replace-after", "1ms"}, "found '1ms'; allowed: a duration from 1s to 24h"},
      {{"--registry", "zk://h:1"}, "found 'zk://h:1'; allowed: etcd://HOST:PORT"},
      {{"--registry", "etcd://h:1,,h:2"}, "flag --registry: found"},
      {{"--registry", "etcd://h:1", "--agreement", "off"}, "together with agreement: off"},
      {{"--registry-user", "u", "--registry-password-file", "/p"}, "only together with registry"},
      {{"--registry", "etcd://h", "--registry-user", "u"},
       "only together with registry-password-file"},
      {{"--registry", "etcd://h", "--registry-ca-file", "/ca"}, "a registry of etcds://"},
      {{"--registry", "etcds://h", "--registry-cert-file", "/c"},
       "only together with registry-key-file"},
  };
  for (const Case& one : cases) {
    EXPECT_THAT(problems_of(from_flags(one.flags)), HasSubstr(one.problem));
  }
}

TEST_F(FilesTest, ReadsThePasswordOfTheRegistryFromItsFile) {
  Config config;
  EXPECT_EQ(registry_password_of(config).value_or("?"), "");

  config.settings.registry_password_file = path_;
  write("secret\nmore\n");
  EXPECT_EQ(registry_password_of(config).value_or("?"), "secret");
  EXPECT_EQ(config_json(config).dump().find("secret"), std::string::npos);

  write("\xEF\xBB\xBFsecret\r\n");
  EXPECT_EQ(registry_password_of(config).value_or("?"), "secret");

  write("caf\xE9\n");
  EXPECT_THAT(registry_password_of(config).error().message, HasSubstr("is not UTF-8"));
  write("\n");
  EXPECT_EQ(registry_password_of(config).error().key, "registry-password-file");
  config.settings.registry_password_file = "/nowhere";
  EXPECT_THAT(registry_password_of(config).error().message, HasSubstr("cannot be read"));
}

TEST(ConfigTest, IsWhatTheReferenceSays) {
  const std::ifstream file(std::string(ROLLCALL_SOURCE_DIR) + "/docs/configuration.md");
  std::stringstream text;
  text << file.rdbuf();

  EXPECT_THAT(text.str(), HasSubstr(reference_markdown()));
}

TEST(ConfigTest, ReadsTheFlagsOfOtherSystems) {
  const auto config = from_flags({"-port", "8081", "-mode=gossip", "-foreground", "-d", "2", "-c=4",
                                  "-h", "hostsfile.txt", "-self", "10.0.3.17:8081", "-ping-every",
                                  "200ms", "-t-fail", "1500ms"});

  ASSERT_EQ(problems_of(config), "");
  const Settings& settings = config->settings;
  EXPECT_EQ(settings.bind + " " + settings.http, ":8081 127.0.0.1:18081");
  EXPECT_EQ(settings.advertise + " " + settings.hosts_file, "10.0.3.17:8081 hostsfile.txt");
  EXPECT_EQ(settings.detector, Detector::gossip);
  EXPECT_EQ((std::vector{settings.start_delay, settings.crash_after, settings.probe_interval,
                         settings.suspicion_time}),
            (std::vector<Duration>{2s, 4s, 200ms, 1500ms}));
  EXPECT_EQ(from_flags({"-port", "8081", "-control-port", "9000"}).value().settings.http,
            "127.0.0.1:9000");
  EXPECT_EQ(from_flags({"-c", "0"}).value().settings.crash_after, 0s);
  EXPECT_TRUE(parse_flags({"-h"}).help);
}

TEST(ConfigTest, NamesOurKeyWhereTheMeaningDiffers) {
  EXPECT_THAT(problems_of(from_yaml(R"({"t_suspect": "1000ms"})")), HasSubstr("use fail-time"));
  EXPECT_THAT(problems_of(from_flags({"-c", "agent.yaml"})), HasSubstr("use config for a file"));
  EXPECT_THAT(problems_of(from_flags({"-t"})), HasSubstr("run-scenario"));
  EXPECT_THAT(problems_of(from_flags({"-admin", ":8080"})), HasSubstr("0.0.0.0:8080"));
}

TEST(ConfigTest, StopsAfterFiftyProblems) {
  std::string yaml;
  for (int i = 0; i < 4000; ++i) yaml += "rack" + std::to_string(i) + ": eu\n";

  EXPECT_EQ(std::ranges::count(problems_of(from_yaml(yaml)), '\n'), 50);
}

TEST(ConfigTest, RefusesPathsThatWouldBeMisread) {
  for (const std::string path :
       {"~/rollcall", "$HOME/rollcall", "/srv/${USER}", "“/data”", "/data\r", "/data "}) {
    EXPECT_THAT(problems_of(from_flags({"--data-dir", path})), HasSubstr("allowed: ")) << path;
  }
  EXPECT_EQ(problems_of(from_flags({"--data-dir", "/srv/Zoë's data/v1~rc"})), "");
  EXPECT_EQ(without_quotes("\"/data\" \r"), "/data");
}

TEST(ConfigTest, SplitsHandlersOnlyAtCommasBetweenThem) {
  const auto config = from_variables(
      {{"ROLLCALL_HANDLER", "view=cut -f1,2, member-failed,member-leave=page --labels a=1,b=2"}});

  ASSERT_TRUE(config.has_value()) << problems_of(config);
  EXPECT_EQ(config->settings.handlers,
            (schema::HandlerMap{{"view", "cut -f1,2"},
                                {"member-failed,member-leave", "page --labels a=1,b=2"}}));
  EXPECT_THAT(problems_of(from_variables({{"ROLLCALL_HANDLER", "all=true,veiw=true"}})),
              HasSubstr("veiw"));
}

TEST(ConfigTest, WarnsOfOneTagThatLooksLikeTwo) {
  EXPECT_THAT(from_flags({"--tag", "role=db,zone=eu"}).value().warnings,
              testing::ElementsAre(HasSubstr("is one tag")));
  EXPECT_TRUE(from_flags({"--tag", "zones=eu,us"}).value().warnings.empty());
}

TEST(ConfigTest, ReadsValuesAsOtherToolsWriteThem) {
  const auto config =
      from_yaml("log-level: WARNING\nbind: :7946\ncleanup-time: 1h30m\nfail-time: Auto\n");

  ASSERT_TRUE(config.has_value()) << problems_of(config);
  EXPECT_EQ(config_json(*config)["log-level"], "warn");
  EXPECT_EQ(config->settings.bind, ":7946");
  EXPECT_EQ(config->settings.cleanup_time, 90min);
  EXPECT_THAT(problems_of(from_yaml("tag: {role:db}")), HasSubstr("'role:db' without a value"));
}

TEST(ConfigTest, FindsSettingsWithWhichNoAgentStarts) {
  const auto at_start = [](const std::string& yaml) {
    return problems_of(std::unexpected(problems_at_start(from_yaml(yaml).value())));
  };

  EXPECT_THAT(at_start("advertise: 0.0.0.0\ninsecure: true"), HasSubstr("cannot be reached"));
  EXPECT_THAT(at_start("dns: 127.0.0.1:7480"), HasSubstr("http has that port too"));
  EXPECT_THAT(at_start("http: 127.0.0.1:7420"), HasSubstr("bind has that port too"));
  EXPECT_THAT(at_start("log-file: /tmp"), HasSubstr("is a directory"));
  EXPECT_THAT(at_start("data-dir: /etc/passwd/rollcall"), HasSubstr("has a file where"));
  EXPECT_EQ(at_start("dns: 127.0.0.2:7480"), "");
}

}  // namespace
}  // namespace rollcall::agent
