// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/registry/commands.hpp"

#include <algorithm>

#include "base/check.hpp"
#include "protocol/registry/command_codec.hpp"
#include "protocol/registry/frozen/marks.hpp"
#include "protocol/registry/frozen/old_commands.hpp"
#include "protocol/registry/limits.hpp"
#include "protocol/registry/member_codec.hpp"

namespace rollcall::registry {
namespace {

/// The bytes of the version, the kind and the request.
constexpr std::size_t time_offset = 34;

void read_present_command(Reader& in, Command& command) {
  const Kind kind = in.choice(last_kind);
  command.request = read_request(in);
  command.time = read_time(in);
  command.is_old = command.is_narrow = command.keeps_old_placement = false;
  read_action(in, kind, command.action);
}

}  // namespace

std::uint64_t renumber_floor(Duration since_1970) {
  const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(since_1970).count();
  constexpr std::uint64_t latest = renumber_floor_max / renumber_step;
  return std::min(static_cast<std::uint64_t>(std::max<std::int64_t>(seconds, 0)), latest) *
         renumber_step;
}

ByteVector first_command(Duration since_1970) {
  return encode({.request = {}, .action = SetVersion{.floor = renumber_floor(since_1970)}});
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
    read_present_command(in, command);
  }
  if (!in.is_whole()) return std::unexpected(CommandError::malformed);
  return {};
}

std::optional<RequestId> peek_request(Bytes bytes) {
  Reader in(bytes);
  const auto version = in.word<std::uint8_t>();
  const Kind kind = in.choice(last_kind);
  in.require(version == command_version || frozen::has_version(kind, version));
  const RequestId request = read_request(in);
  if (!in.is_good()) return std::nullopt;
  return request;
}

bool concerns_all_members(Bytes command) {
  if (command.size() < 2) return false;
  const auto kind = static_cast<Kind>(command[1]);
  if (kind != Kind::join) {
    return kind == Kind::change_cluster || kind == Kind::renumber || kind == Kind::set_version;
  }
  // An old drain does not name its target's group where for_each_group() looks.
  bool is_drain = false;
  for_each_group(command,
                 [&is_drain](std::string_view group) { is_drain = group == frozen::drains_group; });
  return is_drain || ends_with_check(command);
}

void for_each_group(Bytes command, const std::function<void(std::string_view)>& visit) {
  Reader in(command);
  const auto version = in.word<std::uint8_t>();
  const Kind kind = in.choice(last_kind);
  read_request(in);
  if (version > frozen::version_max) read_time(in);
  if (kind == Kind::change_cluster || kind == Kind::renumber || kind == Kind::set_version) return;
  if (!in.is_good()) return;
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
  write_head(out, command_version, command);
  write(out, command.time);
  write(out, command.action);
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

ByteVector with_time(Bytes command, WallTime time) {
  if (std::to_integer<std::uint8_t>(command.front()) != command_version) {
    return {command.begin(), command.end()};
  }
  ByteVector bytes;
  Writer out(bytes);
  out.bytes(command.first(time_offset));
  write(out, time);
  out.bytes(command.subspan(bytes.size()));
  return bytes;
}

}  // namespace rollcall::registry
