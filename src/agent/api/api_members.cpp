// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <array>
#include <cmath>
#include <expected>
#include <optional>
#include <utility>
#include <vector>

#include "agent/api/api.hpp"
#include "agent/api/api_json.hpp"
#include "api/types/members.hpp"
#include "discovery/distance.hpp"

namespace rollcall::agent {
namespace {

using http::PathValues;
using http::Request;
using http::Responder;

constexpr std::array<MemberState, 4> states = {MemberState::alive, MemberState::suspect,
                                               MemberState::failed, MemberState::left};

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

std::optional<MemberState> parse_state(const std::string& text) {
  const auto* const found =
      std::ranges::find(states, text, [](MemberState state) { return to_text(state); });
  return found == states.end() ? std::nullopt : std::optional(*found);
}

std::expected<Filter, http::Problem> parse_filter(const Request& request) {
  Filter filter;
  for (const auto& [name, value] : request.query) {
    if (name == "state") {
      const auto state = parse_state(value);
      if (!state) {
        return std::unexpected(http::Problem{
            .code = "invalid-value",
            .message = "'" + value + "' is not a state; allowed: alive, suspect, failed, left",
            .field = "state"});
      }
      filter.states.push_back(*state);
    } else if (name == "tag") {
      const std::size_t equals = value.find('=');
      if (equals == std::string::npos || equals == 0) {
        return std::unexpected(
            http::Problem{.code = "invalid-value",
                          .message = "'" + value + "' is not a tag; allowed: KEY=VALUE",
                          .field = "tag"});
      }
      filter.tags.emplace_back(value.substr(0, equals), value.substr(equals + 1));
    }
  }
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
    // The list that is kept keeps its storage, so no other list can have the same one.
    const bool is_same =
        text_ && members.size() == members_.size() && members.begin() == members_.begin();
    if (!is_same) {
      text_ = members_answer(members, cluster, {}).body;
      members_ = members;
    }
    return text_;
  }

 private:
  MemberList members_;
  std::shared_ptr<const std::string> text_;
};

http::Response unknown_member(const std::string& name) {
  return http::error_response({.status = 404,
                               .code = "unknown-member",
                               .message = "no member named '" + name + "' is known",
                               .field = "name"});
}

/// Between that member and ?to=, or this agent's.
http::Response rtt_response(const MemberList& members, const std::string& from,
                            const Request& request) {
  const std::string to(request.parameter("to").value_or(members.self().name));
  const Member* const one = members.find(from);
  const Member* const other = members.find(to);
  if (one == nullptr || other == nullptr) return unknown_member(one == nullptr ? from : to);
  const auto distance = discovery::distance_between(members, *one, *other);
  if (!distance) {
    const std::string& silent = one->coordinates ? to : from;
    return http::error_response(
        {.status = 503,
         .code = "not-measured",
         .message = "'" + silent +
                    "' has not announced its network coordinates: a member does so about ten "
                    "seconds after its start, and not at all before rollcall 0.2",
         .field = {}});
  }
  return json_answer(api::RoundTrip{
      .from = from, .to = to, .rtt_ms = distance->rtt, .measured = distance->is_measured});
}

}  // namespace

void add_member_routes(http::Router& router, const ApiContext& context) {
  AgentPort& agent = context.agent;
  const std::string cluster = context.config()->settings.cluster;

  const auto cache = std::make_shared<ListCache>();
  router.add({.method = "GET",
              .pattern = "/v1/members",
              .handler =
                  [&agent, cluster, cache](const Request& request, const PathValues&,
                                           const Responder& responder) {
                    const auto filter = parse_filter(request);
                    if (!filter) return responder.respond(http::error_response(filter.error()));
                    const MemberList members = agent.members();
                    if (!filter->is_empty()) {
                      return responder.respond(members_answer(members, cluster, *filter));
                    }
                    http::Response response;
                    response.body = cache->text(members, cluster);
                    responder.respond(std::move(response));
                  },
              .heeded = {"state", "tag"}});

  router.add(
      {.method = "GET",
       .pattern = "/v1/suspects",
       .handler = [&agent, cluster](const Request&, const PathValues&, const Responder& responder) {
         agent.unsteady([self = agent.status().name, cluster, responder](const auto& list) {
           if (!list) return responder.respond(failure_response(list.error()));
           responder.respond(suspects_answer(*list, {.cluster = cluster, .self = self}));
         });
       }});

  router.add(
      {.method = "GET",
       .pattern = "/v1/members/{name}",
       .handler = [&agent](const Request&, const PathValues& values, const Responder& responder) {
         const MemberList members = agent.members();
         const Member* const member = members.find(values.front());
         responder.respond(member != nullptr ? json_answer(*member)
                                             : unknown_member(values.front()));
       }});

  router.add(
      {.method = "GET",
       .pattern = "/v1/members/{name}/rtt",
       .handler =
           [&agent](const Request& request, const PathValues& values, const Responder& responder) {
             responder.respond(rtt_response(agent.members(), values.front(), request));
           },
       .parameters = {"to"}});

  router.add({.method = "GET",
              .pattern = "/v1/self",
              .handler = [&agent](const Request&, const PathValues&, const Responder& responder) {
                const MemberList members = agent.members();
                responder.respond(json_answer(members.self()));
              }});
}

}  // namespace rollcall::agent
