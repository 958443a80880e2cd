// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdio>
#include <mutex>

#include "rollcall/groups.hpp"

namespace rollcall::runtime {

/// Tells the host program once that its standbys depend on a single voter without a disk. A program
/// has no agent's log in which to read that.
class MemoryVoterWarning {
 public:
  /// Only the first call counts. `groups` must outlive this object.
  void watch(Groups& groups, const std::string& group) {
    std::call_once(started_, [&] {
      changes_ = groups.on_change_of(group, [&groups, is_told = false](const auto& change) mutable {
        if (is_told || change == nullptr || change->view.members.size() < 2) return;
        const AgreementStatus status = groups.status();
        is_told = status.voters.size() == 1 && !status.voters_in_memory.empty();
        if (!is_told) return;
        std::fprintf(stderr,
                     "rollcall: the only voter, %s, has no data directory, so nobody can lead "
                     "after it crashes; run three members with data directories\n",
                     status.voters.front().c_str());
      });
    });
  }

 private:
  std::once_flag started_;
  Subscription changes_;
};

}  // namespace rollcall::runtime
