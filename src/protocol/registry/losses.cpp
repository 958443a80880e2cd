// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/registry/losses.hpp"

#include <chrono>
#include <optional>
#include <utility>

#include "base/leading.hpp"
#include "protocol/registry/frozen/old_commands.hpp"
#include "protocol/registry/registry.hpp"

namespace rollcall::registry {
namespace {

using LossReason = Loss::Reason;

/// Reports of a lapse that come this close together are about the same one.
constexpr Duration same_lapse_within = std::chrono::seconds(1);

/// The leader's own decisions belong to no session, and those of a witness do.
std::optional<LossReason> reason_of(const Evict& evict, const RequestId& request) {
  if (evict.cause == Cause::check_failed) return LossReason::check_failed;
  const bool is_by_holder = frozen::is_by_holder(evict);
  if (evict.cause == Cause::removed) {
    return is_by_holder ? std::nullopt : std::optional(LossReason::removed);
  }
  const bool is_witnessed = !request.client.is_nobody() && !is_by_holder;
  return is_witnessed ? LossReason::process_ended : LossReason::not_renewed;
}

bool has_work_to_lose(const Group& group, const Member& member) {
  if (is_last_run(group.name(), member.spec.id())) return false;
  if (group.shards() != nullptr) {
    return !group.is_condemned(member) &&
           !group.shards()->workers().at(member.standing).shards.empty();
  }
  const bool can_lose = member.spec.ttl() > Duration::zero() || member.spec.has_check();
  return can_lose && group.is_holder(member) && !member.state.is_drained;
}

}  // namespace

std::string_view to_text(Loss::Reason reason) {
  return Loss::reason_names.at(std::to_underlying(reason));
}

void note_loss(std::vector<Loss>& losses, const Group& group, const Member& member,
               Loss::Reason reason, WallTime now) {
  const WallTime lapsed_at = member.state.lapsed_at;
  const bool is_counted = reason == LossReason::not_renewed && lapsed_at != WallTime() &&
                          std::chrono::abs(now - lapsed_at) <= same_lapse_within;
  if (!is_counted && has_work_to_lose(group, member)) {
    losses.push_back({group.name(), member.spec, reason});
  }
}

std::vector<Loss> losses_by(const Command& command, const Registry& registry) {
  std::vector<Loss> losses;
  const auto add_if = [&](const MemberName& name, LossReason reason, const auto& is_meant) {
    const Member* const member = registry.find_member(name);
    const Group* const group = registry.find(name.group);
    if (member != nullptr && is_meant(*group, *member)) {
      note_loss(losses, *group, *member, reason, command.time);
    }
  };
  if (const auto* const evict = std::get_if<Evict>(&command.action)) {
    const auto reason = reason_of(*evict, command.request);
    for (std::size_t i = 0; reason && i < evict->leases.size(); ++i) {
      const LeaseName& lease = evict->leases[i];
      if (i > 0 && lease == evict->leases[i - 1]) continue;
      add_if({lease.group, lease.id}, *reason,
             [&](const Group&, const Member& one) { return one.granted == lease.granted; });
    }
  } else if (const auto* const leave = std::get_if<Leave>(&command.action)) {
    add_if({leave->group, leave->id}, LossReason::removed,
           [](const Group& group, const Member&) { return group.shards() != nullptr; });
  } else if (const auto* const change = std::get_if<SetWorker>(&command.action)) {
    add_if(change->worker, LossReason::condemned, [change](const Group& group, const Member& one) {
      return change->state == WorkerState::condemned && group.shards() != nullptr &&
             group.shards()->workers().at(one.standing).asked > 0;
    });
  }
  return losses;
}

}  // namespace rollcall::registry
