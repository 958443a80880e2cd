// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>

#include "base/time.hpp"

namespace rollcall::os {

/// What the kernel knows of the bytes that were written to a TCP socket.
struct TcpProgress {
  std::size_t unacknowledged_bytes = 0;  // sent or not
  /// A timeout has passed without progress, although the peer has room.
  bool is_retrying = false;
  Duration rtt{};
};

/// All zero where the kernel does not tell.
[[nodiscard]] TcpProgress tcp_progress(int socket);

}  // namespace rollcall::os
