// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "sim/agreement/links.hpp"

#include <algorithm>

#include "sim/streams.hpp"

namespace rollcall::sim::agreement {

void Links::send(HostId from, HostId to, ByteVector frame) {
  Stream& stream = streams_[{from, to}];
  fabric_.cost().add_frame(frame.size());
  Duration delay = fabric_.network().draw_delay(from, to);
  if (fabric_.network().loses_segment(from, to)) delay += Streams::retry_first;
  stream.frames.emplace_back(fabric_.now() + delay, std::move(frame));
  if (stream.frames.size() == 1) carry_later({from, to}, delay);
  if (breaks_ > 0 && prng_.chance(breaks_)) break_stream({from, to});
}

void Links::carry_later(Pair pair, Duration delay) {
  fabric_.after(delay, [this, pair, breaks = streams_[pair].breaks] {
    if (streams_[pair].breaks == breaks) carry(pair);
  });
}

void Links::carry(Pair pair) {
  const auto [from, to] = pair;
  Stream& stream = streams_[pair];
  if (!fabric_.path_is_up(from, to) || (!stream.is_open && !fabric_.path_is_up(to, from))) {
    const bool has_stalled = fabric_.now() - stream.frames.front().first > stall_max;
    return has_stalled ? break_stream(pair) : carry_later(pair, Streams::retry_first);
  }
  // One connection serves both directions.
  stream.is_open = stream.is_open || streams_[{to, from}].is_open || ends_.admits(from, to);
  if (!stream.is_open) return break_stream(pair);
  const ByteVector frame = std::move(stream.frames.front().second);
  stream.frames.pop_front();
  if (!stream.frames.empty()) {
    carry_later(pair, std::max(stream.frames.front().first - fabric_.now(), Duration::zero()));
  }
  ends_.deliver(from, to, frame);
}

void Links::break_stream(Pair pair) {
  Stream& stream = streams_[pair];
  stream = {.breaks = stream.breaks + 1, .is_open = false, .frames = {}};
  fabric_.after(fabric_.network().draw_delay(pair.second, pair.first),
                [this, pair] { ends_.on_broken(pair.first, pair.second); });
}

void Links::on_end(HostId host) {
  for (auto& [pair, stream] : streams_) {
    if (pair.second == host && stream.is_open) break_stream(pair);
    if (pair.first == host) stream = {.breaks = stream.breaks + 1, .is_open = false, .frames = {}};
  }
}

}  // namespace rollcall::sim::agreement
