// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <unordered_map>
#include <vector>

#include "base/time.hpp"
#include "lab/sim/checkers/base.hpp"
#include "lab/sim/checkers/trouble.hpp"
#include "lab/sim/world/host_id.hpp"
#include "lab/sim/world/world.hpp"

namespace rollcall::sim {

/// A member that runs, is sound and could be asked keeps its name: nobody who started later is
/// let in under it.
class NameChecker : public Checker {
 public:
  NameChecker(const World& world, const TroubleLog& troubles)
      : Checker("names", world),
        troubles_(troubles) {}

  void on_event(const Observation& observation);
  void look();

 private:
  struct Track {
    std::uint32_t run = 0;
    Instant started = never;
    Instant joined = never;
  };

  void know_hosts();
  [[nodiscard]] bool is_robbed(HostId holder, HostId newcomer) const;

  const TroubleLog& troubles_;
  std::vector<Track> tracks_;
  std::unordered_map<std::string, std::vector<HostId>> by_name_;  // looked up only
  std::size_t known_hosts_ = 0;
};

}  // namespace rollcall::sim
