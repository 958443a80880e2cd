// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/doctor/machine.hpp"

#include <array>

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netinet/in.h>
#include <sys/ioctl.h>
#include <sys/timex.h>
#include <unistd.h>

#include "base/address.hpp"

namespace rollcall::cli::doctor {
namespace {

std::string ip_of(const sockaddr* address) {
  if (address == nullptr) return {};
  std::array<char, INET6_ADDRSTRLEN> text{};
  const void* bytes = nullptr;
  if (address->sa_family == AF_INET) {
    bytes = &reinterpret_cast<const sockaddr_in*>(address)->sin_addr;
  } else if (address->sa_family == AF_INET6) {
    bytes = &reinterpret_cast<const sockaddr_in6*>(address)->sin6_addr;
  }
  if (bytes == nullptr) return {};
  return inet_ntop(address->sa_family, bytes, text.data(), text.size()) == nullptr ? ""
                                                                                   : text.data();
}

int mtu_of(const std::string& interface) {
  const int fd = ::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  ifreq request{};
  interface.copy(request.ifr_name, sizeof request.ifr_name - 1);
  const bool is_known = ::ioctl(fd, SIOCGIFMTU, &request) == 0;
  ::close(fd);
  return is_known ? request.ifr_mtu : 0;
}

}  // namespace

std::optional<InterfaceFacts> interface_of(const std::string& address) {
  const auto wanted = parse_address(address);
  ifaddrs* list = nullptr;
  if (!wanted || ::getifaddrs(&list) != 0) return std::nullopt;
  std::string name;
  bool is_running = true;
  for (const ifaddrs* at = list; at != nullptr && name.empty(); at = at->ifa_next) {
    if (ip_of(at->ifa_addr) != ip_text(*wanted)) continue;
    name = at->ifa_name;
    is_running = (at->ifa_flags & IFF_RUNNING) != 0;
  }
  ::freeifaddrs(list);
  if (name.empty() && wanted->is_loopback()) name = "lo";  // all of 127.0.0.0/8 is
  const int mtu = name.empty() ? 0 : mtu_of(name);
  if (mtu == 0) return std::nullopt;
  return InterfaceFacts{.name = name, .mtu = mtu, .is_running = is_running};
}

std::optional<bool> is_clock_synchronised() {
  timex clock{};  // modes 0: nothing is set
  if (::adjtimex(&clock) < 0) return std::nullopt;
  return (static_cast<unsigned>(clock.status) & static_cast<unsigned>(STA_UNSYNC)) == 0;
}

}  // namespace rollcall::cli::doctor
