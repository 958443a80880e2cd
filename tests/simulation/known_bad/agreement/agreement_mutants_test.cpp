// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// Agreements that are wrong, on purpose (registry/mutants.hpp, consensus/mutants.hpp, and some of
// consensus/raft/mutants.hpp): for each, a checker of the simulated agreement must object.
#include <cstdint>
#include <ostream>
#include <string>
#include <string_view>

#include <gtest/gtest.h>

#include "../../voter_lives_test.hpp"
#include "lab/sim/agreement/trial.hpp"
#include "protocol/consensus/mutants.hpp"
#include "protocol/consensus/raft/mutants.hpp"
#include "protocol/member/mutants.hpp"
#include "protocol/registry/mutants.hpp"

namespace rollcall::sim::agreement {

using Above = consensus::Mutant;
using Below = consensus::raft::Mutant;
using Whole = member::Mutant;
using State = registry::Mutant;

/// A mistake in one of the rooms, and the checker that must object.
struct KnownBad {
  State state = State::none;
  Above above = Above::none;
  Below below = Below::none;
  Whole whole = Whole::none;
  std::string_view checker;
  /// For a mistake that drawn trials show too rarely.
  std::string (*script)(std::uint64_t seed) = nullptr;

  [[nodiscard]] std::string name() const {
    if (state != State::none) return std::string(name_of_mutant(state));
    if (whole != Whole::none) return std::string(name_of_mutant(whole));
    if (above != Above::none) return std::string(name_of_mutant(above));
    return std::string(name_of_mutant(below));
  }
};

void PrintTo(const KnownBad& known, std::ostream* out) {
  *out << known.name() << ", for " << known.checker;
}

namespace {

std::string cut_a_follower_from_the_leader(std::uint64_t seed) {
  Trial trial({.seed = seed, .members = 5, .voter_replace_after = 30s},
              {.clients = 0, .groups = 1});
  WholeCluster& world = trial.world();
  trial.begin();
  world.run_for(20s);
  const std::size_t leader = world.leader().value();
  std::size_t follower = 0;
  while (world.log(follower)->status().role != "follower") ++follower;
  world.cut(follower, leader);
  world.cut(leader, follower);
  world.run_for(20s);
  return trial.violations();
}

std::string cut_off_the_leader_of_the_cluster(std::uint64_t seed) {
  Trial trial({.seed = seed, .members = 5}, {.clients = 0, .groups = 1});
  WholeCluster& world = trial.world();
  trial.begin();
  world.run_for(10s);
  world.partition({world.find(world.log(0)->front().leader().value().name).value()});
  world.run_for(20s);
  return trial.violations();
}

constexpr KnownBad known_bad[] = {
    {.state = State::retries_done_again, .checker = "linearizability"},
    {.state = State::sessions_lost_in_snapshot, .checker = "views"},
    {.state = State::empty_groups_lost_in_snapshot, .checker = "views"},
    {.state = State::old_life_accepted, .checker = "linearizability"},
    {.state = State::evicts_whoever_is_there, .checker = "linearizability"},
    {.state = State::whole_lease_not_given, .checker = "leases"},
    {.state = State::one_report_cuts, .checker = "cuts"},
    {.above = Above::reads_what_is_here, .checker = "linearizability"},
    {.above = Above::fetch_skips_entries, .checker = "log"},
    {.above = Above::proposal_is_answer, .checker = "log"},
    {.above = Above::heartbeat_unconfirmed, .checker = "leases", .script = ask_a_deposed_leader},
    {.above = Above::reset_not_told, .checker = "views"},
    {.below = Below::reads_unconfirmed,
     .checker = "linearizability",
     .script = ask_a_deposed_leader},
    {.below = Below::acknowledges_unstored, .checker = "log"},
    {.whole = Whole::followers_hide_the_log,
     .checker = "log",
     .script = lose_the_founder_while_all_voters_are_away},
    {.whole = Whole::key_changes_forgotten, .checker = "liveness"},
    {.whole = Whole::answers_before_writing, .checker = "durability"},
    {.whole = Whole::answers_from_replay, .checker = "watches"},
    {.whole = Whole::stays_ready, .checker = "ready", .script = cut_off_the_leader_of_the_cluster},
    {.whole = Whole::never_stale,
     .checker = "one-leader",
     .script = cut_off_the_leader_of_the_cluster},
    {.whole = Whole::takes_no_detour,
     .checker = "writes",
     .script = cut_a_follower_from_the_leader},
};
constexpr std::size_t own_mutants = mutant_count<State> + mutant_count<Above> + mutant_count<Whole>;
constexpr std::size_t raft_mutants = 2;
// Every mutant of these three rooms, but "none", has its row.
static_assert(std::size(known_bad) == own_mutants + raft_mutants);

/// Some mistakes need a rare course of events.
constexpr std::uint64_t seeds_max = 1000;

/// The mutants go when the test is over.
class MutantGuard {
 public:
  explicit MutantGuard(const KnownBad& known) { choose(known); }
  ~MutantGuard() { choose({}); }
  MutantGuard(const MutantGuard&) = delete;
  MutantGuard& operator=(const MutantGuard&) = delete;

 private:
  static void choose(const KnownBad& known) {
    choose_mutant(known.state);
    choose_mutant(known.above);
    choose_mutant(known.below);
    choose_mutant(known.whole);
  }
};

bool has_objection_of(std::string_view checker, const std::string& violations) {
  const std::string beginning = std::string(checker) + ": ";
  return violations.starts_with(beginning) ||
         violations.find("\n" + beginning) != std::string::npos;
}

class AgreementMutants : public testing::TestWithParam<KnownBad> {};

TEST_P(AgreementMutants, AreObjectedTo) {
  const ObjectionsExpected expected;
  const MutantGuard guard(GetParam());
  std::string last;
  for (std::uint64_t seed = 1; seed <= seeds_max; ++seed) {
    last =
        GetParam().script != nullptr ? GetParam().script(seed) : run_drawn_trial(seed).violations;
    if (!has_objection_of(GetParam().checker, last)) continue;
    RecordProperty("seed", static_cast<int>(seed));
    return;
  }
  FAIL() << "the mutant survives; the last objections:\n" << last;
}

std::string mutant_name(const testing::TestParamInfo<KnownBad>& info) {
  return info.param.name();
}
INSTANTIATE_TEST_SUITE_P(KnownBad, AgreementMutants, testing::ValuesIn(known_bad), mutant_name);

/// The same program, with nothing wrong in it.
TEST(RightAgreement, IsObjectedToByNoChecker) {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    EXPECT_EQ(run_drawn_trial(seed).violations, "") << "seed " << seed;
    EXPECT_EQ(cut_a_follower_from_the_leader(seed), "") << "seed " << seed;
  }
}

}  // namespace
}  // namespace rollcall::sim::agreement
