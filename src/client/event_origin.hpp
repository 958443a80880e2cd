// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "base/phrases.hpp"
#include "client/api/types/status.hpp"
#include "rollcall/candidate.hpp"

namespace rollcall::client {

/// The process whose events a reader has seen. Each process numbers its own, so a reader compares a
/// new status with this before it resumes.
class EventOrigin {
 public:
  /// `asked_at` lies before the request for the status.
  EventOrigin(const api::Status& status, LeaseClock::time_point asked_at)
      : name_(status.name),
        life_(status.id),
        asked_at_(asked_at) {}

  [[nodiscard]] bool is_other_agent(const api::Status& status) const {
    return status.name != name_;
  }

  /// A new process may already have more events than the old one. A member that has only joined
  /// again has a new life too, but counts on.
  [[nodiscard]] bool is_new_process(const api::Status& status) const {
    const std::chrono::duration<double> uptime(status.uptime_s);
    return status.id != life_ && uptime < LeaseClock::now() - asked_at_;
  }

  /// Why the numbers do not go on; empty if they do.
  [[nodiscard]] std::optional<std::string> why_renumbered(const api::Status& status) const {
    if (is_other_agent(status)) {
      return "events now come from " + status.name +
             ", which has its own event numbers; some may be missing";
    }
    if (!is_new_process(status)) return std::nullopt;
    return std::string(restart_gap_text);
  }

 private:
  std::string name_;
  std::string life_;
  LeaseClock::time_point asked_at_;
};

}  // namespace rollcall::client
