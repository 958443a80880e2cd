// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>

namespace rollcall::http {

/// The kinds of requests. Each has its own queue and bound, so that none can use up another's. Work
/// that waits for a disk or a majority never shares a kind with work that does not.
enum class Work : std::uint8_t {
  probe,  // never waits
  renewal,
  release,
  // The rest is not urgent.
  other,
  write,
  shard_map,
  listing,  // copies a large part of the registry
  confirmed_listing
};
inline constexpr std::size_t work_kinds = 8;

constexpr bool is_urgent(Work work) {
  return work < Work::other;
}

constexpr bool concerns_leases(Work work) {
  return work == Work::renewal || work == Work::release || work == Work::write;
}

/// What one request needs.
struct Demand {
  Work work = Work::other;
  std::size_t body_bytes = 0;
};

}  // namespace rollcall::http
