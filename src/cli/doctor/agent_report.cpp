// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/doctor/agent_report.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <thread>
#include <vector>

#include "base/phrases.hpp"
#include "base/text.hpp"
#include "cli/client/key_files.hpp"

namespace rollcall::cli::doctor {

BOOST_DESCRIBE_STRUCT(PathFacts, (), (member, stream, heard, state, small_only));

namespace {

/// A member's answer to paths_query.
struct PathsAnswer {
  std::int64_t time_ms = 0;
  std::vector<PathFacts> paths = {};
};
BOOST_DESCRIBE_STRUCT(PathsAnswer, (), (time_ms, paths));

/// Every member answers this query (PROTOCOL.md, "Queries").
constexpr const char* paths_query = "rollcall-paths";
constexpr std::chrono::seconds outlook_time{8};
/// Each of them looks at as many others: in larger clusters these stand for all.
constexpr std::size_t asked_max = 33;

AgentFacts facts_in(const api::Status& status, const api::Config& config,
                    const api::MemberList& list) {
  AgentFacts facts{.name = status.name,
                   .address = status.address,
                   .version = status.version,
                   .cluster = status.cluster,
                   .phase = std::string(to_text(status.phase)),
                   .seeds = config.join,
                   .faults = static_cast<unsigned>(status.faults),
                   .shut_out = status.shut_out,
                   .undecided = status.agreement.state.value_or(AgreementStatus()).trouble,
                   .sealed = status.security.sealed,
                   .accepts_open = status.security.accepts_open,
                   .has_key_file = !config.key_file.empty(),
                   .http = config.http,
                   .http_tls = status.security.http == "tls",
                   .http_asks = status.security.tokens || !config.http_client_ca_file.empty(),
                   .protocol_speaks = status.protocol.speaks,
                   .protocol_cluster = status.protocol.cluster,
                   .descriptors_max = status.descriptors_max,
                   .risks_second_log = status.risks_second_log,
                   .address_trouble = status.address_trouble,
                   .reload_trouble = status.reload_trouble,
                   .skipped_files = status.skipped_files,
                   .transport = status.transport,
                   .agent_limits = status.limits};
  for (const auto& member : list.members) {
    facts.members.push_back({.name = member->name,
                             .address = member->address,
                             .state = std::string(to_text(member->state)),
                             .version = member->version,
                             .is_short_lived = member->is_short_lived});
  }
  return facts;
}

/// It waits a moment: a new leader needs that to hear all voters.
std::string why_not_to_restart(const AgentOptions& options) {
  const auto until = std::chrono::steady_clock::now() + std::chrono::seconds(2);
  for (;;) {
    const auto may = ask(options, "doctor", api::get_readiness, {.query = {{"for", "restart"}}});
    if (may || may.error().agent_code != "not-ready") return {};
    if (std::chrono::steady_clock::now() >= until) return may.error().why;
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
  }
}

VoterDistance farthest_of(const std::vector<std::string>& voters, const AgentOptions& options) {
  VoterDistance farthest;
  for (const std::string& from : voters) {
    for (const std::string& to : voters) {
      if (from >= to) continue;
      const auto trip =
          ask(options, "doctor", api::get_round_trip, {.path = {from}, .query = {{"to", to}}});
      if (trip && trip->rtt_ms > farthest.round_trip) farthest = {from, to, trip->rtt_ms};
    }
  }
  return farthest;
}

void ask_for_services(const AgentOptions& options, AgentFacts& agent) {
  const auto list = ask(options, "doctor", api::list_services);
  if (!list) {
    if (list.error().agent_code == "not-ready") agent.service_troubles = {list.error().why};
    return;
  }
  for (const api::ServiceSummary& service : list->services) {
    agent.instances += service.count;
    agent.ailing += service.count - service.passing;
    if (service.passing == service.count || agent.service_troubles.size() >= named_max) continue;
    const auto found = ask(options, "doctor", api::look_up_service,
                           {.path = {service.service}, .query = {{"critical", "true"}}});
    if (!found) continue;
    for (const api::Instance& one : found->instances) {
      if (one.health == Health::passing || agent.service_troubles.size() >= named_max) continue;
      agent.service_troubles.push_back(one.id + " on " + one.member + " is " +
                                       std::string(to_text(one.health)) +
                                       (one.note.empty() ? "" : " (" + one.note + ")"));
    }
  }
}

void ask_for_shards(const AgentOptions& options, AgentFacts& agent) {
  const auto list = ask(options, "doctor", api::list_shards);
  if (!list) return;
  for (const api::ShardSummary& one : list->groups) {
    agent.shards.push_back({.group = one.group,
                            .shards = one.shards,
                            .unowned = one.unowned,
                            .workers = one.workers,
                            .draining = one.draining,
                            .condemned = one.condemned,
                            .stuck_for = one.stuck_ms});
  }
}

// --- Whom members reach --------------------------------------------------------------------------

OutlookFacts outlook_in(const QueryAnswer& answer, std::chrono::steady_clock::time_point asked) {
  OutlookFacts outlook{.member = answer.member};
  const auto told = api::from_answer<PathsAnswer>(answer.text);
  if (answer.state != AnswerState::answered || !told) {
    outlook.trouble = to_text(answer.state);
    return outlook;
  }
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  outlook.clock_ahead =
      std::chrono::milliseconds(told->time_ms) - std::chrono::floor<std::chrono::milliseconds>(now);
  outlook.answer_time =
      std::chrono::ceil<std::chrono::milliseconds>(std::chrono::steady_clock::now() - asked);
  outlook.paths = told->paths;
  return outlook;
}

/// Of a large cluster the agent itself and some others.
client::Parameters members_to_ask(const AgentFacts& agent) {
  if (agent.members.size() <= asked_max) return {};
  client::Parameters query = {{"member", agent.name}};
  for (const MemberFacts& member : agent.members) {
    if (member.name == agent.name || member.state != "alive" || query.size() >= asked_max) continue;
    query.emplace_back("member", member.name);
  }
  return query;
}

void ask_for_outlooks(const AgentOptions& options, AgentFacts& agent) {
  const auto asked = std::chrono::steady_clock::now();
  const auto on_answer = [&agent, asked](const QueryAnswer& answer) {
    if (answer.state != AnswerState::heard) agent.outlooks.push_back(outlook_in(answer, asked));
  };
  const auto done =
      ask_members(options, "doctor", {.path = {paths_query}, .query = members_to_ask(agent)},
                  outlook_time, on_answer);
  if (!done) agent.outlook_trouble = done.error().why;
  std::ranges::sort(agent.outlooks, {}, &OutlookFacts::member);
}

}  // namespace

terminal::Outcome<AgentReport> ask_agent(const AgentOptions& options) {
  const auto status = ask(options, "doctor", api::get_status);
  if (!status) return std::unexpected(status.error());
  const auto config = ask(options, "doctor", api::get_config);
  if (!config) return std::unexpected(config.error());
  const auto members = ask(options, "doctor", api::list_members);
  if (!members) return std::unexpected(members.error());

  AgentReport report{.facts = facts_in(*status, *config, *members),
                     .data_directory = config->data_dir};
  report.facts.cluster_id = status->cluster_id;
  report.facts.seeds_disagree = status->seeds_disagree;
  report.facts.other_clusters = status->other_clusters;
  if (report.facts.sealed) report.facts.differing_key_files = differing_key_files(options);
  if (const auto& log = status->agreement.state) {
    report.facts.voters = log->voters;
    report.facts.voters_in_memory = log->voters_in_memory;
    report.facts.fork = log->fork;
    report.facts.stuck_learners = log->stuck_learners;
    report.facts.cannot_apply = log->cannot_apply;
    report.facts.outdated_absent = log->outdated_absent;
    report.facts.awaits_switch = log->registry_version == 6;
    report.facts.limits = log->limits;
    for (const api::LostLease& one : status->agreement.recent_losses) {
      const Duration age = std::chrono::system_clock::now() - one.time;
      report.facts.losses.push_back({one.group, one.reason, std::max(age, Duration())});
    }
    report.facts.election_timeout = parse_duration(config->election_timeout).value_or(Duration());
    report.facts.farthest_voters = farthest_of(log->voters, options);
    // Otherwise its copy may be old, and another finding says why.
    if (log->trouble.empty() && log->stale_for) ask_for_shards(options, report.facts);
  }
  report.facts.not_to_restart = why_not_to_restart(options);
  if (const auto ready = ask(options, "doctor", api::get_readiness); !ready) {
    report.facts.not_ready = ready.error().why;
  }
  if (const auto is_in =
          ask(options, "doctor", api::get_readiness, {.query = {{"for", "membership"}}});
      !is_in) {
    report.facts.not_member = is_in.error().why;
  }
  if (report.facts.not_member.empty()) ask_for_services(options, report.facts);
  ask_for_outlooks(options, report.facts);
  return report;
}

}  // namespace rollcall::cli::doctor
