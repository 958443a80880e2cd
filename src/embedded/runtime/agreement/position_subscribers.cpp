// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/agreement/position_subscribers.hpp"

#include <utility>

#include "embedded/lease_server/position_news.hpp"

namespace rollcall::runtime {
namespace {

std::string position_key(const std::string& group, std::string_view id) {
  return (group + ' ').append(id);
}

}  // namespace

Subscription PositionSubscribers::subscribe(const std::string& group, const std::string& id,
                                            const std::function<void()>& callback) {
  const auto call = [callback](const auto&) { callback(); };
  return Subscription(std::make_shared<std::pair<Subscription, Subscription>>(
      by_group_.subscribe(group, call), by_member_.subscribe(position_key(group, id), call)));
}

bool PositionSubscribers::note(const registry::ViewDelta& change, const registry::Group* group) {
  const auto all = by_group_.list_of(change.group);
  if (!all) return false;
  const bool was_empty = noted_.empty();
  if (const auto ids = lease_server::concerned_ids(change, group)) {
    for (const std::string_view id : *ids) {
      if (const auto list = by_member_.list_of(position_key(change.group, id))) noted_.insert(list);
    }
  } else {
    noted_.insert(all);
  }
  return was_empty && !noted_.empty();
}

bool PositionSubscribers::note(const registry::MemberName& member) {
  const auto list = by_member_.list_of(position_key(member.group, member.id));
  return list && noted_.insert(list).second && noted_.size() == 1;
}

void PositionSubscribers::call_noted() {
  for (const auto& list : std::exchange(noted_, {})) list->call(nullptr);
}

}  // namespace rollcall::runtime
