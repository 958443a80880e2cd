// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/address.hpp"
#include "base/ids.hpp"
#include "base/time.hpp"
#include "protocol/gossip/effects.hpp"
#include "protocol/gossip/membership/lineage.hpp"

namespace rollcall::gossip {

/// One address that was asked to let this node in.
struct AskedAddress {
  Address address;
  std::optional<ExchangeId> exchange = {};
  /// The holder of this node's name, which is looked at before the address is asked again.
  LifeId looked_for = {};
  bool waits_for_claim = false;
  unsigned boot_raises = 0;
  /// It was asked only for its cluster, and not to let this node in.
  bool is_survey = false;
  /// Its answer to that, until the try has chosen.
  std::optional<ClusterClaim> claim = {};
  /// When it is asked again, because one of the two is about to give up a tentative log.
  Instant retry_at = never;
  unsigned retries = 0;

  [[nodiscard]] bool is_open() const {
    return exchange.has_value() || waits_for_claim || claim.has_value() || retry_at != never;
  }
};

/// One seed of a try: a name or an address, and what has become of it.
struct JoinSeed {
  std::string text;
  JoinStage stage = JoinStage::seeds;
  /// Set while its name is looked up.
  std::optional<ResolveId> resolve = {};
  /// The member that answered from there, for seeds that were found on the LAN.
  LifeId life = {};
  std::vector<Address> addresses = {};
  std::size_t next_address = 0;
  /// When the next address is asked, although the one before has not answered yet.
  Instant next_at = never;
  std::vector<AskedAddress> asked = {};
  bool settled = false;
  bool joined = false;
  /// Its host replied, if only to refuse the connection.
  bool has_answered = false;
  bool is_self = false;
  /// By `join` or the hosts file; it may be a saved peer as well.
  bool is_named = false;
  std::string outcome = "not needed";

  [[nodiscard]] bool has_more() const { return next_address < addresses.size(); }
  [[nodiscard]] bool is_under_way() const {
    return resolve || has_more() || std::ranges::any_of(asked, &AskedAddress::is_open);
  }
};

enum class JoinPurpose : std::uint8_t {
  command,  // somebody asked for it
  home,     // the way back, stage by stage
  merge     // others of this cluster were met on the LAN who are not known yet
};

/// One try to join: it ends when the first seed has joined, or when all have failed.
struct JoinTry {
  JoinPurpose purpose = JoinPurpose::home;
  std::optional<CommandId> command = {};
  /// The seeds of a command, as given.
  std::vector<HostPort> given = {};
  std::vector<JoinSeed> seeds = {};
  JoinStage stage = JoinStage::none;
  /// The next stage begins then at the latest; never once the stage is over.
  Instant stage_ends = never;
  /// The hosts file was asked for, and has not been told yet.
  bool awaits_hosts = false;
  bool asked_hosts = false;
  bool name_in_use = false;
  /// A new machine first asks all seeds for their cluster. It waits for slow ones until then.
  Instant survey_ends = never;
  bool has_surveyed = false;

  [[nodiscard]] bool has_joined() const { return std::ranges::any_of(seeds, &JoinSeed::joined); }
  /// Of the others that the configuration names.
  [[nodiscard]] bool were_most_silent() const {
    int margin = 0;
    for (const JoinSeed& seed : seeds) {
      if (seed.is_named && !seed.is_self) margin += seed.has_answered ? -1 : 1;
    }
    return margin > 0;
  }
  [[nodiscard]] bool is_settled() const {
    return !awaits_hosts && std::ranges::all_of(seeds, &JoinSeed::settled);
  }
  [[nodiscard]] bool is_settled(JoinStage of) const {
    return (of != JoinStage::hosts_file || !awaits_hosts) &&
           std::ranges::all_of(
               seeds, [of](const JoinSeed& seed) { return seed.stage != of || seed.settled; });
  }
};

}  // namespace rollcall::gossip
