// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "lab/sim/cluster.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include "base/check.hpp"
#include "base/samples.hpp"

namespace rollcall::sim {
namespace {

/// A large cluster has labels on some members only: each copy of them takes memory at every member.
void make_real(gossip::Config& config, std::size_t number, std::uint64_t seed) {
  constexpr std::size_t at_the_limit = 6;
  constexpr std::size_t labelled_max = 10;
  config.name = number == at_the_limit ? sample::host_name_of_size(number, wire::name_bytes_max)
                                       : sample::host_name(number);
  if (number < labelled_max) {
    for (const auto& [key, value] : sample::labels(config.name)) config.tags.emplace(key, value);
  }
  if (seed % 2 == 0) {
    config.advertise = {.ip = {0xfd, 0x77}, .port = 7420};
    for (std::size_t byte = 0; byte < 4; ++byte) {
      config.advertise.ip.at(15 - byte) = static_cast<std::uint8_t>((number + 1) >> (8 * byte));
    }
  }
}

}  // namespace

Cluster::Cluster(const ClusterOptions& options)
    : options_(options),
      world_(options.world),
      checkers_(world_, options) {
  world_.observe([this](const Observation& observation) { verdicts_.on_event(observation); });
  for (std::size_t i = 0; i < options_.size; ++i) add();
}

HostId Cluster::add(std::string name) {
  gossip::Config config = options_.config;
  const std::size_t number = world_.host_count();
  config.name = "n" + std::to_string(number);
  if (options_.hosts == Hosts::real) make_real(config, number, options_.world.seed);
  if (!name.empty()) config.name = std::move(name);
  return world_.add_host(std::move(config));
}

std::string Cluster::form(Duration limit) {
  const HostId first{0};
  const std::vector<HostPort> seeds = {seed()};
  for (const HostId host : world_.hosts()) {
    world_.start(host, host == first ? std::vector<HostPort>{} : seeds);
    world_.run_for(options_.start_gap);
  }
  return converge(limit);
}

std::string Cluster::converge(Duration limit) {
  const auto agree = [&] { return may_have_converged(world_) && convergence_gap(world_).empty(); };
  return world_.run_until(agree, limit) ? std::string{} : convergence_gap(world_);
}

std::optional<Duration> Cluster::until_all_know(const LifeId& life, Instant since, Duration limit) {
  const auto all_know = [&] {
    return std::ranges::all_of(world_.hosts(), [&](HostId host) {
      return !world_.is_running(host) || knows_end_of(world_.node(host), life);
    });
  };
  if (!world_.run_until(all_know, limit, 1ms)) return std::nullopt;
  return world_.now() - since;
}

Duration percentile(std::vector<Duration> values, double share) {
  ROLLCALL_CHECK(!values.empty());
  std::ranges::sort(values);
  const auto rank = static_cast<std::size_t>(std::ceil(share * static_cast<double>(values.size())));
  return values[std::clamp<std::size_t>(rank, 1, values.size()) - 1];
}

}  // namespace rollcall::sim
