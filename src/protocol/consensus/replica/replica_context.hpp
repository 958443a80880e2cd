// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <string_view>
#include <utility>

#include "base/prng.hpp"
#include "protocol/consensus/replica/replica.hpp"

namespace rollcall::consensus {

/// Whether the reply says only that the follower is still up to date.
inline bool has_no_news(const FetchReply& reply, raft::Index after) {
  const auto* const fetched = std::get_if<FetchedEntries>(&reply.what);
  return fetched != nullptr && fetched->upto == after && reply.stale_ms == 0 &&
         !reply.leader.empty();
}

/// Why nothing would be lost if this member left its log for another cluster's.
enum class Tentative : std::uint8_t {
  no,
  founded,  // it began the log by its settings, and no client or other member has used it
  adopted   // it gave such a log up for this one, of which it has received nothing yet
};

/// What all parts of a replica share: the configuration, the member list, the time of the current
/// input and the list that its effects go to.
struct ReplicaContext {
  const ReplicaConfig config;
  Prng prng;
  Instant now;
  /// The wall clock said clock_seconds (since 1970) at clock_read_at.
  std::uint64_t clock_seconds = 0;
  Instant clock_read_at;
  Peers peers = {};  // sorted by name; empty until the first on_peers()
  ReplicaCounters counters = {};
  Tentative tentative = Tentative::no;
  Reason fork = {};                   // set by ForkAlarm; meanwhile no frame comes in or goes out
  ReplicaEffects* effects = nullptr;  // null between inputs

  void add(ReplicaEffect effect) const { effects->push_back(std::move(effect)); }
  void emit(LogEvent event) const { effects->emplace_back(std::move(event)); }
  void send(std::string_view to, Frame frame) const {
    if (!fork) effects->emplace_back(SendFrame{std::string(to), std::move(frame)});
  }

  [[nodiscard]] std::uint64_t unix_now() const {
    const auto since = std::chrono::duration_cast<std::chrono::seconds>(now - clock_read_at);
    return clock_seconds + static_cast<std::uint64_t>(std::max<std::int64_t>(since.count(), 0));
  }
  [[nodiscard]] const Peer* peer(std::string_view name) const { return peers.find(name); }
  /// Whether that member runs, but is too old to be listed.
  [[nodiscard]] bool refuses(std::string_view name) const {
    const Peer* const self = peer(config.self);
    return self != nullptr && std::ranges::contains(self->outdated, name);
  }
  /// Failed members count too, and so do refused ones: to wait for one is better than to have two
  /// logs.
  [[nodiscard]] bool others_have_a_log() const {
    return !config.lost_log.is_nobody() || std::ranges::any_of(peers, [this](const Peer& one) {
      if (one.name == config.self) return !one.outdated.empty();
      return !one.log.is_nobody() || one.knows_a_log;
    });
  }
  /// Replies are sent to a name, so one that is meant for an earlier process may arrive here.
  [[nodiscard]] std::uint64_t first_token() const {
    return hash_combine(config.seed, hash_bytes("tokens"));
  }
};

}  // namespace rollcall::consensus
