// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/log/group_trace.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/phrases.hpp"

namespace rollcall::member {
namespace {

bool is_involuntary(const registry::Departure& departure) {
  return departure.cause != registry::Cause::left && departure.cause != registry::Cause::rejoined;
}

bool changes_leader(const registry::ViewDelta& delta, const registry::Group* group) {
  const registry::Member* const leader = group == nullptr ? nullptr : group->find(delta.leader);
  if (leader == nullptr) return true;
  return leader->since == delta.number ||
         std::ranges::any_of(delta.left,
                             [leader](const auto& one) { return one.standing < leader->standing; });
}

GroupNote::Kind kind_of_change(const registry::ViewDelta& delta, const registry::Group* group) {
  const registry::Terms terms = group == nullptr ? registry::Terms() : group->terms();
  if (terms.shards > 0) return GroupNote::Kind::workers;
  return terms.is_plain() && changes_leader(delta, group) ? GroupNote::Kind::leader
                                                          : GroupNote::Kind::removal;
}

/// The name up to its first number, which may be hexadecimal, or else without its last part:
/// "orders/" for both "orders/c0ffee42" and "orders/alice".
std::string_view family_of_group(std::string_view name) {
  const std::size_t digit = name.find_first_of("0123456789");
  if (digit == std::string_view::npos) {
    return name.substr(0, std::min(name.find_last_of("/:"), name.size()) + 1);
  }
  return name.substr(0, name.substr(0, digit).find_last_not_of("abcdef") + 1);
}

GroupNote describe_change(const registry::ViewDelta& delta, GroupNote::Kind kind) {
  std::vector<std::string> left(delta.left.size());
  std::ranges::transform(delta.left, left.begin(), &registry::Departure::id);
  std::vector<std::string> joined(delta.joined.size());
  std::ranges::transform(delta.joined, joined.begin(),
                         [](const auto& one) { return std::string(one.spec.id()); });
  return {.kind = kind,
          .group = delta.group,
          .view = delta.number,
          .cause = to_text(delta.cause),
          .leader = delta.leader,
          .left = first_few(left),
          .joined = first_few(joined)};
}

}  // namespace

std::optional<GroupNote> GroupTrace::on_change(const registry::ViewDelta& delta,
                                               const registry::Group* group, Instant now) {
  if (delta.group == registry::cluster_group) return std::nullopt;
  if (delta.left.empty() && delta.joined.empty()) return std::nullopt;
  const GroupNote::Kind kind = kind_of_change(delta, group);
  const bool is_removal = std::ranges::any_of(delta.left, is_involuntary);
  if (!is_removal && kind == GroupNote::Kind::removal) return std::nullopt;
  const std::size_t changes = is_removal ? 0 : count_change(delta.group, now);
  if (changes > busy_changes) return std::nullopt;
  if (!(is_removal ? removals_.allow(now) : allow_voluntary(delta, now))) {
    ++omitted_;
    return std::nullopt;
  }
  remember(delta.group, now);
  GroupNote note = describe_change(delta, kind);
  note.is_busy = changes == busy_changes;
  note.omitted = std::exchange(omitted_, 0);
  return note;
}

std::optional<GroupNote> GroupTrace::on_condemned(const registry::Condemnation& condemnation,
                                                  Instant now) {
  if (!removals_.allow(now)) {
    ++omitted_;
    return std::nullopt;
  }
  return GroupNote{.kind = GroupNote::Kind::condemnation,
                   .group = condemnation.group,
                   .view = condemnation.view,
                   .cause = condemnation.was_stuck ? "stuck" : "removed",
                   .worker = condemnation.id,
                   .omitted = std::exchange(omitted_, 0)};
}

std::optional<GroupNote> GroupTrace::on_loss(const registry::Loss& loss,
                                             const registry::Group& cluster, Instant now) {
  if (!losses_.allow(now)) {
    ++omitted_losses_;
    return std::nullopt;
  }
  GroupNote note{.kind = GroupNote::Kind::loss,
                 .group = loss.group,
                 .omitted = std::exchange(omitted_losses_, 0),
                 .loss = LostLease::of(loss)};
  note.is_agent_gone = !note.loss.agent.empty() && cluster.find(note.loss.agent) == nullptr;
  return note;
}

std::size_t GroupTrace::count_change(const std::string& group, Instant now) {
  const auto found = paces_.find(group);
  if (found == paces_.end()) return 1;
  Pace& pace = found->second;
  if (now - std::exchange(pace.last_change, now) >= calm_time) pace.changes = 0;
  return ++pace.changes;
}

void GroupTrace::remember(const std::string& group, Instant now) {
  paces_.try_emplace(group, Pace{.last_change = now, .changes = 1});
  if (paces_.size() <= groups_max) return;
  paces_.erase(
      std::ranges::min_element(paces_, {}, [](const auto& one) { return one.second.last_change; }));
}

/// A group that has had a note gets the higher limit, so that the log also shows how its term
/// ended.
bool GroupTrace::allow_voluntary(const registry::ViewDelta& delta, Instant now) {
  const bool has_successor = !delta.left.empty() && !delta.leader.empty();
  if (has_successor || paces_.contains(delta.group)) return hand_overs_.allow(now);
  constexpr std::size_t family_slots = 512;
  families_.resize(family_slots, RateLimit(10, calm_time));
  return families_[hash_bytes(family_of_group(delta.group)) % family_slots].allow(now) &&
         first_leaders_.allow(now);
}

}  // namespace rollcall::member
