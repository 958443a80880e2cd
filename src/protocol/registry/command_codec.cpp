// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/registry/command_codec.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "base/text.hpp"
#include "protocol/registry/limits.hpp"
#include "protocol/registry/rules.hpp"

namespace rollcall::registry {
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
         spec.check.kind == CheckKind::none && !has_fields(spec);
}

/// Nobody is said twice, or one view would hold two changes of one member.
template <class Entry>
bool is_each_once(const std::vector<Entry>& entries) {
  std::set<std::string_view> ids;
  return std::ranges::all_of(entries, [&](const Entry& one) { return ids.insert(one.id).second; });
}

void write_member_name(Writer& out, const MemberName& name) {
  out.text(name.group);
  out.text(name.id);
  out.word(name.incarnation);
}
MemberName read_member_name(Reader& in) {
  MemberName name;
  name.group = read_clients_group(in);
  name.id = read_name(in);
  name.incarnation = in.word<std::uint64_t>();
  return name;
}
std::string_view read_name_or_none(Reader& in) {
  const std::string_view name = in.text(UINT16_MAX);
  in.require(name.empty() || is_valid_name(name));
  return name;
}

void write_action(Writer& out, const Join& join) {
  out.text(join.group);
  out.flag(join.terms != Terms());
  if (join.terms != Terms()) write(out, join.terms);
  write(out, join.member);
}
void read_join(Reader& in, Join& join) {
  join.group = read_clients_group(in);
  const bool has_terms = in.flag();
  join.terms = has_terms ? read_terms(in) : Terms();
  read_spec(in, join.member);
  in.require(has_terms == (join.terms != Terms()) && !problem_with_terms(join));
}

void write_action(Writer& out, const Leave& leave) {
  out.text(leave.group);
  out.text(leave.id);
  out.life(leave.life);
}
Leave read_leave(Reader& in) {
  Leave leave;
  leave.group = read_clients_group(in);
  leave.id = read_name(in);
  leave.life = in.life();
  in.require(!leave.life.id.is_nobody() || leave.life.boot == 0);
  return leave;
}

void write_action(Writer& out, const Evict& evict) {
  out.choice(evict.cause);
  out.count(evict.leases.size());
  for (const LeaseName& lease : evict.leases) {
    out.text(lease.group);
    out.text(lease.id);
    out.word(lease.granted);
  }
}
Evict read_evict(Reader& in) {
  Evict evict;
  evict.cause = in.choice(Cause::removed);
  in.require(is_eviction(evict.cause));
  const std::size_t count = in.count(batch_entries_max, lease_bytes_min);
  in.require(count > 0);
  for (std::size_t i = 0; i < count && in.is_good(); ++i) {
    LeaseName lease;
    lease.group = read_clients_group(in);
    lease.id = read_name(in);
    lease.granted = in.word<std::uint64_t>();
    evict.leases.push_back(std::move(lease));
  }
  return evict;
}

void write_action(Writer& out, const ChangeCluster& change) {
  write_cluster_changes(out, change);
  out.text(change.leader);
}
ClusterRemoval read_removal(Reader& in) {
  ClusterRemoval removal;
  removal.id = read_name(in);
  removal.life = in.life();
  removal.cause = in.choice(Cause::removed);
  in.require(is_removal(removal.cause) && !removal.life.id.is_nobody());
  return removal;
}
ChangeCluster read_change(Reader& in) {
  ChangeCluster change = read_cluster_changes(in);
  change.leader = read_name_or_none(in);
  in.require(!change.removed.empty() || !change.joined.empty() || !change.leader.empty());
  return change;
}

void write_action(Writer& out, const Renumber& renumber) {
  write_renumbering(out, renumber);
  out.flag(renumber.keeps_holders);
}
Renumber read_renumber(Reader& in) {
  Renumber renumber = read_renumbering(in);
  renumber.keeps_holders = in.flag();
  return renumber;
}

void write_action(Writer& out, const ReleaseShards& release) {
  out.text(release.group);
  out.text(release.id);
  out.count(release.grants.size());
  for (const Grant& grant : release.grants) {
    out.word(grant.shard);
    out.word(grant.token);
  }
}
ReleaseShards read_release(Reader& in) {
  ReleaseShards release;
  release.group = read_clients_group(in);
  release.id = read_name(in);
  release.grants.resize(in.count(shards_per_group_max, grant_bytes));
  for (Grant& grant : release.grants) {
    grant.shard = in.word<std::uint32_t>();
    grant.token = in.word<std::uint64_t>();
  }
  return release;
}

void write_action(Writer& out, const SetWorker& change) {
  write_member_name(out, change.worker);
  out.choice(change.state);
}
void write_action(Writer& out, const Rebalance& rebalance) {
  out.text(rebalance.group);
}

void write_action(Writer& out, const SetVersion& version) {
  out.word(version.floor);
}
SetVersion read_set_version(Reader& in) {
  const auto floor = in.word<std::uint64_t>();
  in.require(floor <= renumber_floor_max);
  return {.floor = floor};
}

void write_action(Writer& out, const Dismiss& dismiss) {
  write_member_name(out, dismiss.member);
  out.choice(dismiss.reason);
}
void write_action(Writer& out, const Drain& drain) {
  write_member_name(out, drain.member);
  out.text(drain.successor);
}

void write_action(Writer& out, const SetMeta& change) {
  write_member_name(out, change.member);
  out.count(change.meta.size());
  write_entries(out, change.meta);
}
SetMeta read_set_meta(Reader& in) {
  SetMeta change{.member = read_member_name(in), .meta = {}};
  read_entries(in, in.word<std::uint32_t>(), change.meta);
  in.require(change.member.incarnation != 0 && !problem_with(change.meta));
  return change;
}

void write_action(Writer& out, const ReportLapse& report) {
  write_member_name(out, report.member);
}

/// Of every kind but a join. The fields of a braced list are read in their order.
Action read_other_action(Reader& in, Kind kind) {
  switch (kind) {
    case Kind::join:
      break;
    case Kind::leave:
      return read_leave(in);
    case Kind::evict:
      return read_evict(in);
    case Kind::change_cluster:
      return read_change(in);
    case Kind::renumber:
      return read_renumber(in);
    case Kind::release_shards:
      return read_release(in);
    case Kind::set_worker:
      return SetWorker{read_member_name(in), in.choice(WorkerState::condemned)};
    case Kind::rebalance:
      return Rebalance{std::string(read_clients_group(in))};
    case Kind::set_version:
      return read_set_version(in);
    case Kind::dismiss:
      return Dismiss{read_member_name(in), in.choice(Dismiss::Reason::remove_now)};
    case Kind::drain:
      return Drain{read_member_name(in), std::string(read_name_or_none(in))};
    case Kind::set_meta:
      return read_set_meta(in);
    case Kind::report_lapse:
      return ReportLapse{read_member_name(in)};
  }
  ROLLCALL_CHECK(false);
}

}  // namespace

bool names_group(const Action& action, const std::function<bool(std::string_view)>& is_meant) {
  const auto names = [&is_meant](const auto& one) {
    if constexpr (requires { one.group; }) {
      return is_meant(one.group);
    } else if constexpr (requires { one.member; }) {
      return is_meant(one.member.group);
    } else if constexpr (requires { one.worker; }) {
      return is_meant(one.worker.group);
    } else if constexpr (requires { one.leases; }) {
      return std::ranges::any_of(one.leases, std::cref(is_meant), &LeaseName::group);
    } else {
      return false;
    }
  };
  return std::visit(names, action);
}

void write_head(Writer& out, std::uint8_t version, const Command& command) {
  out.word(version);
  out.choice(kind_of(command.action));
  out.life_id(command.request.client);
  out.word(command.request.sequence);
  out.word(command.request.answered_below);
}

RequestId read_request(Reader& in) {
  RequestId request;
  request.client = in.life_id();
  request.sequence = in.word<std::uint64_t>();
  request.answered_below = in.word<std::uint64_t>();
  in.require(request.client.is_nobody()
                 ? request == RequestId{}
                 : request.answered_below >= 1 && request.sequence >= request.answered_below);
  return request;
}

void write(Writer& out, const Action& action) {
  std::visit([&out](const auto& one) { write_action(out, one); }, action);
}

void read_action(Reader& in, Kind kind, Action& action) {
  if (kind != Kind::join) {
    action = read_other_action(in, kind);
    return;
  }
  if (kind_of(action) != kind) action = Join();
  read_join(in, std::get<Join>(action));
}

std::string_view read_clients_group(Reader& in) {
  const std::string_view group = read_group_name(in);
  in.require(group != cluster_group);
  return group;
}

void write_cluster_changes(Writer& out, const ChangeCluster& change) {
  out.count(change.removed.size());
  for (const ClusterRemoval& removal : change.removed) {
    out.text(removal.id);
    out.life(removal.life);
    out.choice(removal.cause);
  }
  out.count(change.joined.size());
  for (const MemberSpec& spec : change.joined) write(out, spec);
}

ChangeCluster read_cluster_changes(Reader& in) {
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
  in.require(removed + joined <= batch_entries_max);
  in.require(is_each_once(change.removed) && is_each_once(change.joined));
  return change;
}

void write_renumbering(Writer& out, const Renumber& renumber) {
  out.word(renumber.floor);
  out.life_id(renumber.log);
  out.flag(renumber.is_led);
}

Renumber read_renumbering(Reader& in) {
  Renumber renumber;
  renumber.floor = in.word<std::uint64_t>();
  renumber.log = in.life_id();
  renumber.is_led = in.flag();
  in.require(renumber.floor <= renumber_floor_max && !renumber.log.is_nobody());
  return renumber;
}

}  // namespace rollcall::registry
