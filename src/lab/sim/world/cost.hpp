// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>

namespace rollcall::sim {

/// What members have sent and written, counted as for encrypted IPv4 on Ethernet. TCP's bare
/// acknowledgements and retransmissions are left out, and repeated frames count in full.
struct Cost {
  std::uint64_t packets = 0;
  std::uint64_t bytes = 0;
  std::uint64_t disk_writes = 0;

  void add_datagrams(std::uint64_t count, std::uint64_t payload) {
    packets += count;
    bytes += payload + count * (28 + 24);
  }
  void add_frame(std::size_t size) {
    const std::size_t segments = size / 1448 + 1;
    packets += segments;
    bytes += size + 18 + segments * 52;
  }
  /// TCP's handshake and the two greetings.
  void add_connection() {
    packets += 5;
    bytes += 5 * 52 + 2 * 56;
  }
};

}  // namespace rollcall::sim
