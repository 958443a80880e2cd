// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/api/conversions.hpp"

namespace rollcall::api {
namespace {

std::vector<rollcall::GroupMember> library_members(const std::vector<GroupMember>& members) {
  std::vector<rollcall::GroupMember> list;
  for (const GroupMember& one : members) {
    GroupMemberSpec spec{one.id, one.address, one.ttl, *one.meta};
    if (const auto& check = one.check) {
      spec.check = {check->type, check->target, check->interval, check->timeout, check->misses};
    }
    spec.ends_with_member = one.ends_with_member;
    list.push_back({std::move(spec), one.since, one.responsible, one.agent, one.token_name,
                    one.joined_at, one.held_since, one.draining});
  }
  return list;
}

std::optional<EventType> event_type_named(std::string_view name) {
  for (const EventType type : all_event_types) {
    if (to_text(type) == name) return type;
  }
  return std::nullopt;
}

}  // namespace

Event to_api(const rollcall::Event& event) {
  Event shown{.index = event.index,
              .time = event.time,
              .type = std::string(to_text(event.type)),
              .member = borrow(event.member),
              .by = event.by,
              .message = event.message,
              .services = event.services};
  if (const auto& news = event.settings) {
    shown.settings = {.from = news->from,
                      .to = news->to,
                      .scope = news->is_local ? SettingsScope::local : SettingsScope::cluster,
                      .changes = news->differences};
  }
  if (event.user) shown.user = *event.user;
  if (event.type == EventType::view || event.type == EventType::leader_changed) {
    shown.leadership = LeaderEvent();
    if (event.view) shown.leadership = {event.view->leader, Ref(event.view)};
  }
  return shown;
}

LazyList<GroupMember> shown_members(const std::vector<rollcall::GroupMember>& members,
                                    const ShowTarget& show) {
  LazyList<GroupMember> list;
  list.count = members.size();
  list.make = [&members, show](std::size_t index, GroupMember& item) {
    const rollcall::GroupMember& member = members[index];
    const GroupMemberSpec& spec = member.spec;
    item.id = spec.id;
    item.address = spec.address;
    item.meta = borrow(spec.meta);
    item.since = member.since;
    item.ttl = spec.ttl;
    item.responsible = member.responsible;
    item.agent = member.agent;
    item.token_name = member.token_name;
    item.joined_at = member.joined_at;
    item.held_since = member.held_since;
    item.draining = member.is_draining;
    item.ends_with_member = spec.ends_with_member;
    item.check.reset();
    if (spec.check.type == CheckType::none) return;
    item.check = {.type = spec.check.type,
                  .target = show(spec.check.target),
                  .interval = spec.check.interval,
                  .timeout = spec.check.timeout,
                  .misses = spec.check.misses};
  };
  return list;
}

std::optional<Freshness> shown_freshness(const rollcall::Group& group) {
  if (!group.stale_for) return std::nullopt;
  return Freshness{.stale_ms = Staleness{.age = *group.stale_for}};
}

std::optional<Duration> staleness_in(const std::optional<Freshness>& freshness) {
  if (!freshness || !freshness->stale_ms) return std::nullopt;
  return freshness->stale_ms->age;
}

Group shown_group(const rollcall::Group& group, const ShowTarget& show) {
  return {.group = group.view.group,
          .view = group.view.number,
          .leader = group.view.leader,
          .term = group.view.term,
          .index = group.view.index,
          .cause = group.view.cause,
          .limit = group.limit,
          .shards = group.shards,
          .count = group.members.size(),
          .members = shown_members(group.members, show),
          .freshness = shown_freshness(group)};
}

std::optional<rollcall::Event> from_api(Event event) {
  const auto type = event_type_named(event.type);
  if (!type) return std::nullopt;
  rollcall::Event own{.index = event.index,
                      .type = *type,
                      .time = event.time,
                      .member = *event.member,
                      .by = std::move(event.by),
                      .message = std::move(event.message),
                      .services = std::move(event.services)};
  if (event.settings) {
    const auto news = std::make_shared<SettingsNews>();
    news->from = event.settings->from;
    news->to = event.settings->to;
    news->is_local = event.settings->scope == SettingsScope::local;
    news->differences = event.settings->changes;
    own.settings = news;
  }
  if (event.user) own.user = std::make_shared<UserEvent>(*std::move(event.user));
  if (event.leadership && event.leadership->view) {
    own.view = std::make_shared<View>(**event.leadership->view);
  }
  return own;
}

rollcall::Group from_api(const Group& group) {
  View view{group.group, group.view, group.leader, {}, group.cause, group.term, group.index};
  for (const GroupMember& member : group.members) view.members.push_back(member.id);
  return {std::move(view), library_members(group.members), staleness_in(group.freshness),
          group.limit, group.shards};
}

rollcall::ViewChange from_api(const ViewChange& change) {
  return {*change.view, change.left, library_members(change.joined),
          library_members(change.updated)};
}

GroupOutcome from_api(const GroupChange& change) {
  return {.changed = change.changed,
          .group = change.group,
          .view = change.view,
          .leads = change.leads.value_or(false),
          .incarnation = change.incarnation,
          .stays = change.stays};
}

GroupOutcome from_api(const Renewed& renewed) {
  const Standing standing = renewed.standing.value_or(Standing());
  return {.group = renewed.group,
          .view = standing.view,
          .leads = standing.leads,
          .incarnation = renewed.incarnation,
          .is_watched = standing.watched,
          .shards = standing.shards};
}

}  // namespace rollcall::api
