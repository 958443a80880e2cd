// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/os/tcp_progress.hpp"

#include <linux/sockios.h>
#include <linux/tcp.h>
#include <netinet/in.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

namespace rollcall::os {

TcpProgress tcp_progress(int socket) {
  int queued = 0;
  if (::ioctl(socket, SIOCOUTQ, &queued) != 0 || queued <= 0) return {};
  tcp_info info{};
  socklen_t size = sizeof(info);
  if (::getsockopt(socket, IPPROTO_TCP, TCP_INFO, &info, &size) != 0) return {};
  // A segment that this host's own firewall drops counts as unsent, and its retries as probes.
  const bool is_dropped_here = info.tcpi_probes > 0 && info.tcpi_snd_wnd >= info.tcpi_snd_mss;
  return {.unacknowledged_bytes = static_cast<std::size_t>(queued),
          .is_retrying = info.tcpi_retransmits > 0 || is_dropped_here,
          .rtt = std::chrono::microseconds(info.tcpi_rtt)};
}

}  // namespace rollcall::os
