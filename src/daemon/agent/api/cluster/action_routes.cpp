// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <expected>
#include <format>
#include <utility>

#include "base/peer_address.hpp"
#include "base/text.hpp"
#include "client/api/types/members.hpp"
#include "daemon/agent/api/routing/routes.hpp"

namespace rollcall::agent {
namespace {

constexpr std::size_t seeds_max = 64;

/// A body that is an object with one field, which is blamed if the body is missing.
template <class T>
T single_field_body(Call& call) {
  const std::string field(api::Codec<T>::fields().front().name);
  if (call.request.body.empty()) {
    call.refuse(invalid_value("there is no body; send a JSON object with " + field, field));
  }
  return call.read<T>(call.object(field));
}

/// Empty if nothing is wrong with them.
std::string problem_of_seeds(const std::vector<std::string>& seeds) {
  if (seeds.empty()) return "give the HOST:PORT of at least one member";
  if (seeds.size() > seeds_max) {
    return std::format("more than {} addresses; allowed: fewer", seeds_max);
  }
  for (const std::string& seed : seeds) {
    if (parse_peer_address(seed, default_member_port)) continue;
    return std::format("'{}' is not the HOST:PORT of a member; allowed: {}", shown(seed),
                       peer_address_rule);
  }
  return {};
}

http::Response joined_answer(const JoinReport& report) {
  const auto count = std::ranges::count(report.attempts, true, &JoinAttempt::joined);
  return json_answer(api::Joined{static_cast<std::uint64_t>(count), report.attempts});
}

/// The seeds are those of ?address=HOST:PORT, or of {"addresses":["HOST:PORT",…]}.
void post_join(Call& call) {
  if (call.request.parameter("address")) {
    return join_and_answer(call, call.all("address"), "address");
  }
  join_and_answer(call, single_field_body<api::JoinRequest>(call).addresses, "addresses");
}

void delete_join(Call& call) {
  call.context.agent.cancel_join();
  call.respond(json_answer(api::Cancelled()));
}

/// Whether nobody could vote in this member's place.
bool keeps_vote(AgentPort& agent) {
  const Groups* const groups = agent.groups();
  if (groups == nullptr) return false;
  const std::vector<std::string> voters = groups->status().voters;
  return std::ranges::find(voters, agent.members().self().name) != voters.end();
}

void post_bootstrap(Call& call) {
  Groups* const groups = call.groups();
  const Groups::Timeout timeout = call.timeout();
  if (call.is_refused) return;
  groups->bootstrap(timeout, [responder = call.responder, groups](const auto& founded) {
    if (!founded) return responder.respond(failure_response(founded.error()));
    const AgreementStatus status = groups->status();
    responder.respond(json_answer(api::Founded{.log = status.log, .voters = status.voters}));
  });
}

/// {"voters":3}: how many members shall vote.
void put_voters(Call& call) {
  Groups* const groups = call.groups();
  const Groups::Timeout timeout = call.timeout();
  const auto wanted = single_field_body<api::Voters>(call);
  if (!call.is_refused) groups->set_voters(wanted.voters, timeout, call.confirm(wanted));
}

void put_leader(Call& call) {
  Groups* const groups = call.groups();
  const Groups::Timeout timeout = call.timeout();
  const auto wanted = single_field_body<api::NewLeader>(call);
  if (!call.is_refused) groups->set_leader(wanted.name, timeout, call.confirm(wanted));
}

Work work_of_backup(http::Request& request) {
  const bool is_confirmed =
      request.parameter("consistency").value_or("linearizable") == "linearizable";
  return is_confirmed ? Work::confirmed_listing : Work::listing;
}

/// The bytes of a file for 'rollcall restore'.
void get_backup(Call& call) {
  Groups* const groups = call.groups();
  const Groups::Timeout timeout = call.timeout();
  const bool is_local = call.chooses("consistency", "linearizable", "local");
  if (call.is_refused) return;
  const auto answer = [responder = call.responder](std::expected<std::string, Error> backup) {
    if (!backup) return responder.respond(failure_response(backup.error()));
    responder.respond({.content_type = "application/octet-stream",
                       .body = std::make_shared<const std::string>(std::move(*backup))});
  };
  is_local ? groups->backup_local(answer) : groups->backup(timeout, answer);
}

void post_leave(Call& call) {
  call.expect_no_body();
  if (!call.is_refused) leave_and_answer(call);
}

void post_force_leave(Call& call) {
  call.expect_no_body();
  if (!call.is_refused) {
    call.context.agent.force_leave(call.path.front(), call.confirm(api::Left()));
  }
}

void patch_self(Call& call) {
  const auto patch = single_field_body<api::TagPatch>(call);
  if (call.is_refused) return;
  call.context.agent.change_tags(patch.tags, [responder =
                                                  call.responder](std::expected<Tags, Error> tags) {
    // The body calls "tags" what a file and a flag call "tag".
    if (!tags && tags.error().field == "tag") tags.error().field = "tags";
    responder.respond(tags ? json_answer(api::MemberTags{*tags}) : failure_response(tags.error()));
  });
}

}  // namespace

void join_and_answer(Call& call, const std::vector<std::string>& seeds, const std::string& field) {
  const std::string problem = problem_of_seeds(seeds);
  if (!problem.empty()) call.refuse(invalid_value(problem, field));
  if (!call.is_refused) call.context.agent.join(seeds, call.then(joined_answer));
}

void leave_and_answer(Call& call) {
  AgentPort& agent = call.context.agent;
  agent.leave([responder = call.responder, &agent](const std::expected<void, Error>& done) {
    if (!done) return responder.respond(failure_response(done.error()));
    responder.respond(json_answer(api::Left{
        .keeps_vote = keeps_vote(agent),
        .still_needed = agent.groups() != nullptr && agent.groups()->status().is_still_needed}));
  });
}

void add_action_routes(Routes& routes) {
  routes.add(api::join_cluster, {Right::operate, About::whole_agent, Work::other, Audited::whole},
             post_join, {.parameters = {"address"}});
  routes.add(api::cancel_join,
             {Right::operate, About::whole_agent, Work::other, Audited::path_only}, delete_join);
  routes.add(api::bootstrap_cluster,
             {Right::operate, About::whole_agent, Work::other, Audited::path_only}, post_bootstrap,
             {.parameters = {"timeout"}});
  routes.add(api::set_voters, {Right::operate, About::whole_agent, Work::other, Audited::whole},
             put_voters, {.parameters = {"timeout"}});
  routes.add(api::set_leader, {Right::operate, About::whole_agent, Work::other, Audited::whole},
             put_leader, {.parameters = {"timeout"}});
  routes.add(api::get_backup,
             {Right::operate, About::whole_agent, work_of_backup, Audited::path_only}, get_backup,
             {.parameters = {"consistency", "timeout"}});
  routes.add(api::leave_cluster,
             {Right::operate, About::whole_agent, Work::other, Audited::path_only}, post_leave);
  routes.add(api::force_leave,
             {Right::operate, About::whole_agent, Work::other, Audited::path_only},
             post_force_leave);
  routes.add(api::change_tags, {Right::write, About::whole_agent, Work::other, Audited::whole},
             patch_self);
}

}  // namespace rollcall::agent
