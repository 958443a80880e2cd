// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "rollcall/language.hpp"
#ifdef ROLLCALL_HAS_CXX23

#include <chrono>
#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <utility>

#include "rollcall/candidate.hpp"

namespace rollcall {

struct LockOptions {
  /// How long to wait for the lock; for ever if empty. Even zero allows one whole attempt.
  std::optional<std::chrono::nanoseconds> timeout = {};
  /// This many hold the lock at once, which makes it a semaphore: 1 to 4096. All that use the lock
  /// at the same time must give the same limit.
  std::uint32_t limit = 1;
  /// These are as in CandidateOptions.
  std::chrono::nanoseconds ttl = std::chrono::seconds(10);
  std::string id = {};
  bool ends_with_process = true;
  std::chrono::nanoseconds progress_timeout{0};
};

/// A lock that this process holds; see Client::lock(). The library renews its lease. A lock that is
/// lost is not taken again.
///
/// Threads: any.
class Lock {
 public:
  /// From a candidate with `leads_once` that leads with this token.
  Lock(Candidate candidate, std::uint64_t token)
      : candidate_(std::move(candidate)),
        token_(token) {}

  /// A fencing token: higher than that of every earlier holder.
  [[nodiscard]] std::uint64_t token() const { return token_; }
  /// Ask this before each piece of work. It counts as progress, and does not wait.
  [[nodiscard]] bool is_held() const { return candidate_.leadership().has_value(); }
  /// For its id, its meta, the time left, and to run a program under the lock.
  [[nodiscard]] const Candidate& candidate() const { return candidate_; }

  /// Hands the lock to the next in line, and waits as ~Candidate() does. The destructor also
  /// releases it, but cannot report a loss.
  ///
  /// Errors: not_allowed, if the lock was lost or released before. Another may have held it since.
  std::expected<void, Error> release();

 private:
  Candidate candidate_;
  std::uint64_t token_;
};

}  // namespace rollcall

#endif
