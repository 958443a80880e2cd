// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/lifecycle/start_log.hpp"

#include <tuple>

#include "base/address.hpp"
#include "base/address_range.hpp"
#include "base/version.hpp"
#include "daemon/agent/config/founding.hpp"

namespace rollcall::agent {
namespace {

/// Where clients find the API.
std::string http_text(const Settings& settings) {
  if (settings.http.empty()) return "off";
  return (settings.http_cert_file.empty() ? "" : "https://") + settings.http;
}

/// Why an API that others than this host reach there is not safe; empty: it is.
std::string weakness_of_api(const Settings& settings, const std::string& address) {
  if (address.empty() || is_loopback_host(address)) return {};
  const bool is_plain = settings.http_cert_file.empty();
  // A client that shows a certificate is known without a token.
  const bool is_open = settings.token_file.empty() && settings.http_client_ca_file.empty();
  std::string text;
  if (is_plain) {
    text =
        "does not use TLS, so its traffic can be read in transit (--http-cert-file, "
        "--http-key-file)";
  }
  if (is_open) {
    text += std::string(text.empty() ? "" : ", and ") +
            "does not require a token, so anyone who can reach it can do what an operator can "
            "(--token-file)";
  }
  return text;
}

/// Settings that were kept win over those that the agent was started with: that is said.
void append_settings(LogFields& fields, const Agent& agent) {
  const auto now = agent.settings();
  if (now->version.number == 0) return;
  fields["settings_version"] = now->version.number;
  fields["settings_by"] = now->by;
}

/// What others than this host reach, and is not protected.
void log_open_ports(Log& log, const Agent& agent, const Settings& settings) {
  if (!agent.status().sealed && !is_loopback_host(settings.bind)) {
    const bool has_key = !settings.key_file.empty() || !settings.keys.empty();
    log.write(
        LogLevel::warn,
        has_key ? "traffic between members is not encrypted: anyone who can reach a member's port "
                  "can read it and become a member; if `rollcall keys list` shows a key that all "
                  "have, run `rollcall keys use ID`"
                : "this cluster has no key: anyone who can reach a member's port can read its "
                  "traffic and become a member; give all members the same key with --key-file "
                  "(`rollcall keygen` prints one)");
  }
  for (const auto& [name, key, address] : {std::tuple("the HTTP API ", "http", &settings.http),
                                           {"Consul's API ", "consul_api", &settings.consul_api}}) {
    const std::string weakness = weakness_of_api(settings, *address);
    if (weakness.empty()) continue;
    log.write(LogLevel::warn, name + weakness + "; set these, or keep it on loopback",
              {{key, *address}});
  }
}

/// Of names it is not known here which address they will have.
void log_unheard_addresses(Log& log, const Settings& settings,
                           const std::vector<std::string>& seeds) {
  const auto allowed = AllowList::parse(settings.allow);
  if (!allowed || allowed->is_empty()) return;
  const auto is_unheard = [&allowed](const std::string& text) {
    const auto address = parse_address(text);
    return address && !allowed->allows(*address);
  };
  if (is_unheard(settings.advertise)) {
    log.write(LogLevel::warn,
              "this member's own address is not in its --allow list, so members with the same "
              "list ignore it; add it there",
              {{"advertise", settings.advertise}, {"allow", settings.allow}});
  }
  for (const std::string& seed : seeds) {
    if (!is_unheard(seed)) continue;
    log.write(LogLevel::warn,
              "a member to join is not in the --allow list, so this member ignores its answers; "
              "add it there",
              {{"join", seed}, {"allow", settings.allow}});
  }
}

/// Others, told a loopback address, would talk to themselves.
void log_unreachable_address(Log& log, const Settings& settings,
                             const std::vector<std::string>& seeds) {
  if (!is_loopback_host(settings.advertise)) return;
  if (settings.broadcast && !is_loopback_host(settings.bind)) {
    return log.write(
        LogLevel::warn,
        "this member advertises a loopback address, so members found on the LAN cannot reach it; "
        "start it when its network is up, or give this host's address with --advertise",
        {{"advertise", settings.advertise}});
  }
  for (const std::string& seed : seeds) {
    if (is_loopback_host(seed)) continue;
    return log.write(LogLevel::warn,
                     "this member advertises a loopback address, which only this host can reach, "
                     "but a seed is on another host; give this host's address with --advertise",
                     {{"advertise", settings.advertise}, {"seed", seed}});
  }
}

}  // namespace

std::string surprise_of_http(const Config& config) {
  const Origin origin = config.origin_of("http");
  if (origin.source != Origin::Source::environment) return {};
  return "the API's address is the one that " + origin.name +
         " says. Commands use that variable too, to find their agent; to set only this agent's "
         "address, use --http";
}

void log_start(Log& log, const Agent& agent, const Config& config,
               const std::vector<std::string>& seeds) {
  const Settings& settings = config.settings;
  const MemberList members = agent.members();
  LogFields fields = {{"version", version()},
                      {"commit", build_commit()},
                      {"name", settings.name},
                      {"id", members.self().id},
                      {"cluster", settings.cluster},
                      {"bind", settings.bind},
                      {"advertise", settings.advertise},
                      {"http", http_text(settings)},
                      {"detector", to_text(agent.settings()->settings.detector)},
                      {"profile", schema::value_text(settings, *schema::find_key("profile"))}};
  append_settings(fields, agent);
  if (!settings.dns.empty()) fields["dns"] = settings.dns;
  if (!settings.consul_api.empty()) fields["consul_api"] = settings.consul_api;
  if (!settings.data_dir.empty()) fields["data_dir"] = settings.data_dir;
  if (!seeds.empty()) fields["join"] = seeds;
  if (!settings.hosts_file.empty()) fields["hosts"] = settings.hosts_file;
  if (settings.broadcast) fields["broadcast_port"] = settings.broadcast_port;
  log.write(LogLevel::info, "agent started", fields);
  if (const std::string surprise = surprise_of_http(config); !surprise.empty()) {
    log.write(LogLevel::info, surprise, {{"http", settings.http}});
  }
  log_open_ports(log, agent, settings);
  log_unheard_addresses(log, settings, seeds);
  if (settings.allow_faults) {
    log.write(LogLevel::warn,
              "anyone who can reach the API can break this member's network (--allow-faults); do "
              "not use this in production");
  }
  const bool looks_for_others =
      !seeds.empty() || !settings.hosts_file.empty() || settings.broadcast;
  const bool begins = settings.agreement.is_introducer || settings.agreement.bootstrap_expect > 0 ||
                      is_founder(settings);
  const bool has_log = agent.groups() != nullptr && !agent.groups()->status().log.empty();
  if (!looks_for_others && !begins && !has_log) {
    log.write(LogLevel::warn,
              "no --join is given, so this member waits for others to find it. If the cluster "
              "exists, add --join; to create a new one, run 'rollcall bootstrap'");
  }
  log_unreachable_address(log, settings, seeds);
}

}  // namespace rollcall::agent
