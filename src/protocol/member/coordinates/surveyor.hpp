// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "base/prng.hpp"
#include "base/time.hpp"
#include "protocol/gossip/membership/member_table.hpp"
#include "rollcall/coordinates.hpp"

namespace rollcall::member {

/// A member whose coordinates and round trip are known.
struct Sighting {
  Coordinates there;
  float rtt_ms = 0;
};

/// A member that has no coordinates yet counts as at the origin. It will soon claim half of a short
/// round trip, which is left to it, so that the first estimates on a LAN are not twice too long.
Sighting sighting_of(const std::optional<Coordinates>& there, float rtt_ms);

/// Finds this member's coordinates, from those that others tell and its round trips to them.
///
/// Each survey moves them to where they agree best with everything that is known (Ng and Zhang's
/// GNP, with all members as landmarks). Vivaldi, which Serf and Consul use, moves them a little
/// with each round trip, and needs a fresh measurement for every step.
///
/// Limits:  sightings_max are used at a time.
/// Threads: none.
class Surveyor {
 public:
  static constexpr std::size_t sightings_max = 256;
  /// Between two surveys: what members tell of them together does not grow with the cluster.
  static constexpr Duration rest_min = std::chrono::seconds(10);
  static constexpr Duration rest_per_member = std::chrono::milliseconds(50);
  static constexpr Duration rest(std::size_t members) {
    return std::max(rest_min, rest_per_member * static_cast<std::int64_t>(members));
  }

  explicit Surveyor(std::uint64_t seed) : prng_(seed) {}

  /// About rest(). Members that survey in step each correct the same error, and overshoot.
  Duration draw_rest(std::size_t members) { return scaled(rest(members), 0.5 + prng_.unit()); }

  /// The coordinates, if they have changed by more than the measurements are uncertain and fit them
  /// clearly better, so that the others should be told.
  std::optional<Coordinates> survey(std::span<const Sighting> seen);

 private:
  void step(std::span<const Sighting> seen, float error_max);

  Prng prng_;
  Coordinates own_;
  std::optional<Coordinates> told_;
};

/// As members tell one another: a fact under gossip::Topic::coordinates.
///
/// Source: PROTOCOL.md, "Facts".
inline constexpr std::string_view coordinates_key = "at";
std::string encode_coordinates(const Coordinates& coordinates);
/// Nothing, if these are none.
std::optional<Coordinates> decode_coordinates(std::string_view encoded);
/// What that member has told. All zeros: it has not found out yet.
std::optional<Coordinates> coordinates_of(const gossip::MemberTable& members, gossip::Slot slot);

}  // namespace rollcall::member
