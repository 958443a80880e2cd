// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/io/process/socket_address.hpp"

#include <algorithm>
#include <cstring>

#include <netinet/tcp.h>

#include "base/check.hpp"

namespace rollcall::io {
namespace {

constexpr std::size_t v4_offset = 12;  // of the four IPv4 bytes in a mapped address

}  // namespace

RawAddress to_raw(const Address& address, Family family) {
  ROLLCALL_CHECK(can_reach(family, address));
  RawAddress raw;
  if (family == Family::v6) {
    raw.storage.sin6_family = AF_INET6;
    raw.storage.sin6_port = htons(address.port);
    std::ranges::copy(address.ip, std::begin(raw.storage.sin6_addr.s6_addr));
    return raw;
  }
  sockaddr_in v4{};
  v4.sin_family = AF_INET;
  v4.sin_port = htons(address.port);
  v4.sin_addr = to_in_addr(address);
  std::memcpy(&raw.storage, &v4, sizeof v4);
  raw.size = sizeof v4;
  return raw;
}

Address from_raw(const RawAddress& raw) {
  if (raw.storage.sin6_family == AF_INET6) {
    Address address;
    std::ranges::copy(raw.storage.sin6_addr.s6_addr, address.ip.begin());
    address.port = ntohs(raw.storage.sin6_port);
    return address;
  }
  sockaddr_in v4{};
  std::memcpy(&v4, &raw.storage, sizeof v4);
  Address address = Address::v4(0, 0, 0, 0, ntohs(v4.sin_port));
  std::memcpy(address.ip.data() + v4_offset, &v4.sin_addr, sizeof v4.sin_addr);
  return address;
}

std::optional<Address> ip_of(const sockaddr* address) {
  if (address == nullptr) return std::nullopt;
  const bool is_v4 = address->sa_family == AF_INET;
  if (!is_v4 && address->sa_family != AF_INET6) return std::nullopt;
  RawAddress raw;
  std::memcpy(raw.data(), address, is_v4 ? sizeof(sockaddr_in) : sizeof(sockaddr_in6));
  return Address{from_raw(raw).ip, 0};
}

in_addr to_in_addr(const Address& address) {
  in_addr v4{};
  std::memcpy(&v4, address.ip.data() + v4_offset, sizeof v4);
  return v4;
}

UniqueFd open_socket(Family family, int type) {
  const int domain = family == Family::v6 ? AF_INET6 : AF_INET;
  return open_uninherited([&] { return ::socket(domain, type | SOCK_NONBLOCK | SOCK_CLOEXEC, 0); });
}

bool bind_to(int fd, const Address& address) {
  const RawAddress raw = to_raw(address, family_of(address));
  return ::bind(fd, raw.data(), raw.size) == 0;
}

Address local_address(int fd) {
  RawAddress raw;
  ::getsockname(fd, raw.data(), &raw.size);
  return from_raw(raw);
}

void set_keep_alive(int fd, const KeepAlive& times) {
  set_socket_option(fd, SOL_SOCKET, SO_KEEPALIVE, 1);
  set_socket_option(fd, IPPROTO_TCP, TCP_KEEPIDLE, times.idle_seconds);
  set_socket_option(fd, IPPROTO_TCP, TCP_KEEPINTVL, times.interval_seconds);
  set_socket_option(fd, IPPROTO_TCP, TCP_KEEPCNT, times.count);
  set_socket_option(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, times.unacknowledged_ms_max);
}

msghdr message_head(RawAddress& peer, iovec& part, std::span<std::byte> control) {
  msghdr head{};
  head.msg_name = peer.data();
  head.msg_namelen = peer.size;
  head.msg_iov = &part;
  head.msg_iovlen = 1;
  head.msg_control = control.data();
  head.msg_controllen = control.size();
  return head;
}

std::size_t write_packet_info(const Address& source, unsigned interface, Family of_socket,
                              std::byte* control) {
  const auto write = [control](int level, int type, const auto& info) {
    auto* const head = reinterpret_cast<cmsghdr*>(control);
    *head = {.cmsg_len = CMSG_LEN(sizeof info), .cmsg_level = level, .cmsg_type = type};
    std::memcpy(CMSG_DATA(head), &info, sizeof info);
    return CMSG_SPACE(sizeof info);
  };
  if (of_socket == Family::v6) {
    return write(IPPROTO_IPV6, IPV6_PKTINFO,
                 in6_pktinfo{.ipi6_addr = to_raw(source, of_socket).storage.sin6_addr,
                             .ipi6_ifindex = interface});
  }
  return write(IPPROTO_IP, IP_PKTINFO,
               in_pktinfo{.ipi_ifindex = static_cast<int>(interface),
                          .ipi_spec_dst = to_in_addr(source),
                          .ipi_addr = {}});
}

}  // namespace rollcall::io
