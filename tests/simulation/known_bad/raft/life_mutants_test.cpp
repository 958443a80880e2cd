// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// Members that get ordinary life wrong, on purpose (consensus/mutants.hpp, LifeMutant): for each,
// the simulated life must object.
#include <cstdint>
#include <iterator>
#include <ostream>
#include <string>

#include <gtest/gtest-spi.h>
#include <gtest/gtest.h>

#include "consensus/mutants.hpp"
#include "consensus/replica/replica_life_test.hpp"

namespace rollcall::consensus {

struct BadLife {
  LifeMutant mutant{};
  void (*live)(OrdinaryLife&);
  /// In what is said against it.
  const char* objection;
};
void PrintTo(const BadLife& bad, std::ostream* out) {
  *out << name_of_mutant(bad.mutant);
}

namespace {

void live_on(OrdinaryLife& life) {
  life.live(12);
}
void update(OrdinaryLife& life) {
  life.update_beside_a_failed_voter();
}
void meet(OrdinaryLife& life) {
  life.live_through_two_logs();
}

constexpr BadLife bad_lives[] = {
    {LifeMutant::begins_unheard, live_on, "a second log was begun"},
    {LifeMutant::begins_unasked, live_on, "a second log was begun"},
    {LifeMutant::drops_voters, live_on, "voters().size()"},
    {LifeMutant::ready_at_once, update, "the update ended the majority"},
    {LifeMutant::no_log_gives_way, meet, "has_left_log"},
};
static_assert(std::size(bad_lives) == mutant_count<LifeMutant>);

constexpr std::uint64_t lives_a_mutant = 100;

class BadLives : public testing::TestWithParam<BadLife> {
 protected:
  ~BadLives() override { choose_mutant(LifeMutant::none); }
};

TEST_P(BadLives, AreObjectedTo) {
  choose_mutant(GetParam().mutant);
  std::string last;
  for (std::uint64_t seed = 1; seed <= lives_a_mutant; ++seed) {
    testing::TestPartResultArray objections;
    {
      const testing::ScopedFakeTestPartResultReporter reporter(
          testing::ScopedFakeTestPartResultReporter::INTERCEPT_ONLY_CURRENT_THREAD, &objections);
      OrdinaryLife life(seed);
      GetParam().live(life);
    }
    if (objections.size() == 0) continue;
    last = objections.GetTestPartResult(0).message();
    if (last.find(GetParam().objection) != std::string::npos) return;
  }
  FAIL() << "the mutant survives; the last objection: " << last;
}

std::string life_mutant_name(const testing::TestParamInfo<BadLife>& info) {
  return std::string(name_of_mutant(info.param.mutant));
}
INSTANTIATE_TEST_SUITE_P(KnownBad, BadLives, testing::ValuesIn(bad_lives), life_mutant_name);

}  // namespace
}  // namespace rollcall::consensus
