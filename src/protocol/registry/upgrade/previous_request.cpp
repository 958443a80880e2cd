// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/registry/upgrade/previous_request.hpp"

#include <algorithm>
#include <string>
#include <string_view>
#include <variant>

#include "protocol/registry/conditions.hpp"
#include "protocol/registry/frozen/marks.hpp"
#include "protocol/registry/frozen/meta_keys.hpp"
#include "protocol/registry/frozen/old_commands.hpp"
#include "protocol/registry/rules.hpp"
#include "protocol/registry/upgrade/previous_commands.hpp"

namespace rollcall::registry::upgrade {
namespace {

std::unexpected<Result> answered(Status status, const Group* group = nullptr) {
  return std::unexpected(
      Result{.status = status, .number = group == nullptr ? 0 : group->number(), .group = {}});
}

std::unexpected<Result> not_found(const Group* group) {
  return answered(group == nullptr ? Status::no_such_group : Status::no_such_member, group);
}

/// Returns false if the meta has no room.
bool add_key(Meta& meta, std::string_view key, std::string value) {
  const auto at = meta.insert(std::ranges::lower_bound(meta, key, {}, &MetaEntry::key),
                              {std::string(key), std::move(value)});
  if (!problem_with(meta)) return true;
  meta.erase(at);
  return false;
}

/// Returns false if a field that the lease depends on has no room.
bool move_fields_to_keys(MemberSpec& spec) {
  std::string ends_with = std::exchange(spec.ends_with, {});
  const auto claim = std::exchange(spec.claim, std::nullopt);
  const auto joined_at = std::exchange(spec.joined_at, std::nullopt);
  std::string origin = (joined_at ? milliseconds_text(*joined_at) : "") + " " +
                       std::exchange(spec.agent, {}) + " " + std::exchange(spec.token_name, {});
  if (!ends_with.empty() && !add_key(spec.meta, frozen::ends_with_key, std::move(ends_with))) {
    return false;
  }
  if (claim && !add_key(spec.meta, frozen::claim_key, *claim) && !claim->empty()) return false;
  if (origin != "  ") add_key(spec.meta, frozen::origin_key, std::move(origin));
  return true;
}

/// The registry executes each request of a session once. So all claims of one id share a session,
/// and each takes the next number that its member knows of. Of two that have found the id free, the
/// second is then a repeat of the first, and changes nothing.
RequestId request_of_claim(const Join& join, const Registry& registry) {
  const std::string name = join.group + " " + join.member.id;
  const LifeId session{hash_bytes(name, 1), hash_bytes(name, 2) | 1U};
  const auto known = registry.sessions().all().find(session);
  std::uint64_t next = 1;
  if (known != registry.sessions().all().end()) {
    const auto& results = known->second.results;
    next = results.empty() ? known->second.answered_below : results.back().first + 1;
  }
  return {.client = session, .sequence = next, .answered_below = next};
}

/// A refusal of the other claim, such as for a full group, holds for this one too.
bool has_lost_claim(const Join& join, Status status, const Registry& registry) {
  if (status != Status::done && status != Status::unchanged) {
    return status == Status::already_answered || status == Status::unknown_session;
  }
  const Member* const holder = registry.find_member({join.group, join.member.id});
  return holder == nullptr || holder->spec.claim() != join.member.claim;
}

}  // namespace

bool must_read_before(const Action& action, const Registry& registry) {
  if (registry.has_version_7()) return false;
  const auto* const dismiss = std::get_if<Dismiss>(&action);
  return dismiss == nullptr || dismiss->member.incarnation == 0 ||
         registry.find_member(dismiss->member) == nullptr;
}

std::expected<PreviousRequest, Result> PreviousRequest::translate(Command& command,
                                                                  const Registry& registry) {
  PreviousRequest request(command.action);
  auto* const join = std::get_if<Join>(&request.original_);
  const auto is_new_name = [](std::string_view group) {
    return !frozen::is_group_name(group) || frozen::is_group_of_marks(group);
  };
  if (names_group(command.action, is_new_name)) {
    return answered(join == nullptr ? Status::no_such_group : Status::needs_upgrade);
  }
  std::expected<Action, Result> old = std::move(command.action);
  if (join != nullptr) {
    old = request.translate(*join, command, registry);
  } else if (auto* const dismiss = std::get_if<Dismiss>(&request.original_)) {
    old = request.translate(*dismiss, command.time, registry);
  } else if (auto* const drain = std::get_if<Drain>(&request.original_)) {
    old = request.translate(*drain, command.time, registry);
  } else if (kind_of(request.original_) > Kind::rebalance) {
    return answered(Status::needs_upgrade);
  }
  if (!old) return std::unexpected(std::move(old).error());
  command.action = *std::move(old);
  return request;
}

std::expected<Action, Result> PreviousRequest::translate(Join join, Command& command,
                                                         const Registry& registry) {
  // Only the registry knows which entry a join of `auto` means, so each would have a new time.
  if (join.group == auto_group) join.member.agent.clear();
  is_claim_ = !join.member.claim.value_or("").empty() && join.terms.shards == 0;
  const Group* const group = registry.find(join.group);
  if (const auto refusal = complete_join(join, group, command.time)) {
    return answered(*refusal, group);
  }
  if (!move_fields_to_keys(join.member)) return answered(Status::needs_upgrade);
  if (is_claim_) command.request = request_of_claim(join, registry);
  return join;
}

std::expected<Action, Result> PreviousRequest::translate(Dismiss& dismiss, WallTime now,
                                                         const Registry& registry) {
  using Reason = Dismiss::Reason;
  const Group* const group = registry.find(dismiss.member.group);
  const Member* const member = registry.find_member(dismiss.member);
  if (member == nullptr) return not_found(group);
  dismiss.member.incarnation = member->since;
  const Reason reason = dismiss.reason;
  const LeaseName lease{dismiss.member.group, dismiss.member.id, member->granted};
  if (group->shards() != nullptr && must_stay(*group, *member, reason)) {
    stays_ = dismiss.member;
    return Evict{Cause::removed, {lease}};
  }
  // A waiter is drained too, because its turn could come before an eviction does.
  if (must_stay_as_holder(*group, *member, reason)) return mark_drain(*group, *member, now);
  if (reason == Reason::released || reason == Reason::leave) {
    return Evict{Cause::removed, {lease, lease}};
  }
  if (reason == Reason::lapsed) return Evict{Cause::expired, {lease, lease}};
  // A worker goes at once only as expired.
  const bool has_expired = reason == Reason::process_ended || group->shards() != nullptr;
  return Evict{has_expired ? Cause::expired : Cause::removed, {lease}};
}

std::expected<Action, Result> PreviousRequest::translate(Drain& drain, WallTime now,
                                                         const Registry& registry) {
  const Group* const group = registry.find(drain.member.group);
  const Member* const member = registry.find_member(drain.member);
  if (member == nullptr) return not_found(group);
  if (const auto refusal = refusal_of_drain(*group, *member, drain.successor)) {
    return answered(*refusal, group);
  }
  if (!drain.successor.empty()) return answered(Status::needs_upgrade);
  drain.member.incarnation = member->since;
  if (group->shards() != nullptr) return SetWorker{drain.member, WorkerState::draining};
  return mark_drain(*group, *member, now);
}

std::expected<Action, Result> PreviousRequest::mark_drain(const Group& group, const Member& member,
                                                          WallTime now) {
  stays_ = {group.name(), std::string(member.spec.id()), member.since};
  if (!member.state.is_drained) return mark(frozen::drains_group, *stays_, now);
  std::unexpected<Result> unchanged = answered(Status::unchanged, &group);
  unchanged.error().incarnation = member.since;
  return unchanged;
}

std::optional<Action> PreviousRequest::to_repeat(const Result& answer) const {
  const bool has_missed =
      answer.status == Status::old_version ||
      (answer.status == Status::lease_renewed && std::holds_alternative<Dismiss>(original_));
  return has_missed ? std::optional(original_) : std::nullopt;
}

Result PreviousRequest::result(Result answer, const Registry& registry) const {
  if (is_claim_ && has_lost_claim(std::get<Join>(original_), answer.status, registry)) {
    return answered(Status::id_in_use).error();
  }
  if (!stays_ || (answer.status != Status::done && answer.status != Status::unchanged)) {
    return answer;
  }
  const Group* const group = registry.find(stays_->group);
  answer.number = group == nullptr ? 0 : group->number();
  answer.incarnation = stays_->incarnation;
  return answer;
}

}  // namespace rollcall::registry::upgrade
