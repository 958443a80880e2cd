// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/lease_server/position_news.hpp"

#include <algorithm>
#include <utility>

#include "embedded/lease_server/position.hpp"

namespace rollcall::lease_server {

std::optional<std::vector<std::string_view>> concerned_ids(const registry::ViewDelta& change,
                                                           const registry::Group* group) {
  if (group == nullptr || group->number() != change.number) return std::nullopt;
  const bool may_be_new = change.left.empty() && group->size() == change.joined.size();
  if (may_be_new || group->terms().shards > 0 || change.promoted != 0) return std::nullopt;
  std::vector<std::string_view> ids;
  ids.reserve((2 * change.left.size()) + change.joined.size());
  for (const registry::Departure& one : change.left) ids.emplace_back(one.id);
  for (const registry::Member& one : change.joined) ids.push_back(one.spec.id());
  if (change.left.empty()) return ids;
  // Each departure lets at most one more member hold, and those are the last of the holders.
  std::size_t places = std::min<std::size_t>(group->terms().limit, group->size());
  for (auto one = group->members().begin(); places > 0; ++one, --places) {
    if (places <= change.left.size()) ids.push_back(one->second.spec.id());
  }
  return ids;
}

std::optional<Position> PositionFilter::next(const registry::Registry* copy) {
  Position position = copy == nullptr ? Position() : position_in(*copy, name_);
  if (reported_ && !is_news(*reported_, position)) return std::nullopt;
  reported_ = position;
  return position;
}

ToldPosition::ToldPosition(registry::MemberName name, const registry::Registry* copy)
    : name_(std::move(name)),
      told_(copy == nullptr ? Position() : position_in(*copy, name_)) {}

/// A copy that was behind may never show the entry at all.
bool ToldPosition::is_outdated(const registry::Registry* copy) const {
  if (copy == nullptr) return told_.view != 0;
  return copy->has_ended(name_) || is_news(told_, position_in(*copy, name_));
}

}  // namespace rollcall::lease_server
