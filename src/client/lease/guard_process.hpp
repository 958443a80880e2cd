// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <new>

#include <sys/mman.h>
#include <sys/types.h>

#include "base/time.hpp"
#include "rollcall/candidate.hpp"

namespace rollcall::lease {

/// A T that this process shares with the children that it forks later.
template <class T>
std::shared_ptr<T> make_fork_shared() {
  void* const memory =
      ::mmap(nullptr, sizeof(T), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  if (memory == MAP_FAILED) throw std::bad_alloc();
  return {new (memory) T, [](T* shared) { ::munmap(shared, sizeof(T)); }};
}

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
  /// The job starts once this is not 0.
  std::atomic<std::uint64_t> token = 0;
  std::atomic<bool> should_stop = false;
  /// A guard with an extension exits only after this, or after the holder's death.
  std::atomic<bool> is_dismissed = false;

  // The guard writes these. After `running`, no process of the job is left.
  std::atomic<Stage> stage = Stage::unstarted;
  /// From waitpid(2), or errno if the stage is `failed`.
  std::atomic<int> status = 0;
  /// The errno of a job that could not execute its program.
  std::atomic<int> exec_error = 0;
};
static_assert(std::atomic<LeaseClock::time_point>::is_always_lock_free);

/// What a holder adds to a guard that it has forked before its first thread. All of this runs in
/// the guard, and need not be async-signal-safe.
///
/// Such a guard keeps the holder's descriptors, always gives the job its own process group, and
/// sends the holder SIGCHLD when nothing of the job is left.
class GuardExtension {
 public:
  GuardExtension() = default;
  GuardExtension(const GuardExtension&) = delete;
  GuardExtension& operator=(const GuardExtension&) = delete;
  virtual ~GuardExtension() = default;

  /// After Guard::wake() and at other times, until the job is reaped.
  virtual void on_wakeup(pid_t job) = 0;
  /// Not once the guard has begun to stop the job.
  virtual void on_job_suspended(pid_t job, int signal) = 0;
  /// Its descendants may still run.
  virtual void on_job_reaped() = 0;
  /// Nothing of the job is left. Only this call may block.
  virtual void on_holder_died() = 0;
};

struct GuardPlan {
  GuardPage* page = nullptr;
  pid_t holder = 0;
  /// Between SIGTERM and SIGKILL.
  Duration grace{};
  /// An eventfd that makes the guard read the page again.
  int wakeup = -1;
  /// The tether's writing end.
  int tether = -1;
  GuardExtension* extension = nullptr;
};

/// Turns a forked child of the holder into the guard, which forks again. Returns only in that new
/// process, the job. The guard exits when the job and all its descendants have ended.
///
/// Threads: async-signal-safe, because the holder has other threads.
void become_guard(const GuardPlan& plan) noexcept;

}  // namespace rollcall::lease
