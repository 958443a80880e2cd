// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstdint>

#include <sys/types.h>

#include "base/time.hpp"
#include "rollcall/candidate.hpp"

namespace rollcall::lease {

/// Memory that the holder of a lease shares with a guard.
struct GuardPage {
  enum class Stage : std::uint8_t {
    unstarted,
    running,  // stays so if the guard is killed
    ended,    // by itself
    stopped,  // by the guard
    failed    // it could not start
  };

  // The holder writes these.
  std::atomic<LeaseClock::time_point> deadline;
  std::atomic<bool> should_stop = false;

  // The guard writes these. After `running`, no process of the job is left.
  std::atomic<Stage> stage = Stage::unstarted;
  /// From waitpid(2), or errno if the stage is `failed`.
  std::atomic<int> status = 0;
  /// The errno of a job that could not execute its program.
  std::atomic<int> exec_error = 0;
};
static_assert(std::atomic<LeaseClock::time_point>::is_always_lock_free);

struct GuardPlan {
  GuardPage* page = nullptr;
  pid_t holder = 0;
  /// Between SIGTERM and SIGKILL.
  Duration grace{};
  /// An eventfd that makes the guard read the page again.
  int wakeup = -1;
  /// The tether's writing end.
  int tether = -1;
};

/// Turns a forked child of the holder into the guard, which forks again. Returns only in that new
/// process, the job. The guard exits when the job and all its descendants have ended.
///
/// Threads: async-signal-safe, because the holder has other threads.
void become_guard(const GuardPlan& plan) noexcept;

}  // namespace rollcall::lease
