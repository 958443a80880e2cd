// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/registry/group.hpp"

#include <algorithm>

#include "base/check.hpp"
#include "base/ids.hpp"
#include "base/leading.hpp"
#include "protocol/registry/mutants.hpp"

namespace rollcall::registry {
namespace {

/// A smaller group, such as a lock, is searched without an index.
constexpr std::size_t indexed_members_min = 8;

/// The lowest bit is only for unknown agents.
std::uint32_t bit_of_agent(std::string_view agent) {
  return agent.empty() ? 1U : 2U << (hash_bytes(agent) % 31);
}

std::uint32_t bit_of_lease(const Record& spec) {
  if (spec.ttl() == Duration::zero()) return 0;
  return bit_of_agent(spec.origin().agent);
}

Member without_state(Member member) {
  member.state = {};
  return member;
}

}  // namespace

const Member* Group::find(std::string_view id) const {
  if (by_id_.empty()) {
    for (const auto& [standing, member] : members_) {
      if (member.spec.id() == id) return &member;
    }
  }
  const auto at = by_id_.find(id);
  return at == by_id_.end() ? nullptr : at->second;
}

const Member* Group::leader() const {
  return members_.empty() ? nullptr : &members_.begin()->second;
}

View Group::view(std::size_t listed_max) const {
  View view;
  view.group = name_;
  view.number = number_;
  view.cause = cause_;
  view.term = term_;
  view.index = index_;
  const std::size_t count = std::min(members_.size(), listed_max);
  view.members.reserve(count);
  for (auto at = members_.begin(); view.members.size() < count; ++at) {
    view.members.emplace_back(at->second.spec.id());
  }
  if (!view.members.empty()) view.leader = view.members.front();
  return view;
}

bool Group::may_have_lease_of(std::string_view agent) const {
  return (agent_bits_ & bit_of_agent(agent)) != 0;
}

bool Group::is_holder(const Member& member) const {
  return sharing_ ? member.standing <= sharing_->last_holder : &member == leader();
}

bool Group::is_condemned(const Member& member) const {
  return shards() != nullptr &&
         shards()->workers().at(member.standing).state == WorkerState::condemned;
}

bool Group::is_draining(const Member& member) const {
  if (shards() == nullptr) return member.state.is_drained;
  return shards()->workers().at(member.standing).state == WorkerState::draining;
}

std::optional<WallTime> Group::held_since(const Member& member) const {
  const auto joined_at = member.spec.origin().joined_at;
  if (!joined_at || (shards() == nullptr && !is_holder(member))) return std::nullopt;
  return std::max(*joined_at, member.state.turn_began);
}

std::vector<const Member*> Group::successors_in(const ViewDelta& view) const {
  std::vector<const Member*> successors;
  if (view.left.empty() || terms().shards > 0) return successors;
  const std::size_t limit = terms().limit;
  auto next = members_.begin();
  for (std::size_t place = 0; place < limit && next != members_.end(); ++place, ++next) {
    const Member& member = next->second;
    if (place + view.left.size() < limit || member.since == view.number) continue;
    const auto gone_ahead = std::ranges::count_if(
        view.left, [&member](const auto& one) { return one.standing < member.standing; });
    if (place + static_cast<std::size_t>(gone_ahead) >= limit) successors.push_back(&member);
  }
  return successors;
}

void Group::set_terms(const Terms& terms) {
  if (terms.is_plain()) return sharing_.reset();
  if (!sharing_) sharing_ = std::make_unique<Sharing>();
  sharing_->terms = terms;
  if (terms.shards > 0 && !sharing_->shards) {
    sharing_->shards = std::make_unique<ShardTable>(terms.shards);
  }
}

void Group::find_holders() {
  std::size_t left = sharing_->terms.limit + (is_mutant(SharingMutant::one_more_holder) ? 1 : 0);
  for (auto at = members_.begin(); at != members_.end() && left > 0; ++at, --left) {
    sharing_->last_holder = at->first;
  }
}

void Group::append(Member member) {
  const std::uint64_t place = member.standing;
  agent_bits_ |= bit_of_lease(member.spec);
  if (member.state.is_drained) ++drained_count_;
  const Member& last = members_.emplace_hint(members_.end(), place, std::move(member))->second;
  if (!by_id_.empty()) {
    by_id_.emplace(last.spec.id(), &last);
  } else if (size() >= indexed_members_min) {
    for (const auto& [standing, one] : members_) by_id_.emplace(one.spec.id(), &one);
  }
}

void Group::add(Record spec, std::uint64_t index, ViewDelta& draft) {
  ROLLCALL_CHECK(find(spec.id()) == nullptr);
  const std::uint64_t standing = next_standing_++;
  Member member{
      .spec = std::move(spec), .since = number_ + 1, .standing = standing, .granted = index};
  draft.joined.push_back(member);
  if (shards() != nullptr) shards()->add_worker(standing);
  append(std::move(member));
}

void Group::update(const Member& member, Record spec, std::uint64_t index, ViewDelta& draft) {
  replace_record(member, std::move(spec));
  grant(member, index);
  draft.updated.push_back(without_state(member));
}

void Group::replace_record(const Member& member, Record spec) {
  ROLLCALL_CHECK(member.spec.id() == spec.id());
  Member& mine = members_.at(member.standing);
  auto indexed = by_id_.extract(mine.spec.id());  // its key points into the old record
  mine.spec = std::move(spec);
  agent_bits_ |= bit_of_lease(mine.spec);
  if (indexed) {
    indexed.key() = mine.spec.id();
    by_id_.insert(std::move(indexed));
  }
}

void Group::set_state(const Member& member, const MemberState& state) {
  if (member.state.is_drained) --drained_count_;
  if (state.is_drained) ++drained_count_;
  members_.at(member.standing).state = state;
}

void Group::grant(const Member& member, std::uint64_t index) {
  members_.at(member.standing).granted = index;
}

void Group::remove(const Member& member, Cause cause, ViewDelta& draft) {
  const std::uint64_t standing = member.standing;
  draft.left.push_back({.id = std::string(member.spec.id()),
                        .life = member.spec.life(),
                        .standing = standing,
                        .cause = cause});
  if (member.state.is_drained) --drained_count_;
  by_id_.erase(member.spec.id());
  members_.erase(standing);
  if (shards() != nullptr) shards()->remove_worker(standing);
  if (!members_.empty()) return;
  by_id_ = decltype(by_id_)();
  agent_bits_ = 0;
}

void Group::promote(const Member& member, ViewDelta& draft) {
  if (&member == leader()) return;
  draft.promoted = member.standing;
  // The nodes keep their addresses, which the index holds.
  auto first = members_.extract(members_.begin());
  auto other = members_.extract(draft.promoted);
  std::swap(first.key(), other.key());
  std::swap(first.mapped().standing, other.mapped().standing);
  members_.insert(std::move(first));
  members_.insert(std::move(other));
}

/// The choice counts only for the leader that it was made for, and only while the successor waits.
void Group::promote_successor(ViewDelta& draft) {
  const auto has_led = [this](const Departure& one) {
    return members_.empty() || one.standing < members_.begin()->first;
  };
  if (!std::ranges::any_of(draft.left, has_led)) return;
  const auto next = members_.find(std::exchange(successor_, 0));
  if (next == members_.end() || next->second.state.is_drained) return;
  if (!is_mutant(ConditionMutant::successor_ignored)) promote(next->second, draft);
}

void Group::commit(ViewDelta& draft, const Stamp& stamp) {
  ROLLCALL_CHECK(!draft.is_empty() || shards() != nullptr);
  if (successor_ != 0) promote_successor(draft);
  cause_ = draft.joined.empty() ? Cause::updated : Cause::joined;
  for (const Departure& one : draft.left) cause_ = std::max(cause_, one.cause);
  ++number_;
  term_ = stamp.term;
  index_ = stamp.index;
  draft.group = name_;
  draft.number = number_;
  draft.cause = cause_;
  draft.term = term_;
  draft.index = index_;
  draft.leader = members_.empty() ? std::string_view() : leader()->spec.id();
  if (!members_.empty()) {
    takes_turns_ = leader()->state.takes_turns;
    is_reserved_ = (stamp.has_version_7 && takes_turns_) ||
                   leader()->spec.meta(auto_meta_key) == auto_meta_off;
  }
  for (const Member* const one : successors_in(draft)) {
    members_.at(one->standing).state.turn_began = stamp.time;
  }
  ROLLCALL_CHECK(by_id_.empty() || members_.size() == by_id_.size());
  if (!sharing_) return;
  is_reserved_ = true;
  find_holders();
  if (members_.empty()) sharing_->shards.reset();
  if (shards() != nullptr) shards()->place(number_);
}

void Group::renumber(std::uint64_t number, std::uint64_t term, std::uint64_t index) {
  ROLLCALL_CHECK(number > number_);
  number_ = number;
  if (members_.empty()) return;
  if (shards() != nullptr) shards()->renumber(number);
  cause_ = Cause::renumbered;
  term_ = term;
  index_ = index;
}

void Group::rejoin_all() {
  for (auto& [standing, member] : members_) member.since = number_;
}

void Group::restore(const Heading& heading) {
  next_standing_ = heading.next_standing;
  cause_ = heading.cause;
  term_ = heading.term;
  index_ = heading.index;
}

void Group::restore(const Terms& terms) {
  set_terms(terms);
  if (!sharing_) return;
  find_holders();
  if (members_.empty()) sharing_->shards.reset();
}

bool Group::restore(Member member) {
  const std::uint64_t standing = member.standing;
  if (standing == 0 || standing >= next_standing_ || member.since > number_) return false;
  if (!members_.empty() && members_.rbegin()->first >= standing) return false;
  if (find(member.spec.id()) != nullptr) return false;
  append(std::move(member));
  return true;
}

}  // namespace rollcall::registry
