// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <optional>
#include <string_view>

#include "base/bytes.hpp"
#include "protocol/wire/messages.hpp"

/// The list in wire::Facts, fact by fact.
///
/// Source: PROTOCOL.md, "Facts".
namespace rollcall::wire {

struct Fact {
  /// The number of the change that made it so.
  std::uint64_t version = 0;
  std::string_view key;
  /// Nothing: it was taken back.
  std::optional<std::string_view> value;
  bool operator==(const Fact&) const = default;
};

inline constexpr std::size_t fact_key_bytes_max = 255;
inline constexpr std::size_t fact_value_bytes_max = 0xFFFF;

std::size_t encoded_bytes(const Fact& fact);
/// Keys must be added in ascending order, none twice.
void append_fact(const Fact& fact, ByteVector& list);

/// Reads a list, and refuses whatever append_fact() does not write. The views point into it.
class FactReader {
 public:
  explicit FactReader(Bytes list) : left_(list) {}

  [[nodiscard]] bool at_end() const { return left_.empty(); }
  std::expected<Fact, DecodeError> next();

 private:
  Bytes left_;
  std::string_view previous_key_;
};

/// Removes the first fact from a list that FactReader has accepted, and checks nothing again.
Fact take_valid_fact(Bytes& list);
/// The rest of such a list from the first key that is not below this one.
Bytes valid_facts_from(std::string_view key, Bytes list);

/// Whether the list is well formed, and says what `since` and `upto` promise.
bool are_valid(const Facts& facts);

}  // namespace rollcall::wire
