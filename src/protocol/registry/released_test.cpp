// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

/// What released versions wrote into their logs and snapshots is taken over:
/// tests/data/COMMIT/messages has it.
#include <string>

#include <gtest/gtest.h>

#include "base/released_messages_test.hpp"
#include "protocol/registry/commands.hpp"
#include "protocol/registry/registry.hpp"
#include "protocol/registry/upgrade/previous_commands.hpp"

namespace rollcall::registry {
namespace {

TEST(ReleasedTest, CommandsAreReadAsTheyWereWritten) {
  for_each_released("commands", 6, [](const std::string& name, Bytes bytes) {
    const auto command = decode_command(bytes);
    ASSERT_TRUE(command) << name;
    EXPECT_EQ(as_text(upgrade::encode_old(*command)), as_text(bytes)) << name;
  });
}

TEST(ReleasedTest, SnapshotsAreRestored) {
  for_each_released("snapshots", 2, [](const std::string& name, Bytes bytes) {
    EXPECT_TRUE(Registry::restore(bytes, {7, 7})) << name;
  });
}

}  // namespace
}  // namespace rollcall::registry
