// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

namespace rollcall::sim {

/// How often a checker applied its rule, and how often a fault exempted a case from it.
struct Tally {
  std::uint64_t judged = 0;
  std::uint64_t excused = 0;

  /// Counts one case, and returns whether the rule applies to it.
  bool judges_unless(bool is_excused) {
    ++(is_excused ? excused : judged);
    return !is_excused;
  }
};

/// By the checker's name. A checker that watched has an entry even if it counted nothing.
using Tallies = std::map<std::string, Tally, std::less<>>;

inline void add_tallies(Tallies& sum, const Tallies& more) {
  for (const auto& [checker, tally] : more) {
    sum[checker].judged += tally.judged;
    sum[checker].excused += tally.excused;
  }
}

inline std::vector<std::string> never_judged(const Tallies& tallies) {
  std::vector<std::string> idle;
  for (const auto& [checker, tally] : tallies) {
    if (tally.judged == 0) idle.push_back(checker);
  }
  return idle;
}

}  // namespace rollcall::sim
