// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/services/lapsed_holds.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace rollcall::member {

void LapsedHolds::add(const Key& key, const std::string& id) {
  if (key.is_stand_in() || ids_.size() >= ServiceHolds::holds_max) return;
  if (ids_.emplace(key, id).second) ++by_service_[id].hold_count;
}

void LapsedHolds::save_reports(const OwnService& own) {
  const auto saved = by_service_.find(own.service.id);
  if (saved == by_service_.end()) return;
  std::vector<OwnCheck> reports;
  std::ranges::copy_if(own.checks, std::back_inserter(reports), &OwnCheck::is_reported);
  if (!reports.empty()) saved->second.reports = std::move(reports);
}

std::vector<OwnCheck> LapsedHolds::take(const Key& key, const std::string& id) {
  const auto found = ids_.find(key);
  if (found == ids_.end()) return {};
  std::vector<OwnCheck> reports;
  if (found->second == id) reports = by_service_.at(id).reports;
  erase(key);
  return reports;
}

void LapsedHolds::erase(const Key& pattern) {
  auto at = ids_.lower_bound(pattern);
  while (at != ids_.end() && at->first.matches(pattern)) {
    if (--by_service_.at(at->second).hold_count == 0) by_service_.erase(at->second);
    at = ids_.erase(at);
  }
}

}  // namespace rollcall::member
