// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "member/services/service_holds.hpp"

#include <utility>

namespace rollcall::member {

void ServiceHolds::put(const Key& key, Hold hold, Instant now) {
  const Key stand_in{"", hold.id};
  if (holds_.contains(stand_in)) erase(stand_in);
  by_service_[hold.id].insert(key);
  lapses_.set(key, hold.ttl == Duration::zero() ? never : now + hold.ttl);
  holds_.insert_or_assign(key, std::move(hold));
}

void ServiceHolds::await_return(const std::string& id, Instant now) {
  put({"", id}, {id, return_time}, now);
}

bool ServiceHolds::erase(const Key& key) {
  const auto keys = by_service_.find(holds_.at(key).id);
  lapses_.remove(key);
  holds_.erase(key);
  keys->second.erase(key);
  if (!keys->second.empty()) return false;
  by_service_.erase(keys);
  return true;
}

void ServiceHolds::erase_service(const std::string& id) {
  const auto keys = by_service_.extract(id);
  if (keys.empty()) return;
  for (const Key& key : keys.mapped()) {
    lapses_.remove(key);
    holds_.erase(key);
  }
}

const ServiceHolds::Hold* ServiceHolds::find(const Key& key) const {
  const auto found = holds_.find(key);
  return found == holds_.end() ? nullptr : &found->second;
}

std::vector<ServiceHolds::Key> ServiceHolds::matching(const Key& pattern) const {
  std::vector<Key> keys;
  for (auto at = holds_.lower_bound(pattern); at != holds_.end(); ++at) {
    if (!at->first.matches(pattern)) break;
    keys.push_back(at->first);
  }
  return keys;
}

bool ServiceHolds::has_holder(const std::string& id) const {
  const auto keys = by_service_.find(id);
  return keys != by_service_.end() && !keys->second.rbegin()->is_stand_in();  // it sorts first
}

}  // namespace rollcall::member
