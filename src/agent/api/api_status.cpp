// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <chrono>
#include <utility>

#include <nlohmann/json.hpp>
#include <sys/resource.h>

#include "agent/api/api.hpp"
#include "agent/api/api_json.hpp"
#include "base/text.hpp"
#include "base/version.hpp"

namespace rollcall::agent {
namespace {

using http::PathValues;
using http::Request;
using http::Responder;
using Json = nlohmann::ordered_json;

double milliseconds(std::chrono::nanoseconds time) {
  return std::chrono::duration<double, std::milli>(
             std::chrono::round<std::chrono::microseconds>(time))
      .count();
}

Json member_counts(const MemberList& members) {
  Json counts = Json::object();
  for (const MemberState state :
       {MemberState::alive, MemberState::suspect, MemberState::failed, MemberState::left}) {
    counts[std::string(to_text(state))] = members.count(state);
  }
  return counts;
}

/// {"saved-peers":1,"seeds":3,…}: how often each stage of looking for the cluster has begun.
Json join_tries(const Status& status) {
  Json tries = Json::object();
  for (const JoinStage stage :
       {JoinStage::saved_peers, JoinStage::seeds, JoinStage::hosts_file, JoinStage::lan}) {
    tries[std::string(to_text(stage))] = status.join_stages.at(static_cast<std::size_t>(stage));
  }
  return tries;
}

Json counters_json(const Status& status) {
  return {{"datagrams_sent", status.datagrams_sent},
          {"datagrams_received", status.datagrams_received},
          {"datagrams_refused", status.datagrams_refused},
          {"datagrams_dropped", status.datagrams_dropped},
          {"datagrams_foreign", status.datagrams_foreign},
          {"datagrams_not_allowed", status.datagrams_not_allowed},
          {"streams_not_allowed", status.streams_not_allowed},
          {"wrong_cluster", status.wrong_cluster},
          {"wrong_version", status.wrong_version},
          {"streams_refused", status.streams_refused},
          {"bytes_sent", status.bytes_sent},
          {"bytes_received", status.bytes_received},
          {"probes", status.probes},
          {"probes_unanswered", status.probes_unanswered},
          {"probes_failed", status.probes_failed},
          {"suspicions", status.suspicions},
          {"refutations", status.refutations},
          {"failures", status.failures},
          {"pauses", status.pauses},
          {"messages_passed_over", status.messages_passed_over},
          {"unproven", status.unproven}};
}

/// How the agreed side is doing: {"engine","role","term",…,"stale_ms","trouble"}.
Json agreement_json(const Groups* groups) {
  if (groups == nullptr) return {{"engine", "off"}};
  const AgreementStatus now = groups->status();
  Json json = {{"engine", now.engine},   {"role", now.role},      {"term", now.term},
               {"leader", now.leader},   {"log", now.log},        {"commit", now.commit},
               {"applied", now.applied}, {"voters", now.voters},  {"learners", now.learners},
               {"stale_ms", nullptr},    {"trouble", now.trouble}};
  if (now.stale_for) json["stale_ms"] = milliseconds(*now.stale_for);
  json["voters_wanted"] = now.voters_wanted;
  json["voters_in_memory"] = now.voters_in_memory;
  json["unready"] = now.unready;
  json["voters_lack"] = now.voters_lack;
  json["given_up"] = Json::array();
  for (const AgreementStatus::GivenUp& one : now.given_up) {
    json["given_up"].push_back(
        {{"log", one.log}, {"successor", one.successor}, {"file", one.file}});
  }
  return json;
}

/// How many files and connections this process may have open; 0: it is not known.
std::uint64_t descriptors_max() {
  rlimit limit{};
  return ::getrlimit(RLIMIT_NOFILE, &limit) == 0 ? limit.rlim_cur : 0;
}

/// Who is in, as others see it, and who proves that.
Json security_json(const Status& status, const MemberList& members, const Settings& settings) {
  Json json = {{"sealed", status.sealed},
               {"accepts_open", status.accepts_open},
               {"identities", "none"},
               {"http", settings.http_cert_file.empty() ? "plain" : "tls"},
               {"tokens", !settings.token_file.empty()}};
  if (!status.has_identity) return json;
  json["identities"] = settings.accept_unsigned ? "accepted" : "required";
  json["without_identity"] = Json::array();
  for (const Member& member : members) {
    if (!member.has_identity) json["without_identity"].push_back(member.name);
  }
  return json;
}

Json status_json(const Status& status, const MemberList& members, const Groups* groups,
                 const Settings& settings) {
  const auto uptime = std::chrono::round<std::chrono::milliseconds>(status.uptime);
  Json json = {{"cluster", status.cluster},
               {"name", status.name},
               {"id", members.self().id},
               {"address", members.self().address},
               {"version", version()},
               {"protocol", {{"speaks", status.protocol}, {"cluster", status.cluster_protocol}}},
               {"security", security_json(status, members, settings)},
               {"phase", to_text(status.phase)},
               {"join_stage", to_text(status.join_stage)},
               {"shut_out", status.shut_out},
               {"uptime_s", static_cast<double>(uptime.count()) / 1000},
               {"health", status.health},
               {"loop_lag_ms", milliseconds(status.loop_lag)},
               {"event_index", status.event_index},
               {"faults", status.faults},
               {"descriptors_max", descriptors_max()},
               {"members", member_counts(members)},
               {"join_tries", join_tries(status)},
               {"agreement", agreement_json(groups)}};
  json.update(counters_json(status));
  return json;
}

/// Joined, or alone on purpose: a cluster whose members are started one after the other, each when
/// the one before is ready, would never get beyond the first.
bool is_member(Phase phase, const Settings& settings) {
  const bool begins = settings.agreement.is_introducer || settings.agreement.bootstrap_expect > 0;
  return phase == Phase::joined || (phase == Phase::alone && begins);
}

/// Why this member is not ready; empty: it is.
std::string what_is_missing(const Status& status, const Config& config, const Groups* groups) {
  if (status.shut_out) {
    return "this member is not in the cluster: the members to join have another key, or require "
           "another identity; its log says which";
  }
  if (!is_member(status.phase, config.settings)) {
    return "this member is not in the cluster: its phase is " + std::string(to_text(status.phase));
  }
  return groups == nullptr ? std::string() : groups->status().unready;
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
  if (missing.empty()) return json_answer(200, {{"status", "ready"}, {"phase", to_text(phase)}});
  return json_answer(
      503, {{"error", {{"code", "not-ready"}, {"message", missing}}}, {"phase", to_text(phase)}});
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
    return json_answer(
        200, status_json(agent.status(), agent.members(), agent.groups(), config()->settings));
  });
  add("/healthz", [](const Request&) { return json_answer(200, {{"status", "ok"}}); });
  add("/readyz",
      [&agent, config](const Request& request) { return readiness(request, agent, *config()); },
      {"for"});
}

}  // namespace rollcall::agent
