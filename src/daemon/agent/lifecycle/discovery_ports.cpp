// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/lifecycle/discovery_ports.hpp"

#include <utility>

#include "daemon/agent/auth/token_log.hpp"
#include "embedded/runtime/embedding/cut_off.hpp"
#include "system/http/guard.hpp"
#include "system/io/process/clock.hpp"
#include "system/io/process/random_seed.hpp"

namespace rollcall::agent {
namespace {

using namespace std::chrono_literals;

/// Clients of Consul give up a little after the time for which they wanted to wait: deadlines are
/// looked at this often, four times in the shortest of them.
constexpr auto consul_linger_max = 400ms;

}  // namespace

std::expected<DiscoveryPorts, DiscoveryPorts::Problem> DiscoveryPorts::bind(
    schema::Settings& settings, http::Limits limits) {
  DiscoveryPorts ports;
  if (!settings.dns.empty()) {
    auto dns = discovery::DnsServer::bind(settings.dns);
    if (!dns) return std::unexpected(Problem{"dns", "DNS " + dns.error(), false});
    ports.dns_ = std::move(*dns);
    settings.dns = ports.dns_->address();
  }
  if (!settings.consul_api.empty()) {
    limits.linger_max = consul_linger_max;
    auto server = http::Server::bind(settings.consul_api, limits);
    if (!server) {
      const bool is_usage = server.error().kind == http::BindError::Kind::bad_address;
      return std::unexpected(
          Problem{"consul-api", "Consul's API " + server.error().message, is_usage});
    }
    ports.consul_server_ = std::move(*server);
    settings.consul_api = ports.consul_server_->address();
  }
  return ports;
}

void DiscoveryPorts::start(const Host& host, const schema::Settings& settings) {
  if (dns_) start_dns(host, settings);
  if (consul_server_) start_consul(host, settings);
}

void DiscoveryPorts::start_dns(const Host& host, const schema::Settings& settings) {
  AgentPort& agent = host.agent;
  discovery::DnsZone::Setup setup;
  setup.domain = discovery::parse_dns_name(settings.dns_domain).value_or(discovery::DnsName());
  setup.cluster = settings.cluster;
  setup.ttl = static_cast<std::uint32_t>(
      std::chrono::duration_cast<std::chrono::seconds>(settings.dns_ttl).count());
  if (settings.dns_records > 0) setup.records_max = settings.dns_records;
  setup.seed = random_seed();
  setup.members = [&agent] { return agent.members(); };
  setup.is_complete = host.knows_services;
  setup.is_cut_off = [&agent](const MemberList& members) {
    return runtime::cut_off_error(members, agent.groups()).has_value();
  };
  if (runtime::MemberGroups* const groups = agent.groups()) {
    leaders_ = std::make_unique<discovery::GroupLeaders>(*groups);
    setup.leader = [leaders = leaders_.get()](const std::string& group) {
      return leaders->address(group);
    };
  }
  dns_->start(std::move(setup));
}

void DiscoveryPorts::start_consul(const Host& host, const schema::Settings& settings) {
  audit_ = std::make_unique<Audit>(host.log);
  consul::ConsulApi::Setup setup{
      .place = {.datacenter = settings.cluster},
      .guard = http::BrowserGuard(consul_server_->address(), host.own_names),
      .knows_services = host.knows_services,
      .audit = audit_.get()};
  if (!settings.token_file.empty()) {
    gate_ = std::make_unique<TokenGate>(settings.token_file, host.complain, TokenGate::Clock::now(),
                                        &host.token_log);
    setup.token_of = [tokens = gate_.get()](const http::Request& request) {
      return tokens->token_of(request, TokenGate::Clock::now());
    };
    setup.gate = [tokens = gate_.get(), &log = host.token_log](const http::Request& request,
                                                               http::Right needed) {
      const auto now = TokenGate::Clock::now();
      auto refusal = tokens->objection(request, needed, now);
      if (refusal) {
        const SharedToken token =
            TokenGate::or_placeholder(tokens->token_of(request, now), request);
        log.on_response(request, *token, *refusal, io::current_instant());
      }
      return refusal;
    };
  }
  consul_ = std::make_unique<consul::ConsulApi>(host.agent, std::move(setup));
  const auto client_of = [tokens = gate_.get()](const http::Request& request) {
    if (tokens == nullptr) return anonymous_token();
    const http::Request shown = consul::with_token(request);
    return TokenGate::or_placeholder(tokens->token_of(shown, TokenGate::Clock::now()), shown);
  };
  host.traffic.start(
      *consul_server_, TokenTraffic::Api::consul, client_of, host.policy,
      [api = consul_.get()](const http::Request& request, const http::Responder& responder) {
        api->handle(request, responder);
      });
}

void DiscoveryPorts::stop(std::chrono::milliseconds grace) {
  if (consul_server_) consul_server_->stop(grace);
  if (dns_) dns_->stop();
}

}  // namespace rollcall::agent
