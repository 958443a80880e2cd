// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <deque>

#include "base/bytes.hpp"
#include "base/time.hpp"

namespace rollcall::member {

/// Decides that a TCP connection has stalled, and keeps what its replacement must send again.
///
/// It judges the acknowledgements of the peer's kernel, so a paused or busy peer is no stall.
///
/// Limits:  keeps the newest kept_bytes_max bytes. Older frames are lost with the connection.
/// Threads: none; the caller serialises calls.
/// Source:  PROTOCOL.md, "Opening and using a stream".
class StallDetector {
 public:
  /// TCP's first retransmission takes 200 ms, so one lost segment is no stall.
  static constexpr Duration stall_min = std::chrono::milliseconds(400);
  /// Deadlines are multiples of this, so that many connections share one wake-up.
  static constexpr Duration check_interval = std::chrono::milliseconds(50);
  static constexpr std::size_t kept_bytes_max = std::size_t{256} << 10U;

  /// What TCP knows of the connection.
  struct Sample {
    std::size_t unacknowledged_bytes = 0;
    /// Its own timeout has passed without progress.
    bool is_retrying = false;
    Duration rtt{};
  };

  /// These whole frames take at least `sent_bytes` on the connection.
  void on_write(ByteVector frames, std::size_t sent_bytes, Instant now);
  void on_sample(const Sample& sample, Instant now);

  /// When the next sample is due; never, if everything was acknowledged.
  [[nodiscard]] Instant next_deadline() const { return deadline_; }
  /// As of the latest sample.
  [[nodiscard]] bool is_stalled() const { return is_stalled_; }
  /// The frames that may not have arrived, in their order.
  [[nodiscard]] ByteVector unacknowledged() const;

 private:
  struct Write {
    Instant time;
    std::size_t sent_bytes = 0;
    ByteVector frames;
  };

  void forget_oldest();

  std::deque<Write> writes_;
  std::size_t sent_bytes_ = 0;  // the sums over writes_
  std::size_t kept_bytes_ = 0;
  Instant deadline_ = never;
  bool is_stalled_ = false;
};

}  // namespace rollcall::member
