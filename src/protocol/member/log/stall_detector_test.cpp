// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/log/stall_detector.hpp"

#include <string>

#include <gtest/gtest.h>

namespace rollcall::member {
namespace {

using namespace std::chrono_literals;

class StallDetectorTest : public testing::Test {
 protected:
  void write(std::string_view text) {
    const Bytes bytes = as_bytes(text);
    detector_.on_write({bytes.begin(), bytes.end()}, bytes.size(), now_);
  }
  /// Lets time pass, during which TCP reports this.
  bool stalls_within(Duration time, const StallDetector::Sample& sample) {
    now_ += time;
    while (detector_.next_deadline() <= now_) {
      detector_.on_sample(sample, detector_.next_deadline());
      if (detector_.is_stalled()) return true;
    }
    return false;
  }
  [[nodiscard]] std::string kept() const {
    return std::string(as_text(detector_.unacknowledged()));
  }

  StallDetector detector_;
  Instant now_{};
};

TEST_F(StallDetectorTest, FindsADeadConnectionWithinHalfASecondAndKeepsWhatItLost) {
  for (const char* const frame : {"one ", "two ", "three"}) write(frame);

  EXPECT_TRUE(stalls_within(500ms, {.unacknowledged_bytes = 6, .is_retrying = true, .rtt = 1ms}));
  EXPECT_EQ(kept(), "two three");
}

TEST_F(StallDetectorTest, RestsOnceEverythingIsAcknowledged) {
  write("a");
  ASSERT_TRUE(stalls_within(500ms, {.unacknowledged_bytes = 1, .is_retrying = true}));

  EXPECT_FALSE(stalls_within(50ms, {}));
  EXPECT_EQ(detector_.next_deadline(), never);
  EXPECT_EQ(kept(), "");
}

TEST_F(StallDetectorTest, GivesAFarPeerTimeForARetransmission) {
  const StallDetector::Sample far{.unacknowledged_bytes = 1, .is_retrying = true, .rtt = 300ms};
  write("a");

  EXPECT_FALSE(stalls_within(1s, far));
  EXPECT_TRUE(stalls_within(50ms, far));
}

TEST_F(StallDetectorTest, WaitsForASlowLinkOrAPausedPeer) {
  write("a");

  EXPECT_FALSE(stalls_within(1min, {.unacknowledged_bytes = 1, .is_retrying = false}));
}

TEST_F(StallDetectorTest, BearsALinkThatLosesEverySegmentOnce) {
  for (int i = 0; i < 100; ++i) {
    write("a");
    ASSERT_FALSE(stalls_within(100ms, {.unacknowledged_bytes = 3, .is_retrying = true}));
  }
}

TEST_F(StallDetectorTest, KeepsNoMoreThanItsLimit) {
  write(std::string(StallDetector::kept_bytes_max, 'a'));
  write("b");
  write(std::string(StallDetector::kept_bytes_max + 1, 'c'));

  EXPECT_EQ(kept(), "b");
}

}  // namespace
}  // namespace rollcall::member
