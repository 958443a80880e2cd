// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/time.hpp"
#include "protocol/registry/commands.hpp"
#include "protocol/registry/registry.hpp"

namespace rollcall::registry {

enum class Heartbeat : std::uint8_t {
  renewed,        //
  not_leading,    // ask the leader
  no_such_lease,  // no such member, or one without a lease: join
  expiring,       // too late: its eviction is under way. Join again
};

/// How much is left of leases, by Member::granted. Zero withdraws an earlier note of that lease.
using LeaseNote = std::map<std::uint64_t, Duration>;

/// Keeps the deadline of each lease on the leader. A heartbeat moves a deadline here and writes
/// nothing to the log, so a hundred thousand clients cost no commits. When a deadline passes, it
/// becomes an Evict command, and the lease only ends when that is committed.
///
/// A new leader gives every lease its full time again, unless its predecessor noted in the log what
/// was left. So a lease may last longer than its ttl, but never shorter. The same applies after
/// a pause: a leader that was asleep cannot know which heartbeats are waiting unread. So time that
/// it slept does not count against any lease, within the bounds of lateness_max and credit_max.
///
/// Before it answers `renewed`, the caller must be sure that it still leads (a confirmed read later
/// than the heartbeat, or a quorum heard within the election timeout): a heartbeat that a deposed
/// leader accepted is lost, and the client must learn that it has to ask again.
///
/// Order:   `now` must not decrease. on_applied() after each apply() while it leads.
/// Limits:  one entry per lease; evictions_max leases per command.
/// Threads: none; the caller serialises calls.
/// Source:  Gray, Cheriton, "Leases", SOSP 1989; etcd keeps its leases in the same way.
class LeaseKeeper {
 public:
  static constexpr std::size_t evictions_max = 1024;
  static constexpr std::size_t noted_max = 16'384;
  /// A new leader takes over this many members at a time. All at once could keep it from sending
  /// heartbeats for longer than an election timeout, and its successor likewise.
  static constexpr std::size_t takeover_step = 2048;
  static constexpr Duration takeover_interval = std::chrono::milliseconds(1);
  /// Later than this after a deadline, the caller was asleep, and what came meanwhile may be
  /// unread.
  static constexpr Duration lateness_min = std::chrono::milliseconds(50);
  /// After a longer sleep every lease begins anew, but only once between two of its heartbeats.
  static constexpr Duration lateness_max = std::chrono::seconds(1);
  /// To read what has come meanwhile, leases get as long again, and so much at most.
  static constexpr Duration reading_time = std::chrono::milliseconds(100);
  /// For other sleeps leases get so much more in a row, and then half of the time that passes:
  /// they end even where the caller is late each time.
  static constexpr Duration credit_max = std::chrono::seconds(10);

  LeaseKeeper() = default;
  // Its deadlines point into its own leases.
  LeaseKeeper(const LeaseKeeper&) = delete;
  LeaseKeeper& operator=(const LeaseKeeper&) = delete;

  /// The registry must stay where it is until on_following().
  void on_leading(const Registry& registry, Instant now, const LeaseNote& inherited = {});
  void on_following();
  void on_applied(const Applied& applied, const Registry& registry, Instant now);
  Heartbeat on_heartbeat(std::string_view group, std::string_view id, Instant now);
  /// The caller knows that it has been asleep, for so long.
  void on_paused(Duration pause, Instant now);
  /// What to propose now, at most evictions_max leases; call again while next_deadline() is due.
  [[nodiscard]] std::optional<Evict> on_deadline(Instant now);
  /// An eviction that on_deadline() gave could not be committed while this replica leads on.
  void on_evict_failed(const Evict& evict, Instant now);

  /// The oldest noted_max leases that have had no heartbeat under this leader. From now on their
  /// heartbeats are answered not_leading, until their withdrawal is committed.
  [[nodiscard]] LeaseNote note_silent(Instant now);
  /// The noted leases that have had a heartbeat since.
  [[nodiscard]] const LeaseNote& withdrawals() const { return withdrawals_; }
  /// The log may have a note of this lease that the keeper does not know.
  void withdraw(std::uint64_t granted) { withdrawals_[granted] = {}; }
  void on_note_committed(const LeaseNote& note);
  [[nodiscard]] bool has_silent() const { return !silent_.empty(); }

  [[nodiscard]] Instant next_deadline() const;
  [[nodiscard]] bool is_leading() const { return is_leading_; }
  [[nodiscard]] std::size_t size() const { return leases_.size(); }

 private:
  struct Lease;
  struct EndsSooner {
    bool operator()(const Lease* a, const Lease* b) const;
  };
  using Schedule = std::set<Lease*, EndsSooner>;
  struct Lease {
    std::string group;
    std::string id;
    Duration ttl{};
    Instant deadline{};  // less credit_, as all of them
    std::uint64_t granted = 0;
    Schedule::iterator place = {};  // unless it is expiring
    bool is_expiring = true;
    bool is_noted = false;
    bool was_restarted = false;  // after a pause, and not renewed since
  };
  /// Group and id. They point into the lease.
  using Key = std::pair<std::string_view, std::string_view>;
  struct KeyHash {
    std::size_t operator()(const Key& key) const {
      const std::hash<std::string_view> hash;
      return hash_combine(hash(key.first), hash(key.second));
    }
  };

  /// The members from this group and standing on may have leases that are not kept here yet.
  struct Takeover {
    const Registry* registry = nullptr;
    LeaseNote inherited;
    std::string group = {};
    std::uint64_t standing = 0;
    Instant due{};
  };

  void continue_takeover(Instant now);
  void take_over(std::string_view group, const Member& member, Instant now);
  [[nodiscard]] Instant next_expiry() const;
  void begin_anew(Instant now);
  void extend_all(Duration time, Instant now);
  /// Null if the member has no lease.
  Lease* grant(std::string_view group, const Member& member, Instant now);
  void drop(std::string_view group, std::string_view id);
  void schedule(Lease& lease, Instant now);
  Lease* find(std::string_view group, std::string_view id);

  bool is_leading_ = false;
  std::optional<Takeover> takeover_;
  /// No result depends on its order.
  std::unordered_map<Key, std::unique_ptr<Lease>, KeyHash> leases_;
  Schedule due_;
  std::map<std::uint64_t, Lease*> silent_;  // from before this term, and not renewed since
  LeaseNote withdrawals_;
  Duration credit_{};  // of all leases since it leads
  Duration credit_left_{};
  Instant credited_at_{};
};

}  // namespace rollcall::registry
