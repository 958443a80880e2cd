// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "rollcall/language.hpp"
#ifdef ROLLCALL_HAS_CXX23

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <expected>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "rollcall/duration_histogram.hpp"
#include "rollcall/error.hpp"
#include "rollcall/health_check.hpp"
#include "rollcall/subscription.hpp"

namespace rollcall {

/// The details that a client gives when it joins a group.
struct GroupMemberSpec {
  /// Unique in the group. Like a member's name: 1 to 128 letters, digits, '.', '_' or '-',
  /// beginning with a letter or digit.
  std::string id = {};
  /// Where clients reach it, in any form that they understand: at most 256 bytes of UTF-8.
  std::string address = {};
  /// A member that does not renew its lease (by heartbeat(), or by joining again) for this long is
  /// removed: 100 ms to 24 h. Zero means no lease: it stays until it leaves or is removed.
  std::chrono::nanoseconds ttl{0};
  /// At most 64 keys of up to 128 bytes, with values of up to 1024 bytes, and 4096 bytes in total.
  std::map<std::string, std::string, std::less<>> meta = {};
  GroupCheck check = {};
  /// Also removes it when the member that it joins through is declared failed. It may still be
  /// working then, so use this only if storage checks fencing tokens.
  bool ends_with_member = false;

  // The group's terms. All of its members must give the same `limit` and `shards`. Reads do not
  // return these fields.
  /// This many members lead at once, which makes the group a semaphore: 1 to 4096.
  std::uint32_t limit = 1;
  /// Unless this is 0, the members divide this many shards, at most 4096. See ShardOptions, also
  /// for the two times.
  std::uint32_t shards = 0;
  std::chrono::nanoseconds hand_over_time = std::chrono::seconds(30);
  std::chrono::nanoseconds balance_after = std::chrono::seconds(10);
};

/// A shard that one worker owns.
struct HeldShard {
  std::uint32_t shard = 0;
  /// A fencing token: higher than that of every earlier owner of this shard.
  std::uint64_t token = 0;
  /// The worker should save the shard's state, and release it.
  bool is_asked = false;

  bool operator==(const HeldShard&) const = default;
};

struct GroupMember {
  GroupMemberSpec spec = {};
  /// The number of the view in which it joined: its own fencing token. A "renumbered" view can
  /// raise it to its own number, as after a recovery.
  std::uint64_t since = 0;
  /// The member of the cluster that checks it; empty if no check is needed.
  std::string responsible = {};

  // These are empty if they are not known, as for some members that joined before release 0.5.
  /// The member of the cluster that it joined through. Only a member with a lease has one.
  std::string agent = {};
  /// The name of the API token that it joined with.
  std::string token_name = {};
  /// By the clock of `agent`.
  std::optional<std::chrono::system_clock::time_point> joined_at = {};
  /// Since when it has led, held or worked; empty while it waits. Reads set this, but changes do
  /// not.
  std::optional<std::chrono::system_clock::time_point> held_since = {};
  /// An operator has asked it to stop, or to release its shards. Only reads set this.
  bool is_draining = false;
};

/// An agreed membership: for a given group and number, all members see the same view.
struct View {
  std::string group = {};
  /// Increases by one with each view and never decreases, so it can serve as a fencing token. It
  /// jumps ahead where the numbers in between may have been used elsewhere: see "renumbered".
  std::uint64_t number = 0;
  /// The first of `members`; empty if no members are left.
  std::string leader = {};
  /// In the order of joining, but a leader that was chosen has swapped places with the first.
  std::vector<std::string> members = {};
  /// "joined", "rejoined", "updated", "left", "expired", "check-failed", "failed", "removed", or
  /// "renumbered": an operator recovered or restored the cluster; no member joined or left.
  std::string cause = {};
  /// Term and index of the log entry that created it.
  std::uint64_t term = 0;
  std::uint64_t index = 0;
};

struct Group {
  View view = {};
  std::vector<GroupMember> members = {};  // as in view.members
  /// How long the agent had been out of touch with the Raft leader when it answered; zero if it was
  /// in touch. Empty if that is not known, as for the later views of a Client's watch.
  std::optional<std::chrono::nanoseconds> stale_for = {};
  /// As in GroupMemberSpec: the first `limit` members lead. Reads set these, but watches do not.
  std::uint32_t limit = 1;
  std::uint32_t shards = 0;
};

/// A new view of a group, and how it differs from the previous one.
struct ViewChange {
  /// Larger groups of clients change too often to send all members each time.
  static constexpr std::size_t members_told_max = 256;

  /// Its members are omitted if there are more than members_told_max (except for `cluster`), and in
  /// the oldest entries if changes() returns very many. They then follow from the previous view:
  /// remove `left`, append `joined`, and swap the leader with the first.
  View view = {};
  struct Departure {
    std::string id = {};
    std::string cause = {};
  };
  std::vector<Departure> left = {};
  std::vector<GroupMember> joined = {};
  std::vector<GroupMember> updated = {};
};

/// The result of a committed request.
struct GroupOutcome {
  /// False if nothing had to change, so there is no new view.
  bool changed = false;
  std::string group = {};  // the group that `auto` chose
  std::uint64_t view = 0;
  /// For a join or a renewal: whether the member now leads its group, or is within its limit.
  bool leads = false;
  /// For a join that added the member: see LeaseHolder. 0 if the id was in the group already.
  /// For a renewal that gave no incarnation: the member's, or 0 if the agent cannot tell yet. The
  /// view, `leads` and the shards are then unknown too. Also that of a member that `stays`.
  std::uint64_t incarnation = 0;
  /// For a renewal: whether the agent watches LeaseHolder::process.
  bool is_watched = false;
  /// For a renewal in a group with shards: those that the member owns, by number.
  std::vector<HeldShard> shards = {};
  /// GroupMember::token_name of the member before this request; empty if that is not known. A
  /// Client never knows it.
  std::optional<std::string> token_name = {};
  /// After leave() or remove(): the member may be working, so it was only told to stop. It cannot
  /// renew its lease, and stays in the group until it releases that, or until it runs out.
  bool stays = false;
};

/// One member of a group, from its join to its end. A late request that names it does not touch a
/// later member with the same id.
struct LeaseHolder {
  std::string group = {};
  std::string id = {};
  /// GroupOutcome::incarnation, which is GroupMember::since. 0 means whoever has the id now.
  std::uint64_t incarnation = 0;
  /// For a renewal: this_process() of the holder. An agent on the same host and in the same pid
  /// namespace then ends the lease as soon as it knows that the process has ended.
  std::string process = {};
};

/// Names the calling process for LeaseHolder::process; empty without /proc.
std::string this_process();

/// Why a lease is released: the cause of the next view.
enum class ReleaseCause : std::uint8_t {
  left,    // the holder gives it up
  expired  // the caller knows that the holder and all its work have ended
};

/// The leader of the whole cluster: the first member in the view of the group `cluster`.
struct ClusterLeader {
  std::string name = {};
  std::string address = {};
  std::uint64_t view = 0;
  std::uint64_t term = 0;
};

enum class Consistency : std::uint8_t {
  /// What this agent has applied. It needs no quorum once the agent has caught up since its start.
  /// Before that, it waits up to 2 s and fails with no_quorum.
  local,
  /// Includes everything that was committed before the call.
  linearizable,
  /// Whatever this agent holds, even if it was replaced long ago. This is for inspection only.
  stored
};

/// How much of one of the limits of groups is in use.
struct LimitUsage {
  std::string name = {};  // such as "groups", "members" or "shards"
  std::uint64_t used = 0;
  std::uint64_t limit = 0;

  bool operator==(const LimitUsage&) const = default;
};

struct AgreementStatus {
  std::string engine = {};  // "raft", "etcd"; "off"
  std::string log = {};     // 32 hexadecimal digits; empty if there is no log yet
  std::string role = {};    // "leader", "voter", "learner", "follower", "none"
  std::uint64_t term = 0;
  std::string leader = {};  // the leader of the log, which may differ from the cluster's
  std::uint64_t commit = 0;
  std::uint64_t applied = 0;
  std::vector<std::string> voters = {};
  std::vector<std::string> learners = {};
  /// How stale this agent's copy may be; empty if it was never up to date.
  std::optional<std::chrono::nanoseconds> stale_for = {};
  /// A sentence that says why writes are refused at present; empty if they are accepted.
  std::string trouble = {};
  /// The voters without a data directory, which lose their copy of the log when their process ends.
  /// If these are the majority and end at the same time, the log is lost.
  std::vector<std::string> voters_in_memory = {};
  /// The wanted number of voters, as set in the log; 0 if this member does not know it.
  std::size_t voters_wanted = 0;
  /// A sentence that says why a rolling update should not continue with the next member yet:
  /// nothing can be decided, or not all voters have been reached since this member started. Empty
  /// if it may continue.
  std::string unready = {};
  /// Logs that were replaced by others, and whose last state this member has saved, oldest first.
  struct GivenUp {
    std::string log = {};
    std::string successor = {};
    std::string file = {};  // for 'rollcall backup --show'
  };
  std::vector<GivenUp> given_up = {};
  /// On the leader of the log: a sentence that says what the voters lack. Empty if nothing is
  /// missing, or on other members.
  std::string voters_lack = {};
  /// How long this member's requests took until they were committed.
  DurationHistogram write_times = {};
  /// At the member that leads the log: how many members of groups have a lease.
  std::size_t leases = 0;
  /// Copies of all that is agreed which this member made of its own, and received, since its start.
  std::uint64_t snapshots_taken = 0;
  std::uint64_t snapshots_received = 0;
  /// This member has left for good but still votes, and the voters that stay are no majority.
  bool is_still_needed = false;
  /// The voters that this member knows to have lost their copy of the log. They cannot vote.
  std::vector<std::string> voters_without_data = {};
  /// A sentence with the evidence that the log has two histories; empty if there is none. This
  /// member then refuses reads and writes until an operator steps in.
  std::string fork = {};
  /// On the leader of the log: the members that should get a vote but do not catch up, and why.
  std::vector<std::string> stuck_learners = {};
  /// Empty until this member has caught up.
  std::vector<LimitUsage> limits = {};
  /// The live members that cannot apply the log, for example because their version is too old.
  std::vector<std::string> cannot_apply = {};
  /// The running members that are refused, because their release is older than the previous one.
  std::vector<std::string> outdated_absent = {};
  /// Of the commands that members write: 7, or 6 until all members have release 0.5. It is 0 until
  /// this member has caught up.
  std::uint32_t registry_version = 0;
};

/// The replicated state of a cluster, as this member sees it: views, leaders and groups of clients.
///
/// Threads: any function may be called from any thread. Callbacks run on the agreement's own
///          thread, or immediately if a request is refused immediately: they must return quickly.
///          Functions without a callback wait; on that thread they return
///          not_allowed.
/// Errors:  no_quorum: no majority of voters can be reached, and nothing was changed. timeout: the
///          request may still take effect; requests are idempotent, so repeating one does no harm.
///          For other codes see error.hpp. The message gives the reason in a sentence.
class Groups {
 public:
  Groups() = default;
  Groups(const Groups&) = delete;
  Groups& operator=(const Groups&) = delete;
  virtual ~Groups() = default;

  template <class T>
  using Callback = std::function<void(std::expected<T, Error>)>;
  using Timeout = std::chrono::nanoseconds;
  static constexpr Timeout default_timeout = std::chrono::seconds(5);

  // --- writes: an answer means committed -------------------------------------------------------
  /// Adds the client to the group (`auto`: to the smallest group), starts or renews its lease, or
  /// updates its details. Of a candidate's entry, it changes only the address and the meta.
  /// Errors: not_allowed, if members that take turns and plain members would share the group.
  virtual void join(const std::string& group, const GroupMemberSpec& member, Timeout timeout,
                    Callback<GroupOutcome> done) = 0;
  /// Takes out whichever member has the id. The holder of an election, a lock, a semaphore or
  /// shards is only told to stop: see GroupOutcome::stays. It ends its own lease with release().
  virtual void leave(const std::string& group, const std::string& id, Timeout timeout,
                     Callback<GroupOutcome> done) = 0;
  /// Like leave(), on behalf of an operator; the view's cause is "removed". A leader that has made
  /// its own lease with join() also stays.
  virtual void remove(const std::string& group, const std::string& id, Timeout timeout,
                      Callback<GroupOutcome> done) = 0;
  /// Renews a lease. Errors: unknown_member, if the client has no lease or lost it, and must join
  /// again.
  virtual void heartbeat(const std::string& group, const std::string& id, Timeout timeout,
                         Callback<void> done) = 0;

  /// Sets the number of voters: 1, 3 or 5. It is kept in the log; Options only sets it for a new
  /// log.
  virtual void set_voters(std::size_t voters, Timeout timeout, Callback<void> done);
  /// Returns the replicated state as the contents of a file for 'rollcall restore'.
  virtual void backup(Timeout timeout, Callback<std::string> done);

  // --- reads -----------------------------------------------------------------------------------
  /// All groups, sorted by name, including `cluster`.
  virtual void list(Consistency consistency, Timeout timeout, Callback<std::vector<View>> done) = 0;
  /// Errors: unknown_member, if there is no such group.
  virtual void get(const std::string& group, Consistency consistency, Timeout timeout,
                   Callback<Group> done) = 0;
  /// The views of the group `cluster` with numbers above `since`, oldest first, as far as they are
  /// still kept: for a cluster of N members, at most the latest 262,144 / N.
  virtual void views(std::uint64_t since, Callback<std::vector<View>> done) = 0;
  /// All changes of a group after view `after`, oldest first. Errors: gone, if they are no longer
  /// kept, so start with get(); unknown_member, if there is no such group.
  virtual void changes(const std::string& group, std::uint64_t after,
                       Callback<std::vector<std::shared_ptr<const ViewChange>>> done) = 0;
  /// Errors: no_quorum, while there is no leader. Does not wait.
  [[nodiscard]] virtual std::expected<ClusterLeader, Error> leader() const = 0;
  [[nodiscard]] virtual AgreementStatus status() const = 0;

  // --- news ------------------------------------------------------------------------------------
  /// Calls back for every new view of every group, in order within a group. Null means that views
  /// were skipped because this agent was starting or far behind: read again with changes() or
  /// get(). Runs on the agreement's thread: return immediately.
  using OnChange = std::function<void(const std::shared_ptr<const ViewChange>&)>;
  [[nodiscard]] virtual Subscription on_change(OnChange callback) = 0;
  /// Calls back when the cluster's leader changes, with an empty value if there is none. Otherwise
  /// like on_change().
  using OnLeader = std::function<void(const std::optional<ClusterLeader>&)>;
  [[nodiscard]] virtual Subscription on_leader(OnLeader callback) = 0;

  /// Like backup(), but of this member's copy, which needs no majority and may lack the latest
  /// writes. The file is dated to when the copy was last known to be up to date.
  virtual void backup_local(Callback<std::string> done);
  /// Makes that member the cluster's leader. Errors: unknown_member; not_allowed, if it is not
  /// alive or has `vote: never`.
  virtual void set_leader(const std::string& name, Timeout timeout, Callback<void> done);
  /// Like heartbeat() and leave(), for one incarnation. Errors: unknown_member, if it has ended.
  virtual void renew(const LeaseHolder& holder, Timeout timeout, Callback<GroupOutcome> done);
  virtual void release(const LeaseHolder& holder, ReleaseCause cause, Timeout timeout,
                       Callback<GroupOutcome> done);
  /// Like on_change(), for one group. Changes of other groups then cost nothing.
  [[nodiscard]] virtual Subscription on_change_of(const std::string& group, OnChange callback);
  /// See Agent::bootstrap().
  virtual void bootstrap(Timeout timeout, Callback<void> done);
  /// Like remove(), but a holder goes at once. Use it only if you know that all its work has ended.
  virtual void remove_now(const std::string& group, const std::string& id, Timeout timeout,
                          Callback<GroupOutcome> done);

  // --- for callers that may wait ---------------------------------------------------------------
  std::expected<void, Error> bootstrap(Timeout timeout);
  std::expected<GroupOutcome, Error> join(const std::string& group, const GroupMemberSpec& member,
                                          Timeout timeout = default_timeout);
  std::expected<GroupOutcome, Error> leave(const std::string& group, const std::string& id,
                                           Timeout timeout = default_timeout);
  std::expected<void, Error> heartbeat(const std::string& group, const std::string& id,
                                       Timeout timeout = default_timeout);
  std::expected<std::vector<View>, Error> list(Consistency consistency = Consistency::local,
                                               Timeout timeout = default_timeout);
  std::expected<Group, Error> get(const std::string& group,
                                  Consistency consistency = Consistency::local,
                                  Timeout timeout = default_timeout);
};

}  // namespace rollcall

#endif
