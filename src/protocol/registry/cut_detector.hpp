// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"
#include "protocol/registry/commands.hpp"
#include "protocol/registry/group.hpp"

namespace rollcall::registry {

struct CutConfig {
  /// The number of observers that settle a member, if there are that many; see CutDetector::high().
  std::size_t high = 9;
  /// So many make everybody wait for the rest.
  std::size_t low = 3;
  /// A report that is not repeated is forgotten after this.
  Duration report_lifetime = std::chrono::seconds(10);
  /// Nobody between low and high is waited for longer than this.
  Duration patience = std::chrono::milliseconds(500);
  /// From the latest who was settled, so that the reports of one event can all arrive; but from the
  /// first no longer than `patience`.
  Duration settle = std::chrono::milliseconds(200);
  /// Shortens `settle` in a small cluster, if all who stay have reported the whole cut.
  Duration settle_per_member = std::chrono::milliseconds(3);
  /// A member that the leader has not heard for this long has no voice; see CutDetector::high().
  Duration voice_lifetime = std::chrono::seconds(2);
};

/// Decides, on the leader, which members to remove together, based on the reports of many
/// observers.
///
/// An observer reports a member that it finds failed, repeats the report while that lasts, and
/// withdraws it when it hears the member again. A member with `high` reports is settled. While any
/// member has at least `low` but fewer than `high`, all removals wait, because the reports are
/// probably about the same event and still incomplete. Then all settled members form one cut, which
/// is one view. A link between two members that is cut or flaps causes few reports and removes no
/// member.
///
/// In a small cluster, both numbers are lower: `high` is the majority of the members that have a
/// voice, which are those that the leader has heard recently and does not find failed. Crashed
/// members have no voice, so after two crashes in a cluster of four, the remaining two can settle
/// both. If two halves can only be reached by the leader, both have voices, and neither gets the
/// other removed.
///
/// Reports expire, and waiting is limited. Otherwise a little loss everywhere would eventually keep
/// some member between `low` and `high` forever, and nothing would be decided.
///
/// Units:   the leader's own clock.
/// Order:   `now` must not decrease. take_cut() when next_deadline() is due, and after each report.
/// Errors:  reports from or about unknown members, about the observer itself or about another life
///          are ignored.
/// Limits:  at most reports_max observers count per member.
/// Threads: none; the caller serialises calls.
/// Source:  Suresh et al., "Stable and consistent membership at scale with Rapid", USENIX ATC
///          2018, section 4.2; departures: expiry, repetition, patience, and the shrinking numbers.
class CutDetector {
 public:
  static constexpr std::size_t reports_max = 64;

  explicit CutDetector(CutConfig config);

  /// The members of the present view. What was reported of a life that is gone is forgotten, and
  /// with it that it was in a cut. Who is new has a voice, until it proves to be silent.
  void set_members(const Group& cluster, Instant now);

  /// Any word of a member to the leader, and of the leader to itself: it has a voice.
  void on_heard(std::string_view member, Instant now);
  /// The leader finds it failed itself: it has no voice, until it is heard again.
  void on_silent(std::string_view member);
  void on_report(std::string_view observer, std::string_view subject, const Life& life,
                 Instant now);
  /// The observer hears the subject again.
  void on_withdrawn(std::string_view observer, std::string_view subject);
  /// The member says itself that it leaves: needs no others.
  void on_left(std::string_view member, const Life& life, Instant now);

  /// Those to remove now, in the order of their names; most often nobody. Each is given once,
  /// until set_members() or on_cut_refused().
  [[nodiscard]] std::vector<ClusterRemoval> take_cut(Instant now);
  /// What take_cut() gave was not committed: it will be given again.
  void on_cut_refused();
  /// Leadership begins or ends: nothing is known.
  void clear();

  /// The next moment at which time alone can change what take_cut() gives.
  [[nodiscard]] Instant next_deadline() const;

  // --- for display and tests ---
  /// The reports that settle a member now, and those that make others wait.
  [[nodiscard]] std::size_t high(Instant now) const;
  [[nodiscard]] std::size_t low(Instant now) const;
  [[nodiscard]] std::size_t reports(std::string_view subject, Instant now) const;

 private:
  struct Subject {
    Life life;
    Instant heard{};                                      // never: it is silent
    std::map<std::string, Instant, std::less<>> reports;  // when each observer last said so
    Instant waiting_since = never;                        // from when it was between low and high
    Instant settled_since = never;
    bool is_leaving = false;
    bool is_cut = false;
  };
  using Subjects = std::map<std::string, Subject, std::less<>>;

  Subject* find(std::string_view name);
  void forget_old_reports(Instant now);
  /// Determines the state of all members; true if the decision must wait.
  bool sort_out(Instant now);
  [[nodiscard]] std::size_t voices(Instant now) const;
  [[nodiscard]] bool has_voice(const Subject& subject, Instant now) const {
    return subject.heard != never && now - subject.heard < config_.voice_lifetime;
  }

  [[nodiscard]] bool is_unanimous(const std::vector<ClusterRemoval>& cut) const;
  [[nodiscard]] Duration short_settle() const;

  CutConfig config_;
  Instant checked_ = Instant::min();  // the latest take_cut()
  Subjects subjects_;
  /// The members that have reports, which are the only ones that the detector examines. Other work
  /// is O(members), but only when a cut is near.
  std::set<std::string, std::less<>> reported_;
};

}  // namespace rollcall::registry
