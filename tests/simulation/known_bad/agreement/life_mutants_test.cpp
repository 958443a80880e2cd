// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// Members that get ordinary life wrong, on purpose (consensus/mutants.hpp, LifeMutant): for each,
// a course of events must go wrong.
#include <iterator>
#include <string>

#include <gtest/gtest.h>

#include "../../voter_lives_test.hpp"
#include "lab/sim/agreement/life.hpp"
#include "protocol/consensus/mutants.hpp"

namespace rollcall::sim::agreement {
namespace {

using consensus::LifeMutant;

struct BadLife {
  LifeMutant mutant{};
  std::string (*live)(std::uint64_t seed);
  /// In what is said against it.
  const char* objection;
};

constexpr BadLife bad_lives[] = {
    {LifeMutant::begins_unheard, give_the_founder_a_new_disk, "a second log was begun"},
    {LifeMutant::begins_unasked, found_together, "a second log was begun"},
    {LifeMutant::drops_voters, stop_each_of_three, "a voter has lost its vote"},
    {LifeMutant::ready_at_once, update_beside_a_failed_voter, "the update ended the majority"},
    {LifeMutant::admits_strangers, run_neighbours, "of another cluster"},
};
static_assert(std::size(bad_lives) == mutant_count<LifeMutant>);

TEST(BadLives, AreObjectedTo) {
  const ObjectionsExpected expected;
  for (const BadLife& bad : bad_lives) {
    choose_mutant(bad.mutant);
    std::string objection;
    for (std::uint64_t seed = 1; seed <= 100 && !objection.contains(bad.objection); ++seed) {
      objection = bad.live(seed);
    }
    choose_mutant(LifeMutant::none);
    EXPECT_TRUE(objection.contains(bad.objection))
        << name_of_mutant(bad.mutant) << ": " << objection;
  }
}

}  // namespace
}  // namespace rollcall::sim::agreement
