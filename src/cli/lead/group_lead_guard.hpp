// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

#include <sys/types.h>

#include "cli/lead/group_lead_guardian.hpp"

/// The guardian's own side.
namespace rollcall::cli {

/// What a Guardian tells its process; see its functions.
struct GuardOrder {
  enum class Kind : std::int32_t { hold, witness, run, signal, resume, end };
  Kind kind = Kind::hold;
  /// Nanoseconds of LeaseClock; the incarnation; the view; the signal.
  std::int64_t value = 0;
};

/// What the guardian does from its first moment on. `line` carries orders and reports; `job` is
/// the process group of `group lead`.
[[noreturn]] void stand_guard(const GuardianPlan& plan, int line, pid_t job);

}  // namespace rollcall::cli
