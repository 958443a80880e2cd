// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstddef>
#include <map>
#include <ranges>
#include <utility>
#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"
#include "protocol/consensus/log.hpp"

namespace rollcall::sim::agreement {

/// What each member's failure detector has told its agreement about each other member, and when.
class Verdicts {
 public:
  /// A life that a process has not heard of so long after its start counts as failed, too. Members
  /// wait a little longer (AgreementConfig::absent_after).
  static constexpr Duration absent_after = std::chrono::seconds(4);

  /// `peer` is null if the observer, which started then, does not know the subject.
  void note(std::size_t observer, std::size_t subject, const consensus::Peer* peer, Instant started,
            Instant now) {
    const Verdict verdict{.life = peer == nullptr ? Life{} : peer->life,
                          .is_live = peer != nullptr && peer->is_live(),
                          .is_suspect = peer != nullptr && peer->state == LifeState::suspect,
                          .started = started};
    std::vector<Period>& periods = periods_[{observer, subject}];
    if (!periods.empty() && periods.back().until == never) {
      if (periods.back().verdict == verdict) return;
      periods.back().until = now;
    }
    periods.push_back({.verdict = verdict, .since = now});
  }
  void on_end(std::size_t observer, Instant now) {
    for (auto& [pair, periods] : periods_) {
      if (pair.first == observer) periods.back().until = std::min(periods.back().until, now);
    }
  }

  /// When the observer last held this life for gone, or missed it; never: it did not.
  [[nodiscard]] Instant accused(std::size_t observer, std::size_t subject, const Life& life,
                                Instant now) const {
    const std::vector<Period>& periods = of(observer, subject);
    for (const Period& period : std::views::reverse(periods)) {
      const Verdict& verdict = period.verdict;
      const Instant until = std::min(period.until, now);
      const bool is_gone = verdict.life == life ? !verdict.is_live : life < verdict.life;
      if (is_gone || (verdict.life < life && until - verdict.started >= absent_after)) return until;
    }
    return never;
  }
  /// Since when the observer has held the subject for live and not suspect; never: it does not now.
  [[nodiscard]] Instant live_since(std::size_t observer, std::size_t subject) const {
    const std::vector<Period>& periods = of(observer, subject);
    const bool is_live = !periods.empty() && periods.back().until == never &&
                         periods.back().verdict.is_live && !periods.back().verdict.is_suspect;
    return is_live ? periods.back().since : never;
  }

 private:
  struct Verdict {
    Life life;
    bool is_live = false;
    bool is_suspect = false;
    Instant started{};

    bool operator==(const Verdict&) const = default;
  };
  struct Period {
    Verdict verdict;
    Instant since{};
    Instant until = never;
  };

  [[nodiscard]] const std::vector<Period>& of(std::size_t observer, std::size_t subject) const {
    static const std::vector<Period> none;
    const auto found = periods_.find({observer, subject});
    return found == periods_.end() ? none : found->second;
  }

  std::map<std::pair<std::size_t, std::size_t>, std::vector<Period>> periods_;
};

}  // namespace rollcall::sim::agreement
