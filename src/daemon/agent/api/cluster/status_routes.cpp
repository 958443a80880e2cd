// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <chrono>
#include <utility>

#include "base/version.hpp"
#include "client/api/types/status.hpp"
#include "daemon/agent/api/routing/routes.hpp"
#include "daemon/agent/config/founding.hpp"
#include "daemon/agent/telemetry/agent_limits.hpp"
#include "daemon/agent/telemetry/metrics.hpp"
#include "daemon/agent/telemetry/metrics_text.hpp"
#include "embedded/runtime/embedding/agent_monitor.hpp"
#include "protocol/member/readiness.hpp"

namespace rollcall::agent {
namespace {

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

api::Agreement agreement_of(const runtime::MemberGroups* groups, const NameScope& scope) {
  if (groups == nullptr) return {};
  const AgreementStatus now = groups->status();
  api::Agreement shown{.engine = now.engine, .state = now};
  const member::LostLeases lost = groups->lost_leases();
  for (const auto& [reason, count] : lost.counts()) shown.leases_lost.emplace_back(reason, count);
  for (const auto& [time, loss] : lost.recent()) {
    if (!scope.may_read(NameKind::group, loss.group)) continue;
    shown.recent_losses.push_back(
        {time, loss.group, loss.id, std::string(loss.reason), loss.agent, loss.token_name});
  }
  return shown;
}

std::vector<LimitUsage> own_limits(const ApiContext& context) {
  return context.limits == nullptr ? std::vector<LimitUsage>() : context.limits->usage();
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

api::Status status_of(const AgentPort& agent, const Config& config, const NameScope& scope) {
  const Status status = agent.status();
  const MemberList members = agent.members();
  const auto uptime = std::chrono::round<std::chrono::milliseconds>(status.uptime);
  return {.cluster = status.cluster,
          .cluster_id = status.cluster_id,
          .name = status.name,
          .id = members.self().id,
          .address = members.self().address,
          .version = std::string(version()),
          .commit = std::string(build_commit()),
          .protocol = {.speaks = status.protocol, .cluster = status.cluster_protocol},
          .security = security_of(status, members, config.settings),
          .phase = status.phase,
          .join_stage = status.join_stage,
          .shut_out = status.shut_out,
          .seeds_disagree = status.seeds_disagree,
          .other_clusters = status.other_clusters,
          .risks_second_log = risks_second_log(config),
          .uptime_s = static_cast<double>(uptime.count()) / 1000,
          .health = status.health,
          .loop_lag_ms = status.loop_lag,
          .transport = std::string(to_text(config.settings.transport)),
          .links = status.links,
          .udp_unreachable = status.udp_unreachable,
          .address_trouble = status.address_trouble,
          .reload_trouble = config.reload_trouble,
          .skipped_files = config.skipped_files,
          .probe_interval_ms = status.probe_interval,
          .event_index = status.event_index,
          .faults = status.faults,
          .descriptors_max = descriptors_max(),
          .members = {.alive = members.count(MemberState::alive),
                      .suspect = members.count(MemberState::suspect),
                      .failed = members.count(MemberState::failed),
                      .left = members.count(MemberState::left)},
          .join_tries = join_tries(status),
          .agreement = agreement_of(agent.groups(), scope),
          .counters = counters_of(status)};
}

/// Why this member is not ready; empty: it is. `purpose` is a value of ?for=, or empty.
std::string reason_not_ready(const ApiContext& context, std::string_view purpose = {}) {
  if (context.agent.faults().freeze) return "this member is frozen on purpose (/v1/faults)";
  const Status status = context.agent.status();
  const auto config = context.config();
  const AgreementOptions& agreement = config->settings.agreement;
  const runtime::MemberGroups* const groups = context.agent.groups();
  // As after `recover` or `restore`: there is nobody else whom it could join.
  const bool is_only_voter = status.phase == Phase::alone && groups != nullptr &&
                             groups->status().voters == std::vector{status.name};
  std::string why = member::why_not_in_cluster(
      status.phase, status.shut_out,
      agreement.is_introducer || agreement.bootstrap_expect > 0 || is_only_voter);
  if (!why.empty() || purpose == "membership") return why;
  if (groups != nullptr) {
    const AgreementStatus log = groups->status();
    if (purpose == "serving") {
      return member::why_not_serving(log.trouble, log.stale_for.has_value());
    }
    why = purpose == "restart" ? member::why_not_to_restart(log.unready, log.voters_lack)
                               : log.unready;
  }
  // The first of members that are started one after the other has nobody to hear from.
  const bool is_first = status.phase == Phase::alone && !is_only_voter;
  if (!why.empty()) return why;
  return member::why_services_wait(is_first || context.knows_services(),
                                   status.has_checked_services);
}

/// Without ?for=, what an orchestrator waits for before it goes on to the next member.
void get_readiness(Call& call) {
  const AgentPort& agent = call.context.agent;
  const auto what = call.request.parameter("for");
  if (what && *what != "membership" && *what != "serving" && *what != "restart") {
    return call.refuse_value("for", *what, "membership, serving, restart");
  }
  const Phase phase = agent.status().phase;
  const std::string missing = reason_not_ready(call.context, what.value_or(""));
  if (missing.empty()) {
    return call.respond(json_answer(api::Ready{.status = "ready", .phase = phase}));
  }
  call.respond(json_answer(
      api::Error{.error = {.code = "not-ready", .message = missing}, .phase = phase}, 503));
}

http::Response metrics_answer(const MetricsSample& sample) {
  return {.content_type = MetricsText::content_type,
          .body = std::make_shared<const std::string>(metrics_page(sample) + sample.by_token)};
}

/// What Prometheus reads.
void get_metrics(Call& call) {
  const ApiContext& context = call.context;
  runtime::MemberGroups* const groups = context.agent.groups();
  const auto sample = std::make_shared<MetricsSample>(
      MetricsSample{.status = context.agent.status(),
                    .members = context.agent.members(),
                    .numbers = context.metrics->numbers(),
                    .is_ready = reason_not_ready(context).empty(),
                    .is_serving = reason_not_ready(context, "serving").empty(),
                    .may_restart = reason_not_ready(context, "restart").empty()});
  if (context.traffic != nullptr) {
    sample->by_token = context.traffic->scrape(TokenTraffic::Clock::now());
  }
  sample->agent_limits = own_limits(context);
  if (context.monitor != nullptr) {
    sample->incidents = context.monitor->totals();
    sample->paused_time = context.monitor->paused_time();
  }
  if (groups == nullptr) return call.respond(metrics_answer(*sample));
  sample->agreement = groups->status();
  sample->lost_leases = groups->lost_leases();
  // A scrape does not wait for this member to catch up.
  groups->totals({.timeout = Groups::Timeout::zero()},
                 [sample, groups, responder = call.responder](const auto& totals) {
                   if (!totals) return responder.respond(metrics_answer(*sample));
                   sample->groups = *totals;
                   runtime::ShardService(*groups, Groups::Timeout::zero())
                       .summaries([sample, responder](auto shards) {
                         if (shards) sample->shards = *std::move(shards);
                         responder.respond(metrics_answer(*sample));
                       });
                 });
}

}  // namespace

void add_status_routes(Routes& routes) {
  routes.add(api::get_status, {Right::read, About::nameless, Work::other, Audited::no},
             [](Call& call) {
               api::Status status =
                   status_of(call.context.agent, *call.context.config(), call.token->scope);
               status.limits = own_limits(call.context);
               call.respond(json_answer(status));
             });
  // Whoever only asks whether all is well has no token.
  routes.add(api::get_health, {Right::open, About::whole_agent, Work::probe, Audited::no},
             [](Call& call) { call.respond(json_answer(api::Ready{.status = "ok"})); });
  routes.add(api::get_readiness, {Right::open, About::whole_agent, Work::probe, Audited::no},
             get_readiness, {.parameters = {"for"}});
  if (routes.context().metrics == nullptr) return;
  const bool is_open = routes.context().config()->settings.open_metrics;
  routes.add(api::get_metrics,
             {is_open ? Right::open : Right::read, About::whole_agent, Work::other, Audited::no},
             get_metrics);
}

}  // namespace rollcall::agent
