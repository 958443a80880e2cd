// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <utility>

#include "agent/api/api.hpp"
#include "agent/api/api_json.hpp"
#include "api/types/legacy.hpp"

/// The paths of older systems, so that their users' scripts go on working.
namespace rollcall::agent {
namespace {

using http::PathValues;
using http::Request;
using http::Responder;

enum class Only : std::uint8_t { all, suspects };

/// "10.0.0.1:7420@" and the life's id.
std::string reference_id(const Member& member) {
  return member.address + "@" + member.id;
}

std::vector<api::LegacyMember> reference_list(const MemberList& members, Only only) {
  std::vector<api::LegacyMember> list;
  for (const Member& member : members) {
    if (only == Only::suspects && member.state != MemberState::suspect) continue;
    list.push_back({.id = reference_id(member),
                    .incarnation = member.incarnation,
                    .state = member.state,
                    .last_update = reference_time_text(member.since)});
  }
  return list;
}

http::Response list_mem(const AgentPort& agent) {
  const MemberList members = agent.members();
  return json_answer(api::LegacyMemberList{reference_list(members, Only::all), members.size()});
}

http::Response list_self(const AgentPort& agent) {
  const MemberList members = agent.members();
  return json_answer(api::LegacySelf{reference_id(members.self()), api::borrow(members.self())});
}

http::Response display_suspects(const AgentPort& agent) {
  return json_answer(reference_list(agent.members(), Only::suspects));
}

void join_introducer(const ApiContext& context, const Request& request,
                     const Responder& responder) {
  const auto introducer = request.parameter("introducer");
  if (!introducer) {
    return responder.respond(
        http::error_response({.code = "invalid-value",
                              .message = "this parameter is missing; allowed: HOST:PORT",
                              .field = "introducer"}));
  }
  join_and_answer(context, {std::string(*introducer)}, "introducer", responder);
}

}  // namespace

void add_older_change(http::Router& router, const ApiContext& context, std::string_view pattern,
                      const std::vector<std::string_view>& parameters,
                      const http::RouteHandler& handler) {
  router.add({.method = "POST", .pattern = pattern, .handler = handler, .parameters = parameters});
  if (!context.config()->settings.http_allow_get_mutations) return;
  router.add({.method = "GET",
              .pattern = pattern,
              .handler = handler,
              .access = http::Access::changes,
              .parameters = parameters});
}

void add_reference_routes(http::Router& router, const ApiContext& context) {
  AgentPort& agent = context.agent;
  const auto read = [&router](std::string_view pattern, auto answer) {
    router.add({.method = "GET",
                .pattern = pattern,
                .handler = [answer = std::move(answer)](const Request&, const PathValues&,
                                                        const Responder& responder) {
                  responder.respond(answer());
                }});
  };
  read("/list_mem", [&agent] { return list_mem(agent); });
  read("/list_self", [&agent] { return list_self(agent); });
  read("/display_suspects", [&agent] { return display_suspects(agent); });

  add_older_change(
      router, context, "/join", {"introducer"},
      [context](const Request& request, const PathValues&, const Responder& responder) {
        join_introducer(context, request, responder);
      });
  add_older_change(router, context, "/leave", {},
                   [context](const Request&, const PathValues&, const Responder& responder) {
                     leave_and_answer(context, responder);
                   });
}

}  // namespace rollcall::agent
