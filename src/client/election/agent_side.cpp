// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/election/agent_side.hpp"

#include <algorithm>
#include <utility>

#include "client/election/position.hpp"

namespace rollcall::election {

Position position_after(Action action, const registry::Registry* copy,
                        const registry::MemberName& name) {
  if (copy == nullptr) return {};
  // A waiter that gives up tells its program who holds the lock.
  if (action == Action::release) return position_in(*copy, {.group = name.group, .id = {}});
  return name.incarnation == 0 ? Position() : position_in(*copy, name);
}

Renewal::Renewal(registry::MemberName asked, const registry::Registry* copy)
    : name_(std::move(asked)) {
  if (name_.incarnation != 0 || copy == nullptr) return;
  const registry::Member* const member = copy->find_member(name_);
  is_guess_ = member != nullptr;
  if (is_guess_) name_.incarnation = member->since;
}

bool Renewal::on_answer(registry::Heartbeat answer) {
  if (!is_guess_ || answer != registry::Heartbeat::no_such_lease) return false;
  is_guess_ = false;
  name_.incarnation = 0;
  return true;
}

bool is_release_repeated(ErrorCode failure) {
  return failure == ErrorCode::no_quorum || failure == ErrorCode::timeout;
}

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

}  // namespace rollcall::election
