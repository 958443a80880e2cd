// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/election/agent_side.hpp"

#include <algorithm>
#include <utility>

#include "base/leading.hpp"
#include "client/election/position.hpp"
#include "protocol/registry/marks.hpp"
#include "protocol/registry/origin.hpp"
#include "protocol/registry/rules.hpp"

namespace rollcall::election {
namespace {

/// Leaves a key that is there already. Returns false if the meta has no room.
bool add_if_room(registry::MemberSpec& spec, std::string_view key, std::string_view value) {
  auto at = std::ranges::lower_bound(spec.meta, key, {}, &registry::MetaEntry::key);
  if (at != spec.meta.end() && at->key == key) return true;
  at = spec.meta.insert(at, {std::string(key), std::string(value)});
  if (!registry::problem_with(spec)) return true;
  spec.meta.erase(at);
  return false;
}

/// A candidate's entry has a claim, unless its meta has no room for one.
bool may_be_candidate(const registry::Record& entry) {
  if (entry.ttl() == Duration::zero()) return false;
  registry::MemberSpec spec = entry.decode();
  std::erase_if(spec.meta, [](const auto& one) { return one.key == registry::origin_meta_key; });
  constexpr std::size_t claim_bytes_max = 128;
  return entry.meta(claim_meta_key) ||
         !add_if_room(spec, claim_meta_key, std::string(claim_bytes_max, 'x'));
}

}  // namespace

bool is_plain_member(const registry::Record& spec) {
  return !spec.meta(auto_meta_key) && (spec.ttl() == Duration::zero() || spec.meta(claim_meta_key));
}

bool must_keep_turn(const registry::Group& group, const registry::Member& member,
                    registry::Cause cause) {
  const registry::Record& spec = member.spec;
  if (spec.ttl() == Duration::zero() || is_last_run(group.name(), spec.id())) return false;
  if (group.terms().limit > 1 || spec.meta(auto_meta_key)) return true;
  return cause == registry::Cause::removed && !is_plain_member(spec);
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

void keep_lease(registry::Join& join, const registry::Registry& copy) {
  if (join.member.ttl != Duration::zero()) return;
  const registry::Member* const member = copy.find_member({join.group, join.member.id});
  if (member == nullptr || !may_be_candidate(member->spec)) return;
  const registry::Record& present = member->spec;
  join.member.ttl = present.ttl();
  add_if_room(join.member, claim_meta_key, present.meta(claim_meta_key).value_or(""));
  for (const std::string_view key : {auto_meta_key, ends_with_meta_key}) {
    if (const auto value = present.meta(key)) add_if_room(join.member, key, *value);
  }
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
