// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/registry/commands.hpp"

#include <algorithm>
#include <type_traits>

#include "base/check.hpp"
#include "base/leading.hpp"
#include "protocol/registry/command_head.hpp"
#include "protocol/registry/frozen_commands.hpp"
#include "protocol/registry/limits.hpp"
#include "protocol/registry/marks.hpp"
#include "protocol/registry/member_codec.hpp"

namespace rollcall::registry {
namespace {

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

/// Version 7 has only this form.
bool is_first_command(const Command& command) {
  const auto* const renumber = std::get_if<Renumber>(&command.action);
  return renumber != nullptr && renumber->log.is_nobody();
}

std::uint8_t version_of(const Command& command) {
  if (is_first_command(command)) return 7;
  if (begins_version_6(command)) return 6;
  if (needs_version_5(command.action)) return 5;
  if (const auto* const renumber = std::get_if<Renumber>(&command.action)) {
    return renumber->keeps_holders ? 3 : 2;
  }
  const auto* const change = std::get_if<ChangeCluster>(&command.action);
  if (!command.is_narrow && (change != nullptr || kind_of(command) == Kind::join)) return 4;
  return change != nullptr && !change->leader.empty() ? 3 : 1;
}

bool has_version(Kind kind, std::uint8_t version) {
  return version == 7 ? kind == Kind::renumber : frozen::has_version(kind, version);
}

Command read_first_command(Reader& in) {
  in.require(in.choice(Kind::rebalance) == Kind::renumber);
  const RequestId request = read_request(in);
  Renumber renumber;
  renumber.floor = in.word<std::uint64_t>();
  renumber.log = in.life_id();
  renumber.is_led = in.flag();
  in.require(renumber.floor <= renumber_floor_max && renumber.log.is_nobody());
  return {.request = request, .action = renumber};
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
  if (version <= frozen::version_max) {
    frozen::read_command(in, version, command);
  } else {
    command = read_first_command(in);
  }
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
