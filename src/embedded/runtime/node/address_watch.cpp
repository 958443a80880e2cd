// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/node/address_watch.hpp"

#include <algorithm>
#include <cerrno>
#include <utility>

#include <ifaddrs.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <sys/socket.h>

#include "embedded/runtime/network/bound_sockets.hpp"

namespace rollcall::runtime {
namespace {

gossip::HostNetwork state_among(const AddressWatch::Addresses& all, const Address& address) {
  if (address.is_loopback()) return {};
  const auto found = all.find(address);
  return found == all.end() ? gossip::HostNetwork{gossip::HostNetwork::Own::missing}
                            : found->second;
}

}  // namespace

AddressWatch::Addresses host_addresses(std::uint16_t port) {
  using Own = gossip::HostNetwork::Own;
  ifaddrs* list = nullptr;
  if (::getifaddrs(&list) != 0) return {};
  AddressWatch::Addresses all;
  for (const ifaddrs* at = list; at != nullptr; at = at->ifa_next) {
    auto address = io::ip_of(at->ifa_addr);
    if (!address) continue;
    address->port = port;
    const Own own = (at->ifa_flags & IFF_RUNNING) != 0 ? Own::up : Own::down;
    if (own == Own::up || !all.contains(*address)) all[*address] = {own, at->ifa_name};
  }
  ::freeifaddrs(list);
  return all;
}

AddressWatch::AddressWatch(boost::asio::io_context& io, const gossip::Node& node, Setup setup)
    : node_(node),
      setup_(std::move(setup)),
      advertised_(node.config().advertise),
      changes_(io),
      timer_(io) {}

std::error_code AddressWatch::start() {
  if (!setup_.chooses && advertised_.is_loopback()) return {};
  io::UniqueFd fd(::socket(AF_NETLINK, SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC, NETLINK_ROUTE));
  sockaddr_nl groups{};
  groups.nl_family = AF_NETLINK;
  groups.nl_groups =
      RTMGRP_LINK | RTMGRP_IPV4_IFADDR | RTMGRP_IPV4_ROUTE | RTMGRP_IPV6_IFADDR | RTMGRP_IPV6_ROUTE;
  if (!fd.is_open() ||
      ::bind(fd.get(), reinterpret_cast<const sockaddr*>(&groups), sizeof groups) != 0) {
    return {errno, std::generic_category()};
  }
  changes_.assign(fd.release());
  when_chosen_ = host_addresses(advertised_.port);
  look();
  return {};
}

void AddressWatch::stop() {
  boost::system::error_code ignored;
  changes_.close(ignored);
  timer_.cancel();
}

bool AddressWatch::follow() {
  if (advertised_ == node_.config().advertise) return false;
  advertised_ = node_.config().advertise;
  when_chosen_ = host_addresses(advertised_.port);
  setup_.local.source.set(source_for(setup_.local.bound, advertised_));
  return true;
}

void AddressWatch::wait() {
  changes_.async_wait(boost::asio::posix::descriptor_base::wait_read,
                      [self = shared_from_this()](const auto& error) {
                        if (error || !self->changes_.is_open()) return;
                        self->timer_.expires_after(settle_time);
                        self->timer_.async_wait([self](const auto&) { self->look(); });
                      });
}

void AddressWatch::look() {
  if (!changes_.is_open()) return;
  char ignored = 0;
  while (::recv(changes_.native_handle(), &ignored, 1, 0) >= 0 || errno == ENOBUFS) {
  }
  wait();
  const Addresses all = host_addresses(advertised_.port);
  if (all.empty()) return;
  constexpr auto up = gossip::HostNetwork::Own::up;
  gossip::HostNetwork host = state_among(all, advertised_);
  if (setup_.chooses) host.choice = choose();
  // Silence alone must not move a host with two networks to the one that was passed over.
  const bool was_passed_over = host.choice && state_among(when_chosen_, *host.choice).own == up;
  if (was_passed_over && host.own == up && !advertised_.is_loopback()) host.choice.reset();
  setup_.tell(std::move(host));
}

/// The route to the other members says more than the default route does.
std::optional<Address> AddressWatch::choose() const {
  constexpr std::size_t asked_max = 8;
  std::vector<Address> peers;
  const auto add = [&](const Address& peer) {
    if (peers.size() < asked_max && peer.ip != advertised_.ip) peers.push_back(peer);
  };
  const gossip::MemberTable& members = node_.members();
  for (const gossip::Slot slot : members.live()) add(members.at(slot).address);
  for (const gossip::Slot slot : members.failed()) add(members.at(slot).address);
  for (const HostPort& seed : setup_.seeds) {
    if (const auto numeric = parse_address(to_text(seed))) add(*numeric);
  }
  std::ranges::for_each(setup_.saved_peers, add);

  const io::Family family = io::family_of(setup_.local.bound);
  auto choice = address_towards(family, peers);
  if (!choice) choice = default_route_address(family);
  // Between two leases, a bridge for containers may be all that is left.
  if (!choice && peers.empty()) choice = routeless_address(family, {});
  if (!choice || choice->is_loopback() || io::is_link_local(*choice)) return std::nullopt;
  choice->port = advertised_.port;
  return choice;
}

}  // namespace rollcall::runtime
