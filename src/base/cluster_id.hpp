// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

#include "base/ids.hpp"

/// A cluster's id is the id of its log. The high word has the second in which the log was created,
/// and random bits that a restored or recovered copy inherits.
///
/// Source: PROTOCOL.md, "The cluster's id".
namespace rollcall {

inline constexpr unsigned cluster_family_bits = 30;

inline std::uint64_t cluster_family(const LifeId& cluster) {
  return cluster.high & ((std::uint64_t{1} << cluster_family_bits) - 1);
}

/// Since 1970.
inline std::uint64_t cluster_founding_seconds(const LifeId& cluster) {
  return cluster.high >> cluster_family_bits;
}

/// Whether both go back to one founding, through restores and recoveries.
inline bool are_related(const LifeId& one, const LifeId& other) {
  return !one.is_nobody() && !other.is_nobody() && cluster_family(one) == cluster_family(other);
}

inline bool succeeds(const LifeId& later, const LifeId& earlier) {
  return are_related(later, earlier) && later > earlier;
}

}  // namespace rollcall
