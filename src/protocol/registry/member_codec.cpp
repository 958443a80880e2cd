// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/registry/member_codec.hpp"

#include "base/text.hpp"
#include "protocol/registry/limits.hpp"
#include "protocol/registry/rules.hpp"

namespace rollcall::registry {
namespace {

/// In the byte of a view's cause: ViewDelta::promoted follows.
constexpr unsigned promoted_bit = 0x80;

constexpr std::size_t name_bytes_max = 128;
constexpr std::size_t meta_entry_bytes_min = 5;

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

std::vector<Member> read_members(Reader& in) {
  const std::size_t count = in.count(batch_entries_max, spec_bytes_min);
  std::vector<Member> members;
  for (std::size_t i = 0; i < count && in.is_good(); ++i) members.push_back(read_member(in));
  return members;
}

}  // namespace

void write(Writer& out, Duration duration) {
  ROLLCALL_CHECK(duration >= Duration::zero());
  out.word(static_cast<std::uint64_t>(duration.count()));
}
void write(Writer& out, const MemberSpec& spec) {
  out.text(spec.id);
  out.life(spec.life);
  out.text(spec.address);
  write(out, spec.ttl);
  out.count(spec.meta.size());
  for (const MetaEntry& entry : spec.meta) {
    out.text(entry.key);
    out.text(entry.value);
  }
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
  const std::string_view name = in.text(name_bytes_max);
  in.require(is_valid_group_name(name));
  return name;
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
  spec.meta.resize(in.count(meta_entries_max, meta_entry_bytes_min));
  for (MetaEntry& entry : spec.meta) {
    entry.key = in.text(meta_key_bytes_max);
    entry.value = in.text(meta_value_bytes_max);
  }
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
    in.require(delta.promoted != 0 && delta.group == cluster_group);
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
