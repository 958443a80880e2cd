// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/log/stall_detector.hpp"

#include <algorithm>
#include <utility>

#include "base/free_memory.hpp"

namespace rollcall::member {
namespace {

Instant stall_check_after(Instant time) {
  constexpr Duration step = StallDetector::check_interval;
  return time - time.time_since_epoch() % step + step;
}

}  // namespace

void StallDetector::on_write(ByteVector frames, std::size_t sent_bytes, Instant now) {
  if (frames.size() > kept_bytes_max) free_memory(frames);
  while (kept_bytes_ + frames.size() > kept_bytes_max) forget_oldest();
  sent_bytes_ += sent_bytes;
  kept_bytes_ += frames.size();
  writes_.push_back({.time = now, .sent_bytes = sent_bytes, .frames = std::move(frames)});
  if (deadline_ == never) deadline_ = stall_check_after(now + stall_min);
}

void StallDetector::on_sample(const Sample& sample, Instant now) {
  while (!writes_.empty() &&
         sent_bytes_ - writes_.front().sent_bytes >= sample.unacknowledged_bytes) {
    forget_oldest();
  }
  is_stalled_ = false;
  deadline_ = never;
  if (writes_.empty()) return;
  const Instant overdue = writes_.front().time + stall_min + 2 * sample.rtt;
  is_stalled_ = sample.is_retrying && now >= overdue;
  deadline_ = stall_check_after(std::max(now, overdue));
}

ByteVector StallDetector::unacknowledged() const {
  ByteVector frames;
  for (const Write& write : writes_) {
    frames.insert(frames.end(), write.frames.begin(), write.frames.end());
  }
  return frames;
}

void StallDetector::forget_oldest() {
  sent_bytes_ -= writes_.front().sent_bytes;
  kept_bytes_ -= writes_.front().frames.size();
  writes_.pop_front();
}

}  // namespace rollcall::member
