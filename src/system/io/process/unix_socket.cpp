// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/io/process/unix_socket.hpp"

#include <array>
#include <cerrno>
#include <cstring>
#include <string>

#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include "system/os/pidfd.hpp"

namespace rollcall::io {
namespace {

using ControlBuffer = std::array<char, CMSG_SPACE(passed_descriptors_max * sizeof(int))>;

/// `attach` is bind() or connect().
std::expected<UniqueFd, int> open_unix(std::string_view name,
                                       int (*attach)(int, const sockaddr*, socklen_t)) {
  if (name.size() > socket_name_bytes_max) return std::unexpected(ENAMETOOLONG);
  sockaddr_un address{.sun_family = AF_UNIX};
  name.copy(address.sun_path, name.size());
  if (name.starts_with('@')) address.sun_path[0] = '\0';
  const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + name.size());
  UniqueFd socket(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  if (socket.is_open() && attach(socket.get(), reinterpret_cast<sockaddr*>(&address), size) == 0) {
    return socket;
  }
  return std::unexpected(errno);
}

bool is_abandoned_socket(const std::string& path) {
  struct stat file{};
  if (::lstat(path.c_str(), &file) != 0 || !S_ISSOCK(file.st_mode)) return false;
  const auto probe = open_unix(path, ::connect);
  return !probe && probe.error() == ECONNREFUSED;
}

}  // namespace

std::expected<UniqueFd, int> connect_unix(std::string_view name) {
  auto socket = open_unix(name, ::connect);
  if (socket || (socket.error() != ENOENT && socket.error() != EAGAIN)) return socket;
  return std::unexpected(ECONNREFUSED);
}

std::expected<UniqueFd, int> listen_unix(std::string_view name, mode_t mode) {
  const std::string path(name);
  const bool is_file = !name.starts_with('@');
  if (is_file && is_abandoned_socket(path)) ::unlink(path.c_str());
  auto socket = open_unix(name, ::bind);
  if (!socket) return socket;
  if ((is_file && ::chmod(path.c_str(), mode) != 0) || ::listen(socket->get(), SOMAXCONN) != 0) {
    return std::unexpected(errno);
  }
  return socket;
}

bool send_with_descriptors(int socket, std::string_view bytes, std::span<const int> descriptors) {
  if (descriptors.size() > passed_descriptors_max) return false;
  alignas(cmsghdr) ControlBuffer control{};
  iovec data{const_cast<char*>(bytes.data()), bytes.size()};
  const msghdr message{.msg_iov = &data,
                       .msg_iovlen = 1,
                       .msg_control = control.data(),
                       .msg_controllen = CMSG_SPACE(descriptors.size_bytes())};
  cmsghdr* const header = CMSG_FIRSTHDR(&message);
  header->cmsg_len = CMSG_LEN(descriptors.size_bytes());
  header->cmsg_level = SOL_SOCKET;
  header->cmsg_type = SCM_RIGHTS;
  std::memcpy(CMSG_DATA(header), descriptors.data(), descriptors.size_bytes());
  return ::sendmsg(socket, &message, MSG_NOSIGNAL) == std::ssize(bytes);
}

ssize_t receive_with_descriptors(int socket, std::span<char> bytes,
                                 std::vector<UniqueFd>& descriptors) {
  alignas(cmsghdr) ControlBuffer control{};
  iovec data{bytes.data(), bytes.size()};
  msghdr message{.msg_iov = &data,
                 .msg_iovlen = 1,
                 .msg_control = control.data(),
                 .msg_controllen = control.size()};
  const ssize_t size = ::recvmsg(socket, &message, MSG_CMSG_CLOEXEC | MSG_DONTWAIT);
  const cmsghdr* const header = size < 0 ? nullptr : CMSG_FIRSTHDR(&message);
  if (header == nullptr || header->cmsg_type != SCM_RIGHTS) return size;
  descriptors.clear();
  for (std::size_t at = 0; CMSG_LEN(at) < header->cmsg_len; at += sizeof(int)) {
    int fd = -1;
    std::memcpy(&fd, CMSG_DATA(header) + at, sizeof fd);
    descriptors.emplace_back(fd);
  }
  return size;
}

UniqueFd open_peer(int socket) {
  constexpr int peer_pidfd_option = 77;  // SO_PEERPIDFD, which older system headers lack
  int pidfd = -1;
  socklen_t size = sizeof pidfd;
  if (::getsockopt(socket, SOL_SOCKET, peer_pidfd_option, &pidfd, &size) == 0) {
    return UniqueFd(pidfd);
  }
  return errno == ENOPROTOOPT ? open_visible_peer(socket) : UniqueFd();
}

UniqueFd open_visible_peer(int socket) {
  ucred peer{};
  socklen_t size = sizeof peer;
  const bool is_known = ::getsockopt(socket, SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0;
  return is_known && peer.pid > 0 ? os::open_pidfd(peer.pid) : UniqueFd();
}

}  // namespace rollcall::io
