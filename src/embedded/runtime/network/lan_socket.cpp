// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/network/lan_socket.hpp"

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <cstring>
#include <span>
#include <string>

#include <netinet/in.h>
#include <sys/socket.h>

#include "embedded/runtime/network/datagram_batch.hpp"
#include "system/io/process/os_error.hpp"
#include "system/io/process/socket_address.hpp"

namespace rollcall::runtime {
namespace {

Error listen_error(const Address& address, int error) {
  const std::string where =
      "cannot listen for members of the LAN on " + to_text(address) + " (udp): ";
  if (error == EADDRINUSE) {
    return {ErrorCode::address_in_use,
            where +
                "address already in use; choose another --broadcast-port, the same on every "
                "member, or stop the process that has it",
            "broadcast-port"};
  }
  return {ErrorCode::cannot_bind, where + io::os_text(error) + "; choose another --broadcast-port",
          "broadcast-port"};
}

std::expected<io::UniqueFd, Error> listen(io::Family family, std::uint16_t port) {
  Address everywhere = Address::v4(0, 0, 0, 0, port);
  if (family == io::Family::v6) everywhere = {{}, port};
  io::UniqueFd fd = io::open_socket(family, SOCK_DGRAM);
  if (!fd.is_open()) return std::unexpected(listen_error(everywhere, errno));
  io::set_socket_option(fd.get(), SOL_SOCKET, SO_REUSEADDR, 1);
  if (family == io::Family::v6) {
    io::set_socket_option(fd.get(), IPPROTO_IPV6, IPV6_V6ONLY, 1);
    io::set_socket_option(fd.get(), IPPROTO_IPV6, IPV6_RECVPKTINFO, 1);
  } else {
    io::set_socket_option(fd.get(), IPPROTO_IP, IP_PKTINFO, 1);
    // Only what was asked for, not what others on this host have joined.
    io::set_socket_option(fd.get(), IPPROTO_IP, IP_MULTICAST_ALL, 0);
  }
  if (!io::bind_to(fd.get(), everywhere)) return std::unexpected(listen_error(everywhere, errno));
  return fd;
}

/// The interface that a datagram came in by; 0 if the system does not say.
unsigned interface_of(msghdr& head) {
  for (cmsghdr* part = CMSG_FIRSTHDR(&head); part != nullptr; part = CMSG_NXTHDR(&head, part)) {
    if (part->cmsg_level == IPPROTO_IP && part->cmsg_type == IP_PKTINFO) {
      in_pktinfo info{};
      std::memcpy(&info, CMSG_DATA(part), sizeof info);
      return static_cast<unsigned>(info.ipi_ifindex);
    }
    if (part->cmsg_level == IPPROTO_IPV6 && part->cmsg_type == IPV6_PKTINFO) {
      in6_pktinfo info{};
      std::memcpy(&info, CMSG_DATA(part), sizeof info);
      return info.ipi6_ifindex;
    }
  }
  return 0;
}

bool join_group(int fd, io::Family family, unsigned interface) {
  const Address group = lan_group(family, 0);
  int result = -1;
  if (family == io::Family::v6) {
    const ipv6_mreq wanted{.ipv6mr_multiaddr = io::to_raw(group, family).storage.sin6_addr,
                           .ipv6mr_interface = interface};
    result = ::setsockopt(fd, IPPROTO_IPV6, IPV6_JOIN_GROUP, &wanted, sizeof wanted);
  } else {
    const ip_mreqn wanted{.imr_multiaddr = io::to_in_addr(group),
                          .imr_address = {},
                          .imr_ifindex = static_cast<int>(interface)};
    result = ::setsockopt(fd, IPPROTO_IP, IP_ADD_MEMBERSHIP, &wanted, sizeof wanted);
  }
  return result == 0 || errno == EADDRINUSE;
}

}  // namespace

std::expected<LanListeners, Error> listen_on_lan(const Address& bound, std::uint16_t port) {
  LanListeners listeners{.v4 = {}, .v6 = {}, .port = port};
  const bool is_v6_alone = !bound.is_v4() && !bound.is_unspecified();
  if (!is_v6_alone) {
    auto fd = listen(io::Family::v4, port);
    if (!fd) return std::unexpected(std::move(fd).error());
    listeners.v4 = std::move(*fd);
  }
  if (!bound.is_v4()) {
    auto fd = listen(io::Family::v6, port);
    if (!fd) return std::unexpected(std::move(fd).error());
    listeners.v6 = std::move(*fd);
  }
  return listeners;
}

LanSocket::LanSocket(boost::asio::io_context& io, LanListeners listeners, int member_fd,
                     const Address& bound)
    : listeners_{Descriptor(io), Descriptor(io)},
      timer_(io),
      port_(listeners.port),
      member_fd_(member_fd),
      bound_(bound) {
  if (listeners.v4.is_open()) listeners_[0].assign(listeners.v4.release());
  if (listeners.v6.is_open()) listeners_[1].assign(listeners.v6.release());
  io::set_socket_option(member_fd_, SOL_SOCKET, SO_BROADCAST, 1);
}

void LanSocket::start(OnDatagram on_datagram) {
  on_datagram_ = std::move(on_datagram);
  refresh();
  refresh_later();
  for (Descriptor& descriptor : listeners_) wait(descriptor);
}

void LanSocket::close() {
  is_open_ = false;
  timer_.cancel();
  boost::system::error_code ignored;
  for (Descriptor& descriptor : listeners_) descriptor.close(ignored);
  on_datagram_ = nullptr;
}

// --- Interfaces ------------------------------------------------------------------------------

void LanSocket::refresh() {
  routes_ = lan_routes(bound_);
  join_groups();
}

void LanSocket::refresh_later() {
  timer_.expires_after(refresh_interval);
  timer_.async_wait([self = shared_from_this()](const boost::system::error_code& error) {
    if (error || !self->is_open_) return;
    self->refresh();
    self->refresh_later();
  });
}

void LanSocket::join_groups() {
  // One that is gone took its memberships along; a new one may get its number.
  std::erase_if(joined_, [this](const auto& joined) { return !is_ours(joined.first); });
  for (const LanRoute& route : routes_) {
    const io::Family family = io::family_of(route.source);
    Descriptor& listener = listeners_.at(family == io::Family::v6 ? 1 : 0);
    const std::pair wanted(route.interface, family);
    if (!listener.is_open() || joined_.contains(wanted)) continue;
    if (join_group(listener.native_handle(), family, route.interface)) joined_.insert(wanted);
  }
}

bool LanSocket::is_ours(unsigned interface) const {
  return std::ranges::find(routes_, interface, &LanRoute::interface) != routes_.end();
}

// --- Receiving -------------------------------------------------------------------------------

void LanSocket::wait(Descriptor& descriptor) {
  if (!descriptor.is_open()) return;
  descriptor.async_wait(
      boost::asio::posix::descriptor_base::wait_read,
      [self = shared_from_this(), &descriptor](const boost::system::error_code& error) {
        if (error || !self->is_open_) return;
        self->receive_all(descriptor);
        self->wait(descriptor);
      });
}

void LanSocket::receive_all(Descriptor& descriptor) {
  for (std::size_t i = 0; i < datagrams_per_wake_max && is_open_; ++i) {
    if (!receive_one(descriptor)) return;
  }
}

/// False when there is no more.
bool LanSocket::receive_one(Descriptor& descriptor) {
  std::array<std::byte, DatagramBatch::datagram_bytes> buffer;  // NOLINT: the kernel fills it
  alignas(cmsghdr) std::array<std::byte, io::packet_info_bytes> control{};
  iovec part{buffer.data(), buffer.size()};
  io::RawAddress from;
  msghdr head = io::message_head(from, part, control);
  const ssize_t size = ::recvmsg(descriptor.native_handle(), &head, MSG_DONTWAIT);
  if (size < 0) return false;
  const bool is_cut = (head.msg_flags & MSG_TRUNC) != 0;
  // A member that is bound to one network is not to be found on another.
  if (is_cut || !is_ours(interface_of(head))) return true;
  on_datagram_(io::from_raw(from), Bytes(buffer).first(static_cast<std::size_t>(size)));
  return true;
}

// --- Casting ---------------------------------------------------------------------------------

bool LanSocket::cast(Bytes datagram) {
  if (!is_open_) return false;
  if (routes_.empty()) refresh();
  bool is_sent = false;
  std::set<std::pair<unsigned, io::Family>> groups;
  for (const LanRoute& route : routes_) {
    const io::Family family = io::family_of(route.source);
    if (groups.emplace(route.interface, family).second) {
      is_sent |= send(route, lan_group(family, port_), datagram);
    }
    if (!route.broadcast) continue;
    Address everybody = *route.broadcast;
    everybody.port = port_;
    is_sent |= send(route, everybody, datagram);
  }
  return is_sent;
}

bool LanSocket::send(const LanRoute& route, const Address& to, Bytes datagram) const {
  const io::Family family = io::family_of(bound_);
  io::RawAddress raw = io::to_raw(to, family);
  if (!to.is_v4()) raw.storage.sin6_scope_id = route.interface;
  alignas(cmsghdr) std::array<std::byte, io::packet_info_bytes> control{};
  iovec part{const_cast<std::byte*>(datagram.data()), datagram.size()};
  const std::size_t size =
      io::write_packet_info(route.source, route.interface, family, control.data());
  const msghdr head = io::message_head(raw, part, std::span(control).first(size));
  return ::sendmsg(member_fd_, &head, MSG_DONTWAIT | MSG_NOSIGNAL) >= 0;
}

}  // namespace rollcall::runtime
