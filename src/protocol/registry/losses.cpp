// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/registry/losses.hpp"

#include <optional>
#include <utility>

#include "base/leading.hpp"
#include "protocol/registry/marks.hpp"

namespace rollcall::registry {
namespace {

using LossReason = Loss::Reason;

/// The leader's own decisions belong to no session, and those of a witness do.
std::optional<LossReason> reason_of(const Evict& evict, const RequestId& request) {
  if (evict.cause == Cause::check_failed) return LossReason::check_failed;
  const bool is_by_holder = evict.leases.size() == 2 && evict.leases[0] == evict.leases[1];
  if (evict.cause == Cause::removed) {
    return is_by_holder ? std::nullopt : std::optional(LossReason::removed);
  }
  const bool is_witnessed = !request.client.is_nobody() && !is_by_holder;
  return is_witnessed ? LossReason::process_ended : LossReason::not_renewed;
}

bool has_work_to_lose(const Registry& registry, const Group& group, const Member& member) {
  if (is_group_of_marks(group.name()) || is_last_run(group.name(), member.spec.id())) return false;
  if (group.shards() != nullptr) {
    return !group.is_condemned(member) &&
           !group.shards()->workers().at(member.standing).shards.empty();
  }
  const bool can_lose = member.spec.ttl() > Duration::zero() || member.spec.has_check();
  return can_lose && group.is_holder(member) && !is_drained(registry, group.name(), member);
}

}  // namespace

std::string_view to_text(Loss::Reason reason) {
  return Loss::reason_names.at(std::to_underlying(reason));
}

std::vector<Loss> losses_by(const Command& command, const Registry& registry) {
  std::vector<Loss> losses;
  const auto add_if = [&](const MemberName& name, LossReason reason, const auto& is_meant) {
    const Member* const member = registry.find_member(name);
    const Group* const group = registry.find(name.group);
    if (member != nullptr && is_meant(*group, *member) &&
        has_work_to_lose(registry, *group, *member)) {
      losses.push_back({name.group, member->spec, reason});
    }
  };
  if (const auto* const evict = std::get_if<Evict>(&command.action)) {
    const auto reason = reason_of(*evict, command.request);
    for (std::size_t i = 0; reason && i < evict->leases.size(); ++i) {
      const LeaseName& lease = evict->leases[i];
      if (i > 0 && lease == evict->leases[i - 1]) continue;
      add_if({lease.group, lease.id}, *reason, [&](const Group& group, const Member& one) {
        const bool is_counted = reason == LossReason::not_renewed &&
                                time_of_mark(registry, MarkKind::lapse, group.name(), one);
        return one.granted == lease.granted && !is_counted;
      });
    }
  } else if (const auto* const leave = std::get_if<Leave>(&command.action)) {
    add_if({leave->group, leave->id}, LossReason::removed,
           [](const Group& group, const Member&) { return group.shards() != nullptr; });
  } else if (const auto* const change = std::get_if<SetWorker>(&command.action)) {
    add_if(change->worker, LossReason::condemned, [change](const Group& group, const Member& one) {
      return change->state == WorkerState::condemned && group.shards() != nullptr &&
             group.shards()->workers().at(one.standing).asked > 0;
    });
  } else if (const auto* const join = std::get_if<Join>(&command.action);
             join != nullptr && is_group_of_marks(join->group) &&
             join->group != group_of_marks(MarkKind::turn)) {
    const bool is_drain = join->group == group_of_marks(MarkKind::drain);
    const MarkKind kind = is_drain ? MarkKind::drain : MarkKind::lapse;
    add_if(target_of_mark(Record(join->member)),
           is_drain ? LossReason::drained : LossReason::not_renewed,
           [&](const Group& group, const Member& one) {
             return !time_of_mark(registry, kind, group.name(), one);
           });
  }
  return losses;
}

}  // namespace rollcall::registry
