// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <utility>

#include "base/bytes.hpp"
#include "base/prng.hpp"
#include "lab/sim/world/fabric.hpp"

namespace rollcall::sim::agreement {

/// The streams of agreement frames, one from each host to each other, over the world's network. A
/// stream breaks by chance, with a process at either end, or when a frame has waited too long for
/// its path. What is in transit is lost then, and the next frame opens another stream.
///
/// Order: of one stream no frame overtakes another.
class SimulatedLinks {
 public:
  static constexpr Duration stall_max = std::chrono::seconds(1);

  struct Ends {
    /// Whether a stream can be opened now, if the path is up.
    std::function<bool(HostId from, HostId to)> admits;
    std::function<void(HostId from, HostId to, const ByteVector& frame)> deliver;
    std::function<void(HostId from, HostId to)> on_broken;
  };

  SimulatedLinks(Fabric& fabric, std::uint64_t seed, Ends ends)
      : fabric_(fabric),
        prng_(seed),
        ends_(std::move(ends)) {}

  /// The chance that sending a frame breaks its stream.
  void set_breaks(double chance) { breaks_ = chance; }
  void send(HostId from, HostId to, ByteVector frame);
  /// The open streams carry nothing any more, and nobody is told. New ones work.
  void silence_all();
  /// The host's process has ended.
  void on_end(HostId host);

 private:
  using Pair = std::pair<HostId, HostId>;
  struct Stream {
    std::uint64_t breaks = 0;
    bool is_open = false;
    bool is_dead = false;
    /// In transit, with the time of its arrival.
    std::deque<std::pair<Instant, ByteVector>> frames;
  };

  void carry_later(Pair pair, Duration delay);
  void carry(Pair pair);
  void replace_when_stalled(Pair pair);
  void replace(Pair pair);
  void break_stream(Pair pair);

  Fabric& fabric_;
  Prng prng_;
  Ends ends_;
  double breaks_ = 0;
  std::map<Pair, Stream> streams_;
};

}  // namespace rollcall::sim::agreement
