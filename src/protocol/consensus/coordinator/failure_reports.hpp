// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <string>
#include <utility>

#include "base/time.hpp"
#include "protocol/consensus/coordinator/agreement.hpp"
#include "protocol/consensus/coordinator/cluster_picture.hpp"
#include "protocol/consensus/frames.hpp"

namespace rollcall::consensus {

/// Reports failed members to the leader. Each member reports only those for which it is one of the
/// chosen observers; all members that see the same others alive choose the same few.
///
/// Limits:  cut_reports_max names per report. A failed member costs about two questions for each
///          chosen observer, and O(members alive) if this member is one.
/// Threads: none; the caller serialises calls.
class FailureReports {
 public:
  explicit FailureReports(const AgreementConfig& config)
      : self_(config.self),
        observers_(config.observers) {}

  /// Each is true when the report is to be sent now.
  [[nodiscard]] bool on_picture(const ClusterPicture& picture, Instant now);
  [[nodiscard]] bool on_leader(Instant now);
  [[nodiscard]] bool on_deadline(Instant now);

  [[nodiscard]] const CutReport& report() const { return report_; }
  [[nodiscard]] Instant next_deadline() const { return again_; }

 private:
  [[nodiscard]] bool is_observer(const std::string& subject, const ClusterPicture& picture) const;
  void sent(Instant now) {
    again_ = report_.failed.empty() ? never : now + Timing::report_interval;
  }

  std::string self_;
  std::size_t observers_;
  CutReport report_;
  Instant again_ = never;
};

}  // namespace rollcall::consensus
