// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest-spi.h>

#include "log_script_test.hpp"

namespace rollcall::sim::agreement {
namespace {

TEST(Objections, FailATestThatDoesNotAskForThem) {
  EXPECT_NONFATAL_FAILURE(LogScript().checkers.object("leaders", "two lead"), "two lead");
}

TEST(Objections, ARunThatLosesMostVotesDoesNotHold) {
  Trial trial({.members = 3, .beginning = Beginning::requested}, {.clients = 0, .groups = 1});
  trial.begin();
  trial.operations().found(0);
  trial.world().run_for(10s);

  trial.world().restart(1, Directory::lost);
  trial.world().restart(2, Directory::lost);
  trial.end();

  EXPECT_TRUE(trial.violations().contains("most votes are lost")) << trial.violations();
}

TEST(Objections, ACutExcusesOnlyTheLookupsAcrossIt) {
  CheckedTrial trial({.members = 5}, {.clients = 0, .groups = 1});
  trial.begin();
  trial.world().run_for(11s);
  Tally& tally = trial.checkers().tally("lookups");
  tally = {};

  trial.world().cut(3, 4);
  trial.world().run_for(200ms);

  EXPECT_EQ(tally.excused, 2U);
  EXPECT_EQ(tally.judged, 23U);
}

}  // namespace
}  // namespace rollcall::sim::agreement
