// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <span>

#include <fcntl.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include "base/address.hpp"
#include "system/io/process/forks.hpp"
#include "system/io/process/unique_fd.hpp"

namespace rollcall::io {

/// The kind of a socket, given by the address it is bound to. A v6 socket is dual-stack: it
/// reaches IPv4 addresses too, in their mapped form.
enum class Family : std::uint8_t { v4, v6 };

inline Family family_of(const Address& bind) {
  return bind.is_v4() ? Family::v4 : Family::v6;
}

/// An address as system calls take it. sockaddr_in6 is the larger of the two forms.
struct RawAddress {
  sockaddr_in6 storage{};
  socklen_t size = sizeof(sockaddr_in6);

  [[nodiscard]] sockaddr* data() { return reinterpret_cast<sockaddr*>(&storage); }
  [[nodiscard]] const sockaddr* data() const { return reinterpret_cast<const sockaddr*>(&storage); }
};

/// For sockets that Boost opens: a program that this process starts would keep them open.
inline void keep_from_children(int fd) {
  ::fcntl(fd, F_SETFD, FD_CLOEXEC);
  static_cast<void>(open_uninherited([fd] { return fd; }).release());
}

/// For options that a socket can do without: a refusal changes nothing.
inline void set_socket_option(int fd, int level, int name, int value) {
  ::setsockopt(fd, level, name, &value, sizeof value);
}

/// Whether a socket of that family can send there: a v4 socket cannot reach IPv6.
inline bool can_reach(Family family, const Address& to) {
  return family == Family::v6 || to.is_v4();
}

/// Such an IPv6 address means something only together with its interface.
inline bool is_link_local(const Address& address) {
  return address.ip[0] == 0xFE && (address.ip[1] & 0xC0U) == 0x80;
}

/// An address that may change while the member runs. Copies share it, on any thread.
class SourceAddress {
 public:
  [[nodiscard]] std::optional<Address> get() const {
    const std::lock_guard lock(shared_->mutex);
    return shared_->address;
  }
  void set(const std::optional<Address>& address) {
    const std::lock_guard lock(shared_->mutex);
    shared_->address = address;
  }

 private:
  struct Shared {
    std::mutex mutex;
    std::optional<Address> address;
  };
  std::shared_ptr<Shared> shared_ = std::make_shared<Shared>();
};

/// This host's end of the streams that a member opens.
struct LocalEnd {
  /// What the member listens on. Its family says which peers can be reached.
  Address bound;
  /// The address that the member advertises, if `bound` is unspecified and this host has it.
  SourceAddress source = {};

  [[nodiscard]] bool reaches(const Address& to) const { return can_reach(family_of(bound), to); }

  /// The address that a stream to that peer leaves from; nothing leaves the choice to the system.
  [[nodiscard]] std::optional<Address> source_for(const Address& to) const {
    const auto chosen = source.get();
    Address from = chosen.value_or(bound);
    if (from.is_unspecified() || family_of(from) != family_of(to)) return std::nullopt;
    // No other host can be reached from loopback, and the peer can say best why the join fails.
    if (chosen && from.is_loopback() && !to.is_loopback()) return std::nullopt;
    from.port = 0;
    return from;
  }
};

/// The address for a socket of that family; it must be reachable from it (can_reach).
RawAddress to_raw(const Address& address, Family family);
Address from_raw(const RawAddress& raw);
/// Without its port; nothing if there is none, or it is neither IPv4 nor IPv6.
std::optional<Address> ip_of(const sockaddr* address);
/// Of an IPv4 address.
in_addr to_in_addr(const Address& address);

/// It does not block, and no child inherits it. On failure it is not open, and errno says why.
UniqueFd open_socket(Family family, int type);
/// The socket must be of the address's family. On failure, errno says why.
bool bind_to(int fd, const Address& address);
Address local_address(int fd);

/// When the system gives up a TCP connection whose other end is silent.
struct KeepAlive {
  int idle_seconds = 0;
  int interval_seconds = 0;
  int count = 0;
  int unacknowledged_ms_max = 0;
};
void set_keep_alive(int fd, const KeepAlive& times);

/// For recvmsg(2) and sendmsg(2).
msghdr message_head(RawAddress& peer, iovec& part, std::span<std::byte> control);

/// Room for the interface and address that a datagram came by or leaves by.
inline constexpr std::size_t packet_info_bytes = CMSG_SPACE(sizeof(in6_pktinfo));
/// Writes the control message that names them for a datagram that leaves, and returns its size.
/// Interface 0 is any.
///
/// Source: ip(7), IP_PKTINFO; ipv6(7), IPV6_PKTINFO, which also carries a mapped IPv4 address.
std::size_t write_packet_info(const Address& source, unsigned interface, Family of_socket,
                              std::byte* control);

}  // namespace rollcall::io
