// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/registry/commands.hpp"

#include <algorithm>
#include <set>
#include <type_traits>

#include "base/check.hpp"
#include "base/leading.hpp"
#include "protocol/registry/limits.hpp"
#include "protocol/registry/marks.hpp"
#include "protocol/registry/member_codec.hpp"
#include "protocol/registry/rules.hpp"

namespace rollcall::registry {
namespace {

enum class Kind : std::uint8_t {
  join,
  leave,
  evict,
  change_cluster,
  renumber,
  release_shards,
  set_worker,
  rebalance
};

/// The first version that has it.
constexpr std::uint8_t version_of(Kind kind) {
  if (kind > Kind::renumber) return 5;
  return kind == Kind::renumber ? 2 : 1;
}

/// Later versions have further forms of some kinds.
constexpr bool has_version(Kind kind, std::uint8_t version) {
  if (version == 7) return kind == Kind::renumber;
  if (version == 6) return kind == Kind::join || kind == Kind::release_shards;
  if (version == 4) return kind == Kind::join || kind == Kind::change_cluster;
  const bool is_of_cluster = kind == Kind::change_cluster || kind == Kind::renumber;
  if (version == 5) return !is_of_cluster;
  return version == version_of(kind) || (version == 3 && is_of_cluster);
}

constexpr std::size_t lease_bytes_min = 14;
constexpr std::size_t removal_bytes_min = 28;
constexpr std::size_t grant_bytes = 12;

bool is_request(const RequestId& request) {
  if (request.client.is_nobody()) return request == RequestId{};
  return request.answered_below >= 1 && request.sequence >= request.answered_below;
}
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

void write_fields(Writer& out, const Join& join, std::uint8_t version) {
  out.text(join.group);
  if (version >= 5) write(out, join.terms);
  write(out, join.member);
}
void write_fields(Writer& out, const Leave& leave) {
  out.text(leave.group);
  out.text(leave.id);
  out.life(leave.life);
}
void write_fields(Writer& out, const Evict& evict) {
  out.choice(evict.cause);
  out.count(evict.leases.size());
  for (const LeaseName& lease : evict.leases) {
    out.text(lease.group);
    out.text(lease.id);
    out.word(lease.granted);
  }
}
void write_fields(Writer& out, const ChangeCluster& change) {
  out.count(change.removed.size());
  for (const ClusterRemoval& removal : change.removed) {
    out.text(removal.id);
    out.life(removal.life);
    out.choice(removal.cause);
  }
  out.count(change.joined.size());
  for (const MemberSpec& spec : change.joined) write(out, spec);
  if (!change.leader.empty()) out.text(change.leader);
}
void write_fields(Writer& out, const Renumber& renumber) {
  out.word(renumber.floor);
  out.life_id(renumber.log);
  out.flag(renumber.is_led);
}
void write_fields(Writer& out, const ReleaseShards& release) {
  out.text(release.group);
  out.text(release.id);
  out.count(release.grants.size());
  for (const Grant& grant : release.grants) {
    out.word(grant.shard);
    out.word(grant.token);
  }
}
void write_fields(Writer& out, const SetWorker& change) {
  out.text(change.worker.group);
  out.text(change.worker.id);
  out.word(change.worker.incarnation);
  out.choice(change.state);
}
void write_fields(Writer& out, const Rebalance& rebalance) {
  out.text(rebalance.group);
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
  in.require(renumber.floor <= renumber_floor_max && renumber.log.is_nobody() == (version == 7));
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

Kind kind_of(const Command& command) {
  return static_cast<Kind>(command.action.index());
}

std::uint8_t version_of(const Command& command) {
  const auto* const renumber = std::get_if<Renumber>(&command.action);
  if (renumber != nullptr && renumber->log.is_nobody()) return 7;
  if (command.begins_version_6) return 6;
  if (needs_version_5(command.action)) return 5;
  if (command.is_wide) return 4;
  const auto* const change = std::get_if<ChangeCluster>(&command.action);
  if (change != nullptr && !change->leader.empty()) return 3;
  if (renumber != nullptr && renumber->keeps_holders) return 3;
  return version_of(kind_of(command));
}

RequestId read_request(Reader& in) {
  RequestId request;
  request.client = in.life_id();
  request.sequence = in.word<std::uint64_t>();
  request.answered_below = in.word<std::uint64_t>();
  in.require(is_request(request));
  return request;
}

void read_command(Reader& in, std::uint8_t version, Command& command) {
  const Kind kind = in.choice(Kind::rebalance);
  in.require(has_version(kind, version));
  command.request = read_request(in);
  command.is_wide = version == 4;
  command.begins_version_6 = version == 6;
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
  in.require(version == 6 ? wants_version_6(command.action)
                          : (version == 5) == needs_version_5(command.action));
}

}  // namespace

bool needs_version_5(std::string_view group, const Terms& terms) {
  return !terms.is_plain() || group.contains('/') || group.contains(':');
}

bool needs_version_5(const Action& action) {
  if (const auto* const join = std::get_if<Join>(&action)) {
    return needs_version_5(join->group, join->terms);
  }
  if (const auto* const leave = std::get_if<Leave>(&action)) return needs_version_5(leave->group);
  if (const auto* const evict = std::get_if<Evict>(&action)) {
    return std::ranges::any_of(evict->leases,
                               [](const LeaseName& one) { return needs_version_5(one.group); });
  }
  return static_cast<Kind>(action.index()) > Kind::renumber;
}

std::string_view claim_of(const Join& join) {
  const auto entry = std::ranges::find(join.member.meta, claim_meta_key, &MetaEntry::key);
  return entry == join.member.meta.end() ? std::string_view() : entry->value;
}

bool wants_version_6(const Action& action) {
  const auto* const join = std::get_if<Join>(&action);
  if (join == nullptr) return std::holds_alternative<ReleaseShards>(action);
  return join->terms.shards > 0;
}

std::uint64_t renumber_floor(Duration since_1970) {
  const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(since_1970).count();
  constexpr std::uint64_t latest = renumber_floor_max / renumber_step;
  return std::min(static_cast<std::uint64_t>(std::max<std::int64_t>(seconds, 0)), latest) *
         renumber_step;
}

ByteVector first_command(Duration since_1970) {
  return encode(
      Command{.request = {}, .action = Renumber{.floor = renumber_floor(since_1970), .log = {}}});
}

std::string_view to_text(CommandError error) {
  switch (error) {
    case CommandError::too_new:
      return "from a later version of rollcall";
    case CommandError::too_large:
      return "larger than 1 MiB";
    case CommandError::malformed:
      return "malformed";
  }
  ROLLCALL_CHECK(false);
}

std::expected<Command, CommandError> decode_command(Bytes bytes) {
  Command command;
  if (const auto read = decode_command(bytes, command); !read) return std::unexpected(read.error());
  return command;
}

std::expected<void, CommandError> decode_command(Bytes bytes, Command& command) {
  if (bytes.empty()) return std::unexpected(CommandError::malformed);
  Reader in(bytes);
  const auto version = in.word<std::uint8_t>();
  if (version > command_version) return std::unexpected(CommandError::too_new);
  if (bytes.size() > command_bytes_max) return std::unexpected(CommandError::too_large);
  read_command(in, version, command);
  if (!in.is_whole()) return std::unexpected(CommandError::malformed);
  return {};
}

std::optional<RequestId> peek_request(Bytes bytes) {
  Reader in(bytes);
  const auto version = in.word<std::uint8_t>();
  in.require(has_version(in.choice(Kind::rebalance), version));
  const RequestId request = read_request(in);
  if (!in.is_good()) return std::nullopt;
  return request;
}

bool concerns_all_members(Bytes command) {
  if (command.size() < 2) return false;
  const auto kind = static_cast<Kind>(command[1]);
  if (kind != Kind::join) return kind == Kind::change_cluster || kind == Kind::renumber;
  bool is_drain = false;
  for_each_group(command, [&is_drain](std::string_view group) {
    is_drain = group == group_of_marks(MarkKind::drain);
  });
  return is_drain || ends_with_check(command);
}

void for_each_group(Bytes command, const std::function<void(std::string_view)>& visit) {
  Reader in(command);
  in.word<std::uint8_t>();
  const Kind kind = in.choice(Kind::rebalance);
  read_request(in);
  if (!in.is_good() || kind == Kind::change_cluster || kind == Kind::renumber) return;
  if (kind != Kind::evict) return visit(in.text(UINT16_MAX));
  in.choice(Cause::removed);
  for (auto left = in.count(batch_entries_max, lease_bytes_min); left > 0 && in.is_good(); --left) {
    visit(in.text(UINT16_MAX));
    in.text(UINT16_MAX);
    in.word<std::uint64_t>();
  }
}

void encode(const Command& command, ByteVector& bytes) {
  bytes.clear();
  Writer out(bytes);
  const std::uint8_t version = version_of(command);
  out.word(version);
  out.choice(kind_of(command));
  out.life_id(command.request.client);
  out.word(command.request.sequence);
  out.word(command.request.answered_below);
  const auto write_action = [&]<class One>(const One& action) {
    if constexpr (std::is_same_v<One, Join>) {
      write_fields(out, action, version);
    } else {
      write_fields(out, action);
    }
  };
  std::visit(write_action, command.action);
}

ByteVector encode(const Command& command) {
  ByteVector bytes;
  encode(command, bytes);
  ROLLCALL_CHECK(!is_small_enough(bytes) || decode_command(bytes).has_value());
  return bytes;
}

bool is_small_enough(Bytes command) {
  return command.size() <= command_bytes_max;
}

}  // namespace rollcall::registry
