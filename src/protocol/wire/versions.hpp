// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string_view>

#include "protocol/wire/messages.hpp"

/// The versions of this protocol that a member supports, from its tags: "3-3 0.5.0".
///
/// Source: PROTOCOL.md, "Records".
namespace rollcall::wire {

/// Tags that begin so are rollcall's own: users neither see nor set them.
inline constexpr std::string_view system_tag_prefix = "rollcall.";
inline constexpr std::string_view version_tag = "rollcall.v";

struct SpokenVersions {
  std::uint8_t oldest = 1;
  std::uint8_t latest = 1;
  std::string_view software;
};
/// What the tag's value says; version 1 alone where it is written otherwise.
SpokenVersions parse_versions(std::string_view text);

/// Whether a member that announces this is too old to run beside this program.
bool is_outdated(const SpokenVersions& versions);

}  // namespace rollcall::wire
