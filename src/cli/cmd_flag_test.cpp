// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/cmd_flag.hpp"

#include <gmock/gmock.h>

namespace rollcall::cli {
namespace {

TEST(CmdFlag, StandsForACommand) {
  EXPECT_THAT(without_cmd_flag({"-port", "8081", "-cmd", "list_mem", "--json"}).value(),
              testing::ElementsAre("members", "--json", "--http=127.0.0.1:18081"));
  EXPECT_THAT(without_cmd_flag({"-cmd=switch", "-arg1", "ping", "-arg2", "nosuspect"}).value(),
              testing::ElementsAre("switch", "ping", "--suspicion=disabled"));
  EXPECT_THAT(without_cmd_flag({"event", "-cmd"}).value(), testing::ElementsAre("event", "-cmd"));
}

TEST(CmdFlag, SaysWhatIsAllowed) {
  const auto line = without_cmd_flag({"-cmd"});

  ASSERT_FALSE(line);
  EXPECT_THAT(line.error().todo, testing::HasSubstr("list_mem"));
}

}  // namespace
}  // namespace rollcall::cli
