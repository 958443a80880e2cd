// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/wire/facts.hpp"

#include "base/check.hpp"
#include "protocol/wire/cursor.hpp"

namespace rollcall::wire {
namespace {

/// Version, key size, and whether a value follows.
constexpr std::size_t fact_fixed_bytes = 8 + 1 + 1;
constexpr std::uint8_t fact_taken_back = 0;
constexpr std::uint8_t fact_with_value = 1;

}  // namespace

std::size_t encoded_bytes(const Fact& fact) {
  return fact_fixed_bytes + fact.key.size() + (fact.value ? 2 + fact.value->size() : 0);
}

void append_fact(const Fact& fact, ByteVector& list) {
  ROLLCALL_CHECK(!fact.key.empty() && fact.key.size() <= fact_key_bytes_max);
  ROLLCALL_CHECK(!fact.value || fact.value->size() <= fact_value_bytes_max);
  const std::size_t before = list.size();
  list.resize(before + encoded_bytes(fact));
  FieldWriter out(list.data() + before);
  out.u64(fact.version);
  out.u8(static_cast<std::uint8_t>(fact.key.size()));
  out.bytes(as_bytes(fact.key));
  out.u8(fact.value ? fact_with_value : fact_taken_back);
  if (!fact.value) return;
  out.u16(static_cast<std::uint16_t>(fact.value->size()));
  out.bytes(as_bytes(*fact.value));
}

std::expected<Fact, DecodeError> FactReader::next() {
  FieldReader in(left_);
  if (in.left() < fact_fixed_bytes) return std::unexpected(DecodeError::too_short);
  Fact fact;
  fact.version = in.u64();
  const std::size_t key_size = in.u8();
  if (in.left() < key_size + 1) return std::unexpected(DecodeError::too_short);
  fact.key = in.text(key_size);
  // The one before the first is empty: any key is above it, and none may be empty.
  if (fact.key <= previous_key_) return std::unexpected(DecodeError::bad_field);
  const std::uint8_t follows = in.u8();
  if (follows > fact_with_value) return std::unexpected(DecodeError::bad_field);
  if (follows == fact_with_value) {
    if (in.left() < 2) return std::unexpected(DecodeError::too_short);
    const std::size_t value_size = in.u16();
    if (in.left() < value_size) return std::unexpected(DecodeError::too_short);
    fact.value = in.text(value_size);
  }
  previous_key_ = fact.key;
  left_ = in.rest();
  return fact;
}

Fact take_valid_fact(Bytes& list) {
  FieldReader in(list);
  Fact fact;
  fact.version = in.u64();
  fact.key = in.text(in.u8());
  if (in.u8() == fact_with_value) fact.value = in.text(in.u16());
  list = in.rest();
  return fact;
}

Bytes valid_facts_from(std::string_view key, Bytes list) {
  for (Bytes rest = list; !rest.empty() && take_valid_fact(rest).key < key;) list = rest;
  return list;
}

bool are_valid(const Facts& facts) {
  if (facts.owner.is_nobody() || facts.upto == 0 || facts.since > facts.upto) return false;
  if (facts.list.size() > facts_bytes_max) return false;
  for (FactReader in(facts.list); !in.at_end();) {
    const auto fact = in.next();
    const bool is_told = fact && fact->version > facts.since && fact->version <= facts.upto;
    // Whoever has all there is need not be told what there is no more.
    if (!is_told || (facts.since == 0 && !fact->value)) return false;
  }
  return true;
}

}  // namespace rollcall::wire
