// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "api/conversions.hpp"

namespace rollcall::api {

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
    const auto& [spec, since, responsible] = members[index];
    item.id = spec.id;
    item.address = spec.address;
    item.meta = borrow(spec.meta);
    item.since = since;
    item.ttl = spec.ttl;
    item.responsible = responsible;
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

Group shown_group(const rollcall::Group& group, const ShowTarget& show) {
  return {.group = group.view.group,
          .view = group.view.number,
          .leader = group.view.leader,
          .term = group.view.term,
          .index = group.view.index,
          .cause = group.view.cause,
          .count = group.members.size(),
          .members = shown_members(group.members, show)};
}

}  // namespace rollcall::api
