// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/telemetry/incident_log.hpp"

#include <chrono>
#include <string>

#include "base/check.hpp"
#include "base/text.hpp"

namespace rollcall::agent {
namespace {

/// A busy machine causes shorter pauses, which cost no lease that a library renews.
constexpr Duration pause_warning_min = std::chrono::seconds(1);

std::string length_text(Duration length) {
  return duration_text(std::chrono::round<std::chrono::milliseconds>(length));
}

LogLine plain_line(const member::Incident& incident) {
  using enum member::Incident::Kind;
  const std::string length = length_text(incident.length);
  switch (incident.kind) {
    case outage_began:
      return {LogLevel::warn,
              "outage-began",
              {{"length", length},
               {"reason", incident.reason},
               {"note", "this agent cannot confirm writes or renew leases"}}};
    case outage_continues:
      return {
          LogLevel::warn, "outage-continues", {{"length", length}, {"reason", incident.reason}}};
    case outage_ended:
      return {LogLevel::warn,
              "outage-ended",
              {{"length", length}, {"note", "writes and renewals work again"}}};
    case election:
      return {LogLevel::info, "log-leader", {{"leader", incident.leader}, {"term", incident.term}}};
    case voters_missing:
      return {incident.is_planned ? LogLevel::info : LogLevel::warn,
              "voters-missing",
              {{"reason", incident.reason}, {"planned", incident.is_planned}}};
    case voters_complete:
      return {LogLevel::info, "voters-complete", {{"length", length}}};
    case detour_began:
      return {LogLevel::warn,
              "detour-began",
              {{"leader", incident.leader},
               {"through", incident.through},
               {"note", "the log's leader only answers through another member; check the link"}}};
    case detour_ended:
      return {LogLevel::info, "detour-ended", {{"leader", incident.leader}, {"length", length}}};
    case pause:
      return {incident.length < pause_warning_min ? LogLevel::info : LogLevel::warn,
              "agent-paused",
              {{"length", length}}};
  }
  ROLLCALL_CHECK(false);
}

}  // namespace

LogLine incident_line(const member::Incident& incident) {
  LogLine line = plain_line(incident);
  if (!incident.previous_leader.empty()) line.fields["previous"] = incident.previous_leader;
  if (incident.delay > Duration::zero()) line.fields["ago"] = length_text(incident.delay);
  if (incident.omitted > 0) line.fields["omitted"] = incident.omitted;
  if (incident.longest_omitted > Duration::zero()) {
    line.fields["longest_omitted"] = length_text(incident.longest_omitted);
  }
  if (incident.longest_omitted >= pause_warning_min &&
      incident.kind == member::Incident::Kind::pause) {
    line.level = LogLevel::warn;
  }
  return line;
}

}  // namespace rollcall::agent
