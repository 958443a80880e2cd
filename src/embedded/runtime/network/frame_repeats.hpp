// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>

#include "base/byte_cursor.hpp"
#include "base/bytes.hpp"

namespace rollcall::runtime {

/// Before each frame of an agreement stream, little-endian.
inline constexpr std::size_t frame_length_bytes = 4;

/// An empty frame stands for the one before it. Heartbeats and their answers repeat while the log
/// is idle.
class FrameRepeats {
 public:
  static constexpr std::size_t frame_bytes_max = 1024;

  /// Takes whole frames, each after its length.
  void shorten(ByteVector& frames) {
    if (frames == written_) return frames.assign(frame_length_bytes, std::byte{});
    const std::size_t first = ByteReader<std::endian::little>(frames).word<std::uint32_t>();
    written_.clear();
    if (first <= frame_bytes_max && frames.size() == frame_length_bytes + first) written_ = frames;
  }

  /// Takes one frame without its length. Returns nothing if there is none to repeat.
  Bytes restore(Bytes frame) {
    if (frame.empty()) return read_;
    read_.clear();
    if (frame.size() <= frame_bytes_max) read_.assign(frame.begin(), frame.end());
    return frame;
  }

 private:
  ByteVector written_;
  ByteVector read_;
};

}  // namespace rollcall::runtime
