// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <cmath>
#include <expected>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "client/api/types/members.hpp"
#include "daemon/agent/api/routing/routes.hpp"
#include "daemon/discovery/distance.hpp"
#include "embedded/runtime/embedding/cut_off.hpp"

namespace rollcall::agent {
namespace {

/// Which members a request asks for.
struct Filter {
  std::vector<MemberState> states;                        // any of these; empty: all
  std::vector<std::pair<std::string, std::string>> tags;  // all of these

  [[nodiscard]] bool is_empty() const { return states.empty() && tags.empty(); }
  [[nodiscard]] bool matches(const Member& member) const {
    if (!states.empty() && std::ranges::find(states, member.state) == states.end()) return false;
    return std::ranges::all_of(tags, [&](const auto& tag) {
      const auto found = member.tags.find(tag.first);
      return found != member.tags.end() && found->second == tag.second;
    });
  }
};

Filter filter_in(Call& call) {
  using States = api::Codec<MemberState>;
  Filter filter;
  for (const std::string& word : call.all("state")) {
    filter.states.push_back(States::parse(word));
    if (filter.states.back() != States::unknown) continue;
    call.refuse(invalid_value(
        "'" + word + "' is not a state; allowed: alive, suspect, failed, left", "state"));
  }
  filter.tags = call.tags();
  return filter;
}

http::Response members_answer(const MemberList& members, const std::string& cluster,
                              const Filter& filter) {
  api::MemberList list{.cluster = cluster, .self = members.self().name};
  for (const Member& member : members) {
    if (filter.matches(member)) list.members.push_back(api::borrow(member));
  }
  list.count = list.members.size();
  return json_answer(list);
}

http::Response suspects_answer(const std::vector<Steadiness>& unsteady, api::Suspects list) {
  for (Steadiness one : unsteady) {
    one.penalty = std::round(one.penalty * 1000) / 1000;
    if (one.member.state == MemberState::suspect) {
      list.members.push_back(std::move(one));
    } else if (one.member.state == MemberState::alive) {
      list.damped.push_back(std::move(one));
    }
  }
  list.count = list.members.size();
  return json_answer(list);
}

/// The text of the whole list, written anew only when the list is another.
///
/// Threads: none; the server's thread.
class ListCache {
 public:
  std::shared_ptr<const std::string> text(const MemberList& members, const std::string& cluster) {
    if (!text_ || !members.is_same_as(members_)) {
      text_ = members_answer(members, cluster, {}).body;
      members_ = members;
    }
    return text_;
  }

 private:
  MemberList members_;
  std::shared_ptr<const std::string> text_;
};

http::Response unknown_member(const ApiContext& context, const std::string& name) {
  const MemberList members = context.agent.members();
  if (members.size() == 1 && !context.knows_services()) {
    return failure_response({ErrorCode::not_ready, "this agent has not found its cluster yet"});
  }
  if (const auto error = runtime::cut_off_error(members, context.agent.groups())) {
    return failure_response(*error);
  }
  return http::error_response({.status = 404,
                               .code = "unknown-member",
                               .message = "no member named '" + name + "' is known",
                               .field = "name"});
}

bool has_ended(const Member& member) {
  return member.state == MemberState::failed || member.state == MemberState::left;
}

http::Response not_measured(const Member& member) {
  const std::string why =
      has_ended(member)
          ? std::string(to_text(member.state)) + ", and only live members have network coordinates"
          : "not announced its network coordinates: a member does so about ten seconds after its "
            "start";
  return http::error_response({.status = 503,
                               .code = "not-measured",
                               .message = "'" + member.name + "' has " + why,
                               .field = {}});
}

/// Between that member and ?to=, or this agent's.
http::Response rtt_response(const ApiContext& context, const std::string& from,
                            const http::Request& request) {
  const MemberList members = context.agent.members();
  const std::string to(request.parameter("to").value_or(members.self().name));
  const Member* const one = members.find(from);
  const Member* const other = members.find(to);
  if (one == nullptr || other == nullptr) {
    return unknown_member(context, one == nullptr ? from : to);
  }
  const auto distance = discovery::distance_between(members, *one, *other);
  if (!distance) return not_measured(one->coordinates || has_ended(*other) ? *other : *one);
  return json_answer(api::RoundTrip{
      .from = from, .to = to, .rtt_ms = distance->rtt, .measured = distance->is_measured});
}

void list_members(ListCache& cache, const std::string& cluster, Call& call) {
  const Filter filter = filter_in(call);
  if (call.is_refused) return;
  const MemberList members = call.context.agent.members();
  if (!filter.is_empty()) return call.respond(members_answer(members, cluster, filter));
  call.respond({.body = cache.text(members, cluster)});
}

void list_suspects(const std::string& cluster, Call& call) {
  const AgentPort& agent = call.context.agent;
  agent.unsteady(
      call.then([self = agent.status().name, cluster](const std::vector<Steadiness>& list) {
        return suspects_answer(list, {.cluster = cluster, .self = self});
      }));
}

void get_member(Call& call) {
  const MemberList members = call.context.agent.members();
  const Member* const member = members.find(call.path.front());
  call.respond(member != nullptr ? json_answer(*member)
                                 : unknown_member(call.context, call.path.front()));
}

void get_round_trip(Call& call) {
  call.respond(rtt_response(call.context, call.path.front(), call.request));
}

void get_self(Call& call) {
  const MemberList members = call.context.agent.members();
  call.respond(json_answer(members.self()));
}

}  // namespace

void add_member_routes(Routes& routes) {
  const std::string cluster = routes.context().config()->settings.cluster;
  routes.add(api::list_members, {Right::read, About::nameless, Work::other, Audited::no},
             std::bind_front(list_members, ListCache(), cluster), {.heeded = {"state", "tag"}});
  routes.add(api::list_suspects, {Right::read, About::nameless, Work::other, Audited::no},
             std::bind_front(list_suspects, cluster));
  routes.add(api::get_member, {Right::read, About::nameless, Work::other, Audited::no}, get_member);
  routes.add(api::get_round_trip, {Right::read, About::nameless, Work::other, Audited::no},
             get_round_trip, {.parameters = {"to"}});
  routes.add(api::get_self, {Right::read, About::nameless, Work::other, Audited::no}, get_self);
}

}  // namespace rollcall::agent
