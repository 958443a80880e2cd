// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <utility>

#include <nlohmann/json.hpp>

#include "base/text.hpp"
#include "daemon/agent/api/groups/agreement_json.hpp"
#include "daemon/agent/api/groups/member_audit.hpp"
#include "daemon/agent/api/groups/stale_answers.hpp"
#include "daemon/agent/api/routing/routes.hpp"
#include "daemon/agent/api/watches/watch_hub.hpp"
#include "embedded/runtime/embedding/member_groups.hpp"
#include "protocol/member/services/client_target.hpp"

namespace rollcall::agent {
namespace {

using Outcome = std::expected<GroupOutcome, Error>;

/// A larger one is written on a thread that may take its time.
constexpr std::size_t small_group_members_max = 256;

/// One member of a group, as the path of a change names it.
struct Asked {
  std::string group;
  std::string id;
  Groups::Timeout timeout{};
  /// 0 for any.
  std::uint64_t incarnation = 0;
};

Asked asked_in(Call& call) {
  Asked asked{.group = call.group_name(), .id = call.member_id()};
  // A condition that is passed over would make "only if nobody is there yet" a plain change.
  for (const char* const header : {"If-Match", "If-None-Match"}) {
    if (!call.request.header(header)) continue;
    call.refuse(invalid_value(
        "group members cannot be changed conditionally; send the request without this header",
        header));
  }
  asked.timeout = call.timeout();
  return asked;
}

/// With ?incarnation=, which `asked` gets too, and ?process=, if they are given.
LeaseHolder holder_in(Call& call, Asked& asked) {
  constexpr std::string_view allowed = "the incarnation in the answer to the join, 1 or more";
  LeaseHolder holder{.group = asked.group, .id = asked.id};
  if (const auto text = call.request.parameter("incarnation")) {
    holder.incarnation = call.number("incarnation", *text, allowed);
    if (holder.incarnation == 0) call.refuse_value("incarnation", *text, allowed);
  }
  asked.incarnation = holder.incarnation;
  holder.process = call.request.parameter("process").value_or("");
  return holder;
}

/// Only the cluster itself decides who is in it; an operator may remove a member.
void expect_clients(Call& call, const Asked& asked) {
  if (asked.group != cluster_group) return;
  call.refuse(
      not_allowed("the group 'cluster' contains the cluster's own members, which join and leave it "
                  "with the cluster; an operator can remove one with 'rollcall group remove "
                  "cluster NAME', which is DELETE with ?cause=removed"));
}

/// The body of a member that joins, all of it optional.
GroupMemberSpec member_in(Call& call, const std::string& id) {
  if (call.request.body.empty()) return {.id = id};
  auto spec =
      call.read(call.object("address, ttl, meta, check, limit, shards"), GroupMemberSpec{.id = id});
  call.expect_no_command(spec.check);
  const bool is_checked = spec.check.type != CheckType::none;
  if (is_checked && !member::names_host(spec.check.target) && spec.address.empty()) {
    call.refuse(invalid_value(
        "there is nothing to check: give a target, or an address for the member", "check.target"));
  }
  return spec;
}

http::Response outcome_answer(const GroupOutcome& outcome, Asked asked,
                              std::optional<bool> leads = {}) {
  if (!outcome.group.empty()) asked.group = outcome.group;
  return json_answer(api::GroupChange{.group = std::move(asked.group),
                                      .id = std::move(asked.id),
                                      .view = outcome.view,
                                      .changed = outcome.changed,
                                      .leads = leads,
                                      .incarnation = outcome.incarnation,
                                      .stays = outcome.stays});
}

/// A group that nobody ever joined has no member either; both are the member's matter here.
http::Response member_failure(const Error& error, const Asked& asked,
                              std::string_view advice = {}) {
  if (error.code != ErrorCode::unknown_member || error.field == election::drained_field) {
    return failure_response(error);
  }
  const std::string which =
      asked.incarnation == 0 ? "" : " with the incarnation " + std::to_string(asked.incarnation);
  return http::error_response({.status = 404,
                               .code = "unknown-member",
                               .message = "the group " + asked.group + " has no member " +
                                          asked.id + which + " (any more)" + std::string(advice),
                               .field = "id"});
}

void put_member(runtime::MemberGroups& groups, Call& call) {
  Asked asked = asked_in(call);
  expect_clients(call, asked);
  const GroupMemberSpec spec = member_in(call, asked.id);
  if (call.is_refused) return;
  // The member would hold its lock for a client that has long given up.
  if (call.request.presence == http::Presence::gone) {
    return call.respond(
        failure_response({ErrorCode::overloaded,
                          "this join was dropped, because its connection was closed while it "
                          "waited; repeat it, and keep the connection open until the answer",
                          {}}));
  }
  const bool may_end_it = spec.ttl > Duration::zero() || spec.check.type != CheckType::none;
  const Groups::Timeout timeout = asked.timeout;
  auto answer = [responder = call.responder, audit = may_end_it ? MemberAudit(call) : MemberAudit(),
                 asked = std::move(asked)](const Outcome& done) mutable {
    if (done && done->changed && done->incarnation == 0) {
      audit.on_outcome(done, [] { return LogFields{{"cause", "updated"}}; });
    }
    responder.respond(done ? outcome_answer(*done, std::move(asked), done->leads)
                           : failure_response(done.error()));
  };
  groups.join_as(call.token->stored_name(), call.path.front(), spec, timeout, std::move(answer));
}

/// ?cause=left|removed: by its own word, or by an operator's, who may add ?now=true. With an
/// incarnation, left|expired: see ReleaseCause.
void delete_member(runtime::MemberGroups& groups, Call& call) {
  Asked asked = asked_in(call);
  const LeaseHolder holder = holder_in(call, asked);
  const bool is_removal = holder.incarnation == 0 && call.chooses("cause", "left", "removed");
  const bool has_ended = holder.incarnation != 0 && call.chooses("cause", "left", "expired");
  const bool is_now = call.flag("now");
  if (is_now && !is_removal) {
    call.refuse(
        invalid_value("allowed only with cause=removed, and without an incarnation", "now"));
  }
  call.expect_no_body();
  if (!is_removal) expect_clients(call, asked);
  if (call.is_refused) return;
  MemberAudit audit;
  if (is_now) {
    call.audit(AuditKind::important, {{"cause", "removed"}, {"now", true}});
  } else if (is_removal) {
    call.audit(AuditKind::important, {{"cause", "removed"}});
  } else {
    audit = holder.incarnation == 0 ? MemberAudit(call, AuditKind::routine) : MemberAudit(call);
  }
  if (asked.group == cluster_group) {
    // It can depose the cluster's leader.
    if (auto refused = refuse_unless_operator(call.context, call.request)) {
      return call.respond(*refused);
    }
  }
  auto answer = [responder = call.responder, asked = asked, audit = std::move(audit),
                 has_ended](const Outcome& done) {
    audit.on_outcome(done,
                     [has_ended] { return LogFields{{"cause", has_ended ? "expired" : "left"}}; });
    responder.respond(done ? outcome_answer(*done, asked) : member_failure(done.error(), asked));
  };
  if (is_now) return groups.remove_now(asked.group, asked.id, asked.timeout, std::move(answer));
  if (is_removal) return groups.remove(asked.group, asked.id, asked.timeout, std::move(answer));
  if (holder.incarnation == 0) {
    return groups.leave(asked.group, asked.id, asked.timeout, std::move(answer));
  }
  groups.release(holder, has_ended ? ReleaseCause::expired : ReleaseCause::left, asked.timeout,
                 std::move(answer));
}

void post_heartbeat(runtime::MemberGroups& groups, Call& call) {
  Asked asked = asked_in(call);
  expect_clients(call, asked);
  call.expect_no_body();
  const LeaseHolder holder = holder_in(call, asked);
  if (call.is_refused) return;
  auto answer = [responder = call.responder, asked = asked, is_named = holder.incarnation != 0,
                 audit = holder.process.empty() ? MemberAudit() : MemberAudit(call),
                 process = holder.process](const Outcome& done) {
    // From now on, the end of that process ends the lease.
    if (done && done->is_watched) {
      audit.on_outcome(done, [&process] { return LogFields{{"process", process}}; });
    }
    if (!done) {
      return responder.respond(member_failure(done.error(), asked, "; it must join again"));
    }
    api::Renewed renewed{.group = asked.group, .id = asked.id, .incarnation = done->incarnation};
    if (is_named || done->incarnation != 0) {
      renewed.standing = {done->view, done->leads, done->is_watched, done->shards};
    }
    responder.respond(json_answer(renewed));
  };
  groups.renew(holder, asked.timeout, std::move(answer));
}

// --- Reading ------------------------------------------------------------------------------------

http::Response group_answer(const runtime::SharedGroup& shared, Consistency consistency) {
  http::Response response = http::json_response(200, {});
  response.body = shared.text("group", [consistency, &shared](const Group& group) {
    api::Group shown = to_api(group);
    shown.count = shared.size();
    shown.freshness = freshness_of(consistency, group.stale_for);
    return api::to_json(shown) + "\n";
  });
  return response;
}

void get_group(runtime::MemberGroups& groups, Call& call) {
  const std::string name = call.group_name();
  const Consistency consistency = call.consistency();
  const Groups::Timeout timeout = call.timeout();
  const std::size_t limit = call.limit();
  if (call.is_refused) return;
  const auto answer = [responder = call.responder, name, consistency,
                       run_later = call.context.run_later](const auto& found) {
    if (!found) return responder.respond(group_failure(found.error(), name));
    const auto show = [responder, group = *found, consistency] {
      responder.respond(group_answer(*group, consistency));
    };
    if ((*found)->group().members.size() <= small_group_members_max) return show();
    run_later(show);
  };
  groups.share(name, limit, {consistency, timeout}, answer);
}

void watch_group(const std::shared_ptr<WatchHub>& hub, Groups&, Call& call) {
  const std::string& name = call.group_name();
  if (const auto id = call.request.parameter("member")) {
    if (!is_valid_name(*id)) call.refuse_value("member", *id, name_rule);
    if (call.is_refused) return;
    return hub->watch_position(name, std::string(*id), call.responder);
  }
  const auto since = call.since();
  const auto unknown = call.flag("wait") ? WatchHub::Unknown::awaited : WatchHub::Unknown::refused;
  if (!call.is_refused) hub->watch(name, since, call.responder, unknown);
}

// --- The views of the cluster -------------------------------------------------------------------

http::Response views_answer(const std::vector<View>& views, const api::Freshness& freshness) {
  if (auto refusal = refusal_of_none(views.size(), freshness)) return *std::move(refusal);
  api::Views list{.count = views.size(), .freshness = freshness};
  for (const View& view : views) list.views.push_back(api::borrow(view));
  return json_answer(list);
}

bool follows_views(const http::Request& request) {
  return request.parameter("follow") == "true" ||
         request.header("Accept").value_or("").contains("text/event-stream");
}

Work work_of_views(http::Request& request) {
  return follows_views(request) ? Work::other : Work::listing;
}

void get_views(const std::shared_ptr<WatchHub>& hub, runtime::MemberGroups& groups, Call& call) {
  const auto since = call.since();
  const bool follows = call.flag("follow") || follows_views(call.request);
  if (call.is_refused) return;
  if (follows) return hub->watch(cluster_group, since, call.responder);
  const auto answer = [&groups, responder = call.responder,
                       run_later = call.context.run_later](auto found) {
    if (!found) return responder.respond(failure_response(found.error()));
    run_later([responder, views = *std::move(found),
               freshness = freshness_of(Consistency::local, groups.status().stale_for)] {
      responder.respond(views_answer(views, freshness));
    });
  };
  groups.views(since.value_or(0), answer);
}

void get_current_view(runtime::MemberGroups& groups, Call& call) {
  groups.share(cluster_group, SIZE_MAX, {}, [responder = call.responder](const auto& group) {
    if (!group) {
      const bool is_none = group.error().code == ErrorCode::unknown_member;
      return responder.respond(failure_response(
          is_none ? Error{ErrorCode::no_quorum, "the cluster has not agreed on a view yet", {}}
                  : group.error()));
    }
    http::Response response = json_answer((*group)->group().view);
    // The same view is the same body everywhere; how fresh it is, is each agent's own.
    if (const auto age = (*group)->group().stale_for) {
      std::string stale;
      api::append_milliseconds(stale, *age);
      response.headers.emplace_back("X-Rollcall-Stale-Ms", std::move(stale));
    }
    responder.respond(std::move(response));
  });
}

/// On the side of a partition that cannot decide, the leader of the last view may have been
/// followed by another elsewhere: it is none.
http::Response leader_response(const runtime::MemberGroups& groups) {
  const auto leader = groups.leader();
  if (!leader) return failure_response(leader.error());
  if (const std::string trouble = groups.status().trouble; !trouble.empty()) {
    return failure_response({ErrorCode::no_quorum,
                             trouble + "; the last leader known here is " + leader->name +
                                 ", of view " + std::to_string(leader->view),
                             {}});
  }
  return json_answer(*leader);
}

/// Refuses the call if agreement is off.
Routes::Handler with_groups(std::function<void(runtime::MemberGroups&, Call&)> handler) {
  return [handler = std::move(handler)](Call& call) {
    if (runtime::MemberGroups* const groups = call.groups()) handler(*groups, call);
  };
}

}  // namespace

void add_group_routes(Routes& routes) {
  runtime::MemberGroups* const agreed = routes.context().agent.groups();
  const auto hub =
      agreed == nullptr ? nullptr : std::make_shared<WatchHub>(*agreed, routes.stale_streams());
  routes.add(api::list_views, {Right::read, About::nameless, work_of_views, Audited::no},
             with_groups(std::bind_front(get_views, hub)), {.heeded = {"since", "follow"}});
  routes.add(api::get_current_view, {Right::read, About::nameless, Work::other, Audited::no},
             with_groups(get_current_view));
  routes.add(api::get_leader, {Right::read, About::nameless, Work::other, Audited::no},
             with_groups([](runtime::MemberGroups& groups, Call& call) {
               call.respond(leader_response(groups));
             }));
  routes.add(api::get_group, {Right::read, About::group, Work::other, Audited::no},
             with_groups(get_group), {.parameters = {"consistency", "timeout", "limit"}});
  routes.add(api::watch_group, {Right::read, About::group, Work::other, Audited::no},
             with_groups(std::bind_front(watch_group, hub)),
             {.heeded = {"since", "wait", "member"}});
  routes.add(api::join_group, {Right::write, About::group, Work::write, Audited::by_handler},
             with_groups(put_member), {.parameters = {"timeout"}});
  routes.add(api::post_to_group, {Right::write, About::group, Work::write, Audited::by_handler},
             with_groups(put_member), {.parameters = {"timeout"}});
  routes.add(api::leave_group, {Right::write, About::group, Work::release, Audited::by_handler},
             with_groups(delete_member),
             {.parameters = {"timeout", "cause", "incarnation", "now"}});
  routes.add(api::renew_lease, {Right::write, About::group, Work::renewal, Audited::by_handler},
             with_groups(post_heartbeat), {.parameters = {"timeout", "incarnation", "process"}});
}

}  // namespace rollcall::agent
