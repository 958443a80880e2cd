// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/gossip/joining/outlook.hpp"

#include <utility>

#include "base/peer_address.hpp"
#include "protocol/gossip/mutants.hpp"

namespace rollcall::gossip {

void Outlook::start() {
  if (next_ != never) return;
  began_ = context_.now;
  next_ = context_.now + context_.prng.between(Duration::zero(), interval);
}

void Outlook::stop() {
  next_ = never;
  names_.clear();
  awaits_hosts_ = false;
}

void Outlook::on_deadline(std::span<const HostPort> homes, std::span<const Address> saved_peers) {
  if (context_.now < next_) return;
  next_ = context_.now + interval;
  // A member that is alone or kept out has its own ways to look for others.
  if (context_.phase != Phase::joined || is_mutant(Mutant::lost_never_sought)) return;
  const auto members = static_cast<double>(std::max<std::size_t>(context_.table.live_count(), 1));
  if (context_.prng.chance(1 / members)) look(homes, saved_peers);
}

void Outlook::look(std::span<const HostPort> homes, std::span<const Address> saved_peers) {
  asked_.clear();
  names_.clear();
  if (context_.config.broadcast) search_.cast();
  for (const HostPort& home : homes) look_at(home);
  if (context_.now - began_ < context_.config.cleanup_time) {
    for (const Address& peer : saved_peers) look_at(peer);
  }
  awaits_hosts_ = context_.config.reads_hosts;
  if (awaits_hosts_) context_.effects->add(ReadHosts{});
}

void Outlook::look_at(const HostPort& home) {
  if (const auto numeric = parse_address(peer_text(home))) {
    look_at(*numeric);
  } else {
    names_.push_back(context_.look_up(home));
  }
}

void Outlook::look_at(const Address& address) {
  const bool was_asked = std::ranges::find(asked_, address) != asked_.end();
  if (was_asked || context_.table.find_live_at(address)) return;
  asked_.push_back(address);
  search_.seek_at(address);
}

bool Outlook::on_resolved(ResolveId id, std::span<const Address> addresses) {
  if (std::erase(names_, id) == 0) return false;
  for (const Address& address : addresses) look_at(address);
  return true;
}

void Outlook::on_hosts(std::span<const HostPort> hosts) {
  if (!std::exchange(awaits_hosts_, false)) return;
  for (const HostPort& host : hosts) look_at(host);
}

}  // namespace rollcall::gossip
