// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"
#include "lab/sim/agreement/history.hpp"
#include "lab/sim/agreement/observer.hpp"
#include "lab/sim/agreement/whole_cluster.hpp"
#include "lab/sim/checkers/allowed_times.hpp"
#include "lab/sim/checkers/set.hpp"
#include "lab/sim/checkers/tally.hpp"
#include "lab/sim/checkers/violations.hpp"
#include "protocol/registry/commands.hpp"
#include "protocol/registry/registry.hpp"

namespace rollcall::sim::agreement {

/// What a run came to, to see that runs reach what they are for.
struct TrialCounts {
  std::size_t committed = 0;
  std::size_t terms = 0;
  std::size_t restored = 0;
  std::size_t expired = 0;
  std::size_t cuts = 0;
  std::size_t acknowledged = 0;
  std::size_t renewed = 0;
  std::size_t reads = 0;
  std::uint64_t inputs = 0;
  bool has_batched = false;
  /// Of the operator.
  std::size_t changes = 0;
  std::size_t keys_removed = 0;
  Duration simulated{};
};
/// What must hold after every input, whatever happens to members:
///
/// log:     what is committed at an index is the same for every process that ever ran; each is
///          given every command once and in order, or a snapshot that has it.
/// leaders: at most one process leads in a term.
/// views:   a view's number has one content, wherever and whenever it is shown; each process shows
///          each group's views without a gap, except after a snapshot; two registries that have
///          applied the same commands are equal, byte for byte, sessions included; no id is twice
///          in a view.
/// leases:  no lease is found run out before its time has passed, by a clock that goes as wrong as
///          it may, since the join that granted it was first seen committed; and since the call of
///          every heartbeat that was answered `renewed` before. Without a ttl it never is.
/// checks:  nobody is evicted for checks that nobody has reported missed, or by an operator who has
///          not asked for it.
/// cuts:    a life is removed as failed only if so many observers held it for failed as make a
///          majority of those who surely had a voice (or CutConfig::high, where that is less).
/// fork:    no member raises the alarm that the history has forked.
/// broken:  what no code may do, whatever happens to it (Observer::on_broken()).
///
/// The checkers of membership (CheckerSet) watch too.
class Checkers final : public Observer {
 public:
  /// Before anything starts.
  void watch(WholeCluster& world, const WholeOptions& options);
  /// For a world that has more than one Raft log on purpose. The rules that assume one history no
  /// longer object.
  void allow_several_logs() { has_several_logs_ = true; }
  [[nodiscard]] const Bounds& bounds() const { return bounds_; }
  /// A bound plus what the manual adds to it: the clocks' drift and the distance.
  [[nodiscard]] Duration allowed(Duration bound) const;
  [[nodiscard]] CheckerSet& membership() { return *membership_; }
  /// The next moment of the world's history.
  Moment next_moment() { return ++moment_; }
  [[nodiscard]] ClientHistory& history() { return history_; }

  // --- what clients tell ---
  void on_renewed(const std::string& group, const std::string& id, Instant invoked);
  void on_check_failed(const registry::LeaseName& lease) { failed_checks_.insert(lease); }
  void on_removal(const std::string& group, const std::string& id) { removals_.emplace(group, id); }
  /// A holder, or the witness of its end, asks to end this lease early.
  void on_release(const registry::MemberName& holder) { releases_.insert(holder); }
  /// A client has sent `end`, which gives up every lease that this id has or gets.
  void on_hold_end(const std::string& group, const std::string& id) {
    ended_holds_.emplace(group, id);
  }
  /// A write was acknowledged: it must be in what was committed.
  void on_joined(const std::string& group, const std::string& id, const registry::Result& result);
  void on_left(const std::string& group, const std::string& id, const registry::Result& result);

  // --- what must be so in the end ---
  /// The registry after everything that was committed.
  [[nodiscard]] const registry::Registry& reference() const { return *reference_; }
  [[nodiscard]] const registry::ViewDelta* view(const std::string& group,
                                                std::uint64_t number) const;
  /// When the first command after that index was committed; never if there is none.
  [[nodiscard]] Instant next_commit(std::uint64_t index) const {
    const auto next = ledger_.upper_bound(index);
    return next == ledger_.end() ? never : next->second.seen;
  }
  void check_no_gaps();
  void check_fork(std::size_t member, const consensus::LogStatus& status);
  /// A line for each objection.
  [[nodiscard]] std::string text() const;
  [[nodiscard]] Tally& tally(std::string_view checker);
  [[nodiscard]] Tallies tallies() const;
  void object(std::string_view checker, const std::string& text);

  /// Clients, the operator and the promises add theirs.
  [[nodiscard]] TrialCounts& counts() { return counts_; }
  [[nodiscard]] std::size_t restored() const { return counts_.restored; }

  void on_committed(Run run, const consensus::Committed& committed) override;
  void on_restored(Run run, const consensus::Restored& restored) override;
  void on_leadership(Run run, const consensus::Leadership& leadership) override;
  void on_changed(Run run, const std::vector<registry::ViewDelta>& changes) override;
  void on_reset(Run run) override;
  void on_settled(Run run) override;
  void on_broken(Run run, const std::string& what) override;

 private:
  using GroupMember = std::pair<std::string, std::string>;
  struct Entry {
    std::uint64_t term = 0;
    SharedBytes command;
    Instant seen{};  // first, by anybody
  };
  /// What one process was given.
  struct Given {
    std::uint64_t last = 0;
    std::vector<std::pair<std::uint64_t, std::uint64_t>> skips;  // (after, before) two commands
    std::map<std::string, std::uint64_t, std::less<>> numbers;   // of each group's last view
    std::uint64_t compared = 0;
  };

  // checkers_log.cpp
  void on_new_entry(const consensus::Committed& committed);
  void note_leader(Run run, std::uint64_t term, std::map<std::uint64_t, Run>& leaders);
  void compare(Run run, Given& given);

  // checkers_decisions.cpp
  void on_evict(const registry::Evict& evict);
  void on_dismiss(const registry::Dismiss& dismiss);
  void check_lease(const registry::LeaseName& lease, const registry::Member& member,
                   registry::Cause cause);
  void check_expiry(const registry::LeaseName& lease, const registry::Member& member);
  void on_change(const registry::ChangeCluster& change, const consensus::Committed& committed);
  void check_removal(const registry::ClusterRemoval& removal, std::size_t leader, Instant decided);
  [[nodiscard]] std::size_t sure_voices(std::size_t leader, Instant decided) const;
  [[nodiscard]] std::size_t accusers(std::size_t subject, const Life& life, Instant decided) const;

  [[nodiscard]] std::string name(Run run) const;
  [[nodiscard]] std::string time() const;

  WholeCluster* world_ = nullptr;
  WholeOptions options_;
  Bounds bounds_;
  std::unique_ptr<CheckerSet> membership_;
  Tallies tallies_;
  bool has_several_logs_ = false;
  Moment moment_ = 0;
  ClientHistory history_;
  std::map<std::string, Violations, std::less<>> violations_;

  std::map<std::uint64_t, Entry> ledger_;
  std::optional<registry::Registry> reference_;
  std::map<std::pair<std::string, std::uint64_t>, registry::ViewDelta> views_;
  std::map<Run, Given> given_;
  std::map<std::uint64_t, Run> leaders_;       // who said so to readers, by term
  std::map<std::uint64_t, Run> raft_leaders_;  // who acted so
  std::map<GroupMember, Instant> renewed_;     // the call of the latest heartbeat
  /// When the log of a leader first ended at a term and an index.
  std::map<std::pair<std::uint64_t, std::uint64_t>, Instant> appended_;
  std::set<registry::LeaseName> failed_checks_;
  std::set<GroupMember> removals_;
  std::set<GroupMember> ended_holds_;
  std::set<registry::MemberName> releases_;
  TrialCounts counts_;
};

}  // namespace rollcall::sim::agreement
