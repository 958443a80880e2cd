// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

/// What released versions send is read, and sent on as it was: tests/data/COMMIT/messages has it.
#include <string>

#include <gtest/gtest.h>

#include "base/released_messages_test.hpp"
#include "protocol/wire/test_messages.hpp"

namespace rollcall::wire {
namespace {

TEST(ReleasedTest, DatagramsAreReadAndWrittenAsTheyWere) {
  for_each_released("datagrams", 14, [](const std::string& name, Bytes datagram) {
    const Reading reading = read_all(datagram, cluster_hash("default"));
    EXPECT_FALSE(reading.error) << name;
    EXPECT_EQ(as_text(write_again(reading)), as_text(datagram)) << name;
  });
}

TEST(ReleasedTest, FramesAreRead) {
  for_each_released("frames", 12, [](const std::string& name, Bytes frame) {
    ASSERT_TRUE(decode_frame_head(frame.first(frame_head_bytes))) << name;
    EXPECT_TRUE(decode_frame_body(frame.subspan(frame_head_bytes))) << name;
  });
}

}  // namespace
}  // namespace rollcall::wire
