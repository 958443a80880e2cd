// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "runtime/node/address_watch.hpp"

#include <algorithm>
#include <cerrno>
#include <utility>

#include <ifaddrs.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <sys/socket.h>

#include "runtime/network/bound_sockets.hpp"

namespace rollcall::runtime {
namespace {

/// Nothing if the system does not say.
std::optional<core::HostNetwork> host_network_of(const Address& address) {
  using Own = core::HostNetwork::Own;
  if (address.is_loopback()) return core::HostNetwork();
  ifaddrs* list = nullptr;
  if (::getifaddrs(&list) != 0) return std::nullopt;
  core::HostNetwork host{.own = Own::missing};
  for (const ifaddrs* at = list; at != nullptr && host.own != Own::up; at = at->ifa_next) {
    const auto ip = ip_of(at->ifa_addr);
    if (!ip || ip->ip != address.ip) continue;
    host.own = (at->ifa_flags & IFF_RUNNING) != 0 ? Own::up : Own::down;
    host.interface = at->ifa_name;
  }
  ::freeifaddrs(list);
  return host;
}

}  // namespace

AddressWatch::AddressWatch(boost::asio::io_context& io, const core::Node& node, Setup setup)
    : node_(node),
      setup_(std::move(setup)),
      advertised_(node.config().advertise),
      changes_(io),
      timer_(io) {}

void AddressWatch::start() {
  if (!setup_.chooses && advertised_.is_loopback()) return;
  UniqueFd fd(::socket(AF_NETLINK, SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC, NETLINK_ROUTE));
  sockaddr_nl groups{};
  groups.nl_family = AF_NETLINK;
  groups.nl_groups =
      RTMGRP_LINK | RTMGRP_IPV4_IFADDR | RTMGRP_IPV4_ROUTE | RTMGRP_IPV6_IFADDR | RTMGRP_IPV6_ROUTE;
  if (::bind(fd.get(), reinterpret_cast<const sockaddr*>(&groups), sizeof groups) != 0) return;
  changes_.assign(fd.release());
  look();
}

void AddressWatch::stop() {
  boost::system::error_code ignored;
  changes_.close(ignored);
  timer_.cancel();
}

bool AddressWatch::follow() {
  if (advertised_ == node_.config().advertise) return false;
  advertised_ = node_.config().advertise;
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
  auto host = host_network_of(advertised_);
  if (!host) return;
  if (setup_.chooses) host->choice = choose();
  setup_.tell(std::move(*host));
}

/// The route to the other members says more than the default route does.
std::optional<Address> AddressWatch::choose() const {
  constexpr std::size_t asked_max = 8;
  std::vector<Address> peers;
  const auto add = [&](const Address& peer) {
    if (peers.size() < asked_max && peer.ip != advertised_.ip) peers.push_back(peer);
  };
  const core::MemberTable& members = node_.members();
  for (const core::Slot slot : members.live()) add(members.at(slot).address);
  for (const core::Slot slot : members.failed()) add(members.at(slot).address);
  for (const HostPort& seed : setup_.seeds) {
    if (const auto numeric = parse_address(to_text(seed))) add(*numeric);
  }
  std::ranges::for_each(setup_.saved_peers, add);

  const Family family = family_of(setup_.local.bound);
  auto choice = address_towards(family, peers);
  if (!choice) choice = default_route_address(family);
  // Between two leases, a bridge for containers may be all that is left.
  if (!choice && peers.empty()) choice = routeless_address(family, {});
  if (!choice || choice->is_loopback() || is_link_local(*choice)) return std::nullopt;
  choice->port = advertised_.port;
  return choice;
}

}  // namespace rollcall::runtime
