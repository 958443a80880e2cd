// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "base/bytes.hpp"

namespace rollcall::runtime {

/// Sends a datagram that does not fit into QUIC's smallest packet in two halves. Each piece begins
/// with a byte: 0 for a whole datagram, or which half it is and a serial number. Losing or
/// reordering a half loses the datagram.
///
/// Limits: holds one half.
class Halves {
 public:
  static constexpr std::size_t whole_max = 1150;

  std::vector<ByteVector> split(Bytes datagram) {
    if (datagram.size() <= whole_max) return {piece(std::byte{0}, datagram)};
    const std::byte serial = std::byte{++serial_} & ~(first | second);
    const std::size_t middle = datagram.size() / 2;
    return {piece(first | serial, datagram.first(middle)),
            piece(second | serial, datagram.subspan(middle))};
  }

  std::optional<ByteVector> join(Bytes received) {
    if (received.size() < 2 || received.size() > whole_max + 1) return std::nullopt;
    const std::byte head = received.front();
    const Bytes body = received.subspan(1);
    if (head == std::byte{0}) return ByteVector(body.begin(), body.end());
    ByteVector before = std::exchange(half_, {});
    if ((head & (first | second)) == first) {
      half_.assign(body.begin(), body.end());
      expected_ = head ^ (first | second);
    } else if (head == expected_ && !before.empty()) {
      before.insert(before.end(), body.begin(), body.end());
      return before;
    }
    return std::nullopt;
  }

 private:
  static constexpr std::byte first{0x40};
  static constexpr std::byte second{0x80};

  static ByteVector piece(std::byte head, Bytes body) {
    ByteVector bytes(body.size() + 1, head);
    std::ranges::copy(body, bytes.begin() + 1);
    return bytes;
  }

  ByteVector half_;
  std::byte expected_{};
  std::uint8_t serial_ = 0;
};

}  // namespace rollcall::runtime
