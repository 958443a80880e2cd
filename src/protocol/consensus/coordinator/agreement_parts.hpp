// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <utility>

#include "base/time.hpp"
#include "protocol/consensus/coordinator/agreement.hpp"
#include "protocol/consensus/log.hpp"
#include "protocol/registry/registry.hpp"
#include "protocol/registry/upgrade/previous_commands.hpp"

/// What the parts of an Agreement have in common.
namespace rollcall::consensus {

/// What every part is given with an input: the state of the world, and where to put effects.
struct Moment {
  Instant now;
  const registry::Registry& registry;
  const Leadership& leadership;
  /// This member leads, and is able to: it has applied all that it was given.
  bool is_leading = false;
  AgreementEffects& effects;
  WallTime wall_time = {};

  [[nodiscard]] bool has_leader() const { return !leadership.leader.empty(); }
  /// A decision of the leader, in the version that the registry has.
  [[nodiscard]] ByteVector encode(registry::Action action) const {
    return registry::upgrade::encode_for(
        registry, {.request = {}, .action = std::move(action), .time = wall_time});
  }
};

/// Which part asked the log: the low bits of a token, so that its answer needs no table.
enum class ProposalOwner : std::uint8_t { requests, evictions, cluster, shards, version };
enum class ReadOwner : std::uint8_t { reads, heartbeats };

inline constexpr unsigned owner_bits = 3;

/// Where the numbers begin that another member's reply repeats. Replies are sent to a name, so one
/// that is meant for an earlier process may arrive here. The result leaves room to count.
inline std::uint64_t first_number(const AgreementConfig& config) {
  return config.session.low >> (owner_bits + 1);
}

constexpr ProposalToken proposal_token(std::uint64_t number, ProposalOwner owner) {
  return ProposalToken{(number << owner_bits) | static_cast<std::uint64_t>(owner)};
}
constexpr ReadToken read_token(std::uint64_t number, ReadOwner owner) {
  return ReadToken{(number << owner_bits) | static_cast<std::uint64_t>(owner)};
}
constexpr ProposalOwner owner_of(ProposalToken token) {
  return static_cast<ProposalOwner>(static_cast<std::uint64_t>(token) & ((1U << owner_bits) - 1));
}
constexpr ReadOwner owner_of(ReadToken token) {
  return static_cast<ReadOwner>(static_cast<std::uint64_t>(token) & ((1U << owner_bits) - 1));
}

constexpr Duration next_retry(Duration last) {
  if (last < Timing::retry_min) return Timing::retry_min;
  return last * 2 < Timing::retry_max ? last * 2 : Timing::retry_max;
}

}  // namespace rollcall::consensus
