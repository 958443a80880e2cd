// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "protocol/consensus/log.hpp"
#include "protocol/member/log/incident.hpp"

namespace rollcall::member {

/// Finds outages, elections, missing voters and detours in what a member knows of its log.
///
/// It has no timer. It looks at each status that StatusPacer publishes, which is about one a second
/// at rest.
///
/// Limits:  each of the four subjects has its own IncidentThrottle.
/// Threads: none; the caller serialises calls.
class IncidentTrace {
 public:
  /// Shorter errors are not outages, so an ordinary election is not one.
  static constexpr Duration outage_min = std::chrono::seconds(1);
  /// A member that has found its log has this long to find a leader, and a leader its voters.
  static constexpr Duration start_time = std::chrono::seconds(10);
  /// A lasting outage is reported again whenever its length has doubled, within these intervals.
  static constexpr Duration reminder_min = std::chrono::seconds(10);
  static constexpr Duration reminder_max = std::chrono::hours(1);
  /// The leader judges its voters once a second, so this takes more than one judgement.
  static constexpr Duration absence_min = std::chrono::seconds(2);
  /// A busy leader replies both directly and through a relay. That is not a detour.
  static constexpr Duration detour_min = std::chrono::seconds(1);
  /// After a longer gap between two statuses, this member did not run.
  static constexpr Duration status_gap_max = std::chrono::seconds(2);

  explicit IncidentTrace(std::string self) : self_(std::move(self)) {}

  [[nodiscard]] Incidents on_status(const consensus::LogStatus& status,
                                    const consensus::Peers& peers, Instant now);
  /// A frame of `origin` has arrived from `sender`, which is another member if it was relayed.
  void on_frame(const std::string& origin, const std::string& sender, Instant now);

  [[nodiscard]] const IncidentTotals& totals() const { return totals_; }

 private:
  struct Outage {
    Instant began = {};    // when the member was last known to be up to date
    Instant noticed = {};  // when a status first showed the error
    consensus::Reason reason = {};
    std::optional<Instant> counted_until = {};  // set once it is reported
    Instant reminder_at = never;
  };
  struct Absence {
    Instant began = {};
    std::vector<consensus::Absentee> voters = {};
    Instant changed = {};
    std::vector<consensus::Absentee> reported = {};
  };
  struct Relaying {
    Instant began = {};
    std::string leader = {};
    std::string through = {};
    bool is_reported = false;
    bool is_over = false;
  };

  void trace_outage(const consensus::LogStatus& status, Instant now, Incidents& out);
  void count_outage(Outage& outage, Instant now, Incidents& out);
  void end_outage(Instant now, Incidents& out);
  void trace_election(const consensus::LogStatus& status, Instant now, Incidents& out);
  void trace_voters(const consensus::LogStatus& status, const consensus::Peers& peers, Instant now,
                    Incidents& out);
  void trace_detour(Instant now, Incidents& out);
  [[nodiscard]] bool is_starting(Instant now) const {
    return !log_found_ || now - *log_found_ < start_time;
  }

  std::string self_;
  IncidentTotals totals_;
  std::optional<Instant> last_status_;
  std::optional<Instant> log_found_;
  bool has_served_ = false;
  Instant earliest_outage_ = {};  // the end of the last outage or pause
  std::optional<Outage> outage_;
  std::string leader_;  // the last one known
  std::uint64_t term_ = 0;
  std::optional<Absence> absence_;
  std::optional<Relaying> relaying_;
  IncidentThrottle outages_;
  IncidentThrottle elections_;
  IncidentThrottle absences_;
  IncidentThrottle detours_;
};

}  // namespace rollcall::member
