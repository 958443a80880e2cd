// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <string>
#include <utility>

#include "base/text.hpp"
#include "daemon/agent/api/groups/agreement_json.hpp"
#include "daemon/agent/api/groups/member_audit.hpp"
#include "daemon/agent/api/groups/stale_answers.hpp"
#include "daemon/agent/api/routing/routes.hpp"
#include "daemon/agent/api/watches/shard_map_hub.hpp"
#include "embedded/lease_server/operations.hpp"
#include "embedded/runtime/embedding/member_groups.hpp"
#include "embedded/runtime/embedding/shard_service.hpp"

/// Groups with shards: their maps, releases and drains. Workers join and renew as any member does.
namespace rollcall::agent {
namespace {

using runtime::ShardService;

auto answer_with_change(const Call& call, const std::string& id) {
  return call.then([id](const GroupOutcome& done) {
    return json_answer(
        api::GroupChange{done.group, id, done.view, done.changed, {}, done.incarnation});
  });
}

void list_shard_groups(Call& call) {
  const runtime::MemberGroups* const groups = call.groups();
  const Groups::Timeout timeout = call.timeout();
  if (call.is_refused) return;
  const auto show = [groups, token = call.token](const auto& summaries) {
    api::ShardSummaries list{.freshness =
                                 freshness_of(Consistency::local, groups->status().stale_for)};
    for (const runtime::ShardSummary& one : summaries) {
      if (!token->scope.may_read(NameKind::group, one.group)) continue;
      list.groups.push_back({one.group, one.view, one.count, one.workers, one.condemned,
                             one.unowned, one.asked, one.stuck_for, one.moves, one.draining});
    }
    list.count = list.groups.size();
    if (auto refusal = refusal_of_none(list.count, list.freshness)) return *std::move(refusal);
    return json_answer(list);
  };
  ShardService(*groups, timeout).summaries(call.then(show));
}

Work work_of_shard_map(http::Request& request) {
  return request.parameter("consistency") == "linearizable" ? Work::confirmed_shard_map
                                                            : Work::shard_map;
}

void get_shard_map(Call& call) {
  const runtime::MemberGroups* const groups = call.groups();
  const std::string& name = call.group_name();
  const Consistency consistency = call.consistency();
  const Groups::Timeout timeout = call.timeout();
  if (call.is_refused) return;
  const auto answer = [name, to = call.responder, run_later = call.context.run_later](auto map) {
    if (!map) return to.respond(group_failure(map.error(), name));
    run_later([to, found = *std::move(map)] { to.respond(json_answer(found)); });
  };
  ShardService(*groups, timeout).map(name, consistency, ShardService::IfNone::refuse, answer);
}

/// The linearizable read keeps a router that reconnects from getting an older map than it had.
void watch_shard_map(const std::shared_ptr<StaleStreams>& stale,
                     const std::shared_ptr<ShardMapHub>& hub, Call& call) {
  runtime::MemberGroups* const groups = call.groups();
  const std::string& name = call.group_name();
  if (call.is_refused) return;
  const auto begin = [stale, open = hub->prepare(*groups, name),
                      to = call.responder](const auto& group) {
    if (!group && group.error().code != ErrorCode::unknown_member) {
      return to.respond(failure_response(group.error()));
    }
    to.stream(stale->guard(open()));
  };
  groups->summary(name, {Consistency::linearizable}, begin);
}

void post_shard_release(Call& call) {
  runtime::MemberGroups* const groups = call.groups();
  const std::string& name = call.group_name();
  const auto release = call.read<api::ShardRelease>(call.object("id, shards"));
  const Groups::Timeout timeout = call.timeout();
  if (call.is_refused) return;
  const auto answer = [audit = MemberAudit(call), id = release.id,
                       respond = answer_with_change(call, release.id)](const auto& done) {
    audit.on_outcome(done, [&id] { return LogFields{{"id", id}}; });
    respond(done);
  };
  groups->perform(lease_server::prepare_hand_over(name, release.id, release.shards), timeout,
                  answer);
}

void post_drain(Call& call) {
  runtime::MemberGroups* const groups = call.groups();
  const std::string& group = call.group_name();
  const std::string& id = call.member_id();
  const Groups::Timeout timeout = call.timeout();
  const auto successor = call.request.parameter("to");
  if (successor && !is_valid_name(*successor)) call.refuse_value("to", *successor, name_rule);
  call.expect_no_body();
  if (call.is_refused) return;
  groups->perform(lease_server::prepare_drain(group, id, std::string(successor.value_or(""))),
                  timeout, answer_with_change(call, id));
}

void delete_worker_drain(Call& call) {
  runtime::MemberGroups* const groups = call.groups();
  const std::string& group = call.group_name();
  const std::string& id = call.member_id();
  const Groups::Timeout timeout = call.timeout();
  call.expect_no_body();
  if (call.is_refused) return;
  groups->perform(lease_server::prepare_worker_state({group, id}, registry::WorkerState::active),
                  timeout, answer_with_change(call, id));
}

}  // namespace

void add_shard_routes(Routes& routes) {
  routes.add(api::list_shards, {Right::read, About::by_handler, Work::listing, Audited::no},
             list_shard_groups, {.parameters = {"timeout"}});
  routes.add(api::get_shards, {Right::read, About::group, work_of_shard_map, Audited::no},
             get_shard_map, {.parameters = {"consistency", "timeout"}});
  routes.add(
      api::watch_shards, {Right::read, About::group, Work::other, Audited::no},
      std::bind_front(watch_shard_map, routes.stale_streams(), std::make_shared<ShardMapHub>()));
  routes.add(api::release_shards, {Right::write, About::group, Work::release, Audited::by_handler},
             post_shard_release, {.parameters = {"timeout"}});
  routes.add(api::drain_worker, {Right::write, About::group, Work::write, Audited::path_only},
             post_drain, {.parameters = {"timeout", "to"}});
  routes.add(api::resume_worker, {Right::write, About::group, Work::release, Audited::path_only},
             delete_worker_drain, {.parameters = {"timeout"}});
}

}  // namespace rollcall::agent
