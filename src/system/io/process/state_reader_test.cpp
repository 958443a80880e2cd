// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/io/process/state_reader.hpp"

#include <vector>

#include <gmock/gmock.h>

namespace rollcall::io {
namespace {

using testing::ElementsAre;

class StateReaderTest : public testing::Test {
 protected:
  void change_to(std::uint64_t view) {
    group_ = Group{.view = {.number = view}};
    reader_.on_change();
  }

  std::optional<Group> group_;
  std::vector<std::uint64_t> views_;
  StateReader<Group> reader_{[this] { return group_; },
                             [this](const Group& group) { views_.push_back(group.view.number); }};
};

TEST_F(StateReaderTest, SkipsToTheLatestState) {
  change_to(1);
  change_to(2);

  reader_.deliver();
  reader_.deliver();

  EXPECT_THAT(views_, ElementsAre(2));
}

TEST_F(StateReaderTest, ReadsAgainAfterAReadThatFailed) {
  reader_.deliver();
  group_ = Group{.view = {.number = 4}};

  reader_.deliver();

  EXPECT_THAT(views_, ElementsAre(4));
}

TEST_F(StateReaderTest, RepeatsAStateOnlyAfterAnErrorAndOnlyOnceItIsConfirmed) {
  change_to(1);
  reader_.deliver();
  change_to(1);
  reader_.deliver();

  reader_.repeat();
  reader_.deliver();
  EXPECT_THAT(views_, ElementsAre(1));

  change_to(1);
  reader_.deliver();
  EXPECT_THAT(views_, ElementsAre(1, 1));
}

}  // namespace
}  // namespace rollcall::io
