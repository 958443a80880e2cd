// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "rollcall/language.hpp"
#ifdef ROLLCALL_HAS_CXX23

#include <chrono>
#include <cstdint>
#include <expected>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "rollcall/error.hpp"
#include "rollcall/groups.hpp"

namespace rollcall {

namespace runtime {
class GroupAccess;
}

/// A clock that keeps running while the host sleeps, as leases do; std::chrono::steady_clock stops.
struct LeaseClock {
  using duration = std::chrono::nanoseconds;
  using rep = duration::rep;
  using period = duration::period;
  using time_point = std::chrono::time_point<LeaseClock>;
  static constexpr bool is_steady = true;
  static time_point now() noexcept;
};

struct CandidateOptions {
  /// Any group except `auto` and `cluster`, and an id in it that no other program uses.
  std::string group = {};
  std::string id = {};
  /// What others see of this candidate, as in GroupMemberSpec.
  std::string address = {};
  std::map<std::string, std::string, std::less<>> meta = {};
  /// Another candidate takes over when this program has not renewed its lease for this long; 1 s to
  /// 24 h.
  std::chrono::nanoseconds ttl = std::chrono::seconds(10);
  /// Ends the lease as soon as this process is known to have ended: by the local agent of a Client,
  /// or by an Agent that restarts with its data directory. Turn this off if other processes, such
  /// as children, work under the lease.
  bool ends_with_process = true;
  /// See GroupMemberSpec.
  bool ends_with_member = false;
  /// Once a leadership that leadership() has shown is lost, neither renews nor joins again.
  bool leads_once = false;
};

/// Competes for the leadership of a group of clients: joins the group, renews its lease, waits for
/// its turn, and joins again if the lease is lost. Timing is the same as for `rollcall group lead`.
///
/// If the id is already in the group, for example after a crash, the candidate waits for that lease
/// to end.
///
/// Threads: any function may be called from any thread. on_change runs on the candidate's own
///          thread, perhaps before create() has returned. It must return quickly, because the lease
///          is not renewed meanwhile, and must not destroy the candidate.
class Candidate {
 public:
  struct Leadership {
    /// A fencing token: the number of the first view in which this candidate saw itself lead. It is
    /// higher than that of every earlier leader. Systems that the leader writes to should refuse
    /// lower tokens.
    std::uint64_t token = 0;
    /// The leader must stop acting by this time, unless a later call returns a later one: after it,
    /// another candidate can lead. It lies before the end of the lease, to leave a margin.
    LeaseClock::time_point until = {};
  };
  /// Called when the result of leadership() changes: leadership was gained, lost, or has a new
  /// token.
  using OnChange = std::function<void()>;

  /// `groups` must outlive the candidate. Errors: invalid_option, with the field; overloaded, if no
  /// thread can start.
  static std::expected<Candidate, Error> create(Groups& groups, const CandidateOptions& options,
                                                OnChange on_change = {});
  Candidate(Candidate&&) noexcept;
  Candidate& operator=(Candidate&&) noexcept;
  /// Leaves the group, so that the next candidate can lead immediately. Waits for that up to a
  /// quarter of the lease, at most 5 s.
  ~Candidate();

  /// Empty if this program must not act as the leader now. Does not wait.
  [[nodiscard]] std::optional<Leadership> leadership() const;
  /// A sentence that says why the candidate is not in the group or could not renew its lease; empty
  /// if nothing is wrong.
  [[nodiscard]] std::string trouble() const;
  /// The same with a code. The candidate keeps trying, whatever it is.
  [[nodiscard]] std::optional<Error> error() const;

 private:
  friend class runtime::GroupAccess;
  class Impl;
  explicit Candidate(std::shared_ptr<Impl> impl);
  std::shared_ptr<Impl> impl_;
};

}  // namespace rollcall

#endif
