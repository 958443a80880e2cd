// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <chrono>
#include <utility>

#include <nlohmann/json.hpp>

#include "agent/api/api.hpp"
#include "agent/api/group_request.hpp"
#include "api/types/faults.hpp"

namespace rollcall::agent {
namespace {

using http::PathValues;
using http::Request;
using http::Responder;

bool is_allowed(const ApiContext& context) {
  return context.config()->settings.allow_faults;
}

http::Response not_allowed() {
  return http::error_response({.status = 403,
                               .code = "faults-not-allowed",
                               .message = "this agent does not allow faults; to set some, start it "
                                          "with --allow-faults (not in production)"});
}

http::Response faults_answer(FaultsInForce faults, bool is_allowed) {
  const auto round_up = [](std::optional<Duration>& left) {
    if (left) left = std::chrono::ceil<std::chrono::milliseconds>(*left);
  };
  for (FaultInForce& fault : faults.faults) round_up(fault.left);
  if (faults.freeze) round_up(faults.freeze->left);
  return json_answer(api::Faults{.allowed = is_allowed, .in_force = std::move(faults)});
}

std::expected<FaultPlan, http::Problem> parse_fault_plan(const std::string& body) {
  const std::string example = R"(send {"faults":[{"peer":"*","drop":0.1}]})";
  const auto json = json_in(body, example);
  if (!json) return std::unexpected(json.error());
  if (json->is_object() && !json->empty()) return read_body<FaultPlan>(*json);
  return std::unexpected(
      invalid_value("the body must be an object with faults, freeze or both; " + example));
}

void set_and_answer(const ApiContext& context, const FaultPlan& plan, const Responder& responder) {
  context.agent.set_faults(plan, [&agent = context.agent,
                                  responder](const std::expected<void, Error>& done) {
    responder.respond(done ? faults_answer(agent.faults(), true) : failure_response(done.error()));
  });
}

}  // namespace

void add_fault_routes(http::Router& router, const ApiContext& context) {
  router.add({.method = "GET",
              .pattern = "/v1/faults",
              .handler = [context](const Request&, const PathValues&, const Responder& responder) {
                responder.respond(faults_answer(context.agent.faults(), is_allowed(context)));
              }});

  router.add(
      {.method = "POST",
       .pattern = "/v1/faults",
       .handler = [context](const Request& request, const PathValues&, const Responder& responder) {
         if (!is_allowed(context)) return responder.respond(not_allowed());
         const auto plan = parse_fault_plan(request.body);
         if (!plan) return responder.respond(http::error_response(plan.error()));
         set_and_answer(context, *plan, responder);
       }});

  // Who may not set faults is told that, whatever he has sent.
  const auto end_all =
      without_body([context](const Request&, const PathValues&, const Responder& responder) {
        set_and_answer(context, {}, responder);
      });
  router.add({.method = "DELETE",
              .pattern = "/v1/faults",
              .handler = [context, end_all](const Request& request, const PathValues& values,
                                            const Responder& responder) {
                if (!is_allowed(context)) return responder.respond(not_allowed());
                end_all(request, values, responder);
              }});
}

}  // namespace rollcall::agent
