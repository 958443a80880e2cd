// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include "../../condition_swarm_test.hpp"
#include "../../drain_swarm_test.hpp"
#include "../../election_swarm_test.hpp"
#include "../../hold_swarm_test.hpp"
#include "../../holders_test.hpp"
#include "../../lasting_faults_test.hpp"
#include "../../sharing_swarm_test.hpp"
#include "../../switch_swarm_test.hpp"
#include "../../unruly_programs_test.hpp"
#include "client/election/mutants.hpp"
#include "embedded/lease_server/mutants.hpp"
#include "protocol/consensus/mutants.hpp"
#include "protocol/consensus/raft/mutants.hpp"
#include "protocol/member/mutants.hpp"
#include "protocol/registry/mutants.hpp"

namespace rollcall::sim::agreement {
namespace {

template <class Mutant>
void expect_objection(Mutant mutant, std::string (*story)(std::uint64_t),
                      const std::string& wanted = "two holders work") {
  const ObjectionsExpected expected;
  choose_mutant(mutant);
  std::string objection;
  for (std::uint64_t seed = 1; seed <= 100 && !objection.contains(wanted); ++seed) {
    objection = story(seed);
  }
  choose_mutant(Mutant::none);
  EXPECT_TRUE(objection.contains(wanted)) << name_of_mutant(mutant) << ": " << objection;
}

TEST(BadLeases, AreObjectedTo) {
  using consensus::LeaseMutant;
  static_assert(mutant_count<LeaseMutant> == 4);
  expect_objection(LeaseMutant::renews_by_id, deliver_requests_late, "a late renewal counted");
  expect_objection(LeaseMutant::releases_by_id, deliver_requests_late);
  expect_objection(LeaseMutant::all_end_with_member, lose_the_agent);
  expect_objection(LeaseMutant::restart_is_failure, tie_to_the_member);
}

TEST(BadConditions, AreObjectedTo) {
  using enum registry::ConditionMutant;
  static_assert(mutant_count<registry::ConditionMutant> == 12);
  expect_objection(loser_overwrites, run_condition_swarm, "ttl was replaced");
  expect_objection(update_replaces_lease, run_condition_swarm, "ttl was replaced");
  expect_objection(update_strips_turn, run_condition_swarm, "without a lease");
  expect_objection(late_update_creates, run_condition_swarm, "without a lease");
  expect_objection(kinds_mix, run_condition_swarm, "share a group");
  expect_objection(join_renews_drained, run_condition_swarm, "a drained lease was renewed");
  expect_objection(meta_of_any_holder, run_condition_swarm, "a former holder has changed");
  expect_objection(meta_of_drained, run_condition_swarm, "a drained holder has changed");
  expect_objection(holder_goes_at_once, run_condition_swarm, "two candidates work");
  expect_objection(successor_ignored, run_condition_swarm, "passed over");
  expect_objection(old_join_applied, run_switch_swarm, "a join is not converted");
  expect_objection(switch_forgets_marks, run_switch_swarm, "a drain is lost");
}

TEST(BadSwitches, AreObjectedTo) {
  using enum consensus::VersionMutant;
  static_assert(mutant_count<consensus::VersionMutant> == 2);
  expect_objection(switches_beside_old_member, run_switch_swarm, "left behind");
  expect_objection(forgets_absent_member, run_switch_swarm, "cannot come back");
}

TEST(BadHolds, AreObjectedTo) {
  using enum lease_server::HoldMutant;
  static_assert(mutant_count<lease_server::HoldMutant> == 5);
  expect_objection(ignores_refusal, run_hold_swarm);
  expect_objection(shows_old_view, hold_at_agent_behind, "an answer takes a grant back");
  expect_objection(picks_token_again, run_hold_swarm, "an answer takes a grant back");
  expect_objection(always_joins, hold_on_slow_disks, "nobody works");
  expect_objection(confirms_failed_end, run_hold_swarm, "an end is confirmed too early");
}

TEST(BadElections, AreObjectedTo) {
  using enum election::Mutant;
  static_assert(mutant_count<election::Mutant> == 6);
  expect_objection(ignores_leads, run_election_swarm, "nobody works after a heartbeat");
  expect_objection(releases_once, run_election_swarm, "a release is not settled");
  expect_objection(disowns_lost_join, run_election_swarm, "a join is not settled");
  expect_objection(abandons_late_lease, run_election_swarm, "nobody works after an outage");
  expect_objection(adopts_any_entry, run_election_swarm, "two candidates work");
  expect_objection(leaves_when_drained, run_drain_swarm, "beside a drained holder");
}

TEST(BadSharing, IsObjectedTo) {
  using enum registry::SharingMutant;
  using election::LedgerMutant;
  static_assert(mutant_count<registry::SharingMutant> == 4);
  static_assert(mutant_count<LedgerMutant> == 3);
  expect_objection(releases_any_token, run_sharing_swarm, "two owners");
  expect_objection(timeout_moves, run_sharing_swarm, "two owners");
  expect_objection(removes_at_once, run_sharing_swarm, "two owners");
  expect_objection(one_more_holder, run_sharing_swarm, "more holders");
  expect_objection(LedgerMutant::forgets_release, run_sharing_swarm, "two owners");
  expect_objection(LedgerMutant::releases_seen, run_sharing_swarm, "two owners");
  expect_objection(LedgerMutant::ignores_lease, run_sharing_swarm, "two owners");
}

TEST(BadLiveness, OfProgramsIsObjectedTo) {
  using enum election::ProgramMutant;
  static_assert(mutant_count<election::ProgramMutant> == 3);
  const auto story = [](std::uint64_t seed) { return UnrulyPrograms(seed).run(); };
  expect_objection(rejoins_unseen, story, "nobody works");
  expect_objection(gains_all_at_once, story, "has lost its lease");
  expect_objection(retries_at_once, story, "tried too often");
}

TEST(BadWitnesses, AreObjectedTo) {
  for (std::size_t number = 1; number <= mutant_count<member::WitnessMutant>; ++number) {
    expect_objection(static_cast<member::WitnessMutant>(number), mislead_the_witness);
  }
}

/// The correct code passes the seed at which the mutant is caught.
template <class Mutant>
void expect_stalled_work(Mutant mutant, LastingFaults::Fault fault, const std::string& wanted) {
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    choose_mutant(mutant);
    const std::string objection = LastingFaults(seed, fault).run();
    choose_mutant(Mutant::none);
    if (!objection.contains(wanted)) continue;
    EXPECT_EQ(LastingFaults(seed, fault).run(), "") << seed;
    return;
  }
  ADD_FAILURE() << name_of_mutant(mutant) << " has survived";
}

TEST(BadLiveness, OfStaleAgentsIsObjectedTo) {
  using enum LastingFaults::Fault;
  static_assert(mutant_count<member::StaleMutant> == 2);
  // A voter that follows from memory does not become stale, so this needs one that does not.
  choose_mutant(consensus::LivenessMutant::copy_waits_for_disk);
  expect_stalled_work(member::StaleMutant::renews, full_disk, "nobody works");
  choose_mutant(consensus::LivenessMutant::none);
  expect_stalled_work(member::StaleMutant::streams, cut_off, "a watch stays behind");
  expect_stalled_work(election::ChoiceMutant::tries_in_turn, power, "a watch stays behind");
}

TEST(BadLiveness, OfSickVotersIsObjectedTo) {
  using enum LastingFaults::Fault;
  expect_stalled_work(consensus::LivenessMutant::unfit_member_leads, unreadable_log,
                      "has lost its lease");
  expect_stalled_work(raft::DiskMutant::slow_leader_steps_down, all_disks_slow,
                      "has lost its lease");
}

}  // namespace
}  // namespace rollcall::sim::agreement
