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
#include <vector>

#include "rollcall/error.hpp"
#include "rollcall/groups.hpp"

namespace rollcall {

namespace lease {
class Guard;
class Scheduler;
class Seat;
}  // namespace lease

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
  /// Any group except `auto` and `cluster`.
  std::string group = {};
  /// An id that no other candidate in the group uses. If it is empty, a unique one is made.
  std::string id = {};
  /// What others see of this candidate, as in GroupMemberSpec.
  std::string address = {};
  std::map<std::string, std::string, std::less<>> meta = {};
  /// Another candidate takes over when this program has not renewed its lease for this long; 1 s to
  /// 24 h.
  std::chrono::nanoseconds ttl = std::chrono::seconds(10);
  /// Ends the lease as soon as this process is known to have ended: by the local agent of a Client,
  /// or by an Agent that restarts with its data directory. That does not happen while child
  /// processes may live on. Turn this off if work goes on elsewhere, such as in another service.
  bool ends_with_process = true;
  /// See GroupMemberSpec.
  bool ends_with_member = false;
  /// Once a leadership that leadership() has shown is lost, neither renews nor joins again.
  bool leads_once = false;
  /// Does not report a lost leadership or a missing witness on standard error.
  bool is_quiet = false;
  /// Called like Candidate::OnChange, but for every change of leadership(), status() or error(),
  /// including each renewal of a leader.
  std::function<void()> on_status = {};
  /// See GroupMemberSpec. A candidate that fails it is removed, even if it still works.
  GroupCheck check = {};
  /// This many candidates lead at once, in the order of joining: 1 to 4096. All must give the same.
  std::uint32_t limit = 1;

  // member_of() and shards() set the rest.
  /// If this is false, leadership() only says that the candidate is in the group.
  bool needs_turn = true;
  /// As in ShardOptions; 0 shards for a group without any.
  std::uint32_t shards = 0;
  std::chrono::nanoseconds hand_over_time = std::chrono::seconds(30);
  std::chrono::nanoseconds balance_after = std::chrono::seconds(10);

  /// Unless this is zero, a leader's lease is not renewed once the program has not called
  /// leadership() for this long, so a program that hangs is replaced. The time does not count while
  /// the candidate waits for its turn, or during run(). 100 ms to 24 h.
  std::chrono::nanoseconds progress_timeout{0};
};

/// Competes for the leadership of a group of clients: joins the group, renews its lease, waits for
/// its turn, and joins again if the lease is lost. Timing is the same as for `rollcall group lead`.
///
/// If the id is already in the group, for example after a crash, the candidate waits for that lease
/// to end. A leader that has lost its lease joins again only after the program has called
/// leadership(), so a program that hangs does not lead again.
///
/// Threads: any function may be called from any thread. on_change runs on a thread of the library,
///          perhaps before create() has returned, and must not destroy the candidate. The lease is
///          renewed however long it takes.
class Candidate {
 public:
  struct Leadership {
    /// A fencing token: the number of the first view in which this candidate saw itself lead, or in
    /// a semaphore its incarnation. It is higher than that of every earlier leader. Systems that a
    /// sole leader writes to should refuse lower tokens.
    std::uint64_t token = 0;
    /// The leader must stop acting by this time, unless a later call returns a later one: after it,
    /// another candidate can lead. It lies before the end of the lease, to leave a margin.
    LeaseClock::time_point until = {};
  };
  struct Status {
    /// One whole attempt to lead is over: the candidate leads, waits for its turn, or has an
    /// error().
    bool has_tried = false;
    /// After resign(): the group has no entry that is known to be this candidate's.
    bool has_left = false;
    /// See LeaseHolder; 0 while the candidate is not in the group.
    std::uint64_t incarnation = 0;
    /// The id of the group's leader at the latest renewal; empty if that is not known.
    std::string leader = {};
    /// If this process dies, a witness ends the lease at once.
    bool is_watched = false;
    /// Half a sentence that says why there is no witness, where one could be expected.
    std::string why_unwatched = {};

    bool operator==(const Status&) const = default;
  };
  /// Called when the result of leadership() changes: leadership was gained, lost, or has a new
  /// token.
  using OnChange = std::function<void()>;
  using Meta = std::map<std::string, std::string, std::less<>>;

  /// `groups` is from Agent::groups(), and must outlive the candidate. Errors: invalid_option, with
  /// the field; overloaded, if no thread can start.
  static std::expected<Candidate, Error> create(Groups& groups, const CandidateOptions& options,
                                                OnChange on_change = {});
  Candidate(Candidate&&) noexcept;
  Candidate& operator=(Candidate&&) noexcept;
  /// Leaves the group, so that the next candidate can lead immediately. Waits for that up to a
  /// quarter of the lease, at most 5 s. After that, its Client or Agent keeps trying.
  ~Candidate();

  /// Leaves the group for good, and does not wait. Stop the work first.
  void resign();

  /// Replaces what others see as this leader's meta, and waits until that is committed. It never
  /// creates an entry or changes that of a successor. Later joins have the new meta too.
  ///
  /// Errors: unknown_member, if the lease is lost; invalid_option; not_allowed, until all agents
  ///         have release 0.5; timeout, if the change may still take effect; no_quorum.
  [[nodiscard]] std::expected<void, Error> set_meta(const Meta& meta) const;

  /// Runs a program from PATH, and waits until it and all its descendants have ended. Returns its
  /// exit code, or 128 plus the fatal signal. It gets ROLLCALL_GROUP, ROLLCALL_ID and the token as
  /// ROLLCALL_VIEW. A guard process stops it before the lease can end, even if this process is
  /// killed or paused: SIGTERM, and SIGKILL after a quarter of the lease, at most 5 s.
  ///
  /// Errors: not_allowed, if the candidate does not lead or the guard had to stop the program;
  ///         invalid_option, if it cannot be executed; overloaded.
  [[nodiscard]] std::expected<int, Error> run(const std::vector<std::string>& command) const;

  [[nodiscard]] const std::string& id() const;
  [[nodiscard]] Status status() const;
  /// Empty if this program must not act as the leader now. Does not wait.
  [[nodiscard]] std::optional<Leadership> leadership() const;
  /// A sentence that says why the candidate is not in the group or could not renew its lease; empty
  /// if nothing is wrong.
  [[nodiscard]] std::string trouble() const;
  /// The same with a code. The candidate keeps trying, whatever it is.
  [[nodiscard]] std::optional<Error> error() const;

 private:
  friend class lease::Guard;
  friend class lease::Scheduler;
  friend class lease::Seat;
  class Impl;
  explicit Candidate(std::shared_ptr<Impl> impl);
  std::shared_ptr<Impl> impl_;
};

/// Call this before you start a child that closes its inherited descriptors, unless you start it
/// with fork(). The leases of this process then do not end early while the child may still work.
void note_child_process() noexcept;

}  // namespace rollcall

#endif
