// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// The commands that name one member of a group, and change or end its lease.
#include <optional>
#include <string>
#include <utility>

#include "protocol/registry/conditions.hpp"
#include "protocol/registry/mutants.hpp"
#include "protocol/registry/registry.hpp"

namespace rollcall::registry {
namespace {

Result result_in(const Group& group, Status status) {
  return {.status = status, .number = group.number(), .group = {}};
}

Cause cause_of(Dismiss::Reason reason) {
  using enum Dismiss::Reason;
  if (reason == released || reason == leave) return Cause::left;
  return reason == lapsed || reason == process_ended ? Cause::expired : Cause::removed;
}

std::optional<Loss::Reason> loss_of(Dismiss::Reason reason) {
  if (reason == Dismiss::Reason::lapsed) return Loss::Reason::not_renewed;
  if (reason == Dismiss::Reason::process_ended) return Loss::Reason::process_ended;
  if (cause_of(reason) == Cause::removed) return Loss::Reason::removed;
  return std::nullopt;
}

}  // namespace

Result Registry::missing(const MemberName& name) const {
  const Group* const group = find(name.group);
  if (group == nullptr) return {.status = Status::no_such_group, .group = {}};
  return result_in(*group, Status::no_such_member);
}

Result Registry::run(const Dismiss& dismiss, Applied& applied) {
  const Member* const member = find_member(dismiss.member);
  if (member == nullptr) return missing(dismiss.member);
  Group& group = *groups_.find(dismiss.member.group);
  if (!must_stay(group, *member, dismiss.reason)) {
    if (const auto loss = loss_of(dismiss.reason)) {
      note_loss(applied.losses, group, *member, *loss, time_);
    }
    ViewDelta draft;
    remove(group, *member, cause_of(dismiss.reason), draft);
    commit(group, draft, applied);
    return result_in(group, Status::done);
  }
  Result result;
  if (group.shards() == nullptr) {
    result = result_in(group, drain(group, *member, applied) ? Status::done : Status::unchanged);
  } else {
    note_loss(applied.losses, group, *member, Loss::Reason::removed, time_);
    result = commit_shards(group, condemn(group, *member, Condemned::removed, applied), applied);
  }
  result.incarnation = member->since;
  return result;
}

Result Registry::run(const Drain& command, Applied& applied) {
  const Member* const member = find_member(command.member);
  if (member == nullptr) return missing(command.member);
  Group& group = *groups_.find(command.member.group);
  if (const auto refusal = refusal_of_drain(group, *member, command.successor)) {
    return result_in(group, *refusal);
  }
  if (group.shards() != nullptr) {
    return run(SetWorker{command.member, WorkerState::draining}, applied);
  }
  bool has_changed = drain(group, *member, applied);
  if (const Member* const successor = group.find(command.successor)) {
    has_changed = has_changed || group.successor() != successor->standing;
    group.set_successor(successor->standing);
  }
  Result result = result_in(group, has_changed ? Status::done : Status::unchanged);
  result.incarnation = member->since;
  return result;
}

bool Registry::drain(Group& group, const Member& member, Applied& applied) {
  if (member.state.is_drained) return false;
  note_loss(applied.losses, group, member, Loss::Reason::drained, time_);
  MemberState state = member.state;
  state.is_drained = true;
  group.set_state(member, state);
  applied.drained.push_back({group.name(), std::string(member.spec.id()), member.since});
  return true;
}

Result Registry::run(const SetMeta& change, Applied& applied) {
  MemberName name = change.member;
  if (is_mutant(ConditionMutant::meta_of_any_holder)) name.incarnation = 0;
  const Member* const member = find_member(name);
  if (member == nullptr) return missing(name);
  Group& group = *groups_.find(name.group);
  if (group.must_run_out(*member) && !is_mutant(ConditionMutant::meta_of_drained)) {
    return missing(name);
  }
  Record next = record_of(with_meta(*member, change.meta));
  if (next == member->spec) return result_in(group, Status::unchanged);
  const std::size_t before = member->spec.content_bytes();
  const std::size_t after = next.content_bytes();
  if (!may_resize(before, after)) return result_in(group, Status::registry_full);
  content_bytes_ = content_bytes_ - before + after;
  ViewDelta draft;
  group.update(*member, std::move(next), member->granted, draft);
  commit(group, draft, applied);
  return result_in(group, Status::done);
}

Result Registry::run(const ReportLapse& report, Applied& applied) {
  const Member* const member = find_member(report.member);
  if (member == nullptr) return missing(report.member);
  Group& group = *groups_.find(report.member.group);
  note_loss(applied.losses, group, *member, Loss::Reason::not_renewed, time_);
  MemberState state = member->state;
  state.lapsed_at = time_;
  group.set_state(*member, state);
  return result_in(group, Status::done);
}

}  // namespace rollcall::registry
