// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "lab/sim/checkers/agreement.hpp"
#include "lab/sim/checkers/trouble.hpp"
#include "lab/sim/world/world.hpp"

namespace rollcall::sim {

/// A member's copy of another's facts is what the owner said at that version. And members that can
/// reach one another have the same facts, at the latest one bound after the last change, the last
/// trouble, or the moment they met. Members that speak version 1 know no facts, and are skipped.
class FactsChecker : public GapChecker {
 public:
  FactsChecker(const World& world, const TroubleLog& troubles, Duration bound)
      : GapChecker("facts", world, troubles, bound) {}

  void look();

 private:
  [[nodiscard]] std::string gap(HostId one, HostId other) const;
  [[nodiscard]] std::string other_word_than(HostId owner, HostId observer) const;

  std::uint64_t changes_ = 0;
  Instant next_reading_{};
};

}  // namespace rollcall::sim
