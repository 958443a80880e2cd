// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/log/incident.hpp"

#include <algorithm>
#include <utility>

namespace rollcall::member {

void IncidentThrottle::add(Incident incident, Instant now, Incidents& out) {
  if (waiting_) {
    incident.omitted = waiting_->omitted + 1;
    incident.longest_omitted = std::max(waiting_->longest_omitted, waiting_->length);
  }
  waiting_ = std::move(incident);
  waiting_since_ = now;
  flush(now, out);
}

void IncidentThrottle::flush(Instant now, Incidents& out) {
  if (!waiting_ || !limit_.allow(now)) return;
  waiting_->delay = now - waiting_since_;
  out.push_back(*std::move(waiting_));
  waiting_.reset();
}

}  // namespace rollcall::member
