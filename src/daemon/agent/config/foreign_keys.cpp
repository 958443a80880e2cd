// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/config/foreign_keys.hpp"

#include <algorithm>
#include <array>
#include <ranges>
#include <string>

#include "base/letters.hpp"

namespace rollcall::agent {
namespace {

struct Replacement {
  /// With spaces between them. A final '*' stands for any ending.
  std::string_view keys;
  std::string_view advice;
};

/// The first row that fits applies.
constexpr auto replacements = std::to_array<Replacement>({
    // The systems of the quick starts.
    {"version", "remove it: rollcall numbers the versions of the cluster's settings itself"},
    {"ping-fanout", "each member probes one other per probe-interval; shorten that to probe more"},
    {"t-suspect",
     "use fail-time for the silence before a suspicion, and suspicion: disabled for 0"},
    {"introducer-bind-addr", "members join on the port of bind; use that"},
    {"t", "use 'rollcall cluster run-scenario deploy/scenarios/leader-crash-lost-message.yaml'"},
    {"d", "use start-delay, or give -d a number of seconds"},
    {"c", "use config for a file, or crash-after for a time"},
    {"port", "use bind for the members' port, and http for the API's"},
    {"control-port", "use http"},
    {"foreground", "that is the default; daemon detaches"},
    // Consul and Serf: members and their addresses.
    {"id node node-name", "use name"},
    {"node-id disable-host-node-id", "remove it: a member is known by its name"},
    {"datacenter dc", "use cluster"},
    {"node-meta", "use tag"},
    {"role", "use tag, as in role=web"},
    {"tags-file", "use tag; changes by 'rollcall tags' last until the agent restarts"},
    {"advertise-addr advertise-addr-ipv4 advertise-addr-ipv6", "use advertise"},
    {"serf-lan serf-lan-bind serf-lan-port server-port",
     "use bind; members need only that one port"},
    {"iface interface", "use bind, with the address of that interface"},
    {"serf-lan-allowed-cidrs", "use allow"},
    {"client client-addr addresses ports",
     "use consul-api for Consul's HTTP API, dns for DNS, http for rollcall's API and bind for "
     "members, each as HOST:PORT"},
    {"http-port https-port", "use consul-api, as HOST:PORT"},
    {"rpc-addr", "use http; Serf's RPC protocol is not available"},
    {"unix-sockets", "use http-socket, which serves rollcall's API"},
    // Joining and leaving.
    {"retry-join start-join", "use join, which keeps trying"},
    {"retry-interval retry-max retry-max-attempts reconnect-interval",
     "remove it: an agent keeps trying the members of join, and those that it has lost"},
    {"discover mdns mdns-*", "use broadcast, and cluster for the name"},
    {"snapshot snapshot-path rejoin rejoin-after-leave",
     "use data-dir; an agent that has one rejoins by itself"},
    {"leave-on-terminate skip-leave-on-interrupt",
     "remove it: an agent always leaves on SIGTERM and SIGINT"},
    {"reconnect-timeout tombstone-timeout advertise-reconnect-timeout", "use cleanup-time"},
    {"broadcast-timeout", "use leave-timeout"},
    {"gossip-lan",
     "use probe-interval, probe-timeout, gossip-interval, gossip-fanout and suspicion-time"},
    {"protocol raft-protocol", "remove it: members agree on the protocol's version themselves"},
    // Voters.
    {"server", "use vote: prefer on servers; the cluster chooses its voters itself"},
    {"non-voting-server read-replica", "use vote: never"},
    {"bootstrap", "run 'rollcall bootstrap' once, when the agents have started"},
    {"dev", "use is-introducer, with bind: 127.0.0.1:7420"},
    {"autopilot", "use voters and voter-replace-after"},
    {"performance", "use election-timeout in place of raft_multiplier"},
    // Security.
    {"encrypt encrypt-key keyring-file disable-keyring-file",
     "use key-file, or ROLLCALL_KEY, with a key from 'rollcall keygen'"},
    {"encrypt-verify-*", "use key-file; the word open in that file allows unencrypted traffic"},
    {"acl acl-* rpc-auth", "use token-file, with tokens from 'rollcall token create'"},
    {"cert-file",
     "use http-cert-file, and http-key-file for its key; key-file is the cluster's key here"},
    {"ca-file ca-path verify-incoming verify-incoming-https",
     "use http-client-ca-file for clients, and identity-file for members"},
    {"tls tls-* verify-* server-name auto-encrypt",
     "use http-cert-file and http-key-file for the APIs, and key-file and identity-file between "
     "members"},
    {"enable-script-checks enable-local-script-checks",
     "remove it: checks may run commands if they come from the agent's files, and never otherwise"},
    {"disable-remote-exec", "remove it: a query runs only the commands that handler names"},
    // Services, DNS and handlers.
    {"config-file config-dir config-format hcl",
     "use --config for one YAML or JSON file of settings, and service-files for services"},
    {"check checks", "put checks into their service, or into a file of service-files"},
    {"auto-reload-config", "remove it: an agent reloads on SIGHUP"},
    {"domain alt-domain", "use dns-domain, which takes one domain"},
    {"dns-port", "use dns, as HOST:PORT"},
    {"dns-config", "use dns-ttl and dns-records"},
    {"recursor recursors",
     "rollcall forwards no DNS queries; have your resolver forward only dns-domain to it"},
    {"watches", "use handler, as in service:web=COMMAND or user:deploy=URL"},
    {"event-handlers", "use event-handler, which runs Serf's scripts unchanged"},
    // Restrictions within other keys.
    {"http-config.allow-write-http-from",
     "this restriction is lost: every client that reaches the API may write; use token-file, and "
     "give write tokens only to those hosts"},
    {"http-config.block-endpoints",
     "this restriction is lost: no path can be blocked; use token-file, with roles and prefixes"},
    {"dns-config.only-passing",
     "this restriction is lost: DNS also answers with instances that have a warning; let their "
     "checks report critical instead"},
    // Logs and metrics.
    {"log-json", "use log-format: json"},
    {"syslog enable-syslog syslog-facility",
     "remove it: the log goes to standard error, and so to systemd's journal, or to log-file"},
    {"log-rotate-*", "use logrotate; SIGHUP reopens log-file"},
    {"telemetry statsd-addr statsite-addr",
     "remove it: the address of http serves /metrics for Prometheus"},
    {"ui ui-*", "remove it: the address of http always serves the dashboard"},
    // What rollcall lacks.
    {"connect config-entries enable-central-service-config grpc-port grpc-tls-port xds "
     "default-intention-policy",
     "remove it: rollcall has no service mesh"},
    {"primary-* peering translate-wan-addrs advertise-wan advertise-addr-wan* serf-wan* gossip-wan "
     "join-wan start-join-wan retry-join-wan retry-interval-wan retry-max-wan "
     "reconnect-timeout-wan",
     "remove it: rollcall does not federate clusters"},
    {"segment segments partition",
     "remove it: a cluster is not divided into segments or partitions"},
    {"audit auto-config cache check-output-max-size check-update-interval cloud default-query-time "
     "disable-anonymous-signature disable-compression disable-coordinates "
     "disable-http-unprintable-char-filter disable-name-resolution disable-update-check "
     "discard-check-output discovery-max-stale enable-acl-replication enable-agent-tls-for-checks "
     "enable-compression enable-debug experiments http-config license-path limits locality "
     "max-query-time query-response-size-limit query-size-limit raft-* replay replay-on-join "
     "reporting rpc server-rejoin-age-max session-ttl-min tagged-addresses use-streaming-backend "
     "user-event-size-limit validate-node-names",
     "remove it: rollcall has no such setting"},
});

}  // namespace

std::string_view instead_of(std::string_view key) {
  std::string name = lower_case(key);
  std::ranges::replace(name, '_', '-');
  for (const Replacement& row : replacements) {
    for (const auto word : std::views::split(row.keys, ' ')) {
      const std::string_view pattern(word.begin(), word.end());
      const std::string_view stem = pattern.substr(0, pattern.find('*'));
      if (stem == pattern ? name == stem : name.starts_with(stem)) return row.advice;
    }
  }
  return {};
}

std::string_view instead_of_value(std::string_view key, std::string_view value) {
  if (key == "profile" && (value == "lan" || value == "wan" || value == "local")) {
    return "in place of Serf's profiles, 'rollcall plan' recommends settings";
  }
  if (key == "join" && value.contains("provider=")) {
    return "there is no cloud auto-join, so give a DNS name that lists the servers";
  }
  if ((key == "bind" || key == "advertise") && value.contains("{{")) {
    return "address templates are not evaluated; without this key, the agent finds its address";
  }
  return {};
}

}  // namespace rollcall::agent
