// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>

namespace rollcall::http {

/// The kinds of requests. Each has its own queue and bound, so that none can use up another's. Work
/// that waits for a disk or a majority never shares a kind with work that does not.
enum class Work : std::uint8_t {
  probe,  // never waits
  renewal,
  release,
  health_report,
  witness,  // a renewal waits for it
  // The rest is not urgent.
  other,
  write,
  shard_map,
  confirmed_shard_map,
  listing,  // copies a large part of the registry
  confirmed_listing
};
inline constexpr std::size_t work_kinds = std::to_underlying(Work::confirmed_listing) + 1;

constexpr bool is_urgent(Work work) {
  return work < Work::other;
}

constexpr bool concerns_leases(Work work) {
  return work == Work::renewal || work == Work::release || work == Work::write;
}

/// Whether it is worth doing although its caller has exited.
constexpr bool counts_without_caller(Work work) {
  return work == Work::release || work == Work::health_report || work == Work::witness;
}

/// What one request needs.
struct Demand {
  Work work = Work::other;
  std::size_t body_bytes = 0;
};

}  // namespace rollcall::http
