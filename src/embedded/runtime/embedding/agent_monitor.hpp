// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"
#include "protocol/member/log/incident.hpp"
#include "rollcall/agent.hpp"

namespace rollcall::runtime {

/// What the daemon logs and counts about its member, beyond the public Status.
///
/// Threads: any.
class AgentMonitor {
 public:
  /// The agent must outlive it.
  explicit AgentMonitor(const Agent& agent) : agent_(agent) {}

  /// Calls back on the member's own threads, perhaps on two at once, and must not wait.
  [[nodiscard]] std::vector<Subscription> on_incident(
      const std::function<void(const member::Incident&)>& callback) const;
  /// They count from the first on_incident().
  [[nodiscard]] member::IncidentTotals totals() const;
  [[nodiscard]] Duration paused_time() const;
  /// The id of the member's Raft log, which is nobody's until it has one. Empty if agreement is
  /// off.
  [[nodiscard]] std::optional<LifeId> log() const;
  /// The limits of the member's own services.
  [[nodiscard]] std::vector<LimitUsage> service_limits() const;

 private:
  const Agent& agent_;
};

}  // namespace rollcall::runtime
