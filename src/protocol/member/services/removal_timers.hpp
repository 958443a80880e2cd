// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <optional>
#include <string>

#include "protocol/consensus/coordinator/alarms.hpp"
#include "protocol/member/services/own_service.hpp"

namespace rollcall::member {

/// When services are removed because they stay critical. Each check with a `remove_after` has a
/// timer, and so has a service with one. Timers are not stored.
class RemovalTimers {
 public:
  /// Starts the timers of what has become critical or has another `remove_after`, and stops those
  /// of what has recovered or is gone.
  void update(const OwnService& own, Instant now);
  void stop(const std::string& id);
  /// The next service whose time is over. Ask for its cause(), and then stop() its timers.
  std::optional<std::string> take_due(Instant now) { return alarms_.take_due(now); }

  /// A sentence for the log, with the service, the check and what that found.
  [[nodiscard]] std::string cause(const OwnService& own) const;
  [[nodiscard]] Instant next_deadline() const { return alarms_.next(); }

 private:
  struct Timer {
    Duration length{};
    Instant due{};
  };
  /// By the id of the check. That of the whole service has the empty id.
  using Timers = std::map<std::string, Timer>;

  static const Timers::value_type& first_due(const Timers& timers);

  std::map<std::string, Timers> running_;  // none is empty
  consensus::Alarms<std::string> alarms_;
};

}  // namespace rollcall::member
