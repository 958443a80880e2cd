// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/services/service_holds.hpp"

#include <utility>

namespace rollcall::member {

void ServiceHolds::put(const Key& key, Hold hold, Instant now) {
  const Key stand_in{"", hold.id};
  if (holds_.contains(stand_in)) erase(stand_in);
  if (const Hold* const known = find(key)) {
    hold.number = known->number;
  } else {
    hold.number = key.is_stand_in() ? 0 : ++last_number_;
  }
  by_service_[hold.id].emplace(hold.number, key);
  lapses_.set(key, hold.ttl == Duration::zero() ? never : now + hold.ttl);
  holds_.insert_or_assign(key, std::move(hold));
}

void ServiceHolds::await_return(const std::string& id, Instant now) {
  put({"", id}, {id, return_time}, now);
}

bool ServiceHolds::erase(const Key& key) {
  const auto keys = by_service_.find(holds_.at(key).id);
  lapses_.remove(key);
  keys->second.erase(holds_.at(key).number);
  holds_.erase(key);
  if (!keys->second.empty()) return false;
  by_service_.erase(keys);
  return true;
}

void ServiceHolds::erase_service(const std::string& id) {
  const auto keys = by_service_.extract(id);
  if (keys.empty()) return;
  for (const auto& [number, key] : keys.mapped()) {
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

const ServiceHolds::Hold* ServiceHolds::newest(const std::string& id) const {
  const auto keys = by_service_.find(id);
  if (keys == by_service_.end()) return nullptr;
  const Key& key = keys->second.rbegin()->second;
  return key.is_stand_in() ? nullptr : find(key);
}

}  // namespace rollcall::member
