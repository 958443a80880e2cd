// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "lab/sim/agreement/links.hpp"

#include <algorithm>

#include "lab/sim/world/streams.hpp"
#include "protocol/member/log/stall_detector.hpp"

namespace rollcall::sim::agreement {

void SimulatedLinks::send(HostId from, HostId to, ByteVector frame) {
  Stream& stream = streams_[{from, to}];
  fabric_.cost().add_frame(frame.size());
  Duration delay = fabric_.network().draw_delay(from, to);
  if (fabric_.network().loses_segment(from, to)) delay += Streams::retry_first;
  stream.frames.emplace_back(fabric_.now() + delay, std::move(frame));
  if (stream.frames.size() == 1) carry_later({from, to}, delay);
  if (breaks_ > 0 && prng_.chance(breaks_)) break_stream({from, to});
}

void SimulatedLinks::carry_later(Pair pair, Duration delay) {
  fabric_.after(delay, [this, pair, breaks = streams_[pair].breaks] {
    if (streams_[pair].breaks == breaks) carry(pair);
  });
}

void SimulatedLinks::carry(Pair pair) {
  const auto [from, to] = pair;
  Stream& stream = streams_[pair];
  if (!fabric_.path_is_up(from, to) || (!stream.is_open && !fabric_.path_is_up(to, from))) {
    const bool has_stalled = fabric_.now() - stream.frames.front().first > stall_max;
    return has_stalled ? break_stream(pair) : carry_later(pair, Streams::retry_first);
  }
  if (stream.is_dead) {
    replace_when_stalled(pair);
    return carry_later(pair, member::StallDetector::check_interval);
  }
  // One connection serves both directions.
  stream.is_open = stream.is_open || streams_[{to, from}].is_open || ends_.admits(from, to);
  if (!stream.is_open) return break_stream(pair);
  // The frame arrives, but its sender gives the stream up unless the acknowledgement does too.
  if (!fabric_.path_is_up(to, from)) {
    fabric_.after(stall_max, [this, pair, breaks = stream.breaks] {
      const bool is_acknowledged = fabric_.path_is_up(pair.second, pair.first);
      if (streams_[pair].breaks == breaks && !is_acknowledged) break_stream(pair);
    });
  }
  const ByteVector frame = std::move(stream.frames.front().second);
  stream.frames.pop_front();
  if (!stream.frames.empty()) {
    carry_later(pair, std::max(stream.frames.front().first - fabric_.now(), Duration::zero()));
  }
  ends_.deliver(from, to, frame);
}

void SimulatedLinks::silence_all() {
  for (auto& [pair, stream] : streams_) {
    if (stream.is_open) stream.is_dead = streams_[{pair.second, pair.first}].is_dead = true;
  }
}

/// Something was written to a dead stream just now.
void SimulatedLinks::replace_when_stalled(Pair pair) {
  constexpr int opening_round_trips = 3;
  const Duration rtt = 2 * fabric_.network().draw_delay(pair.first, pair.second);
  member::StallDetector detector;
  Instant at = fabric_.now();
  detector.on_write({}, 1, at);
  while (!detector.is_stalled()) {
    at = detector.next_deadline();
    detector.on_sample({.unacknowledged_bytes = 1, .is_retrying = true, .rtt = rtt}, at);
  }
  fabric_.after(at - fabric_.now() + opening_round_trips * rtt, [this, pair] { replace(pair); });
}

/// Both ends then probe their other streams.
void SimulatedLinks::replace(Pair pair) {
  if (!std::exchange(streams_[pair].is_dead, false)) return;
  streams_[{pair.second, pair.first}].is_dead = false;
  for (const auto& [other, stream] : streams_) {
    const bool is_probed = other.first == pair.first || other.first == pair.second;
    if (is_probed && stream.is_dead) replace_when_stalled(other);
  }
}

void SimulatedLinks::break_stream(Pair pair) {
  Stream& stream = streams_[pair];
  stream = {.breaks = stream.breaks + 1, .is_open = false, .frames = {}};
  fabric_.after(fabric_.network().draw_delay(pair.second, pair.first),
                [this, pair] { ends_.on_broken(pair.first, pair.second); });
}

void SimulatedLinks::on_end(HostId host) {
  for (auto& [pair, stream] : streams_) {
    if (pair.second == host && stream.is_open) break_stream(pair);
    if (pair.first == host) stream = {.breaks = stream.breaks + 1, .is_open = false, .frames = {}};
  }
}

}  // namespace rollcall::sim::agreement
