// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/network/bound_sockets.hpp"

#include <cerrno>
#include <optional>
#include <string>

#include <ifaddrs.h>
#include <net/if.h>

#include "system/io/process/os_error.hpp"
#include "system/io/process/socket_address.hpp"

namespace rollcall::runtime {
namespace {

/// How often another port is tried when a free UDP port is taken for TCP.
constexpr int free_port_tries = 32;
/// Room for bursts: a member of a large cluster gets hundreds of datagrams at once. The system
/// may grant less.
constexpr int udp_buffer_bytes = 1 << 20;
constexpr int listen_backlog = 4096;

io::UniqueFd open_dual_stack(io::Family family, int type) {
  io::UniqueFd fd = io::open_socket(family, type);
  if (fd.is_open() && family == io::Family::v6) {
    io::set_socket_option(fd.get(), IPPROTO_IPV6, IPV6_V6ONLY, 0);
  }
  return fd;
}

/// Reports of the network about datagrams sent arrive on the socket's error queue.
void prepare_udp(int fd, io::Family family) {
  io::set_socket_option(fd, SOL_SOCKET, SO_RCVBUF, udp_buffer_bytes);
  io::set_socket_option(fd, SOL_SOCKET, SO_SNDBUF, udp_buffer_bytes);
  io::set_socket_option(fd, IPPROTO_IP, IP_RECVERR, 1);
  if (family == io::Family::v6) io::set_socket_option(fd, IPPROTO_IPV6, IPV6_RECVERR, 1);
}

Error bind_error(const Address& address, const char* protocol, int error) {
  const std::string where = "cannot bind " + to_text(address) + " (" + protocol + "): ";
  if (error == EADDRINUSE) {
    return {ErrorCode::address_in_use,
            where + "address already in use; choose another --bind or stop the process that has it",
            "bind"};
  }
  const std::string why = io::os_text(error);
  const char* advice = "; choose another --bind";
  if (error == EADDRNOTAVAIL) advice = "; choose an address of this host";
  if (error == EACCES) advice = "; choose a port above 1023";
  return {ErrorCode::cannot_bind, where + why + advice, "bind"};
}

std::expected<io::UniqueFd, int> bind_udp(const Address& address) {
  io::UniqueFd fd = open_dual_stack(io::family_of(address), SOCK_DGRAM);
  if (!fd.is_open()) return std::unexpected(errno);
  prepare_udp(fd.get(), io::family_of(address));
  if (!io::bind_to(fd.get(), address)) return std::unexpected(errno);
  return fd;
}

std::expected<io::UniqueFd, int> listen_tcp(const Address& address) {
  io::UniqueFd fd = open_dual_stack(io::family_of(address), SOCK_STREAM);
  if (!fd.is_open()) return std::unexpected(errno);
  // A restart must not wait until the old connections' ports are forgotten.
  io::set_socket_option(fd.get(), SOL_SOCKET, SO_REUSEADDR, 1);
  if (!io::bind_to(fd.get(), address)) return std::unexpected(errno);
  if (::listen(fd.get(), listen_backlog) != 0) return std::unexpected(errno);
  return fd;
}

std::optional<Address> route_source(const Address& destination) {
  const io::Family family = io::family_of(destination);
  const io::UniqueFd fd = open_dual_stack(family, SOCK_DGRAM);
  const io::RawAddress raw = io::to_raw(destination, family);
  // Connecting a UDP socket only looks up the route.
  if (!fd.is_open() || ::connect(fd.get(), raw.data(), raw.size) != 0) return std::nullopt;
  Address source = io::local_address(fd.get());
  source.port = 0;
  if (source.is_unspecified()) return std::nullopt;
  return source;
}

/// What an interface offers to be told to others; no link-local address, which means something
/// only together with the interface.
std::optional<Address> usable_address(const ifaddrs& interface, io::Family family) {
  const unsigned wanted = IFF_UP | IFF_RUNNING;
  const bool is_up = (interface.ifa_flags & wanted) == wanted;
  const auto address = is_up ? io::ip_of(interface.ifa_addr) : std::nullopt;
  if (!address || address->is_loopback() || io::is_link_local(*address)) return std::nullopt;
  return io::can_reach(family, *address) ? address : std::nullopt;
}

/// The first that is usable, an IPv4 address before all others: it is the kind that most reach.
std::optional<Address> interface_address(io::Family family) {
  ifaddrs* list = nullptr;
  if (::getifaddrs(&list) != 0) return std::nullopt;
  std::optional<Address> found;
  for (const ifaddrs* at = list; at != nullptr; at = at->ifa_next) {
    const auto address = usable_address(*at, family);
    if (address && (!found || (address->is_v4() && !found->is_v4()))) found = address;
  }
  ::freeifaddrs(list);
  return found;
}

}  // namespace

std::expected<BoundSockets, Error> bind_sockets(const Address& wanted) {
  for (int attempt = 1;; ++attempt) {
    auto udp = bind_udp(wanted);
    if (!udp) return std::unexpected(bind_error(wanted, "udp", udp.error()));
    const Address address = io::local_address(udp->get());
    auto tcp = listen_tcp(address);
    if (tcp) {
      return BoundSockets{std::move(*udp), std::move(*tcp), address, io::family_of(wanted), {}};
    }
    const bool may_try_another = wanted.port == 0 && attempt < free_port_tries;
    if (tcp.error() != EADDRINUSE || !may_try_another) {
      return std::unexpected(bind_error(address, "tcp", tcp.error()));
    }
  }
}

std::optional<Address> default_route_address(io::Family family) {
  // Addresses set aside for documentation (RFC 3849, RFC 5737): only the default route matches.
  const std::optional<Address> v6_outside = parse_address("[2001:db8::1]:9");
  const Address v4_outside = Address::v4(192, 0, 2, 1, 9);
  if (family == io::Family::v6) {
    if (auto source = route_source(*v6_outside)) return source;
  }
  return route_source(v4_outside);
}

std::optional<Address> address_towards(io::Family family, std::span<const Address> peers) {
  for (const Address& peer : peers) {
    // Towards itself a host sends from loopback, which says nothing of where others are.
    const auto source = io::can_reach(family, peer) ? route_source(peer) : std::nullopt;
    if (source && !source->is_loopback()) return source;
  }
  return std::nullopt;
}

Address routeless_address(io::Family family, std::span<const Address> peers) {
  if (const auto address = address_towards(family, peers)) return *address;
  if (const auto address = interface_address(family)) return *address;
  return family == io::Family::v6 ? *parse_address("[::1]:0") : Address::v4(127, 0, 0, 1, 0);
}

std::optional<Address> source_for(const Address& bound, const Address& advertise) {
  if (!bound.is_unspecified()) return std::nullopt;
  Address source = advertise;
  source.port = 0;
  const io::UniqueFd fd = open_dual_stack(io::family_of(source), SOCK_DGRAM);
  if (!fd.is_open() || !io::bind_to(fd.get(), source)) return std::nullopt;
  return source;
}

}  // namespace rollcall::runtime
