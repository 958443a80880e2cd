// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "lab/sim/agreement/drawn_world.hpp"

#include <algorithm>
#include <array>
#include <sstream>
#include <utility>

#include "base/text.hpp"
#include "lab/sim/checkers/allowed_times.hpp"
#include "protocol/gossip/membership/fake_notary.hpp"

namespace rollcall::sim::agreement {
namespace {

/// Mostly the usual value, often one near it, and rarely any allowed one. Each doubling is equally
/// likely, and so is each end of the range.
Duration draw_time(Prng& prng, Duration usual, Duration low, Duration high) {
  if (prng.chance(0.7)) return usual;
  if (prng.chance(0.75)) {
    low = std::max(low, usual / 4);
    high = std::min(high, usual * 4);
  }
  std::vector<Duration> choices = {low, high};
  for (Duration from = low; from < high; from *= 2) {
    choices.push_back(prng.between(from, std::min(2 * from, high)));
  }
  return std::chrono::floor<std::chrono::milliseconds>(choices[prng.below(choices.size())]);
}

gossip::Config draw_config(Prng& prng) {
  constexpr std::array transports = {Transport::udp, Transport::tcp, Transport::quic};
  static const gossip::FakeNotary notary;
  gossip::Config config;
  if (prng.chance(0.3)) config.transport = transports[prng.below(transports.size())];
  if (prng.chance(0.2)) config.notary = &notary;
  if (prng.chance(0.4)) return config;
  config.suspicion = prng.chance(0.9);
  config.suspicion_time = draw_time(prng, pause_budget(config), 100ms, 1h);
  config.probe_interval = draw_time(prng, config.probe_interval, 50ms, 10min);
  config.probe_timeout =
      std::min(config.probe_interval / 2, draw_time(prng, config.probe_timeout, 10ms, 10min));
  config.gossip_interval = draw_time(prng, config.gossip_interval, 10ms, 1min);
  if (prng.chance(0.2)) config.indirect_probes = prng.below(17);
  if (prng.chance(0.2)) config.gossip_fanout = std::size_t{1} << prng.below(7);
  if (prng.chance(0.2)) config.detector = gossip::DetectorKind::gossip;
  return gossip::validate(config, config.profile).empty() ? config : gossip::Config();
}

}  // namespace

WholeOptions draw_world(std::uint64_t seed) {
  constexpr std::array<std::size_t, 5> voters = {1, 3, 3, 3, 5};
  constexpr std::array<std::int64_t, 3> drifts = {0, 200, 20'000};
  constexpr std::array beginnings = {Beginning::alone, Beginning::together, Beginning::requested};
  Prng prng(hash_combine(seed, 19));
  WholeOptions options;
  options.seed = prng.next();
  options.members = 3 + prng.below(5);
  options.without_directory = prng.below(options.members - 2);
  options.beginning = beginnings[prng.below(beginnings.size())];
  options.voters_wanted = voters[prng.below(voters.size())];
  options.zones = prng.below(4);
  options.snapshot_entries = 15 + prng.below(60);
  options.trailing_entries = prng.below(20);
  options.drift_ppm_max = drifts[prng.below(drifts.size())];
  options.delay_max = prng.between(200us, 10ms);
  options.disk_delay_max = prng.between(100us, 5ms);
  options.election_timeout =
      draw_time(prng, options.election_timeout, consensus::Timing::election_timeout_min,
                consensus::Timing::election_timeout_max);
  options.voter_replace_after = draw_time(prng, options.voter_replace_after, 1s, 24h);
  options.config = draw_config(prng);
  options.delay_max = std::min(options.delay_max, delay_tolerated(options.config));
  if (prng.chance(0.1)) {
    options.distance = std::chrono::floor<std::chrono::milliseconds>(
        std::min(prng.between(5ms, 180ms), delay_tolerated(options.config)));
    // As by default, the log outlasts a round trip. Far members would get only snapshots otherwise.
    options.trailing_entries += 200;
  }
  if (prng.chance(0.01)) {
    options.members = 22 + prng.below(4);
    options.beginning = Beginning::alone;
    options.has_one_seed = true;
  }
  return options;
}

Duration delay_tolerated(const gossip::Config& config) {
  return std::min(config.probe_timeout / 3, pause_budget(config) / 12);
}

std::string world_text(const WholeOptions& options) {
  const gossip::Config& config = options.config;
  std::ostringstream text;
  text << options.members << " members, " << options.without_directory << " without a disk, voters "
       << options.voters_wanted << ", transport " << to_text(config.transport) << ", detector "
       << to_text(config.detector) << (config.suspicion ? "" : ", no suspicion")
       << (config.notary == nullptr ? "" : ", identities");
  for (const auto& [name, time] : {std::pair("election-timeout", options.election_timeout),
                                   {"voter-replace-after", options.voter_replace_after},
                                   {"suspicion-time", pause_budget(config)},
                                   {"probe-interval", config.probe_interval},
                                   {"probe-timeout", config.probe_timeout},
                                   {"gossip-interval", config.gossip_interval},
                                   {"distance", options.distance}}) {
    text << ", " << name << ' ' << duration_text(time);
  }
  return text.str();
}

}  // namespace rollcall::sim::agreement
