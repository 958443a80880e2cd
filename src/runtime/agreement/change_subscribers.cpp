// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "runtime/agreement/change_subscribers.hpp"

#include <utility>
#include <vector>

namespace rollcall::runtime {

Subscription ChangeSubscribers::subscribe(const std::string& group, Groups::OnChange callback) {
  const std::lock_guard lock(mutex_);
  std::erase_if(by_group_, [](const auto& one) { return one.second.expired(); });
  std::shared_ptr<List> list = by_group_[group].lock();
  if (!list) by_group_[group] = list = std::make_shared<List>();
  return Subscription(std::make_shared<std::pair<std::shared_ptr<List>, Subscription>>(
      list, list->subscribe(std::move(callback))));
}

std::shared_ptr<ChangeSubscribers::List> ChangeSubscribers::list_of(
    const std::string& group) const {
  const std::lock_guard lock(mutex_);
  const auto found = by_group_.find(group);
  return found == by_group_.end() ? nullptr : found->second.lock();
}

bool ChangeSubscribers::wants(const std::string& group) const {
  return of_all_.size() > 0 || list_of(group) != nullptr;
}

void ChangeSubscribers::call(const Change& change) {
  std::vector<std::shared_ptr<List>> lists;
  if (change) {
    lists.push_back(list_of(change->view.group));
  } else {
    const std::lock_guard lock(mutex_);
    for (const auto& [group, list] : by_group_) lists.push_back(list.lock());
  }
  for (const auto& list : lists) {
    if (list) list->call(change);
  }
  of_all_.call(change);
}

}  // namespace rollcall::runtime
