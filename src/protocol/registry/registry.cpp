// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/registry/registry.hpp"

#include <algorithm>
#include <chrono>
#include <ranges>
#include <utility>

#include "base/check.hpp"
#include "protocol/registry/conditions.hpp"
#include "protocol/registry/frozen/marks.hpp"
#include "protocol/registry/frozen/old_commands.hpp"
#include "protocol/registry/limits.hpp"
#include "protocol/registry/member_codec.hpp"
#include "protocol/registry/mutants.hpp"

namespace rollcall::registry {
namespace {

Result result_of(Status status, std::uint64_t number = 0) {
  Result result;
  result.status = status;
  result.number = number;
  return result;
}
Result granted(Status status, std::uint64_t index) {
  Result result;
  result.status = status;
  result.granted = index;
  return result;
}

/// Whether the life that is meant is the one that is there.
bool is_meant(const Life& meant, const Life& present) {
  return meant.id.is_nobody() || meant == present;
}

/// Whether a member that goes for this cause has certainly stopped working.
bool ends_work(Cause cause) {
  return cause == Cause::left || cause == Cause::expired ||
         is_mutant(SharingMutant::removes_at_once);
}

/// Of the one client that a request is about.
std::optional<std::string> token_name_of_target(const Action& action, const Registry& registry) {
  const auto of = [&registry](std::string_view name, std::string_view id) {
    const Group* const group = registry.find(name);
    const Member* const member = group == nullptr ? nullptr : group->find(id);
    const Origin origin = member == nullptr ? Origin() : member->spec.origin();
    return origin == Origin() ? std::nullopt : std::optional(std::string(origin.token_name));
  };
  const auto of_target = [&of](const auto& one) -> std::optional<std::string> {
    if constexpr (requires { one.member.group; }) {
      return of(one.member.group, one.member.id);
    } else if constexpr (requires { one.member; }) {
      return of(one.group, one.member.id);
    } else if constexpr (requires { one.id; }) {
      return of(one.group, one.id);
    } else if constexpr (requires { one.worker; }) {
      return of(one.worker.group, one.worker.id);
    } else if constexpr (requires { one.leases; }) {
      return of(one.leases.front().group, one.leases.front().id);
    } else {
      return std::nullopt;
    }
  };
  return std::visit(of_target, action);
}

}  // namespace

Registry::Registry(LifeId cluster)
    : cluster_id_(cluster),
      cluster_history_(History::of_cluster),
      history_(History::of_clients) {
  groups_.add(Group(std::string(cluster_group), 0));
}

std::expected<Applied, CommandError> Registry::apply(const Committed& entry) {
  ROLLCALL_CHECK(entry.index > index_);
  ROLLCALL_CHECK(entry.term >= term_);
  const auto command = decode_command(entry.command, command_);
  if (!command && command.error() == CommandError::too_new) {
    return std::unexpected(CommandError::too_new);
  }
  term_ = entry.term;
  index_ = entry.index;
  if (!command) {
    Applied applied;
    applied.result = result_of(Status::malformed);
    return applied;
  }
  if (!command_.is_old) {
    time_ = command_.time;
    if (!has_version_7_) begin_version_7();
  } else if (!has_version_7_) {
    time_ = std::chrono::floor<std::chrono::milliseconds>(entry.seen_at);
    has_version_5_ = has_version_5_ || frozen::needs_version_5(command_.action);
    if (frozen::begins_version_6(command_) && !has_version_6_) begin_version_6();
  }
  Applied applied = run(command_);
  if (!std::holds_alternative<Join>(command_.action)) command_ = {};  // batches can be large
  return applied;
}

void Registry::begin_version_6() {
  has_version_5_ = has_version_6_ = true;
  for (const std::string_view name : groups_.sharded()) {
    if (ShardTable* const shards = groups_.find(name)->shards()) shards->use_version_6(name);
  }
}

Applied Registry::run(Command& command) {
  while (has_too_many_empty_groups()) forget_an_empty_group();
  Sessions::Ruling ruling = sessions_.admit(command.request, index_);
  Applied applied;
  const bool is_answered = ruling.kind == Sessions::Ruling::Kind::answer;
  if (is_answered && !is_mutant(Mutant::retries_done_again)) {
    applied.result = std::move(ruling.result);
    return applied;
  }
  auto token_name = command.request.client.is_nobody()
                        ? std::nullopt
                        : token_name_of_target(command.action, *this);
  applied.losses = losses_by(command, *this);
  applied.result = std::visit([&](auto& action) { return run(action, applied); }, command.action);
  if (!is_answered) sessions_.record(command.request, applied.result);
  applied.result.token_name = std::move(token_name);
  ROLLCALL_CHECK(groups_.size() <= groups_max);
  return applied;
}

Result Registry::run(Join& join, Applied& applied) {
  if (has_version_7_ && command_.is_old && !is_mutant(ConditionMutant::old_join_applied)) {
    return result_of(Status::old_version);
  }
  const bool is_auto = join.group == auto_group;
  Group* const group =
      is_auto ? find_or_make(groups_.choose_for(join.member.id)) : find_or_make(join.group);
  if (group == nullptr) return result_of(Status::too_many_groups);
  ViewDelta draft;
  auto refusal = command_.is_old ? std::nullopt : complete_join(join, group, time_);
  if (!refusal) refusal = refusal_of(*group, join);
  if (!refusal) group->set_terms(join.terms);
  if (has_version_6_ && group->shards() != nullptr) group->shards()->use_version_6(group->name());
  Result result = refusal ? result_of(*refusal) : join_group(*group, join.member, draft);
  if (result.status == Status::unchanged) {
    applied.renewed = {.group = group->name(), .id = join.member.id, .granted = result.granted};
  }
  if (!draft.joined.empty()) {
    group->set_state(*group->find(join.member.id), {.takes_turns = takes_turns(join)});
  }
  commit(*group, draft, applied);
  if (result.status == Status::done && !has_version_7_ && frozen::is_group_of_marks(join.group)) {
    read_mark(join.group, group->find(join.member.id)->spec, applied);
  }
  result.number = group->number();
  if (is_auto) result.group = group->name();
  // A group that was made for a member that was refused is no group.
  if (group->index() == 0) groups_.erase(*group);
  return result;
}

/// Covers every refusal of a group's first member, so that a refused join never changes the terms.
std::optional<Status> Registry::refusal_of(const Group& group, const Join& join) const {
  const Terms terms = group.terms();
  if (group.is_empty()) {
    if (member_count_ >= members_max) return Status::too_many_members;
    if (!may_resize(0, content_bytes(join.member))) return Status::registry_full;
    const bool fits = groups_.shard_count() + join.terms.shards <= shards_max &&
                      groups_.sharded_in_use() < sharded_groups_max;
    if (join.terms.shards > 0 && !fits) return Status::too_many_shards;
    return std::nullopt;
  }
  if (terms.limit != join.terms.limit || terms.shards != join.terms.shards) {
    return Status::other_terms;
  }
  if (terms.shards == 0) return std::nullopt;
  // Joining again would renew a condemned lease, or let a second process take over the shards.
  if (group.find(join.member.id) != nullptr) return Status::id_in_use;
  if (group.size() >= workers_per_group_max) return Status::group_full;
  return std::nullopt;
}

Result Registry::join_group(Group& group, const MemberSpec& spec, ViewDelta& draft) {
  const Member* const member = group.find(spec.id);
  if (member != nullptr && is_meant(spec.life, member->spec.life())) {
    return renew(group, *member, spec, draft);
  }
  const Status status =
      member == nullptr ? add(group, spec, draft) : replace_life(group, *member, spec, draft);
  return granted(status, status == Status::done ? index_ : 0);
}

/// The life that is there says something new of itself, or only that it is still there.
Result Registry::renew(Group& group, const Member& member, const MemberSpec& spec,
                       ViewDelta& draft) {
  const auto with_present_life = [&member](MemberSpec copy) {
    copy.life = member.spec.life();
    return Record(copy);
  };
  Record next = spec.life == member.spec.life() ? record_of(spec) : with_present_life(spec);
  const std::size_t before = member.spec.content_bytes();
  const std::size_t after = content_bytes(spec);
  if (!may_resize(before, after)) return result_of(Status::registry_full);
  const bool is_same = next == member.spec;
  if (is_same) {
    group.grant(member, index_);
  } else {
    group.update(member, std::move(next), index_, draft);
    content_bytes_ = content_bytes_ - before + after;
  }
  return granted(is_same ? Status::unchanged : Status::done, index_);
}

Status Registry::replace_life(Group& group, const Member& member, const MemberSpec& spec,
                              ViewDelta& draft) {
  const bool is_old = spec.life.boot < member.spec.life().boot;
  if (is_old && !is_mutant(Mutant::old_life_accepted)) return Status::stale_life;
  const std::size_t freed = member.spec.content_bytes();
  if (!may_resize(freed, content_bytes(spec))) {
    return Status::registry_full;
  }
  remove(group, member, Cause::rejoined, draft);
  insert(group, spec, draft);
  return Status::done;
}

Record Registry::record_of(const MemberSpec& spec) {
  encoded_.clear();
  Writer out(encoded_);
  write(out, spec);
  return Record(encoded_);
}

bool Registry::is_wide() const {
  return groups_.size() > narrow_groups_max || !has_room(0, 0);
}

bool Registry::has_room(std::size_t members, std::size_t bytes) const {
  return member_count_ + members <= members_max && content_bytes_ + bytes <= content_bytes_max;
}

bool Registry::may_use_reserve() const {
  return !command_.is_narrow && std::holds_alternative<ChangeCluster>(command_.action);
}

bool Registry::may_resize(std::size_t bytes_before, std::size_t bytes_after) const {
  const std::size_t limit = content_bytes_max + (may_use_reserve() ? cluster_reserve_bytes : 0);
  return bytes_after <= bytes_before || content_bytes_ - bytes_before + bytes_after <= limit;
}

Status Registry::add(Group& group, const MemberSpec& spec, ViewDelta& draft) {
  if (group.size() >= members_per_group_max) return Status::group_full;
  const std::size_t limit = members_max + (may_use_reserve() ? cluster_reserve_members : 0);
  if (member_count_ >= limit) return Status::too_many_members;
  if (!may_resize(0, content_bytes(spec))) return Status::registry_full;
  insert(group, spec, draft);
  return Status::done;
}

void Registry::insert(Group& group, const MemberSpec& spec, ViewDelta& draft) {
  group.add(record_of(spec), index_, draft);
  ++member_count_;
  content_bytes_ += content_bytes(spec);
}

void Registry::remove(Group& group, const Member& member, Cause cause, ViewDelta& draft) {
  content_bytes_ -= member.spec.content_bytes();
  --member_count_;
  group.remove(member, cause, draft);
}

Result Registry::run(const Leave& leave, Applied& applied) {
  Group* const group = groups_.find(leave.group);
  if (group == nullptr) return result_of(Status::no_such_group);
  const Member* const member = group->find(leave.id);
  if (member == nullptr || !is_meant(leave.life, member->spec.life())) {
    return result_of(Status::no_such_member, group->number());
  }
  if (group->shards() != nullptr) {
    return commit_shards(*group, condemn(*group, *member, Condemned::removed, applied), applied);
  }
  ViewDelta draft;
  remove(*group, *member, Cause::left, draft);
  commit(*group, draft, applied);
  return result_of(Status::done, group->number());
}

Result Registry::run(const Evict& evict, Applied& applied) {
  std::map<std::string_view, ViewDelta> drafts;
  const bool has_left = evict.cause == Cause::removed && frozen::is_by_holder(evict);
  const Cause cause = has_left ? Cause::left : evict.cause;
  Status status = Status::unchanged;
  for (const LeaseName& lease : evict.leases) {
    Group* const group = groups_.find(lease.group);
    const Member* const member = group == nullptr ? nullptr : group->find(lease.id);
    if (member == nullptr) {
      status = group == nullptr ? Status::no_such_group : Status::no_such_member;
    } else if (member->granted != lease.granted && !is_mutant(Mutant::evicts_whoever_is_there)) {
      status = Status::lease_renewed;
    } else if (group->shards() != nullptr && !ends_work(cause)) {
      if (condemn(*group, *member, Condemned::removed, applied)) drafts.try_emplace(group->name());
    } else {
      remove(*group, *member, cause, drafts[group->name()]);
    }
  }
  for (auto& [name, draft] : drafts) make_view(*groups_.find(name), draft, applied);
  const std::uint64_t number = applied.changes.empty() ? 0 : applied.changes.back().number;
  return result_of(applied.changes.empty() ? status : Status::done, number);
}

Result Registry::run(const ChangeCluster& change, Applied& applied) {
  Group& group = *groups_.find(cluster_group);
  ViewDelta draft;
  Status status = Status::unchanged;
  for (const ClusterRemoval& removal : change.removed) {
    const Member* const member = group.find(removal.id);
    if (member == nullptr || member->spec.life() != removal.life) {
      status = Status::no_such_member;
      continue;
    }
    removed_lives_.insert(removal.id, removal.life, index_);
    remove(group, *member, removal.cause, draft);
  }
  for (const MemberSpec& spec : change.joined) {
    const Status joined = join_cluster(group, spec, draft);
    if (joined != Status::done && joined != Status::unchanged) status = joined;
  }
  if (const Member* const leader = group.find(change.leader)) {
    group.promote(*leader, draft);
  } else if (!change.leader.empty()) {
    status = Status::no_such_member;
  }
  const bool is_changed = !draft.is_empty();
  commit(group, draft, applied);
  if (is_changed) responsibility_.set_members(group);
  return result_of(is_changed ? Status::done : status, group.number());
}

bool Registry::is_news(const LifeId& log, bool is_led) const {
  const auto known = std::ranges::find(met_logs_, log, &std::pair<LifeId, bool>::first);
  return known == met_logs_.end() || (is_led && !known->second);
}

Result Registry::run(const Renumber& renumber, Applied& applied) {
  if (!is_news(renumber.log, renumber.is_led)) return result_of(Status::unchanged);
  std::erase_if(met_logs_, [&](const auto& one) { return one.first == renumber.log; });
  if (met_logs_.size() >= met_logs_max) met_logs_.erase(met_logs_.begin());
  met_logs_.emplace_back(renumber.log, renumber.is_led);
  const auto lifted = [&](std::uint64_t number) {
    return std::max(number + renumber_step, renumber.floor);
  };
  for (const std::string& name : groups() | std::views::keys) {
    Group& group = *groups_.find(name);
    group.renumber(lifted(group.number()), term_, index_);
    if (!renumber.keeps_holders) group.rejoin_all();
  }
  forgotten_number_ = lifted(forgotten_number_);
  cluster_history_.clear();
  history_.clear();
  applied.is_renumbered = true;
  return result_of(Status::done);
}

Result Registry::run(const ReleaseShards& release, Applied& applied) {
  Group* const group = groups_.find(release.group);
  if (group == nullptr) return result_of(Status::no_such_group);
  const Member* const member = group->find(release.id);
  if (member == nullptr) return result_of(Status::no_such_member, group->number());
  if (group->shards() == nullptr) return result_of(Status::other_terms, group->number());
  bool has_changed = false;
  for (const Grant& grant : release.grants) {
    if (group->shards()->release(member->standing, grant)) has_changed = true;
  }
  return commit_shards(*group, has_changed, applied);
}

Result Registry::run(const SetWorker& change, Applied& applied) {
  Group* const group = groups_.find(change.worker.group);
  if (group == nullptr) return result_of(Status::no_such_group);
  const Member* const member = find_member(change.worker);
  if (member == nullptr) return result_of(Status::no_such_member, group->number());
  ShardTable* const shards = group->shards();
  if (shards == nullptr) return result_of(Status::other_terms, group->number());
  if (change.state != WorkerState::condemned) {
    return commit_shards(*group, shards->set_state(member->standing, change.state), applied);
  }
  const bool is_stuck = shards->workers().at(member->standing).asked > 0;
  return commit_shards(*group, is_stuck && condemn(*group, *member, Condemned::stuck, applied),
                       applied);
}

Result Registry::run(const Rebalance& rebalance, Applied& applied) {
  Group* const group = groups_.find(rebalance.group);
  if (group == nullptr) return result_of(Status::no_such_group);
  return commit_shards(*group, group->shards() != nullptr && group->shards()->rebalance(), applied);
}

Result Registry::run(const SetVersion& version, Applied&) {
  forgotten_number_ = std::max(forgotten_number_, version.floor);
  return result_of(Status::done);
}

bool Registry::condemn(Group& group, const Member& worker, Condemned why, Applied& applied) {
  if (!group.shards()->set_state(worker.standing, WorkerState::condemned)) return false;
  applied.condemned.push_back({.group = group.name(),
                               .id = std::string(worker.spec.id()),
                               .view = group.number() + 1,
                               .was_stuck = why == Condemned::stuck});
  return true;
}

Result Registry::commit_shards(Group& group, bool has_changed, Applied& applied) {
  ViewDelta draft;
  if (has_changed) make_view(group, draft, applied);
  return result_of(has_changed ? Status::done : Status::unchanged, group.number());
}

Status Registry::join_cluster(Group& cluster, const MemberSpec& spec, ViewDelta& draft) {
  if (removed_lives_.contains(spec.id, spec.life)) return Status::removed_life;
  const Member* const member = cluster.find(spec.id);
  const Life old_life = member == nullptr ? spec.life : member->spec.life();
  const Status status = join_group(cluster, spec, draft).status;
  if (status == Status::done && old_life != spec.life) {
    removed_lives_.insert(spec.id, old_life, index_);
  }
  return status;
}

void Registry::commit(Group& group, ViewDelta& draft, Applied& applied) {
  if (!draft.is_empty()) make_view(group, draft, applied);
}

void Registry::make_view(Group& group, ViewDelta& draft, Applied& applied) {
  groups_.commit(group, draft, stamp());
  history_of(group.name()).append(draft);
  applied.changes.push_back(std::move(draft));
}

Group* Registry::find_or_make(std::string_view name) {
  if (Group* const group = groups_.find(name)) return group;
  const bool may_widen = !command_.is_narrow || groups_.size() > narrow_groups_max;
  const std::size_t limit = may_widen ? groups_max : narrow_groups_max;
  if (groups_.size() >= limit && !forget_an_empty_group()) return nullptr;
  return &groups_.add(Group(std::string(name), forgotten_number_));
}

/// Once few groups are in use, the registry returns to narrow_groups_max.
bool Registry::has_too_many_empty_groups() const {
  if (groups_.size() <= narrow_groups_max) return false;
  const std::size_t used = groups_.size() - groups_.empty_count();
  return groups_.empty_count() > empty_groups_max || used <= narrow_groups_max / 2;
}

bool Registry::forget_an_empty_group() {
  const Group* const oldest = groups_.longest_empty();
  if (oldest == nullptr) return false;
  forgotten_number_ = std::max(forgotten_number_, oldest->number());
  groups_.erase(*oldest);
  return true;
}

const Member* Registry::find_member(const MemberName& name) const {
  const Group* const group = find(name.group);
  const Member* const member = group == nullptr ? nullptr : group->find(name.id);
  const bool is_other =
      member != nullptr && name.incarnation != 0 && member->since != name.incarnation;
  return is_other ? nullptr : member;
}

bool Registry::has_ended(const MemberName& name) const {
  const Group* const group = find(name.group);
  return name.incarnation != 0 && group != nullptr && group->number() >= name.incarnation &&
         find_member(name) == nullptr;
}

const History& Registry::history_of(std::string_view group) const {
  return group == cluster_group ? cluster_history_ : history_;
}
History& Registry::history_of(std::string_view group) {
  return group == cluster_group ? cluster_history_ : history_;
}

}  // namespace rollcall::registry
