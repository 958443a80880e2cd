// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/registry/conditions.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "base/leading.hpp"
#include "protocol/registry/mutants.hpp"
#include "protocol/registry/rules.hpp"

namespace rollcall::registry {
namespace {

/// A turn keeps the key that reserves its group, unless the new meta has no room for it.
void keep_auto_key(MemberSpec& spec, const Member& present) {
  const auto value = present.spec.meta(auto_meta_key);
  if (!present.state.takes_turns || !value) return;
  auto at = std::ranges::lower_bound(spec.meta, auto_meta_key, {}, &MetaEntry::key);
  if (at != spec.meta.end() && at->key == auto_meta_key) return;
  at = spec.meta.insert(at, {std::string(auto_meta_key), std::string(*value)});
  if (problem_with(spec.meta)) spec.meta.erase(at);
}

/// A member that nothing removes would block an empty group of turns for good. It is most likely a
/// former holder, which has changed its meta too late.
bool is_of_other_kind(const Join& join, const Group& group) {
  if (takes_turns(join) == group.takes_turns()) return false;
  if (group.is_empty()) {
    return group.takes_turns() && join.member.ttl == Duration::zero() &&
           join.member.check.kind == CheckKind::none &&
           !is_mutant(ConditionMutant::late_update_creates);
  }
  // Other terms have a refusal of their own.
  return join.terms.is_plain() && group.terms().is_plain() &&
         !is_mutant(ConditionMutant::kinds_mix);
}

void date_origin(MemberSpec& spec, std::optional<WallTime> joined_at) {
  if (spec.ttl == Duration::zero()) spec.agent.clear();
  spec.joined_at = spec.agent.empty() ? std::nullopt : joined_at;
}

/// Apart from the origin. The sizes tell whether the record has further meta, without decoding it.
bool says_the_same(const MemberSpec& spec, const Record& stored) {
  const auto is_stored = [&](const MetaEntry& one) { return stored.meta(one.key) == one.value; };
  const Origin origin = stored.origin();
  return spec.address == stored.address() && spec.ttl == stored.ttl() &&
         spec.ends_with == stored.ends_with() && std::ranges::all_of(spec.meta, is_stored) &&
         spec.check == stored.check() &&
         content_bytes(spec) - spec.agent.size() - spec.token_name.size() ==
             stored.content_bytes() - origin.agent.size() - origin.token_name.size();
}

/// A join that changes nothing else keeps the origin, so that it makes no view. One that changes
/// the entry keeps the time.
void keep_origin(MemberSpec& spec, const Record& stored, WallTime now) {
  const Origin origin = stored.origin();
  if (says_the_same(spec, stored)) {
    spec.agent = origin.agent;
    spec.token_name = origin.token_name;
    spec.joined_at = origin.joined_at;
  } else {
    date_origin(spec, stored.ttl() == Duration::zero() ? now : origin.joined_at);
  }
}

std::optional<Status> complete_update(MemberSpec& spec, const Member& present, WallTime now) {
  if (present.state.is_drained && !is_mutant(ConditionMutant::join_renews_drained)) {
    return Status::id_in_use;
  }
  const Record& stored = present.spec;
  if (spec.claim && !is_mutant(ConditionMutant::loser_overwrites)) {
    if (*spec.claim != stored.claim().value_or("")) return Status::id_in_use;
    spec = stored.decode();
    return std::nullopt;
  }
  keep_auto_key(spec, present);
  if (stored.claim() && !spec.claim && !is_mutant(ConditionMutant::update_replaces_lease)) {
    MemberSpec updated = stored.decode();
    updated.address = std::move(spec.address);
    updated.meta = std::move(spec.meta);
    spec = std::move(updated);
    return std::nullopt;
  }
  if (present.state.takes_turns && spec.ttl == Duration::zero() &&
      !is_mutant(ConditionMutant::update_strips_turn)) {
    spec.ttl = stored.ttl();
  }
  keep_origin(spec, stored, now);
  return std::nullopt;
}

}  // namespace

bool takes_turns(const Newcomer& newcomer) {
  if (!newcomer.terms.is_plain()) return true;
  return newcomer.has_auto_key && newcomer.ttl > Duration::zero() && newcomer.group != auto_group &&
         !is_last_run(newcomer.group, newcomer.id);
}

bool takes_turns(const Join& join) {
  const MemberSpec& spec = join.member;
  return takes_turns({join.group, spec.id, join.terms, spec.ttl,
                      std::ranges::contains(spec.meta, auto_meta_key, &MetaEntry::key)});
}

std::optional<Status> complete_join(Join& join, const Group* group, WallTime now) {
  MemberSpec& spec = join.member;
  const Member* const present = group == nullptr ? nullptr : group->find(spec.id);
  if (present != nullptr && (spec.life.id.is_nobody() || spec.life == present->spec.life())) {
    return complete_update(spec, *present, now);
  }
  if (group != nullptr && is_of_other_kind(join, *group)) return Status::other_kind;
  date_origin(spec, now);
  return std::nullopt;
}

MemberSpec with_meta(const Member& member, Meta meta) {
  MemberSpec spec = member.spec.decode();
  spec.meta = std::move(meta);
  keep_auto_key(spec, member);
  return spec;
}

bool must_stay(const Group& group, const Member& member, Dismiss::Reason reason) {
  return (group.shards() != nullptr || group.is_holder(member)) &&
         must_stay_as_holder(group, member, reason);
}

/// An operator also spares a leader that has made its own lease with a bare join.
bool must_stay_as_holder(const Group& group, const Member& member, Dismiss::Reason reason) {
  using Reason = Dismiss::Reason;
  if (reason != Reason::leave && reason != Reason::remove) return false;
  if (member.spec.ttl() == Duration::zero()) return false;
  if (group.shards() != nullptr) return !is_mutant(SharingMutant::removes_at_once);
  if (member.state.takes_turns) return !is_mutant(ConditionMutant::holder_goes_at_once);
  return reason == Reason::remove && !member.spec.claim() &&
         !is_last_run(group.name(), member.spec.id());
}

/// The holders of a semaphore keep their order, because their tokens are their incarnations.
std::optional<Status> refusal_of_drain(const Group& group, const Member& member,
                                       std::string_view successor) {
  if (member.spec.ttl() == Duration::zero()) return Status::no_lease;
  if (successor.empty()) return std::nullopt;
  const Member* const next = group.find(successor);
  const bool is_waiting = next != nullptr && next != &member && !next->state.is_drained;
  if (group.terms().is_plain() && group.leader() == &member && is_waiting) return std::nullopt;
  return Status::no_successor;
}

}  // namespace rollcall::registry
