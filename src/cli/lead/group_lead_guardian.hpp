// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <signal.h>
#include <sys/types.h>

#include "cli/lead/group_place.hpp"
#include "launcher/system.hpp"

namespace rollcall::cli {

struct GuardianPlan {
  std::vector<std::string> command;
  /// "NAME=value", complete but for ROLLCALL_VIEW.
  std::vector<std::string> environment;
  /// The signals that the command finds blocked.
  sigset_t blocked{};
  /// Between SIGTERM and SIGKILL.
  std::chrono::nanoseconds grace{0};
  /// Called in the guardian when `group lead` is gone, and nothing is left of the command.
  std::function<void(std::uint64_t incarnation)> end_lease;
};

/// How the command fares.
struct GuardianReport {
  enum class Kind : std::int32_t {
    ended,      // with everything that it started
    timed_out,  // the same, but it was made to: the lease was over
    stopped,    // by whoever sits at the terminal; it waits for resume()
    failed,     // to start; `status` is errno
    lost        // the guardian was killed, and the command with it
  };
  Kind kind = Kind::ended;
  /// The command's exit status, or 128 plus the signal that ended it.
  std::int32_t status = 0;
};

/// A small process between `group lead` and its command, which ends the command and everything that
/// it started when the lease is over. It needs nothing from this process for that: it has a clock
/// of its own, and takes the end of this process for the end of the lease.
///
/// It is a copy of this process without its threads, in a process group of its own, where no
/// signal to the job reaches it, and with every signal blocked that can be.
///
/// Threads: made before any other is started.
class Guardian {
 public:
  explicit Guardian(const GuardianPlan& plan);
  /// Waits until nothing is left of the command.
  ~Guardian();
  Guardian(const Guardian&) = delete;
  Guardian& operator=(const Guardian&) = delete;

  /// Why there is none: errno; else 0.
  [[nodiscard]] int error() const { return error_; }

  /// When everything must be gone, by LeaseClock. SIGTERM comes before that by the grace. A later
  /// moment takes the place of an earlier one only while the command has not been told to end.
  void hold_until(LeaseClock::time_point end);
  /// Names the lease for GuardianPlan::end_lease; 0 if there is none to end.
  void witness(std::uint64_t incarnation);
  /// Starts the command, unless its time is over.
  void run(std::uint64_t view);
  /// To the command and everything that stayed in its process group.
  void signal(int number);
  /// Lets a command go on that was stopped at the terminal.
  void resume();
  /// Ends the command before its time: SIGTERM, the grace, SIGKILL.
  void end();
  /// Kills the guardian itself, which the kernel makes the command follow. For one that does not do
  /// its work because it was stopped.
  void kill() const;

  /// Readable when there is a report.
  [[nodiscard]] int reports() const { return line_.get(); }
  std::optional<GuardianReport> report();

 private:
  Guardian(const GuardianPlan& plan, std::array<int, 2> ends);

  int error_ = 0;
  pid_t pid_ = -1;
  launcher::Descriptor line_;
  LeaseClock::time_point held_until_;
};

}  // namespace rollcall::cli
