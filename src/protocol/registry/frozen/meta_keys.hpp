// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string_view>

#include "protocol/registry/types.hpp"

/// Before version 7, a member's claim, ends_with and origin were keys of its meta. Old logs and the
/// voters' history keep such records for good.
///
/// Source: PROTOCOL.md, "The switch to version 7".
namespace rollcall::registry::frozen {

inline constexpr std::string_view claim_key = "rollcall.claim";
inline constexpr std::string_view ends_with_key = "rollcall.ends-with";
inline constexpr std::string_view origin_key = "rollcall.origin";

constexpr bool is_key_of_field(std::string_view key) {
  return key == claim_key || key == ends_with_key || key == origin_key;
}

/// Reads "MILLISECONDS AGENT TOKEN", of which the first two may be empty.
Origin parse_origin(std::string_view text);

void move_keys_to_fields(MemberSpec& spec);

}  // namespace rollcall::registry::frozen
