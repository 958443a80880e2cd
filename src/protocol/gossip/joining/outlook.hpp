// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <span>
#include <vector>

#include "protocol/gossip/context.hpp"
#include "protocol/gossip/joining/lan_search.hpp"

namespace rollcall::gossip {

/// Looks from time to time for members that formed a group of their own: on the LAN, and at the
/// homes that no member is at. The first machine of a cluster may come back last, with an empty
/// disk and nobody to ask.
///
/// Members that are known do not answer. All members of a cluster together look once in about
/// `interval`, however many they are. Saved peers are looked at for cleanup-time, as failed members
/// are remembered: later their addresses may be others'.
/// Source: PROTOCOL.md, "Joining".
class Outlook {
 public:
  static constexpr Duration interval = std::chrono::seconds(5);

  Outlook(Context& context, LanSearch& search) : context_(context), search_(search) {}

  void start();
  void stop();

  void on_deadline(std::span<const HostPort> homes, std::span<const Address> saved_peers);
  /// True when it was this that asked for the name.
  bool on_resolved(ResolveId id, std::span<const Address> addresses);
  /// The hosts that a file names, if it was this that asked for them.
  void on_hosts(std::span<const HostPort> hosts);

  [[nodiscard]] Instant next_deadline() const { return next_; }

 private:
  void look(std::span<const HostPort> homes, std::span<const Address> saved_peers);
  void look_at(const HostPort& home);
  void look_at(const Address& address);

  Context& context_;
  LanSearch& search_;
  Instant began_{};
  Instant next_ = never;
  /// Where the last look went, and the names of it that are being looked up.
  std::vector<Address> asked_;
  std::vector<ResolveId> names_;
  bool awaits_hosts_ = false;
};

}  // namespace rollcall::gossip
