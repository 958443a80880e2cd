// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/gossip/joining/seed_watch.hpp"

#include <algorithm>
#include <utility>

#include "base/peer_address.hpp"
#include "protocol/gossip/mutants.hpp"

namespace rollcall::gossip {

void SeedWatch::watch(std::span<const HostPort> homes, std::span<const HostPort> hosts) {
  if (seeds_.empty()) last_round_ = context_.now;
  const std::vector<Seed> before = std::exchange(seeds_, {});
  for (const auto names : {homes, hosts}) {
    for (const HostPort& name : names) {
      if (const auto known = std::ranges::find(before, name, &Seed::name); known != before.end()) {
        seeds_.push_back(*known);
      } else if (const auto address = parse_address(peer_text(name))) {
        seeds_.push_back({.name = name, .is_numeric = true, .addresses = {*address}});
      } else {
        seeds_.push_back({.name = name});
      }
    }
  }
}

/// One member is enough: whoever returns under the same name will resolve it, and find that member.
bool SeedWatch::is_present(const Seed& seed) const {
  return std::ranges::any_of(seed.addresses, [this](const Address& address) {
    return context_.table.find_live_at(address).has_value();
  });
}

void SeedWatch::call(const Seed& seed) {
  if (context_.phase != Phase::joined || is_present(seed)) return;
  for (const Address& address : seed.addresses) search_.seek_at(address);
}

bool SeedWatch::on_resolved(ResolveId id, std::span<const Address> addresses) {
  bool was_asked = false;
  for (Seed& seed : seeds_) {
    if (seed.resolving != id) continue;
    seed.resolving.reset();
    seed.addresses.assign(addresses.begin(), addresses.end());
    call(seed);
    was_asked = true;
  }
  return was_asked;
}

void SeedWatch::on_here(const Address& from) {
  for (Seed& seed : seeds_) {
    if (std::ranges::count(seed.addresses, from) > 0) ++seed.answers;
  }
}

void SeedWatch::on_deadline() {
  if (context_.now < next_deadline()) return;
  last_round_ = context_.now;
  const auto time = static_cast<std::uint64_t>((context_.now - Instant{}).count());
  share_ = Prng(hash_combine(context_.self_record().life.id.high, time)).unit();
  std::size_t called = 0;
  for (std::size_t left = seeds_.size(); left > 0 && called < seeds_per_round; --left) {
    Seed& seed = seeds_[next_seed_++ % seeds_.size()];
    if (is_present(seed)) {
      seed.answers = 0;
      continue;
    }
    if (seed.resolving || seed.answers >= answers_max) continue;
    ++called;
    if (seed.is_numeric) {
      call(seed);
    } else {
      seed.resolving = context_.look_up(seed.name);
    }
  }
}

Instant SeedWatch::next_deadline() const {
  if (seeds_.empty() || context_.phase != Phase::joined) return never;
  if (is_mutant(Mutant::lost_never_sought)) return never;
  const auto members = static_cast<std::int64_t>(context_.table.live_count());
  const Duration interval = scaled(round_interval_per_member * members, share_);
  return std::max(context_.now, last_round_ + std::max(interval, round_interval_min));
}

}  // namespace rollcall::gossip
