// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/consensus/coordinator/renumbering.hpp"

#include <algorithm>
#include <cstdint>

#include "protocol/registry/commands.hpp"
#include "protocol/registry/limits.hpp"

namespace rollcall::consensus {

void Renumbering::on_met(const MetLog& met, const ClusterPicture& picture, const Moment& moment) {
  const bool is_news = moment.registry.is_news(met.log, met.is_led);
  if (!moment.is_leading || proposals_.size() > 0 || !is_news) return;
  // Both logs may lift their numbers in the same second, before one gives way: not to the same one.
  const std::uint64_t apart = met.log.low % registry::renumber_step;
  const std::uint64_t floor =
      registry::renumber_floor(std::chrono::seconds(met.unix_seconds)) + apart;
  const registry::Renumber renumber{.floor = std::min(floor, registry::renumber_floor_max),
                                    .log = met.log,
                                    .is_led = met.is_led,
                                    .keeps_holders = picture.outdated_member().empty()};
  proposals_.add(registry::encode({.request = {}, .action = renumber}), moment);
}

void Renumbering::on_committed(Bytes command) {
  if (const auto proposal = proposals_.find(command)) proposals_.remove(*proposal);
}

}  // namespace rollcall::consensus
