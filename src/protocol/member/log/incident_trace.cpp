// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/log/incident_trace.hpp"

#include <algorithm>

#include "protocol/member/log/read_gate.hpp"

namespace rollcall::member {
namespace {

/// A member whose disk fails still passes writes and renewals on to another leader.
bool cannot_serve(const consensus::LogStatus& status) {
  using enum consensus::Reason::Kind;
  if (status.trouble.kind != disk_refuses && status.trouble.kind != disk_hangs) {
    return static_cast<bool>(status.trouble);
  }
  return status.role == "leader" || status.leader.empty() ||
         status.stale_for >= consensus::Timing::stale_max;
}

bool was_stopped_on_purpose(const consensus::Peer* peer) {
  return peer != nullptr && (peer->is_stopping || peer->state == consensus::Peer::State::left);
}

}  // namespace

Incidents IncidentTrace::on_status(const consensus::LogStatus& status,
                                   const consensus::Peers& peers, Instant now) {
  if (!last_status_ || now - *last_status_ > status_gap_max) {
    // The member's own pause is reported as such. Catching up after it is not an outage.
    earliest_outage_ = now;
    if (outage_ && !outage_->counted_until) outage_.reset();
    if (absence_) absence_->changed = now;
  }
  last_status_ = now;
  if (!log_found_ && !status.log.is_nobody()) log_found_ = now;

  Incidents out;
  trace_election(status, now, out);
  if (was_stopped_on_purpose(peers.find(self_))) {
    // If it joins again, that is a new start.
    outage_.reset();
    absence_.reset();
    log_found_.reset();
    has_served_ = false;
  } else {
    trace_outage(status, now, out);
    trace_voters(status, peers, now, out);
    trace_detour(now, out);
  }
  for (IncidentThrottle* const one : {&elections_, &outages_, &absences_, &detours_}) {
    one->flush(now, out);
  }
  return out;
}

void IncidentTrace::trace_outage(const consensus::LogStatus& status, Instant now, Incidents& out) {
  const bool was_current = status.stale_for < stale_forever;
  if (!cannot_serve(status)) {
    has_served_ = has_served_ || was_current;
    return end_outage(now, out);
  }
  if (!has_served_ && is_starting(now)) return;
  if (!outage_) {
    const Instant current_at = was_current ? now - status.stale_for : now;
    const Instant began = has_served_ ? current_at : log_found_.value_or(now);
    outage_ = Outage{.began = std::max(began, earliest_outage_), .noticed = now};
  }
  Outage& outage = *outage_;
  outage.reason = status.trouble;
  count_outage(outage, now, out);
  if (now < outage.reminder_at) return;
  const Duration length = now - outage.began;
  outage.reminder_at = now + std::clamp(length, reminder_min, reminder_max);
  outages_.add({.kind = Incident::Kind::outage_continues,
                .length = length,
                .reason = to_text(outage.reason)},
               now, out);
}

/// Some errors only show when the member has been stale for Timing::stale_max.
void IncidentTrace::count_outage(Outage& outage, Instant now, Incidents& out) {
  const Duration length = now - outage.began;
  if (!outage.counted_until) {
    if (now - outage.noticed < outage_min && length < consensus::Timing::stale_max) return;
    ++totals_.outages;
    outage.reminder_at = now + reminder_min;
    outages_.add(
        {.kind = Incident::Kind::outage_began, .length = length, .reason = to_text(outage.reason)},
        now, out);
  }
  totals_.outage_time += now - outage.counted_until.value_or(outage.began);
  outage.counted_until = now;
}

void IncidentTrace::end_outage(Instant now, Incidents& out) {
  if (!outage_) return;
  Outage outage = *std::move(outage_);
  outage_.reset();
  count_outage(outage, now, out);
  if (!outage.counted_until) return;
  earliest_outage_ = now;
  outages_.add({.kind = Incident::Kind::outage_ended, .length = now - outage.began}, now, out);
}

void IncidentTrace::trace_election(const consensus::LogStatus& status, Instant now,
                                   Incidents& out) {
  if (status.leader.empty() || (status.leader == leader_ && status.term == term_)) return;
  if (!leader_.empty()) ++totals_.elections;
  term_ = status.term;
  elections_.add({.kind = Incident::Kind::election,
                  .leader = status.leader,
                  .previous_leader = std::exchange(leader_, status.leader),
                  .term = term_},
                 now, out);
}

void IncidentTrace::trace_voters(const consensus::LogStatus& status, const consensus::Peers& peers,
                                 Instant now, Incidents& out) {
  if (status.role != "leader") return absence_.reset();
  const std::vector<consensus::Absentee>& missing = status.voters_lack.absentees;
  if (!status.voters_lack) {
    if (absence_ && !absence_->reported.empty()) {
      absences_.add({.kind = Incident::Kind::voters_complete, .length = now - absence_->began}, now,
                    out);
    }
    return absence_.reset();
  }
  if (missing.empty() && (!absence_ || absence_->reported.empty())) return absence_.reset();
  if (!absence_) absence_ = Absence{.began = now};
  Absence& absence = *absence_;
  if (absence.voters != missing) {
    absence.voters = missing;
    absence.changed = now;
  }
  if (missing.empty() || missing == absence.reported) return;
  if (now - absence.changed < absence_min || is_starting(now)) return;
  absence.reported = missing;
  const bool is_planned = std::ranges::all_of(missing, [&peers](const consensus::Absentee& one) {
    return was_stopped_on_purpose(peers.find(one.name));
  });
  absences_.add({.kind = Incident::Kind::voters_missing,
                 .reason = to_text(status.voters_lack),
                 .is_planned = is_planned},
                now, out);
}

void IncidentTrace::on_frame(const std::string& origin, const std::string& sender, Instant now) {
  if (origin != leader_) return;
  if (origin == sender) {
    if (relaying_) relaying_->is_over = true;
  } else if (!relaying_) {
    relaying_ = Relaying{.began = now, .leader = origin, .through = sender};
  }
}

void IncidentTrace::trace_detour(Instant now, Incidents& out) {
  if (!relaying_) return;
  Relaying& relaying = *relaying_;
  const Duration length = now - relaying.began;
  if (relaying.is_over || relaying.leader != leader_) {
    if (relaying.is_reported) {
      detours_.add(
          {.kind = Incident::Kind::detour_ended, .length = length, .leader = relaying.leader}, now,
          out);
    }
    return relaying_.reset();
  }
  if (relaying.is_reported || length < detour_min) return;
  relaying.is_reported = true;
  detours_.add({.kind = Incident::Kind::detour_began,
                .leader = relaying.leader,
                .through = relaying.through},
               now, out);
}

}  // namespace rollcall::member
