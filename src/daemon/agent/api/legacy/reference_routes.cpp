// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <utility>

#include "client/api/types/legacy.hpp"
#include "daemon/agent/api/routing/routes.hpp"

/// The paths of older systems, so that their users' scripts go on working.
namespace rollcall::agent {
namespace {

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

void list_mem(Call& call) {
  const MemberList members = call.context.agent.members();
  call.respond(
      json_answer(api::LegacyMemberList{reference_list(members, Only::all), members.size()}));
}

void list_self(Call& call) {
  const MemberList members = call.context.agent.members();
  call.respond(
      json_answer(api::LegacySelf{reference_id(members.self()), api::borrow(members.self())}));
}

void display_suspects(Call& call) {
  call.respond(json_answer(reference_list(call.context.agent.members(), Only::suspects)));
}

void join_introducer(Call& call) {
  const std::vector<std::string> seeds = call.all("introducer");
  if (seeds.empty()) {
    call.refuse(invalid_value("this parameter is missing; allowed: HOST:PORT", "introducer"));
  }
  join_and_answer(call, seeds, "introducer");
}

}  // namespace

void add_reference_routes(Routes& routes) {
  const RoutePolicy read{Right::read, About::whole_agent, Work::other, Audited::no};
  const RoutePolicy change{Right::operate, About::whole_agent, Work::other, Audited::path_only};
  routes.add("GET", "/list_mem", read, list_mem);
  routes.add("GET", "/list_self", read, list_self);
  routes.add("GET", "/display_suspects", read, display_suspects);
  routes.add_older_change("/join", change, join_introducer, {.parameters = {"introducer"}});
  routes.add_older_change("/leave", change, leave_and_answer);
}

}  // namespace rollcall::agent
