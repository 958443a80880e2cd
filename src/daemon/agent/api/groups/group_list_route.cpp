// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <utility>

#include "base/text.hpp"
#include "daemon/agent/api/groups/agreement_json.hpp"
#include "daemon/agent/api/groups/stale_answers.hpp"
#include "daemon/agent/api/routing/routes.hpp"
#include "embedded/runtime/embedding/group_listing.hpp"

/// The list of groups, with its filters.
namespace rollcall::agent {
namespace {

using runtime::GroupQuery;

std::string text_filter(Call& call, std::string_view name) {
  const std::string_view text = call.request.parameter(name).value_or("");
  if (text.size() > group_name_bytes_max) {
    call.refuse_value(name, text, "at most " + std::to_string(group_name_bytes_max) + " bytes");
  }
  return std::string(text);
}

GroupQuery group_query_in(Call& call) {
  GroupQuery query{.prefix = text_filter(call, "prefix"),
                   .search = text_filter(call, "search"),
                   .order = call.chooses("order", "name", "problems") ? GroupQuery::Order::problems
                                                                      : GroupQuery::Order::name,
                   .limit = call.limit()};
  if (const auto agent = call.request.parameter("agent")) {
    if (!is_valid_name(*agent)) call.refuse_value("agent", *agent, name_rule);
    query.agent = *agent;
  }
  if (call.token->scope.is_limited()) {
    query.may_read = [token = call.token](std::string_view group) {
      return token->scope.may_read(NameKind::group, group);
    };
  }
  return query;
}

http::Response listing_answer(const runtime::GroupListing& listing,
                              const api::Freshness& freshness) {
  if (auto refusal = refusal_of_none(listing.total, freshness)) return *std::move(refusal);
  api::Groups list{.count = listing.rows.size(),
                   .total = listing.total,
                   .unknown_leases = listing.unknown_leases,
                   .freshness = freshness};
  list.groups.count = listing.rows.size();
  list.groups.make = [&listing](std::size_t index, api::GroupSummary& item) {
    const runtime::GroupRow& row = listing.rows[index];
    item = {.group = row.name,
            .view = row.view,
            .leader = row.leader,
            .members = row.size,
            .limit = row.limit,
            .shards = row.shards,
            .waiters = row.waiters,
            .agent = row.agent,
            .token_name = row.token_name,
            .held_since = row.held_since,
            .waiting_since = row.waiting_since,
            .problem = std::string(row.problem),
            .ids = row.ids,
            .holds = row.holds};
  };
  return json_answer(list);
}

Work work_of_group_list(http::Request& request) {
  return request.parameter("consistency") == "linearizable" ? Work::confirmed_listing
                                                            : Work::listing;
}

void get_group_list(Call& call) {
  runtime::MemberGroups* const groups = call.groups();
  GroupQuery query = group_query_in(call);
  const Consistency consistency = call.consistency();
  const Groups::Timeout timeout = call.timeout();
  if (call.is_refused) return;
  const auto answer = [groups, consistency, responder = call.responder,
                       run_later = call.context.run_later](auto found) {
    if (!found) return responder.respond(failure_response(found.error()));
    run_later([responder, listing = *std::move(found),
               freshness = freshness_of(consistency, groups->status().stale_for)] {
      responder.respond(listing_answer(listing, freshness));
    });
  };
  groups->listing(std::move(query), {consistency, timeout}, answer);
}

}  // namespace

void add_group_list_route(Routes& routes) {
  routes.add(
      api::list_groups, {Right::read, About::by_handler, work_of_group_list, Audited::no},
      get_group_list,
      {.parameters = {"consistency", "timeout", "prefix", "agent", "search", "order", "limit"}});
}

}  // namespace rollcall::agent
