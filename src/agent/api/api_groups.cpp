// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <charconv>
#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <utility>

#include "agent/api/agreement_json.hpp"
#include "agent/api/api.hpp"
#include "agent/api/api_json.hpp"
#include "agent/api/group_request.hpp"
#include "agent/api/watch_hub.hpp"
#include "base/text.hpp"

namespace rollcall::agent {
namespace {

using http::PathValues;
using http::Problem;
using http::Request;
using http::Responder;
using Outcome = std::expected<GroupOutcome, Error>;

/// A larger one is written on a thread that may take its time.
constexpr std::size_t small_group_members_max = 256;

/// One member of a group, as the path of a change names it.
struct Asked {
  std::string group;
  std::string id;
  Groups::Timeout timeout{};
};

/// A condition that is passed over would make "only if nobody is there yet" a plain change.
std::expected<void, Problem> no_condition(const Request& request) {
  for (const std::string_view header : {"If-Match", "If-None-Match"}) {
    if (!request.header(header)) continue;
    return std::unexpected(Problem{
        .code = "invalid-value",
        .message =
            "group members cannot be changed conditionally; send the request without this header",
        .field = std::string(header)});
  }
  return {};
}

std::expected<Asked, Problem> asked_in(const Request& request, const PathValues& values) {
  if (auto good = check_name(values.at(0), "group"); !good) return std::unexpected(good.error());
  if (auto good = check_name(values.at(1), "id"); !good) return std::unexpected(good.error());
  if (auto good = no_condition(request); !good) return std::unexpected(good.error());
  auto timeout = timeout_of(request);
  if (!timeout) return std::unexpected(std::move(timeout).error());
  return Asked{values.at(0), values.at(1), *timeout};
}

/// Only the cluster itself decides who is in it; an operator may remove a member.
std::optional<http::Response> objection_to_cluster(const std::string& group) {
  if (group != cluster_group) return std::nullopt;
  return http::error_response(
      {.status = 409,
       .code = "not-allowed",
       .message = "the group 'cluster' contains the cluster's own members, which join and leave it "
                  "with the cluster; an operator can remove one with 'rollcall group remove "
                  "cluster NAME', which is DELETE with ?cause=removed"});
}

http::Response outcome_answer(const GroupOutcome& outcome, const Asked& asked,
                              std::optional<bool> leads = {}) {
  return json_answer(api::GroupChange{.group = outcome.group.empty() ? asked.group : outcome.group,
                                      .id = asked.id,
                                      .view = outcome.view,
                                      .changed = outcome.changed,
                                      .leads = leads});
}

/// A group that nobody ever joined has no member either; both are the member's matter here.
http::Response member_failure(const Error& error, const Asked& asked,
                              std::string_view advice = {}) {
  if (error.code != ErrorCode::unknown_member) return failure_response(error);
  return http::error_response({.status = 404,
                               .code = "unknown-member",
                               .message = "the group " + asked.group + " has no member " +
                                          asked.id + " (any more)" + std::string(advice),
                               .field = "id"});
}

void put_member(Groups& groups, const Request& request, const PathValues& values,
                const Responder& responder) {
  const auto asked = asked_in(request, values);
  if (!asked) return responder.respond(http::error_response(asked.error()));
  if (auto objection = objection_to_cluster(asked->group)) return responder.respond(*objection);
  const auto spec = member_in(request, asked->id);
  if (!spec) return responder.respond(http::error_response(spec.error()));
  groups.join(asked->group, *spec, asked->timeout,
              [responder, asked = *asked](const Outcome& done) {
                responder.respond(done ? outcome_answer(*done, asked, done->leads)
                                       : failure_response(done.error()));
              });
}

/// ?cause=left|removed: by its own word, or by an operator's.
std::expected<bool, Problem> is_removal(const Request& request) {
  const auto cause = request.parameter("cause");
  if (!cause || *cause == "left") return false;
  if (*cause == "removed") return true;
  return std::unexpected(
      Problem{.code = "invalid-value",
              .message = "found '" + shown(*cause) + "'; allowed: left or removed",
              .field = "cause"});
}

void delete_member(const ApiContext& context, Groups& groups, const Request& request,
                   const PathValues& values, const Responder& responder) {
  const auto asked = asked_in(request, values);
  if (!asked) return responder.respond(http::error_response(asked.error()));
  const auto removal = is_removal(request);
  if (!removal) return responder.respond(http::error_response(removal.error()));
  if (const auto good = no_body(request); !good) {
    return responder.respond(http::error_response(good.error()));
  }
  const auto answer = [responder, asked = *asked](const Outcome& done) {
    responder.respond(done ? outcome_answer(*done, asked) : member_failure(done.error(), asked));
  };
  if (*removal && asked->group == cluster_group) {
    // It can depose the cluster's leader.
    if (auto refused = refuse_unless_operator(context, request)) return responder.respond(*refused);
  }
  if (*removal) return groups.remove(asked->group, asked->id, asked->timeout, answer);
  if (auto objection = objection_to_cluster(asked->group)) return responder.respond(*objection);
  groups.leave(asked->group, asked->id, asked->timeout, answer);
}

void post_heartbeat(Groups& groups, const Request& request, const PathValues& values,
                    const Responder& responder) {
  const auto asked = asked_in(request, values);
  if (!asked) return responder.respond(http::error_response(asked.error()));
  if (auto objection = objection_to_cluster(asked->group)) return responder.respond(*objection);
  if (const auto good = no_body(request); !good) {
    return responder.respond(http::error_response(good.error()));
  }
  groups.heartbeat(
      asked->group, asked->id, asked->timeout,
      [responder, asked = *asked](const std::expected<void, Error>& done) {
        if (!done) {
          return responder.respond(member_failure(done.error(), asked, "; it must join again"));
        }
        responder.respond(json_answer(api::Renewed{.group = asked.group, .id = asked.id}));
      });
}

// --- Reading ------------------------------------------------------------------------------------

/// How a reading is asked for.
struct Reading {
  Consistency consistency{};
  Groups::Timeout timeout{};
};
std::expected<Reading, Problem> reading_in(const Request& request) {
  const auto consistency = consistency_of(request);
  if (!consistency) return std::unexpected(consistency.error());
  const auto timeout = timeout_of(request);
  if (!timeout) return std::unexpected(timeout.error());
  return Reading{*consistency, *timeout};
}

http::Response group_answer(const Group& group, const api::Freshness& freshness) {
  api::Group shown = to_api(group);
  shown.freshness = freshness;
  return json_answer(shown);
}

void get_group(const ApiContext& context, Groups& groups, const Request& request,
               const PathValues& values, const Responder& responder) {
  const std::string& name = values.at(0);
  if (const auto good = check_name(name, "group"); !good) {
    return responder.respond(http::error_response(good.error()));
  }
  const auto reading = reading_in(request);
  if (!reading) return responder.respond(http::error_response(reading.error()));
  // Before the read: what is read then can only be newer.
  const auto freshness = freshness_of(reading->consistency, groups.status().stale_for);
  groups.get(name, reading->consistency, reading->timeout,
             [responder, name, freshness,
              run_later = context.run_later](std::expected<Group, Error> group) {
               if (!group) return responder.respond(group_failure(group.error(), name));
               if (group->members.size() <= small_group_members_max) {
                 return responder.respond(group_answer(*group, freshness));
               }
               auto large = std::make_shared<const Group>(std::move(*group));
               run_later([responder, large, freshness] {
                 responder.respond(group_answer(*large, freshness));
               });
             });
}

http::Response groups_answer(const std::vector<View>& views, const api::Freshness& freshness) {
  api::Groups list{.count = views.size(), .freshness = freshness};
  for (const View& view : views) {
    list.groups.push_back({view.group, view.number, view.leader, view.members.size()});
  }
  return json_answer(list);
}

void list_groups(const ApiContext& context, Groups& groups, const Request& request,
                 const Responder& responder) {
  const auto reading = reading_in(request);
  if (!reading) return responder.respond(http::error_response(reading.error()));
  const auto freshness = freshness_of(reading->consistency, groups.status().stale_for);
  groups.list(reading->consistency, reading->timeout,
              [responder, freshness,
               run_later = context.run_later](std::expected<std::vector<View>, Error> views) {
                if (!views) return responder.respond(failure_response(views.error()));
                auto list = std::make_shared<const std::vector<View>>(std::move(*views));
                run_later([responder, list, freshness] {
                  responder.respond(groups_answer(*list, freshness));
                });
              });
}

void add_changes(http::Router& router, const ApiContext& context, Groups& groups) {
  using Change = void (*)(Groups&, const Request&, const PathValues&, const Responder&);
  const auto add = [&](std::string_view method, std::string_view pattern, Change change,
                       std::vector<std::string_view> parameters) {
    router.add(
        {.method = method,
         .pattern = pattern,
         .handler = [&groups, change](
                        const Request& request, const PathValues& values,
                        const Responder& responder) { change(groups, request, values, responder); },
         .right = http::Right::write,
         .parameters = std::move(parameters)});
  };
  add("PUT", "/v1/groups/{group}/members/{id}", put_member, {"timeout"});
  router.add({.method = "DELETE",
              .pattern = "/v1/groups/{group}/members/{id}",
              .handler = std::bind_front(delete_member, context, std::ref(groups)),
              .right = http::Right::write,
              .parameters = {"timeout", "cause"}});
  add("POST", "/v1/groups/{group}/members/{id}/heartbeat", post_heartbeat, {"timeout"});
}

/// The paths, where there is nothing to answer from.
void add_refusals(http::Router& router) {
  const auto refuse = [](const Request&, const PathValues&, const Responder& responder) {
    responder.respond(agreement_is_off());
  };
  for (const std::string_view pattern :
       {"/v1/groups", "/v1/groups/{group}", "/v1/groups/{group}/watch"}) {
    router.add({.method = "GET", .pattern = pattern, .handler = refuse});
  }
  for (const std::string_view method : {"PUT", "DELETE"}) {
    router.add({.method = method,
                .pattern = "/v1/groups/{group}/members/{id}",
                .handler = refuse,
                .parameters = {"timeout", "cause"}});
  }
  router.add({.method = "POST",
              .pattern = "/v1/groups/{group}/members/{id}/heartbeat",
              .handler = refuse,
              .parameters = {"timeout"}});
}

}  // namespace

std::expected<std::optional<std::uint64_t>, Problem> number_after(const Request& request) {
  // The header wins: a browser that reconnects repeats the URL, with what it said at first.
  const std::string_view last_seen = request.header("Last-Event-ID").value_or("");
  const auto since = last_seen.empty() ? request.parameter("since") : std::optional(last_seen);
  if (!since) return std::nullopt;
  std::uint64_t number = 0;
  const char* const end = since->data() + since->size();
  const auto [stopped, error] = std::from_chars(since->data(), end, number);
  if (error == std::errc{} && stopped == end) return number;
  return std::unexpected(
      Problem{.code = "invalid-value",
              .message = "found '" + shown(*since) + "'; allowed: the number of a view, 0 or more",
              .field = last_seen.empty() ? "since" : "Last-Event-ID"});
}

void add_group_routes(http::Router& router, const ApiContext& context,
                      const std::shared_ptr<WatchHub>& hub) {
  Groups* const groups = context.agent.groups();
  if (groups == nullptr || !hub) return add_refusals(router);
  add_changes(router, context, *groups);
  router.add({.method = "GET",
              .pattern = "/v1/groups",
              .handler =
                  [context, groups](const Request& request, const PathValues&,
                                    const Responder& responder) {
                    list_groups(context, *groups, request, responder);
                  },
              .parameters = {"consistency", "timeout"}});
  router.add({.method = "GET",
              .pattern = "/v1/groups/{group}",
              .handler =
                  [context, groups](const Request& request, const PathValues& values,
                                    const Responder& responder) {
                    get_group(context, *groups, request, values, responder);
                  },
              .parameters = {"consistency", "timeout"}});
  router.add(
      {.method = "GET",
       .pattern = "/v1/groups/{group}/watch",
       .handler =
           [hub](const Request& request, const PathValues& values, const Responder& responder) {
             if (const auto good = check_name(values.at(0), "group"); !good) {
               return responder.respond(http::error_response(good.error()));
             }
             const auto since = number_after(request);
             if (!since) return responder.respond(http::error_response(since.error()));
             hub->watch(values.at(0), *since, responder);
           },
       .heeded = {"since"}});
}

}  // namespace rollcall::agent
