// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "lasting_faults_test.hpp"

#include <gtest/gtest.h>

#include "simulation_test.hpp"
#include "unruly_programs_test.hpp"

namespace rollcall::sim::agreement {
namespace {

class Liveness : public testing::TestWithParam<std::uint64_t> {};

TEST_P(Liveness, WorkGoesOnWhileAMajorityIsHealthy) {
  EXPECT_EQ(LastingFaults(GetParam()).run(), "");
}

TEST_P(Liveness, WorkGoesOnBesideUnrulyPrograms) {
  EXPECT_EQ(UnrulyPrograms(GetParam()).run(), "");
}

INSTANTIATE_TEST_SUITE_P(Seeds, Liveness, testing::ValuesIn(seeds(50)), seed_name);

}  // namespace
}  // namespace rollcall::sim::agreement
