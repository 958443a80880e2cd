// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>
#include <string>

#include "base/byte_cursor.hpp"
#include "protocol/registry/types.hpp"

/// Bytes of the records that commands and snapshots share. One value has one form; reading
/// checks every rule of types.hpp and limits.hpp.
namespace rollcall::registry {

using Reader = ByteReader<std::endian::big>;
using Writer = ByteWriter<std::endian::big>;

/// Lower bounds of the sizes, for Reader::count().
inline constexpr std::size_t spec_bytes_min = 42;
inline constexpr std::size_t departure_bytes_min = 36;

/// In the size of a spec's meta: its claim, ends_with and origin follow the meta.
inline constexpr std::uint32_t fields_bit = 1U << 31U;
/// A spec without any of those has the layout of the versions before 7.
bool has_fields(const MemberSpec& spec);

void write(Writer& out, Duration duration);
/// In whole milliseconds.
void write(Writer& out, WallTime time);
/// Without their number.
void write_entries(Writer& out, const Meta& meta);
void write(Writer& out, const MemberSpec& spec);
void write(Writer& out, const Terms& terms);
void write(Writer& out, const Member& member);
/// The fields that follow a member's record.
void write_numbers(Writer& out, const Member& member);
void write(Writer& out, const Departure& departure);
void write(Writer& out, const ViewDelta& delta);

/// For bytes that end with a valid MemberSpec: whether it has a check.
bool ends_with_check(Bytes encoded);

std::string_view read_name(Reader& in);
std::string_view read_group_name(Reader& in);
WallTime read_time(Reader& in);
Terms read_terms(Reader& in);
Check read_check(Reader& in);
void read_entries(Reader& in, std::size_t count, Meta& meta);
MemberSpec read_spec(Reader& in);
/// Reuses the memory that `spec` has.
void read_spec(Reader& in, MemberSpec& spec);
Member read_member(Reader& in);
Departure read_departure(Reader& in);
ViewDelta read_delta(Reader& in);

}  // namespace rollcall::registry
