// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/doctor/machine.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <system_error>

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netinet/in.h>
#include <pwd.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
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

/// A user's name, or number where it has none.
std::string user_text(uid_t user) {
  std::array<char, 4096> buffer{};
  passwd entry{};
  passwd* found = nullptr;
  ::getpwuid_r(user, &entry, buffer.data(), buffer.size(), &found);
  return found == nullptr ? std::to_string(user) : found->pw_name;
}

/// Root may write anywhere, but not where the disk is read-only; of others' directories, only
/// whether their owner may write can be told.
std::string trouble_with(const std::string& path, const struct stat& found) {
  if (!S_ISDIR(found.st_mode)) return "is not a directory";
  if (::access(path.c_str(), W_OK) != 0) {
    if (errno == EROFS) return "is on a read-only disk";
    if (found.st_uid == ::geteuid()) return "its owner may not write to it";
  }
  return (found.st_mode & S_IWUSR) == 0 ? "its owner may not write to it" : "";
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

DirectoryFacts look_at_directory(const std::string& path) {
  DirectoryFacts facts{.path = path};
  struct stat found{};
  if (path.empty()) return facts;
  if (::stat(path.c_str(), &found) != 0) {
    facts.trouble = std::generic_category().message(errno);
    return facts;
  }
  facts.trouble = trouble_with(path, found);
  facts.owner = user_text(found.st_uid);
  struct statvfs disk{};
  if (::statvfs(path.c_str(), &disk) == 0) facts.free_bytes = disk.f_bavail * disk.f_frsize;
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator(path, ignored)) {
    struct stat file{};
    if (::lstat(entry.path().c_str(), &file) != 0 || file.st_uid == found.st_uid) continue;
    facts.other_owner = user_text(file.st_uid);
  }
  return facts;
}

std::optional<bool> is_clock_synchronised() {
  timex clock{};  // modes 0: nothing is set
  if (::adjtimex(&clock) < 0) return std::nullopt;
  return (static_cast<unsigned>(clock.status) & static_cast<unsigned>(STA_UNSYNC)) == 0;
}

}  // namespace rollcall::cli::doctor
