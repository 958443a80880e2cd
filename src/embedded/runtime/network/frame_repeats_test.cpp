// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/network/frame_repeats.hpp"

#include <gtest/gtest.h>

namespace rollcall::runtime {
namespace {

TEST(FrameRepeats, ShortenOnlyASingleFrameThatIsTheSameAsTheLast) {
  FrameRepeats repeats;
  const auto written = [&](std::string_view text) {
    ByteVector bytes(as_bytes(text).begin(), as_bytes(text).end());
    repeats.shorten(bytes);
    return std::string(as_text(bytes));
  };
  const std::string empty(4, '\0');
  const std::string beat("\4\0\0\0beat", 8);
  const std::string two = beat + std::string("\4\0\0\0vote", 8);
  EXPECT_EQ(written(beat), beat);
  EXPECT_EQ(written(beat), empty);
  EXPECT_EQ(written(beat), empty);
  EXPECT_EQ(written(two), two);
  EXPECT_EQ(written(two), two);
  EXPECT_EQ(written(beat), beat);
}

TEST(FrameRepeats, RestoreTheLastFrameIfItWasShort) {
  FrameRepeats repeats;
  EXPECT_TRUE(repeats.restore({}).empty());
  EXPECT_EQ(as_text(repeats.restore(as_bytes("beat"))), "beat");
  EXPECT_EQ(as_text(repeats.restore({})), "beat");
  repeats.restore(ByteVector(FrameRepeats::frame_bytes_max + 1));
  EXPECT_TRUE(repeats.restore({}).empty());
}

}  // namespace
}  // namespace rollcall::runtime
