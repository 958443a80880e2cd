// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <array>
#include <utility>

#include <nlohmann/json.hpp>

#include "agent/api/api.hpp"
#include "agent/api/api_json.hpp"
#include "agent/api/group_request.hpp"

namespace rollcall::agent {
namespace {

using http::PathValues;
using http::Problem;
using http::Request;
using http::Responder;
using Json = nlohmann::ordered_json;

constexpr std::string_view change_rule =
    R"({"step":"add","key":"..."} or {"step":"use","key":"ID"}, with "cut_off":["NAME"] or "expel":["NAME"] if need be)";

/// {"keys","change","agreed","members":[{"name","running","keys","saved","expelled"}]}; ids, never
/// keys.
Json keys_json(const KeyReport& report) {
  Json members = Json::array();
  bool are_agreed = true;
  for (const MemberKeys& one : report.members) {
    are_agreed = are_agreed && (!one.running || one.expelled || one.keys == report.keys);
    members.push_back({{"name", one.member},
                       {"running", one.running},
                       {"keys", one.keys},
                       {"saved", one.saved},
                       {"expelled", one.expelled}});
  }
  return {{"keys", report.keys},
          {"change", report.change},
          {"agreed", are_agreed},
          {"members", std::move(members)}};
}

Agent::KeysCallback answer_to(const Responder& responder) {
  return [responder](const std::expected<KeyReport, Error>& report) {
    responder.respond(report ? json_answer(200, keys_json(*report))
                             : failure_response(report.error()));
  };
}

std::expected<std::vector<std::string>, Problem> read_names(const Json& names,
                                                            const std::string& field) {
  std::vector<std::string> read;
  const auto refusal = std::unexpected(invalid_value("allowed: a list of members' names", field));
  if (!names.is_array()) return refusal;
  for (const Json& name : names) {
    if (!name.is_string()) return refusal;
    read.push_back(name.get<std::string>());
  }
  return read;
}

std::expected<KeyStep, Problem> read_step(const Json& step) {
  if (step == "add") return KeyStep::add;
  if (step == "use") return KeyStep::use;
  return std::unexpected(invalid_value("allowed: add or use; DELETE removes a key", "step"));
}

/// Errors show nothing of what was sent: wherever a value stands, it may be a key.
std::expected<KeyChange, Problem> read_change(const std::string& body) {
  const auto json = json_in(body, change_rule);
  if (!json) return std::unexpected(json.error());
  if (!json->is_object()) {
    return std::unexpected(invalid_value("allowed: " + std::string(change_rule)));
  }
  KeyChange change;
  for (const auto& [name, value] : json->items()) {
    if (name == "step") {
      const auto step = read_step(value);
      if (!step) return std::unexpected(step.error());
      change.step = *step;
    } else if (name == "key") {
      if (!value.is_string()) return std::unexpected(invalid_value("a key must be text", "key"));
      change.key = value.get<std::string>();
    } else if (name == "cut_off" || name == "expel") {
      auto names = read_names(value, name);
      if (!names) return std::unexpected(names.error());
      (name == "expel" ? change.expel : change.cut_off) = std::move(*names);
    } else {
      return std::unexpected(invalid_value("unknown field; allowed: step, key, cut_off, expel"));
    }
  }
  return change;
}

std::vector<std::string> names_in(std::string_view text) {
  std::vector<std::string> names;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find(','), text.size());
    if (end > 0) names.emplace_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return names;
}

}  // namespace

void add_key_routes(http::Router& router, const ApiContext& context) {
  AgentPort& agent = context.agent;
  router.add({.method = "GET",
              .pattern = "/v1/keys",
              .handler = [&agent](const Request&, const PathValues&, const Responder& responder) {
                agent.keys(answer_to(responder));
              }});

  router.add(
      {.method = "POST",
       .pattern = "/v1/keys",
       .handler = [&agent](const Request& request, const PathValues&, const Responder& responder) {
         const auto change = read_change(request.body);
         if (!change) return responder.respond(http::error_response(change.error()));
         agent.change_keys(*change, answer_to(responder));
       }});

  router.add({.method = "DELETE",
              .pattern = "/v1/keys",
              .handler = without_body(
                  [&agent](const Request& request, const PathValues&, const Responder& responder) {
                    const std::string id(request.parameter("id").value_or(""));
                    const std::string_view cut_off = request.parameter("cut-off").value_or("");
                    agent.change_keys(
                        {.step = KeyStep::remove, .key = id, .cut_off = names_in(cut_off)},
                        answer_to(responder));
                  }),
              .parameters = {"id", "cut-off"}});
}

}  // namespace rollcall::agent
