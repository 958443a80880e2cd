// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/agreement/change_subscribers.hpp"

#include <utility>
#include <vector>

#include "protocol/registry/types.hpp"

namespace rollcall::runtime {
namespace {

/// The key of those who want all groups. No group can have this name.
constexpr std::string_view every_group = "*";

}  // namespace

Subscription ChangeSubscribers::subscribe(Groups::OnChange callback) {
  return subscribe(std::string(every_group), std::move(callback));
}

Subscription ChangeSubscribers::subscribe(const std::string& group, Groups::OnChange callback) {
  const std::lock_guard lock(mutex_);
  std::shared_ptr<List> list = by_group_.find(group);
  if (!list) by_group_.set(group, list = std::make_shared<List>());
  return Subscription(std::make_shared<std::pair<std::shared_ptr<List>, Subscription>>(
      list, list->subscribe(std::move(callback))));
}

std::shared_ptr<ChangeSubscribers::List> ChangeSubscribers::list_of(std::string_view group) const {
  const std::lock_guard lock(mutex_);
  return by_group_.find(group);
}

bool ChangeSubscribers::wants(const std::string& group) const {
  return list_of(every_group) != nullptr || list_of(group) != nullptr;
}

std::vector<consensus::Topic> ChangeSubscribers::topics() {
  const std::lock_guard lock(mutex_);
  std::vector<consensus::Topic> topics;
  for (const std::string& group : by_group_.names(2 * consensus::topics_max)) {
    if (group == every_group) return {consensus::Topic::all};
    if (group != registry::cluster_group) topics.push_back(consensus::topic_of(group));
  }
  return topics;
}

void ChangeSubscribers::call(const Change& change) {
  std::vector<std::shared_ptr<List>> lists;
  if (change) {
    lists = {list_of(change->view.group), list_of(every_group)};
  } else {
    const std::lock_guard lock(mutex_);
    lists = by_group_.all();
  }
  for (const auto& list : lists) {
    if (list) list->call(change);
  }
}

}  // namespace rollcall::runtime
