// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>

#include <signal.h>

#include "cli/lead/group_lease.hpp"
#include "launcher/system.hpp"

namespace rollcall::cli {

/// Signals as values, for the life of this object: those that `group lead` passes on to its
/// command, SIGCHLD, and nudges.
///
/// Threads: made before any other is started, so that all leave the signals to this one.
class Signals {
 public:
  Signals();
  ~Signals();
  Signals(const Signals&) = delete;
  Signals& operator=(const Signals&) = delete;

  /// The next one. Nothing when the moment has come, or when `other` can be read.
  [[nodiscard]] std::optional<int> wait(LeaseClock::time_point until, int other = -1) const;
  /// What was blocked before, for the command.
  [[nodiscard]] const sigset_t& before() const { return before_; }

  static bool is_forwarded(int number);
  /// Ends a wait(); from any thread.
  static void nudge();

 private:
  sigset_t before_{};
  launcher::Descriptor queue_;
};

}  // namespace rollcall::cli
