// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/ids.hpp"

namespace rollcall::consensus {

/// What a member wants to hear of at once: the hash of a group's name, or all groups. Two groups
/// with one hash only cause a needless wake-up.
enum class Topic : std::uint32_t { all = 0 };

/// A member that uses more groups takes every write at once.
inline constexpr std::size_t topics_max = 256;

constexpr Topic topic_of(std::string_view group) {
  return Topic{static_cast<std::uint32_t>(hash_bytes(group)) | 1U};
}

}  // namespace rollcall::consensus
