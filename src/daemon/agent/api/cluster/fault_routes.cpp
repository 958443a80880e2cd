// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <chrono>
#include <utility>

#include "client/api/types/faults.hpp"
#include "daemon/agent/api/routing/routes.hpp"

namespace rollcall::agent {
namespace {

void expect_faults_allowed(Call& call) {
  if (call.context.config()->settings.allow_faults) return;
  call.refuse({.status = 403,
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

void set_and_answer(Call& call, const FaultPlan& plan) {
  if (call.is_refused) return;
  AgentPort& agent = call.context.agent;
  agent.set_faults(plan, [&agent,
                          responder = call.responder](const std::expected<void, Error>& done) {
    responder.respond(done ? faults_answer(agent.faults(), true) : failure_response(done.error()));
  });
}

void get_faults(Call& call) {
  call.respond(
      faults_answer(call.context.agent.faults(), call.context.config()->settings.allow_faults));
}

void post_faults(Call& call) {
  expect_faults_allowed(call);
  const std::string example = R"(send {"faults":[{"peer":"*","drop":0.1}]})";
  const auto body = call.json(example);
  if (!body.is_object() || body.empty()) {
    call.refuse(
        invalid_value("the body must be an object with faults, freeze or both; " + example));
  }
  set_and_answer(call, call.read<FaultPlan>(body));
}

void delete_faults(Call& call) {
  expect_faults_allowed(call);
  call.expect_no_body();
  set_and_answer(call, {});
}

}  // namespace

void add_fault_routes(Routes& routes) {
  routes.add(api::get_faults, {Right::read, About::whole_agent, Work::other, Audited::no},
             get_faults);
  routes.add(api::set_faults, {Right::operate, About::whole_agent, Work::other, Audited::whole},
             post_faults);
  routes.add(api::clear_faults,
             {Right::operate, About::whole_agent, Work::other, Audited::path_only}, delete_faults);
}

}  // namespace rollcall::agent
