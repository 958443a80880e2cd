// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// Runs sim/agreement/hard_life.hpp for many virtual hours, and prints the longest gaps in writes.
//
//   rollcall_bench_half_failures [HOURS [FIRST-SEED]]
#include <algorithm>
#include <cstdlib>
#include <iostream>

#include "lab/sim/agreement/hard_life.hpp"

int main(int argc, char** argv) {
  using namespace rollcall;
  const std::uint64_t seeds = 4 * (argc > 1 ? std::strtoull(argv[1], nullptr, 10) : 1);
  const std::uint64_t first = argc > 2 ? std::strtoull(argv[2], nullptr, 10) : 1;
  std::map<std::string, Duration> gaps;
  std::size_t failed = 0;
  std::size_t undecided = 0;
  for (std::uint64_t seed = first; seed < first + seeds; ++seed) {
    const auto result = sim::agreement::run_hard_life(seed, std::chrono::minutes(15));
    for (const auto& [fault, gap] : result.longest_gaps) gaps[fault] = std::max(gaps[fault], gap);
    if (!result.trial.undecided.empty()) ++undecided;
    if (result.trial.violations.empty()) continue;
    ++failed;
    std::cout << "seed " << seed << " does not hold:\n" << result.trial.violations << std::flush;
  }
  for (const auto& [fault, gap] : gaps) std::cout << fault << ": " << to_seconds(gap) << " s\n";
  std::cout << seeds << " seeds of 15 minutes: " << failed << " do not hold, " << undecided
            << " undecided\n";
  return failed == 0 ? 0 : 1;
}
