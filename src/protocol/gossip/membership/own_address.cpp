// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/gossip/membership/own_address.hpp"

#include <algorithm>
#include <utility>

namespace rollcall::gossip {

void OwnAddress::on_host(const HostNetwork& host) {
  host_ = host;
  if (host_.choice == context_.config.advertise) host_.choice.reset();
  was_on_host_ = was_on_host_ || host.own != HostNetwork::Own::missing;
  next_look_ = context_.now;
}

/// Behind a router that forwards the advertised port this is normal: neighbours then get through.
void OwnAddress::on_seen_at(const Address& address) {
  if (streams_.is_watched() || address.ip == context_.config.advertise.ip) return;
  if (!seen_) seen_ = {.at = address, .first = context_.now};
  seen_->last = context_.now;
  next_look_ = std::min(next_look_, context_.now + tick);
}

bool OwnAddress::works() const {
  const Duration silence_max = context_.probe_interval() + context_.pause_budget();
  return host_.own == HostNetwork::Own::up && context_.others() > 0 &&
         context_.now < context_.last_heard + silence_max && !seen_;
}

std::string OwnAddress::find_trouble() const {
  const std::string own = "this member advertises " + to_text(context_.config.advertise);
  if (host_.own == HostNetwork::Own::down) {
    return own + ", but its interface " + host_.interface + " is down";
  }
  if (host_.own == HostNetwork::Own::missing && was_on_host_) {
    return own +
           ", but this host no longer has that address; if --advertise or --bind names it, restart "
           "the agent with the new one";
  }
  if (!seen_ || seen_->last < seen_->first + unreached_time) return {};
  return own + ", but others see it at " + ip_text(seen_->at) +
         " and cannot connect to it; behind NAT, forward a port for UDP and TCP, and give that "
         "address with --advertise";
}

std::optional<Address> OwnAddress::on_deadline() {
  if (context_.now < next_look_) return std::nullopt;
  if (seen_ && (streams_.is_watched() || context_.now > seen_->last + seen_memory)) seen_.reset();
  next_look_ = seen_ || host_.choice ? context_.now + tick : never;
  if (host_.choice && !works() && context_.phase != Phase::leaving) {
    seen_.reset();
    trouble_.clear();
    return std::exchange(host_, {}).choice;
  }
  const std::string before = std::exchange(trouble_, find_trouble());
  if (trouble_ != before && !trouble_.empty()) context_.warn(trouble_);
  return std::nullopt;
}

}  // namespace rollcall::gossip
