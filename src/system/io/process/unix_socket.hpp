// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <span>
#include <string_view>
#include <vector>

#include <sys/types.h>

#include "system/io/process/unique_fd.hpp"

/// Non-blocking Unix stream sockets. A name is a path, or "@" and a name in the abstract namespace.
/// Errors are values of errno.
namespace rollcall::io {

inline constexpr std::size_t socket_name_bytes_max = 107;
/// In one message. The kernel closes those that do not fit.
inline constexpr std::size_t passed_descriptors_max = 4;

/// Never waits: a full backlog counts as ECONNREFUSED, and so does a missing file.
std::expected<UniqueFd, int> connect_unix(std::string_view name);
/// Replaces a socket file at which nobody listens. `mode` says who may connect to a path.
std::expected<UniqueFd, int> listen_unix(std::string_view name, mode_t mode);

/// False unless all bytes were sent.
bool send_with_descriptors(int socket, std::string_view bytes, std::span<const int> descriptors);
/// Like recv(2). If descriptors come with the bytes, they replace `descriptors`.
ssize_t receive_with_descriptors(int socket, std::span<char> bytes,
                                 std::vector<UniqueFd>& descriptors);

/// A pidfd of the process that has connected, in any pid namespace. It is not open if that process
/// is gone. Before Linux 6.5, this falls back on open_visible_peer().
UniqueFd open_peer(int socket);
/// Needs a process that has a pid in this namespace. If it has ended, the pid may be another's.
UniqueFd open_visible_peer(int socket);

}  // namespace rollcall::io
