// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/registry/member_codec.hpp"

#include <algorithm>
#include <chrono>

#include "base/text.hpp"
#include "protocol/registry/limits.hpp"
#include "protocol/registry/rules.hpp"

namespace rollcall::registry {
namespace {

using Milliseconds = std::chrono::milliseconds;

/// In the byte of a view's cause: ViewDelta::promoted follows.
constexpr unsigned promoted_bit = 0x80;

constexpr std::size_t name_bytes_max = 128;

Duration read_duration(Reader& in) {
  const auto nanoseconds = in.word<std::uint64_t>();
  if (nanoseconds <= static_cast<std::uint64_t>(Duration::max().count())) {
    return Duration(static_cast<Duration::rep>(nanoseconds));
  }
  in.refuse();
  return {};
}

void write_check(Writer& out, const Check& check) {
  out.choice(check.kind);
  if (check.kind == CheckKind::none) return;
  out.text(check.target);
  write(out, check.interval);
  write(out, check.timeout);
  out.word(check.misses);
}

void write_fields(Writer& out, const MemberSpec& spec) {
  out.flag(spec.claim.has_value());
  if (spec.claim) out.text(*spec.claim);
  out.text(spec.ends_with);
  out.text(spec.agent);
  out.text(spec.token_name);
  out.flag(spec.joined_at.has_value());
  if (spec.joined_at) write(out, *spec.joined_at);
}

void read_fields(Reader& in, MemberSpec& spec) {
  if (in.flag()) spec.claim = in.text(field_bytes_max);
  spec.ends_with = in.text(field_bytes_max);
  spec.agent = in.text(field_bytes_max);
  spec.token_name = in.text(field_bytes_max);
  if (in.flag()) spec.joined_at = read_time(in);
  in.require(has_fields(spec));
}

void clear_fields(MemberSpec& spec) {
  spec.claim.reset();
  spec.ends_with.clear();
  spec.agent.clear();
  spec.token_name.clear();
  spec.joined_at.reset();
}

std::vector<Member> read_members(Reader& in) {
  const std::size_t count = in.count(batch_entries_max, spec_bytes_min);
  std::vector<Member> members;
  for (std::size_t i = 0; i < count && in.is_good(); ++i) members.push_back(read_member(in));
  return members;
}

}  // namespace

bool has_fields(const MemberSpec& spec) {
  return spec.claim || spec.joined_at || !spec.ends_with.empty() || !spec.agent.empty() ||
         !spec.token_name.empty();
}

void write(Writer& out, WallTime time) {
  const auto since_1970 = std::max(time, WallTime()).time_since_epoch();
  out.word(static_cast<std::uint64_t>(std::chrono::floor<Milliseconds>(since_1970).count()));
}
void write(Writer& out, Duration duration) {
  ROLLCALL_CHECK(duration >= Duration::zero());
  out.word(static_cast<std::uint64_t>(duration.count()));
}
void write_entries(Writer& out, const Meta& meta) {
  for (const MetaEntry& entry : meta) {
    out.text(entry.key);
    out.text(entry.value);
  }
}
void write(Writer& out, const MemberSpec& spec) {
  out.text(spec.id);
  out.life(spec.life);
  out.text(spec.address);
  write(out, spec.ttl);
  out.count(spec.meta.size() | (has_fields(spec) ? fields_bit : 0));
  write_entries(out, spec.meta);
  if (has_fields(spec)) write_fields(out, spec);
  write_check(out, spec.check);
}
void write(Writer& out, const Terms& terms) {
  out.word(terms.limit);
  out.word(terms.shards);
  write(out, terms.hand_over_time);
  write(out, terms.balance_after);
}
void write(Writer& out, const Member& member) {
  out.bytes(member.spec.bytes());
  write_numbers(out, member);
}
void write_numbers(Writer& out, const Member& member) {
  out.word(member.since);
  out.word(member.standing);
  out.word(member.granted);
}
void write(Writer& out, const Departure& departure) {
  out.text(departure.id);
  out.life(departure.life);
  out.word(departure.standing);
  out.choice(departure.cause);
}
void write(Writer& out, const ViewDelta& delta) {
  out.text(delta.group);
  out.word(delta.number);
  const unsigned mark = delta.promoted == 0 ? 0 : promoted_bit;
  out.word(static_cast<std::uint8_t>(static_cast<unsigned>(delta.cause) | mark));
  if (mark != 0) out.word(delta.promoted);
  out.word(delta.term);
  out.word(delta.index);
  out.text(delta.leader);
  out.count(delta.left.size());
  for (const Departure& one : delta.left) write(out, one);
  out.count(delta.joined.size());
  for (const Member& one : delta.joined) write(out, one);
  out.count(delta.updated.size());
  for (const Member& one : delta.updated) write(out, one);
}

bool ends_with_check(Bytes encoded) {
  // The last byte is CheckKind::none, or else the low byte of Check::misses.
  static_assert(check_misses_max <= UINT8_MAX);
  return !encoded.empty() && encoded.back() != std::byte{0};
}

std::string_view read_name(Reader& in) {
  const std::string_view name = in.text(name_bytes_max);
  in.require(is_valid_name(name));
  return name;
}
std::string_view read_group_name(Reader& in) {
  const std::string_view name = in.text(group_name_bytes_max);
  in.require(is_valid_group_name(name));
  return name;
}
WallTime read_time(Reader& in) {
  constexpr auto latest = std::chrono::floor<Milliseconds>(WallTime::duration::max()).count();
  const auto milliseconds = in.word<std::uint64_t>();
  in.require(milliseconds <= std::uint64_t{latest});
  return in.is_good() ? WallTime(Milliseconds(milliseconds)) : WallTime();
}
Terms read_terms(Reader& in) {
  Terms terms;
  terms.limit = in.word<std::uint32_t>();
  terms.shards = in.word<std::uint32_t>();
  terms.hand_over_time = read_duration(in);
  terms.balance_after = read_duration(in);
  in.require(!problem_with(terms));
  return terms;
}
Check read_check(Reader& in) {
  Check check;
  check.kind = in.choice(CheckKind::http);
  if (check.kind == CheckKind::none) return check;
  check.target = in.text(check_target_bytes_max);
  check.interval = read_duration(in);
  check.timeout = read_duration(in);
  check.misses = in.word<std::uint16_t>();
  return check;
}
void read_entries(Reader& in, std::size_t count, Meta& meta) {
  in.require(count <= meta_entries_max);
  meta.resize(in.is_good() ? count : 0);
  for (MetaEntry& entry : meta) {
    entry.key = in.text(meta_key_bytes_max);
    entry.value = in.text(meta_value_bytes_max);
  }
}
MemberSpec read_spec(Reader& in) {
  MemberSpec spec;
  read_spec(in, spec);
  return spec;
}
void read_spec(Reader& in, MemberSpec& spec) {
  spec.id = in.text(name_bytes_max);
  spec.life = in.life();
  spec.address = in.text(address_bytes_max);
  spec.ttl = read_duration(in);
  const auto size = in.word<std::uint32_t>();
  read_entries(in, size & ~fields_bit, spec.meta);
  clear_fields(spec);
  if ((size & fields_bit) != 0) read_fields(in, spec);
  spec.check = read_check(in);
  in.require(in.is_good() && !problem_with(spec));
}
Member read_member(Reader& in) {
  Member member;
  const Bytes rest = Reader(in).rest();
  read_spec(in);
  if (in.is_good()) member.spec = Record(rest.first(rest.size() - in.left()));
  member.since = in.word<std::uint64_t>();
  member.standing = in.word<std::uint64_t>();
  member.granted = in.word<std::uint64_t>();
  return member;
}
Departure read_departure(Reader& in) {
  Departure departure;
  departure.id = read_name(in);
  departure.life = in.life();
  departure.standing = in.word<std::uint64_t>();
  departure.cause = in.choice(Cause::removed);
  return departure;
}
ViewDelta read_delta(Reader& in) {
  ViewDelta delta;
  delta.group = read_group_name(in);
  delta.number = in.word<std::uint64_t>();
  const unsigned cause = in.word<std::uint8_t>();
  delta.cause = static_cast<Cause>(cause & ~promoted_bit);
  in.require(delta.cause <= Cause::removed);
  if ((cause & promoted_bit) != 0) {
    delta.promoted = in.word<std::uint64_t>();
    in.require(delta.promoted != 0);
  }
  delta.term = in.word<std::uint64_t>();
  delta.index = in.word<std::uint64_t>();
  delta.leader = in.text(name_bytes_max);
  in.require(delta.leader.empty() || is_valid_name(delta.leader));
  const std::size_t count = in.count(batch_entries_max, departure_bytes_min);
  for (std::size_t i = 0; i < count && in.is_good(); ++i) {
    delta.left.push_back(read_departure(in));
  }
  delta.joined = read_members(in);
  delta.updated = read_members(in);
  return delta;
}

}  // namespace rollcall::registry
