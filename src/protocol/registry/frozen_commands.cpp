// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/registry/frozen_commands.hpp"

#include <algorithm>
#include <set>

#include "protocol/registry/limits.hpp"
#include "protocol/registry/rules.hpp"

namespace rollcall::registry::frozen {
namespace {

constexpr std::size_t removal_bytes_min = 28;
constexpr std::size_t grant_bytes = 12;

bool is_eviction(Cause cause) {
  return cause == Cause::expired || cause == Cause::check_failed || cause == Cause::removed;
}
bool is_removal(Cause cause) {
  return cause == Cause::left || cause == Cause::failed || cause == Cause::removed;
}
bool is_cluster_member(const MemberSpec& spec) {
  return !spec.life.id.is_nobody() && spec.ttl == Duration::zero() &&
         spec.check.kind == CheckKind::none;
}

/// Nobody is said twice, or one view would hold two changes of one member.
template <class Entry>
bool is_each_once(const std::vector<Entry>& entries) {
  std::set<std::string_view> ids;
  return std::ranges::all_of(entries, [&](const Entry& one) { return ids.insert(one.id).second; });
}

/// A group that clients may change.
std::string_view read_group(Reader& in) {
  const std::string_view group = read_group_name(in);
  in.require(group != cluster_group);
  return group;
}

void read_join(Reader& in, std::uint8_t version, Join& join) {
  join.group = read_group(in);
  join.terms = version >= 5 ? read_terms(in) : Terms();
  read_spec(in, join.member);
  in.require(!problem_with_terms(join));
}
Leave read_leave(Reader& in) {
  Leave leave;
  leave.group = read_group(in);
  leave.id = read_name(in);
  leave.life = in.life();
  in.require(!leave.life.id.is_nobody() || leave.life.boot == 0);
  return leave;
}
Evict read_evict(Reader& in) {
  Evict evict;
  evict.cause = in.choice(Cause::removed);
  in.require(is_eviction(evict.cause));
  const std::size_t count = in.count(batch_entries_max, lease_bytes_min);
  in.require(count > 0);
  for (std::size_t i = 0; i < count && in.is_good(); ++i) {
    LeaseName lease;
    lease.group = read_group(in);
    lease.id = read_name(in);
    lease.granted = in.word<std::uint64_t>();
    evict.leases.push_back(std::move(lease));
  }
  return evict;
}
ClusterRemoval read_removal(Reader& in) {
  ClusterRemoval removal;
  removal.id = read_name(in);
  removal.life = in.life();
  removal.cause = in.choice(Cause::removed);
  in.require(is_removal(removal.cause) && !removal.life.id.is_nobody());
  return removal;
}
ChangeCluster read_change(Reader& in, std::uint8_t version) {
  ChangeCluster change;
  const std::size_t removed = in.count(batch_entries_max, removal_bytes_min);
  for (std::size_t i = 0; i < removed && in.is_good(); ++i) {
    change.removed.push_back(read_removal(in));
  }
  const std::size_t joined = in.count(batch_entries_max, spec_bytes_min);
  for (std::size_t i = 0; i < joined && in.is_good(); ++i) {
    change.joined.push_back(read_spec(in));
    in.require(is_cluster_member(change.joined.back()));
  }
  if (version == 3 || (version == 4 && in.left() > 0)) change.leader = read_name(in);
  in.require((removed + joined > 0 || !change.leader.empty()) &&
             removed + joined <= batch_entries_max);
  in.require(is_each_once(change.removed) && is_each_once(change.joined));
  return change;
}

Renumber read_renumber(Reader& in, std::uint8_t version) {
  Renumber renumber;
  renumber.keeps_holders = version == 3;
  renumber.floor = in.word<std::uint64_t>();
  renumber.log = in.life_id();
  renumber.is_led = in.flag();
  in.require(renumber.floor <= renumber_floor_max && !renumber.log.is_nobody());
  return renumber;
}

ReleaseShards read_release(Reader& in) {
  ReleaseShards release;
  release.group = read_group(in);
  release.id = read_name(in);
  release.grants.resize(in.count(shards_per_group_max, grant_bytes));
  for (Grant& grant : release.grants) {
    grant.shard = in.word<std::uint32_t>();
    grant.token = in.word<std::uint64_t>();
  }
  return release;
}

SetWorker read_set_worker(Reader& in) {
  SetWorker change;
  change.worker.group = read_group(in);
  change.worker.id = read_name(in);
  change.worker.incarnation = in.word<std::uint64_t>();
  change.state = in.choice(WorkerState::condemned);
  return change;
}

}  // namespace

bool has_version(Kind kind, std::uint8_t version) {
  switch (kind) {
    case Kind::join:
      return version == 1 || version == 4 || version == 5 || version == 6;
    case Kind::leave:
    case Kind::evict:
      return version == 1 || version == 5;
    case Kind::change_cluster:
      return version == 1 || version == 3 || version == 4;
    case Kind::renumber:
      return version == 2 || version == 3;
    case Kind::release_shards:
      return version == 5 || version == 6;
    case Kind::set_worker:
    case Kind::rebalance:
      return version == 5;
  }
  return false;
}

void read_command(Reader& in, std::uint8_t version, Command& command) {
  const Kind kind = in.choice(Kind::rebalance);
  in.require(has_version(kind, version));
  command.request = read_request(in);
  command.is_narrow = version < 4 && (kind == Kind::join || kind == Kind::change_cluster);
  switch (kind) {
    case Kind::join:
      if (kind_of(command) != kind) command.action = Join();
      read_join(in, version, std::get<Join>(command.action));
      break;
    case Kind::leave:
      command.action = read_leave(in);
      break;
    case Kind::evict:
      command.action = read_evict(in);
      break;
    case Kind::change_cluster:
      command.action = read_change(in, version);
      break;
    case Kind::renumber:
      command.action = read_renumber(in, version);
      break;
    case Kind::release_shards:
      command.action = read_release(in);
      break;
    case Kind::set_worker:
      command.action = read_set_worker(in);
      break;
    case Kind::rebalance:
      command.action = Rebalance{std::string(read_group(in))};
      break;
  }
  command.keeps_old_placement = version == 5 && wants_version_6(command.action);
  in.require(version == 6 ? wants_version_6(command.action)
                          : (version == 5) == needs_version_5(command.action));
}

}  // namespace rollcall::registry::frozen
