// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <chrono>
#include <utility>

#include <sys/resource.h>

#include "agent/api/api.hpp"
#include "agent/api/api_json.hpp"
#include "api/types/status.hpp"
#include "base/text.hpp"
#include "base/version.hpp"
#include "member/readiness.hpp"

namespace rollcall::agent {
namespace {

using http::PathValues;
using http::Request;
using http::Responder;

/// How often each stage of looking for the cluster has begun.
api::Entries<std::uint64_t> join_tries(const Status& status) {
  api::Entries<std::uint64_t> tries;
  for (const JoinStage stage :
       {JoinStage::saved_peers, JoinStage::seeds, JoinStage::hosts_file, JoinStage::lan}) {
    tries.emplace_back(to_text(stage), status.join_stages.at(static_cast<std::size_t>(stage)));
  }
  return tries;
}

api::Counters counters_of(const Status& status) {
#define ROLLCALL_SHOW_COUNTER(name, metric, help) .name = status.name,
  return {ROLLCALL_COUNTERS(ROLLCALL_SHOW_COUNTER)};
#undef ROLLCALL_SHOW_COUNTER
}

api::Agreement agreement_of(const Groups* groups) {
  if (groups == nullptr) return {};
  const AgreementStatus now = groups->status();
  return {.engine = now.engine, .state = now};
}

/// How many files and connections this process may have open; 0: it is not known.
std::uint64_t descriptors_max() {
  rlimit limit{};
  return ::getrlimit(RLIMIT_NOFILE, &limit) == 0 ? limit.rlim_cur : 0;
}

/// Who is in, as others see it, and who proves that.
api::Security security_of(const Status& status, const MemberList& members,
                          const Settings& settings) {
  api::Security security{.sealed = status.sealed,
                         .accepts_open = status.accepts_open,
                         .identities = "none",
                         .http = settings.http_cert_file.empty() ? "plain" : "tls",
                         .tokens = !settings.token_file.empty()};
  if (!status.has_identity) return security;
  security.identities = settings.accept_unsigned ? "accepted" : "required";
  security.without_identity.emplace();
  for (const Member& member : members) {
    if (!member.has_identity) security.without_identity->push_back(member.name);
  }
  return security;
}

api::Status status_of(const AgentPort& agent, const Settings& settings) {
  const Status status = agent.status();
  const MemberList members = agent.members();
  const auto uptime = std::chrono::round<std::chrono::milliseconds>(status.uptime);
  return {.cluster = status.cluster,
          .name = status.name,
          .id = members.self().id,
          .address = members.self().address,
          .version = std::string(version()),
          .protocol = {.speaks = status.protocol, .cluster = status.cluster_protocol},
          .security = security_of(status, members, settings),
          .phase = status.phase,
          .join_stage = status.join_stage,
          .shut_out = status.shut_out,
          .uptime_s = static_cast<double>(uptime.count()) / 1000,
          .health = status.health,
          .loop_lag_ms = status.loop_lag,
          .event_index = status.event_index,
          .faults = status.faults,
          .descriptors_max = descriptors_max(),
          .members = {.alive = members.count(MemberState::alive),
                      .suspect = members.count(MemberState::suspect),
                      .failed = members.count(MemberState::failed),
                      .left = members.count(MemberState::left)},
          .join_tries = join_tries(status),
          .agreement = agreement_of(agent.groups()),
          .counters = counters_of(status)};
}

/// Why this member is not ready; empty: it is.
std::string what_is_missing(const Status& status, const Config& config, const Groups* groups) {
  const AgreementOptions& agreement = config.settings.agreement;
  const std::string why = member::why_not_in_cluster(
      status.phase, status.shut_out, agreement.is_introducer || agreement.bootstrap_expect > 0);
  return !why.empty() || groups == nullptr ? why : groups->status().unready;
}

std::string reason(const AgentPort& agent, const Config& config, const Groups* groups) {
  if (agent.faults().freeze) return "this member is frozen on purpose (/v1/faults)";
  return what_is_missing(agent.status(), config, groups);
}

/// What an orchestrator waits for before it goes on to the next member. ?for=membership leaves out
/// what is agreed.
http::Response readiness(const Request& request, AgentPort& agent, const Config& config) {
  const auto what = request.parameter("for");
  if (what && *what != "membership") {
    return http::error_response(
        invalid_value("found '" + shown(*what) + "'; allowed: membership", "for"));
  }
  const Phase phase = agent.status().phase;
  const std::string missing = reason(agent, config, what ? nullptr : agent.groups());
  if (missing.empty()) return json_answer(api::Ready{.status = "ready", .phase = phase});
  return json_answer(api::Error{.error = {.code = "not-ready", .message = missing}, .phase = phase},
                     503);
}

}  // namespace

std::string reason_not_ready(const AgentPort& agent, const Config& config) {
  return reason(agent, config, agent.groups());
}

void add_status_routes(http::Router& router, const ApiContext& context) {
  AgentPort& agent = context.agent;
  const auto config = context.config;
  const auto add = [&router](std::string_view pattern, auto answer,
                             const std::vector<std::string_view>& parameters = {}) {
    // Whoever only asks whether all is well has no token.
    const bool is_open = pattern != "/v1/status";
    router.add({.method = "GET",
                .pattern = pattern,
                .handler = [answer = std::move(answer)](
                               const Request& request, const PathValues&,
                               const Responder& responder) { responder.respond(answer(request)); },
                .right = is_open ? http::Right::open : http::Right::read,
                .parameters = parameters});
  };

  add("/v1/status", [&agent, config](const Request&) {
    return json_answer(status_of(agent, config()->settings));
  });
  add("/healthz", [](const Request&) { return json_answer(api::Ready{.status = "ok"}); });
  add("/readyz",
      [&agent, config](const Request& request) { return readiness(request, agent, *config()); },
      {"for"});
}

}  // namespace rollcall::agent
