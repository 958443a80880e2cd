// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/election/agent_side.hpp"

#include <algorithm>
#include <utility>

#include "base/leading.hpp"
#include "client/election/position.hpp"
#include "protocol/registry/marks.hpp"
#include "protocol/registry/rules.hpp"

namespace rollcall::election {
bool is_plain_member(const registry::Record& spec) {
  return !spec.meta(auto_meta_key) && (spec.ttl() == Duration::zero() || spec.meta(claim_meta_key));
}

Position position_after(Action action, const registry::Registry* copy,
                        const registry::MemberName& name) {
  if (copy == nullptr) return {};
  // A waiter that gives up tells its program who holds the lock.
  if (action == Action::release) return position_in(*copy, {.group = name.group, .id = {}});
  Position position = name.incarnation == 0 ? Position() : position_in(*copy, name);
  if (position.view == 0 || position.leads) return position;
  const registry::Group& group = *copy->find(name.group);
  position.is_leader_plain = group.terms().is_plain() && is_plain_member(group.leader()->spec);
  return position;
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

bool would_strip_lease(const registry::Join& join, const registry::Registry& copy) {
  if (join.member.ttl != Duration::zero()) return false;
  const registry::Member* const member = copy.find_member({join.group, join.member.id});
  return member != nullptr && member->spec.meta(claim_meta_key);
}

void keep_lease(registry::Join& join, const registry::Registry& copy) {
  if (!would_strip_lease(join, copy)) return;
  const registry::Record& present = copy.find_member({join.group, join.member.id})->spec;
  join.member.ttl = present.ttl();
  registry::MemberSpec whole = join.member;
  for (const std::string_view key : {auto_meta_key, claim_meta_key, ends_with_meta_key}) {
    const auto value = present.meta(key);
    const auto at = std::ranges::lower_bound(whole.meta, key, {}, &registry::MetaEntry::key);
    if (!value || (at != whole.meta.end() && at->key == key)) continue;
    whole.meta.insert(at, {std::string(key), std::string(*value)});
  }
  if (!registry::problem_with(whole)) join.member = std::move(whole);
}

bool would_renew_drained(const registry::Join& join, const registry::Registry& copy) {
  const registry::Member* const mark =
      registry::find_mark(copy, registry::MarkKind::drain, join.group, join.member.id);
  return mark != nullptr && copy.find_member(registry::target_of_mark(mark->spec)) != nullptr;
}

std::vector<registry::MemberName> drained_by(const registry::ViewDelta& change) {
  std::vector<registry::MemberName> drained;
  if (change.group != registry::group_of_marks(registry::MarkKind::drain)) return drained;
  for (const auto* const marks : {&change.joined, &change.updated}) {
    for (const auto& mark : *marks) drained.push_back(registry::target_of_mark(mark.spec));
  }
  return drained;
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
