// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/doctor/agent_report.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <nlohmann/json.hpp>

namespace rollcall::cli::doctor {
namespace {

using namespace std::chrono_literals;

/// Every member answers this query (PROTOCOL.md, "Queries").
constexpr const char* paths_query = "rollcall-paths";
constexpr std::chrono::seconds outlook_time{8};
/// Each of them looks at as many others: in larger clusters these stand for all.
constexpr std::size_t asked_max = 33;

Json part(const Json& object, const char* key) {
  return object.is_object() ? object.value(key, Json()) : Json();
}
bool flag(const Json& object, const char* key) {
  return part(object, key) == Json(true);
}
template <class Number>
Number number(const Json& object, const char* key) {
  const Json value = part(object, key);
  return value.is_number() ? value.get<Number>() : Number{};
}

std::vector<std::string> texts_in(const Json& object, const char* key) {
  std::vector<std::string> texts;
  for (const Json& one : part(object, key)) {
    if (one.is_string()) texts.push_back(one.get<std::string>());
  }
  return texts;
}

std::vector<MemberFacts> members_in(const Json& list) {
  std::vector<MemberFacts> members;
  for (const Json& member : part(list, "members")) {
    members.push_back({.name = field_text(member, "name"),
                       .address = field_text(member, "address"),
                       .state = field_text(member, "state"),
                       .version = field_text(member, "version")});
  }
  return members;
}

AgentFacts facts_in(const Json& status, const Json& config) {
  const Json security = part(status, "security");
  const Json protocol = part(status, "protocol");
  return {
      .name = field_text(status, "name"),
      .address = field_text(status, "address"),
      .version = field_text(status, "version"),
      .cluster = field_text(status, "cluster"),
      .phase = field_text(status, "phase"),
      .seeds = texts_in(config, "join"),
      .faults = number<unsigned>(status, "faults"),
      .shut_out = flag(status, "shut_out"),
      .undecided = field_text(part(status, "agreement"), "trouble"),
      .sealed = flag(security, "sealed"),
      .accepts_open = flag(security, "accepts_open"),
      .has_key_file = !field_text(config, "key-file").empty(),
      .http = field_text(config, "http"),
      .http_tls = field_text(security, "http") == "tls",
      .http_asks = flag(security, "tokens") || !field_text(config, "http-client-ca-file").empty(),
      .protocol_speaks = number<unsigned>(protocol, "speaks"),
      .protocol_cluster = number<unsigned>(protocol, "cluster"),
      .descriptors_max = number<std::uint64_t>(status, "descriptors_max"),
      .members = {},
      .outlooks = {}};
}

// --- Whom members reach --------------------------------------------------------------------------

OutlookFacts outlook_in(const Json& answer, std::chrono::steady_clock::time_point asked) {
  OutlookFacts outlook{.member = field_text(answer, "member")};
  const Json told = Json::parse(field_text(answer, "text"), nullptr, /*allow_exceptions=*/false);
  if (field_text(answer, "state") != "answered" || !told.is_object()) {
    outlook.trouble = field_text(answer, "state");
    return outlook;
  }
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  outlook.clock_ahead = std::chrono::milliseconds(number<std::int64_t>(told, "time_ms")) -
                        std::chrono::floor<std::chrono::milliseconds>(now);
  outlook.answer_time =
      std::chrono::ceil<std::chrono::milliseconds>(std::chrono::steady_clock::now() - asked);
  for (const Json& path : part(told, "paths")) {
    outlook.paths.push_back({.member = field_text(path, "member"),
                             .stream = flag(path, "stream"),
                             .heard = flag(path, "heard"),
                             .state = field_text(path, "state")});
  }
  return outlook;
}

/// Of a large cluster the agent itself and some others.
std::string target_for(const AgentFacts& agent) {
  std::string target = std::string("/v1/queries/") + paths_query +
                       "?follow=true&timeout=" + std::to_string(outlook_time.count()) + "s";
  if (agent.members.size() <= asked_max) return target;
  target += "&member=" + http::percent_encoded(agent.name);
  std::size_t asked = 1;
  for (const MemberFacts& member : agent.members) {
    if (member.name == agent.name || member.state != "alive" || asked++ >= asked_max) continue;
    target += "&member=" + http::percent_encoded(member.name);
  }
  return target;
}

void ask_for_outlooks(const AgentOptions& options, AgentFacts& agent) {
  const auto server = server_of(options);
  if (!server) return;
  const auto asked = std::chrono::steady_clock::now();
  const auto on_event = [&agent, asked](const http::StreamEvent& event) {
    const Json answer = Json::parse(event.data, nullptr, /*allow_exceptions=*/false);
    if (event.type == "end") agent.outlook_trouble = field_text(answer, "error");
    if (event.type == "answer" && field_text(answer, "state") != "heard") {
      agent.outlooks.push_back(outlook_in(answer, asked));
    }
    return http::Flow::go_on;
  };
  const auto end = http::follow(
      *server, {.method = "POST", .target = target_for(agent), .token = options.token},
      {.open = outlook_time + 2s, .silence = outlook_time + 2s}, {.opened = {}, .event = on_event});
  if (!end) agent.outlook_trouble = failure_of(end.error(), options, "doctor").why;
  std::ranges::sort(agent.outlooks, {}, &OutlookFacts::member);
}

}  // namespace

Outcome<AgentReport> ask_agent(const AgentOptions& options) {
  const auto get = [&options](const char* target) {
    return ask(options, {.what = "doctor", .target = target});
  };
  const auto status = get("/v1/status");
  if (!status) return std::unexpected(status.error());
  const auto config = get("/v1/config");
  if (!config) return std::unexpected(config.error());
  const auto members = get("/v1/members");
  if (!members) return std::unexpected(members.error());

  AgentReport report{.facts = facts_in(*status, *config),
                     .data_directory = field_text(*config, "data-dir")};
  report.facts.members = members_in(*members);
  if (const auto ready = get("/readyz"); !ready) report.facts.not_ready = ready.error().why;
  if (const auto is_in = get("/readyz?for=membership"); !is_in) {
    report.facts.not_member = is_in.error().why;
  }
  ask_for_outlooks(options, report.facts);
  return report;
}

}  // namespace rollcall::cli::doctor
