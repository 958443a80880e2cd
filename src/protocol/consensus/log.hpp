// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <initializer_list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "base/ids.hpp"
#include "base/shared_bytes.hpp"
#include "base/time.hpp"
#include "protocol/consensus/reason.hpp"
#include "protocol/consensus/timing.hpp"
#include "protocol/registry/usage.hpp"

/// The interface between the registry and the log: commands go in, and committed commands come out,
/// in the same order on all members. It has two engines: voters among the members themselves
/// (replica.hpp), and an etcd cluster beside them.
namespace rollcall::consensus {

/// One replicated log, drawn when it was begun. Nobody: not known.
using LogId = LifeId;

/// Identifies a request to the log; chosen by the caller.
enum class ProposalToken : std::uint64_t {};
enum class ReadToken : std::uint64_t {};

struct Proposal {
  ProposalToken token{};
  SharedBytes command;
  /// Not zero: this member decided it as the leader of that term. It is dropped without a word
  /// unless the member still leads that term, because another leader may know better.
  std::uint64_t term = 0;
};

/// The next committed command. Index grows; what lies between two is the log's own.
struct Committed {
  std::uint64_t term = 0;
  std::uint64_t index = 0;
  SharedBytes command;
};

/// This member was too far behind for single commands: its state is to be replaced by this
/// snapshot of the registry, which is as after `index`.
struct Restored {
  std::uint64_t term = 0;
  std::uint64_t index = 0;
  ByteVector snapshot;
};

/// What was given up so far has everything that was committed before the read was asked for.
struct ReadReady {
  ReadToken token{};
};
enum class LogRefusal : std::uint8_t {
  no_leader,   // nobody leads now, or it cannot be reached: try again soon
  overloaded,  // too much is under way: try again a little later
  too_large    // no log takes a command of that size
};
struct ReadFailed {
  ReadToken token{};
  LogRefusal why{};
};
/// As far as this member knows, the proposal was not appended; a caller that repeats it must
/// tolerate that it was. A proposal that is neither refused nor committed may be lost: repeat it
/// after a while.
struct ProposalRefused {
  ProposalToken token{};
  LogRefusal why{};
};

/// How a member leaves the cluster.
enum class Departure : std::uint8_t {
  stop,  // it may come back: its vote waits for it
  leave  // for good: its vote is another's to take
};

/// Who decides now. At most one member leads in a term.
struct Leadership {
  /// This member leads, and everything that was committed in earlier terms was given up before.
  bool is_leading = false;
  std::uint64_t term = 0;
  std::string leader;  // a member's name; empty: nobody is known
  /// On the leader: no term between this one and its own has committed anything. 0: not known.
  std::uint64_t previous_term = 0;
};

/// A log that this member has left for another.
struct EndedLog {
  LogId log;
  LogId successor;
  bool operator==(const EndedLog&) const = default;
};

/// The last event of a log at this member, which follows the successor from its beginning.
struct Ended {
  EndedLog what;
};

using LogEvent =
    std::variant<Committed, Restored, ReadReady, ReadFailed, ProposalRefused, Leadership, Ended>;

inline bool may_name_leader(Duration stale_for) {
  return stale_for < Timing::stale_max;
}

/// How the log is doing, for people.
struct LogStatus {
  std::string engine;  // "raft", "etcd"
  LogId log;
  std::string role;  // "leader", "voter", "learner", "follower" (follows without a vote), "none"
  std::uint64_t term = 0;
  std::string leader;
  std::uint64_t commit = 0;
  std::uint64_t applied = 0;
  std::vector<std::string> voters;  // by name, or "voter-<hex>" where the name is not known
  std::vector<std::string> learners;
  /// The voters without a data directory: what they promised ends with their process.
  std::vector<std::string> voters_in_memory = {};
  /// The voters that are known to run without the data that they voted with.
  std::vector<std::string> voters_without_data = {};
  /// The wanted number of voters, as set in the log; 0 if this member does not know it.
  std::size_t voters_wanted = 0;
  bool is_voter_count_pending = false;  // voters_wanted is not known to be committed
  /// For how long it has not been known to be up to date; zero while it is. `never` less start:
  /// it never was.
  Duration stale_for{};
  /// Why writes are refused now.
  Reason trouble = {};
  /// Why an update of the cluster should not go on to the next member yet: nothing can be decided,
  /// or the voters are not whole again since this member started.
  Reason unready = {};
  /// What the voters lack. Only the leader knows all of it.
  Reason voters_lack = {};
  /// The evidence that the log has two histories. No answer may then come from this member's copy.
  Reason fork = {};
  /// On the leader: the spares that did not catch up when they were last tried.
  std::vector<Absentee> stuck_learners = {};
  /// Those of which the last state was kept, and where.
  std::vector<std::pair<EndedLog, std::string>> given_up = {};
  /// On the leader: members of groups with a lease.
  std::size_t leases = 0;
  std::uint64_t snapshots_taken = 0;
  std::uint64_t snapshots_received = 0;
  /// It has left for good but still votes, and the voters that stay are no majority.
  bool is_still_needed = false;
  /// Empty until this member has caught up.
  std::optional<registry::Usage> usage = {};
  /// The live members that cannot apply the log.
  std::vector<std::string> cannot_apply = {};
  /// The running members that are refused, because their release is too old.
  std::vector<std::string> outdated_absent = {};
  /// Of the commands that members write; 0 until this member has caught up.
  std::uint32_t registry_version = 0;
};

/// One member of the cluster, as this member's failure detector knows it.
struct Peer {
  using State = LifeState;

  std::string name;
  Life life;
  State state = State::alive;
  /// False if agreement is off at that member; it is then in no view.
  bool takes_part = true;
  /// Draws from its data directory, and says to all; 0: it has none and cannot vote.
  std::uint64_t voter = 0;
  /// The log that its data directory holds; nobody: none yet.
  LogId log;
  /// With how many members it waits to begin a log (--bootstrap-expect); 1: it would begin one
  /// alone (--is-introducer); 0: it begins none.
  std::uint16_t expects = 0;
  /// Its vote, and its part of the log, end with the process: it has no data directory.
  bool votes_from_memory = false;
  /// It leaves for good (`rollcall leave`), or has `vote: never`: its vote is another's to take.
  bool gives_up_vote = false;
  /// It follows a log of which it keeps nothing, so others cannot follow it; but nobody may begin
  /// another one.
  bool knows_a_log = false;
  /// It is about to stop, or has, and may come back.
  bool is_stopping = false;
  /// An operator wants it to vote (`vote: prefer`).
  bool is_preferred = false;
  /// Its registry has stopped, while its Raft may go on.
  bool cannot_apply = false;
  /// It can apply that version of the registry's commands, which release 0.4 cannot.
  bool knows_version_7 = true;
  /// It leads the cluster only if no other member can (`vote: never`).
  bool avoids_leading = false;
  /// Its disk refuses writes, so it is the last choice for a vote.
  bool cannot_store = false;
  /// It has evidence that its log has two histories.
  bool has_seen_fork = false;
  /// An operator has declared it gone (`rollcall force-leave`).
  bool was_forced_out = false;
  /// Only of this member itself: it is alone, and most of its seeds are silent.
  bool is_cut_off = false;
  /// Only of this member itself: it has at least twice as many seeds as there are live members.
  /// A member that is alone counts only if it is one of its seeds.
  bool lacks_seeds = false;
  /// Only of this member itself: many are joining, and its list may lack some for a while.
  bool awaits_members = false;
  /// Only of this member itself: the id that it advertises. Nobody: it has none yet.
  LogId cluster;
  /// Only of this member itself: a cluster that it has met, and could go over to.
  LogId other_cluster;
  /// Only of this member itself: the running members that it refuses as too old, sorted.
  std::vector<std::string> outdated;
  /// Roughly, and only of members that store a log. Zero: near, or not known.
  Duration round_trip{};
  std::string zone;     // of its tag "zone"
  std::string address;  // "host:port"

  /// Not failed, and not gone.
  [[nodiscard]] bool is_live() const { return state == State::alive || state == State::suspect; }

  /// It has left, and is not expected back.
  [[nodiscard]] bool is_gone() const {
    return state == State::left && (gives_up_vote || was_forced_out);
  }
  bool operator==(const Peer&) const = default;
};

/// Everybody known, by name; self included. Copies share the list, and lists share their peers.
///
/// Threads: immutable, so any.
class Peers {
 public:
  using Shared = std::vector<std::shared_ptr<const Peer>>;

  class Iterator {
   public:
    using value_type = Peer;
    using difference_type = std::ptrdiff_t;

    Iterator() = default;
    explicit Iterator(Shared::const_iterator at) : at_(at) {}
    const Peer& operator*() const { return **at_; }
    const Peer* operator->() const { return at_->get(); }
    Iterator& operator++() {
      ++at_;
      return *this;
    }
    Iterator operator++(int) { return Iterator(at_++); }
    bool operator==(const Iterator&) const = default;

   private:
    Shared::const_iterator at_;
  };

  Peers() = default;
  /// Copies and sorts them.
  Peers(const std::vector<Peer>& peers);  // NOLINT(google-explicit-constructor): the same value
  Peers(std::initializer_list<Peer> peers) : Peers(std::vector(peers)) {}
  static Peers from_sorted(Shared peers);

  [[nodiscard]] const Shared& shared() const;
  [[nodiscard]] Iterator begin() const { return Iterator(shared().begin()); }
  [[nodiscard]] Iterator end() const { return Iterator(shared().end()); }
  [[nodiscard]] std::size_t size() const { return shared().size(); }
  [[nodiscard]] bool empty() const { return shared().empty(); }
  /// Null if there is none. Valid as long as this list.
  [[nodiscard]] const Peer* find(std::string_view name) const;
  /// A list in which this peer replaces the one of its name.
  [[nodiscard]] Peers with(const Peer& peer) const;

 private:
  std::shared_ptr<const Shared> peers_;
};

}  // namespace rollcall::consensus
