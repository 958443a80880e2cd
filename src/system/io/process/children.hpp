// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <functional>

#include <sys/types.h>

/// The child processes of this program: those that it started, and those that it inherited.
///
/// The first process of a container becomes the parent of every process there whose own parent has
/// ended. If it never asks for their exit status, they stay in the list of processes for good.
///
/// Threads: any.
namespace rollcall::io {

/// A process that this program started, until somebody has waited for it.
class OwnChild {
 public:
  /// `start` returns the process id, or an error of errno(3), which error() then gives.
  explicit OwnChild(const std::function<std::expected<pid_t, int>()>& start);
  ~OwnChild();
  OwnChild(const OwnChild&) = delete;
  OwnChild& operator=(const OwnChild&) = delete;

  [[nodiscard]] pid_t pid() const { return child_.value_or(0); }
  [[nodiscard]] int error() const { return child_ ? 0 : child_.error(); }

 private:
  std::expected<pid_t, int> child_;
};

/// Collects the exit status of inherited children that have ended. Those that OwnChild started are
/// left to their owners.
///
/// Limits: while an own child has ended and its owner has not waited for it yet, some others may be
///         left for the next call.
void reap_inherited_children();

}  // namespace rollcall::io
