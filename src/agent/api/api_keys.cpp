// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <utility>

#include <nlohmann/json.hpp>

#include "agent/api/api.hpp"
#include "agent/api/api_json.hpp"
#include "agent/api/group_request.hpp"
#include "api/types/keys.hpp"

namespace rollcall::agent {
namespace {

using http::PathValues;
using http::Problem;
using http::Request;
using http::Responder;

constexpr std::string_view change_rule =
    R"({"step":"add","key":"..."} or {"step":"use","key":"ID"}, with "cut_off":["NAME"] or "expel":["NAME"] if need be)";

http::Response keys_answer(const KeyReport& report) {
  const bool is_agreed = std::ranges::all_of(report.members, [&report](const MemberKeys& one) {
    return !one.running || one.expelled || one.keys == report.keys;
  });
  return json_answer(api::Keys{.keys = report.keys,
                               .change = report.change,
                               .agreed = is_agreed,
                               .members = report.members});
}

Agent::KeysCallback answer_to(const Responder& responder) {
  return [responder](const std::expected<KeyReport, Error>& report) {
    responder.respond(report ? keys_answer(*report) : failure_response(report.error()));
  };
}

/// Errors show nothing of what was sent: wherever a value stands, it may be a key.
std::expected<KeyChange, Problem> read_change(const std::string& body) {
  const auto json = json_in(body, change_rule);
  if (!json) return std::unexpected(json.error());
  if (!json->is_object()) {
    return std::unexpected(invalid_value("allowed: " + std::string(change_rule)));
  }
  return read_body<KeyChange>(*json, {}, api::Source::secret);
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
