// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/embedding/agent_monitor.hpp"

#include "embedded/runtime/embedding/agent_impl.hpp"
#include "protocol/member/services/service_facts.hpp"
#include "protocol/member/services/service_holds.hpp"

namespace rollcall::runtime {

std::vector<Subscription> AgentMonitor::on_incident(
    const std::function<void(const member::Incident&)>& callback) const {
  std::vector<Subscription> subscriptions;
  subscriptions.push_back(agent_.impl_->board()->pauses.subscribe(callback));
  if (const auto& agreement = agent_.impl_->agreement()) {
    subscriptions.push_back(agreement->board().incidents.subscribe(callback));
  }
  return subscriptions;
}

member::IncidentTotals AgentMonitor::totals() const {
  const auto& agreement = agent_.impl_->agreement();
  return agreement ? agreement->board().incident_totals() : member::IncidentTotals();
}

Duration AgentMonitor::paused_time() const {
  return agent_.impl_->board()->numbers().paused_time;
}

std::optional<LifeId> AgentMonitor::log() const {
  const auto& agreement = agent_.impl_->agreement();
  return agreement ? std::optional(agreement->board().log()) : std::nullopt;
}

std::vector<LimitUsage> AgentMonitor::service_limits() const {
  const member::ServiceUsage used = agent_.impl_->board()->numbers().services;
  return {{"serving", used.holds, member::ServiceHolds::holds_max},
          {"service_bytes", used.bytes, member::services_bytes_max}};
}

}  // namespace rollcall::runtime
