// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>

#include "base/check.hpp"
#include "protocol/wire/cursor.hpp"
#include "protocol/wire/facts.hpp"
#include "protocol/wire/layout.hpp"
#include "protocol/wire/messages.hpp"

/// Facts in bytes, the same in datagrams and in frames: their size precedes them.
namespace rollcall::wire {

inline std::size_t encoded_bytes(const Facts& facts) {
  return facts_fixed_bytes + facts.list.size();
}

template <class Writer>
void write_facts(Writer& out, const Facts& facts) {
  ROLLCALL_CHECK(facts.upto > 0 && facts.since <= facts.upto && !facts.owner.is_nobody());
  out.life_id(facts.owner);
  out.u8(facts.topic);
  out.u8(facts.is_urgent ? facts_urgent : 0);
  out.u64(facts.since);
  out.u64(facts.upto);
  out.bytes(facts.list);
}

/// Reads all that is left.
inline std::expected<Facts, DecodeError> read_facts(FieldReader in) {
  if (in.left() < facts_fixed_bytes) return std::unexpected(DecodeError::too_short);
  Facts facts;
  facts.owner = in.life_id();
  facts.topic = in.u8();
  const std::uint8_t flags = in.u8();
  if ((flags & ~facts_urgent) != 0) return std::unexpected(DecodeError::unknown_flag);
  facts.is_urgent = flags != 0;
  facts.since = in.u64();
  facts.upto = in.u64();
  facts.list = in.rest();
  if (!are_valid(facts)) return std::unexpected(DecodeError::bad_field);
  return facts;
}

}  // namespace rollcall::wire
