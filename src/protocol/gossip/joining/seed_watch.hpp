// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "protocol/gossip/context.hpp"
#include "protocol/gossip/joining/lan_search.hpp"

namespace rollcall::gossip {

/// Keeps calling the seeds at which no member lives. Seeds that return with empty disks know only
/// each other, and must be found while they listen, before they found a second cluster.
///
/// Once its names are resolved, it sends nothing and resolves nothing while all seeds are members.
/// Limits: a cluster makes about eight rounds a second at most, each for seeds_per_round seeds.
/// Source: PROTOCOL.md, "Joining".
class SeedWatch {
 public:
  static constexpr Duration round_interval_min = std::chrono::seconds(1);
  /// A member waits for a random share of this time, multiplied by the number of members.
  static constexpr Duration round_interval_per_member = std::chrono::milliseconds(250);
  static constexpr std::size_t seeds_per_round = 4;
  /// What answers so often without becoming a member belongs elsewhere, and is left to Outlook.
  static constexpr unsigned answers_max = 3;

  SeedWatch(Context& context, LanSearch& search) : context_(context), search_(search) {}

  /// Replaces the seeds, and keeps what is known of those that stay.
  void watch(std::span<const HostPort> homes, std::span<const HostPort> hosts);
  void stop() { seeds_.clear(); }

  /// Returns false if it did not ask for that name.
  bool on_resolved(ResolveId id, std::span<const Address> addresses);
  void on_here(const Address& from);
  void on_deadline();
  [[nodiscard]] Instant next_deadline() const;

 private:
  struct Seed {
    HostPort name;
    bool is_numeric = false;
    std::vector<Address> addresses = {};  // as last resolved
    std::optional<ResolveId> resolving = {};
    unsigned answers = 0;  // since a member last lived there
  };

  [[nodiscard]] bool is_present(const Seed& seed) const;
  void call(const Seed& seed);

  Context& context_;
  LanSearch& search_;
  std::vector<Seed> seeds_;
  std::size_t next_seed_ = 0;
  Instant last_round_{};
  double share_ = 0;  // of the longest interval, for the next round
};

}  // namespace rollcall::gossip
