// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "rollcall/language.hpp"
#ifdef ROLLCALL_HAS_CXX23

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "rollcall/candidate.hpp"
#include "rollcall/counters.hpp"
#include "rollcall/duration_histogram.hpp"
#include "rollcall/error.hpp"
#include "rollcall/event.hpp"
#include "rollcall/faults.hpp"
#include "rollcall/group_membership.hpp"
#include "rollcall/groups.hpp"
#include "rollcall/keys.hpp"
#include "rollcall/lock.hpp"
#include "rollcall/lookup.hpp"
#include "rollcall/member.hpp"
#include "rollcall/options.hpp"
#include "rollcall/phase.hpp"
#include "rollcall/query.hpp"
#include "rollcall/service_change.hpp"
#include "rollcall/serving.hpp"
#include "rollcall/settings.hpp"
#include "rollcall/shards.hpp"
#include "rollcall/steadiness.hpp"
#include "rollcall/subscription.hpp"

namespace rollcall {

namespace runtime {
class AgentMonitor;
}  // namespace runtime

/// A thread that drives members. Several members, even hundreds, can share one loop.
/// If the thread cannot start, Agent::create() says so. If it fails later, all its members stop
/// (Agent::failure). In both cases, try again with a new loop.
class Loop {
 public:
  Loop();
  ~Loop();
  Loop(const Loop&) = delete;
  Loop& operator=(const Loop&) = delete;

  class Impl;
  [[nodiscard]] Impl& impl() const { return *impl_; }

 private:
  std::unique_ptr<Impl> impl_;
};

struct JoinReport {
  std::vector<JoinAttempt> attempts = {};
};

/// The messages of one kind between members ("ping", "update", …), without the heads of datagrams.
struct MessageTraffic {
  std::string_view kind = {};
  std::uint64_t sent = 0;
  std::uint64_t received = 0;
  std::uint64_t bytes_sent = 0;
  std::uint64_t bytes_received = 0;
};

/// Another cluster with the same name, which this member has met in the last minute. The two stay
/// apart.
struct OtherCluster {
  /// As Status::cluster_id; empty if only members of release 0.4 without a vote were heard.
  std::string id = {};
  /// Its member that was heard last.
  std::string member = {};
  std::string address = {};
  /// One of the two was restored or recovered from the other.
  bool is_copy = false;
};

/// The state of this member itself.
struct Status {
  std::string cluster = {};
  std::string name = {};
  Phase phase{};
  JoinStage join_stage = JoinStage::none;
  /// True if the seeds have another key, or an identity check failed in either direction. This
  /// member is then not in their cluster, and does not begin one of its own.
  bool shut_out = false;
  /// How often each join stage has begun since the start, indexed by JoinStage.
  std::array<std::uint64_t, join_stage_count> join_stages{};
  /// From 0 (healthy) to 8: how much this member extends its timeouts because it is slow itself.
  unsigned health = 0;
  /// How late this member's own timers have fired recently.
  std::chrono::nanoseconds loop_lag{0};
  std::chrono::nanoseconds uptime{0};
  /// The index of the newest event. The next one is higher by 1.
  std::uint64_t event_index = 0;

  std::uint64_t datagrams_sent = 0;
  std::uint64_t datagrams_received = 0;
  std::uint64_t datagrams_refused = 0;
  std::uint64_t bytes_sent = 0;
  std::uint64_t bytes_received = 0;
  std::uint64_t probes = 0;
  std::uint64_t probes_failed = 0;
  std::uint64_t suspicions = 0;
  std::uint64_t refutations = 0;
  std::uint64_t failures = 0;
  std::uint64_t pauses = 0;
  /// Datagrams and streams from another cluster, or with another protocol version.
  std::uint64_t wrong_cluster = 0;
  std::uint64_t wrong_version = 0;
  /// Dropped on purpose (ClusterSettings::drop_rate).
  std::uint64_t datagrams_dropped = 0;
  /// Refused streams: not rollcall's protocol, too long, or too many at once.
  std::uint64_t streams_refused = 0;
  /// Number of injected faults that are active at this member (set_faults).
  std::size_t faults = 0;
  /// Probes whose first ping was not answered in time.
  std::uint64_t probes_unanswered = 0;
  /// Messages that only a later version understands; they were skipped.
  std::uint64_t messages_passed_over = 0;
  /// The latest protocol version that this member supports, and the one that the cluster uses: the
  /// latest that all live members support.
  std::uint8_t protocol = 0;
  std::uint8_t cluster_protocol = 0;
  /// Whether this member seals its traffic (Options::key_file).
  bool sealed = false;
  /// Whether it also accepts unsealed traffic.
  bool accepts_open = true;
  /// Refused datagrams: unsealed, sealed with an unknown key, or repeated.
  std::uint64_t datagrams_foreign = 0;
  /// Whether it proves its identity, and accepts only members that prove theirs
  /// (Options::identity_file).
  bool has_identity = false;
  /// `unproven` and later counters: see counters.hpp.
  ROLLCALL_ADDED_COUNTERS(ROLLCALL_COUNTER_FIELD)
  /// Dropped unread, because they came from an address outside Options::allow.
  std::uint64_t datagrams_not_allowed = 0;
  std::uint64_t streams_not_allowed = 0;
  /// Round-trip times to other members.
  DurationHistogram round_trips = {};
  /// Work in progress: updates and facts that are still being gossiped, and open streams to other
  /// members.
  struct Waiting {
    std::size_t updates = 0;
    std::size_t facts = 0;
    std::size_t streams = 0;
  };
  Waiting waiting = {};
  std::vector<MessageTraffic> messages = {};
  /// What checks of this member's own services have found, by the number of Health.
  std::array<std::uint64_t, 3> checks = {};
  /// Open TCP and QUIC links that carry datagrams (Options::transport).
  std::size_t links = 0;
  /// Members that do not answer over UDP, so that transport auto uses TCP for them.
  std::size_t udp_unreachable = 0;
  /// Why others cannot reach this member at its address; empty if nothing is known to be wrong.
  std::string address_trouble = {};
  /// The present interval, also where the setting is auto.
  std::chrono::nanoseconds probe_interval{0};
  /// False after the start, until each check of its own services has a result.
  bool has_checked_services = true;
  /// 32 hexadecimal digits, drawn when the cluster was founded, restored or recovered. Empty until
  /// this member belongs to a cluster with a log.
  std::string cluster_id = {};
  std::vector<OtherCluster> other_clusters = {};
  /// This member is new and its seeds belong to different clusters, so it joins none.
  bool seeds_disagree = false;
};

/// Consecutive events. `gap` is true if some events before them are no longer kept, as after a
/// restart.
struct EventBatch {
  std::vector<std::shared_ptr<const Event>> events = {};
  bool gap = false;
};

/// One running member of a cluster, inside this process.
///
/// Threads: every function may be called from any thread, including from a callback. Functions that
///          wait say so; the protocol runs on its own thread and never waits for a caller.
///          JoinCallback, DoneCallback and SettingsCallback run on that thread, or immediately if
///          the call is refused immediately. They should return quickly; calls that would wait
///          return not_allowed there. An exception from a callback is reported on standard
///          error. Signals are blocked on their threads,
///          and in processes that they start until these unblock them.
/// Errors:  values, never exceptions. After an error the agent is unchanged, unless ErrorCode says
///          otherwise.
/// Fork:    the member stays with the parent. In the child, requests return `closed` and
/// destructors
///          do nothing; do not read snapshots or subscribe there.
class Agent {
 public:
  /// Binds, reads the data directory and starts. If there are seeds, saved peers, a hosts file or
  /// broadcast, the agent joins in the background and retries until it succeeds; see status().phase
  /// and status().join_stage.
  static std::expected<Agent, Error> create(Options options);

  Agent(Agent&&) noexcept;
  Agent& operator=(Agent&&) noexcept;
  /// Closes without leaving, so other members will see this one as failed. Call leave() first.
  ~Agent();

  /// Joins through the first seed that answers, and waits for the outcome. Succeeds if at least one
  /// seed was joined.
  std::expected<JoinReport, Error> join(const std::vector<std::string>& seeds);
  using JoinCallback = std::function<void(std::expected<JoinReport, Error>)>;
  void join(const std::vector<std::string>& seeds, JoinCallback done);
  /// Cancels every join in progress, including those in the background.
  void cancel_join();

  /// Announces the departure and waits until some members acknowledge it, at most
  /// Options::leave_timeout. The agent keeps running and can join() again, as a new life.
  std::expected<void, Error> leave();
  using DoneCallback = std::function<void(std::expected<void, Error>)>;
  void leave(DoneCallback done);

  /// Like leave(), for a member that will not come back: if another member can replace it as a
  /// voter, that happens first (within at most 3 s).
  std::expected<void, Error> leave_for_good();
  void leave_for_good(DoneCallback done);
  /// Like leave(), for a process that starts again at once while its services keep running. Other
  /// members offer them until it is back, for at most 30 s.
  std::expected<void, Error> leave_for_restart();
  void leave_for_restart(DoneCallback done);

  /// Marks a failed or suspected member as left, on all members.
  std::expected<void, Error> force_leave(const std::string& name);
  void force_leave(const std::string& name, DoneCallback done);

  /// Replaces this member's tags, as all members see them. At most 60 KiB in total.
  std::expected<void, Error> set_tags(const Tags& tags);

  /// Registers a service, or changes the one with this id. All members learn of it within
  /// milliseconds, and forget it when this member fails or leaves. At most 60 KiB for all services
  /// of a member.
  /// With a data directory, this call and the next two succeed only once the change is stored.
  /// Errors: storage or timeout, if it is in effect but not stored; the agent keeps trying.
  std::expected<void, Error> register_service(const Service& service);
  void register_service(const Service& service, DoneCallback done);
  /// Errors: invalid_option, if this member has no service with that id.
  std::expected<void, Error> deregister_service(const std::string& id);
  void deregister_service(const std::string& id, DoneCallback done);
  /// Reports the health of one of this member's services; the note says why.
  /// Errors: invalid_option, if there is no service with that id; not_allowed, if a check
  ///         determines its health.
  std::expected<void, Error> report_service(const std::string& id, Health health,
                                            const std::string& note = {});
  void report_service(const std::string& id, Health health, const std::string& note,
                      DoneCallback done);

  /// Registers a service until the result is destroyed; it is never stored. Calls with the same id,
  /// name, address and port share one service, which has the other fields of the latest. The id is
  /// NAME-PORT by default, or NAME-ADDRESS-PORT. Meanwhile, register_service() and
  /// deregister_service() refuse that id. Service::ttl only matters to a Client.
  /// Errors: invalid_option, also for Service::remove_after; name_in_use, if another service has
  ///         the id; overloaded.
  [[nodiscard]] std::expected<Serving, Error> serving(const Service& service,
                                                      PortCheck port_check = PortCheck::tcp);

  /// Drains or resumes services, or changes their checks. Stored like a registration.
  /// Errors: invalid_option, also for an unknown service or check; not_allowed, for a report to a
  ///         check that has no TTL.
  std::expected<void, Error> change_services(const ServiceChange& change);
  void change_services(const ServiceChange& change, DoneCallback done);
  /// The drains at this member, sorted by id, also those of services that are not registered now.
  [[nodiscard]] std::expected<std::vector<DrainInForce>, Error> drains() const;
  using DrainsCallback = std::function<void(std::expected<std::vector<DrainInForce>, Error>)>;
  void drains(DrainsCallback done) const;

  /// Sends an event to all members, including this one. Each receives it exactly once, in sending
  /// order, as an event of type user_event.
  /// Errors: invalid_option; overloaded, after too many events within a few seconds.
  std::expected<void, Error> send_event(const std::string& name, const std::string& payload = {});
  void send_event(const std::string& name, const std::string& payload, DoneCallback done);

  /// Sends a query to all members, or to some. Programs answer it with answer_queries(), or their
  /// agent with a handler. Returns immediately; the hooks receive the answers.
  void query(const Query& query, QueryHooks hooks);
  /// Like the above, but waits until the query ends. Returns the final answer of each member that
  /// was asked, sorted by name.
  /// Errors: invalid_option; unknown_member, if a named member does not exist; overloaded.
  std::expected<std::vector<QueryAnswer>, Error> query(const Query& query);
  /// Answers queries with this name on this member, replacing any earlier handler for them.
  /// The name "*" stands for all that have no handler and do not begin with "rollcall-".
  [[nodiscard]] Subscription answer_queries(const std::string& name, QueryHandler handler);
  /// Likewise, for answers of any length. They go only to queries that ask for parts
  /// (QueryHooks::on_part).
  [[nodiscard]] Subscription answer_in_parts(const std::string& name, PartsHandler handler);

  /// Changes settings for the whole cluster or for this member only, and returns the settings that
  /// then apply. If `expected` is given and another version applies, nothing changes
  /// (version_mismatch); without an origin, only the version number is compared. Waits only for
  /// this member; the others follow within moments.
  /// Errors: storage or timeout, if a change for the cluster is in effect but not stored.
  std::expected<SettingsInForce, Error> change_settings(
      const SettingsChange& change, SettingsScope scope = SettingsScope::cluster,
      const std::optional<SettingsVersion>& expected = std::nullopt);
  using SettingsCallback = std::function<void(std::expected<SettingsInForce, Error>)>;
  void change_settings(const SettingsChange& change, SettingsScope scope,
                       const std::optional<SettingsVersion>& expected, SettingsCallback done);
  /// The current settings: an immutable snapshot.
  [[nodiscard]] std::shared_ptr<const SettingsInForce> settings() const;

  /// Which keys the members have. Errors: not_allowed, if this member was started without a key.
  [[nodiscard]] std::expected<KeyReport, Error> keys() const;
  /// Performs one step of a key change on all members: on this one immediately, on the others
  /// within moments. keys() shows the progress.
  /// Errors: not_allowed, if the step would cut members off; the message names them. storage or
  /// timeout, if it is in effect but not in this member's key file or data directory.
  std::expected<KeyReport, Error> change_keys(const KeyChange& change);
  using KeysCallback = std::function<void(std::expected<KeyReport, Error>)>;
  void keys(KeysCallback done) const;
  void change_keys(const KeyChange& change, KeysCallback done);

  /// Injects faults between this member and its network, replacing all that were set before; an
  /// empty plan ends them. Every change is reported as a protocol_warning event.
  /// Errors: not_allowed unless Options::allow_faults is set; invalid_option, with the field.
  std::expected<void, Error> set_faults(const FaultPlan& plan);
  void set_faults(const FaultPlan& plan, DoneCallback done);
  [[nodiscard]] FaultsInForce faults() const;

  /// All members known now. Does not wait for the protocol, and is cheap enough to call per
  /// request.
  [[nodiscard]] MemberList members() const;
  /// Whether members() has the services of the whole cluster. While it is false, a service that is
  /// not listed may exist all the same: just after joining, or if no known member has been reached.
  [[nodiscard]] bool knows_services() const;
  [[nodiscard]] Status status() const;
  /// The members that are suspected or have flapped recently, sorted by name. Waits for the
  /// protocol's thread.
  [[nodiscard]] std::expected<std::vector<Steadiness>, Error> unsteady() const;
  using UnsteadyCallback = std::function<void(std::expected<std::vector<Steadiness>, Error>)>;
  void unsteady(UnsteadyCallback done) const;
  /// The advertised address, with the actual port. One that the agent chose follows its host.
  [[nodiscard]] std::string address() const;
  /// The options that this member was started with, with defaults and detected values filled in.
  [[nodiscard]] const Options& options() const;

  /// Calls back for each new event, in order and one at a time, on a separate thread of the agent.
  /// The callback may call any function, end its subscription or even destroy the agent. It may
  /// also be slow: up to Options::events_kept events wait for it, and if older ones had to be
  /// dropped, a protocol_warning says how many. If the thread cannot start, that is reported on
  /// standard error, and the events wait until it can start at a later event.
  [[nodiscard]] Subscription subscribe(std::function<void(const Event&)> callback);
  /// The kept events with an index above `since`, at most `max` of them. 0 stands for the agent's
  /// start. Does not wait.
  [[nodiscard]] EventBatch events_since(std::uint64_t since, std::size_t max = 1024) const;
  /// Calls back whenever events_since() may return more. Runs on the protocol's thread: return
  /// immediately, and do not call the agent.
  [[nodiscard]] Subscription on_new_events(std::function<void()> wake);

  /// Views, leaders and groups; null unless Options::agreement is enabled. Valid as long as the
  /// agent.
  [[nodiscard]] Groups* groups() const;

  // --- the same in Client ----------------------------------------------------------------------

  /// Founds a new cluster: creates the Raft log, which the waiting members then join. Call it once
  /// in a cluster's life, never at each start. The timeout is 100 ms to 1 min.
  /// Errors: not_allowed, if a Raft log is known or this member cannot vote; not_ready, if it could
  /// not rule out in time that there is one; timeout, if the new log is not stored yet.
  std::expected<void, Error> bootstrap(std::chrono::nanoseconds timeout = std::chrono::seconds(30));
  /// Waits until this member is in its cluster, knows its services and, with agreement, can write.
  /// Errors: not_ready, with the reason.
  std::expected<void, Error> wait_until_ready(
      std::chrono::nanoseconds timeout = std::chrono::seconds(30));
  /// The instances of a service that are not critical. Errors: not_ready, if knows_services() stays
  /// false for 3 s.
  [[nodiscard]] std::expected<ServiceInstances, Error> lookup(const std::string& service) const;
  [[nodiscard]] std::expected<Subscription, Error> watch(const std::string& service,
                                                         OnInstances callback);
  /// Like subscribe(), on a thread of its own, for the events after index `since`: 0 for all that
  /// are kept, empty for new ones.
  [[nodiscard]] std::expected<Subscription, Error> watch_events(
      std::optional<std::uint64_t> since, std::function<void(const Event&)> callback);
  /// Short forms of Groups and Candidate. Errors: also not_allowed, without Options::agreement.
  [[nodiscard]] std::expected<Group, Error> group(
      const std::string& name, Consistency consistency = Consistency::local) const;
  [[nodiscard]] std::expected<Subscription, Error> watch_group(const std::string& name,
                                                               OnGroup callback);
  std::expected<GroupOutcome, Error> join_group(const std::string& name,
                                                const GroupMemberSpec& member);
  /// See Groups::leave().
  std::expected<GroupOutcome, Error> leave_group(const std::string& name, const std::string& id);
  /// The agent must outlive the candidate.
  [[nodiscard]] std::expected<Candidate, Error> lead(const CandidateOptions& options,
                                                     Candidate::OnChange on_change = {});
  /// As in Client. The agent must outlive what they return.
  [[nodiscard]] std::expected<Lock, Error> lock(const std::string& name,
                                                const LockOptions& options = {});
  [[nodiscard]] std::expected<GroupMembership, Error> member_of(
      const std::string& group, const MembershipOptions& options = {});
  [[nodiscard]] std::expected<ShardWorker, Error> shards(const std::string& group,
                                                         const ShardOptions& options = {});
  std::expected<void, Error> run_shards(const std::string& group, const ShardWork& work,
                                        const ShardOptions& options = {},
                                        const std::stop_token& stop = {});
  [[nodiscard]] std::expected<ShardMap, Error> shard_map(
      const std::string& group, Consistency consistency = Consistency::local) const;
  [[nodiscard]] std::expected<Subscription, Error> watch_shards(const std::string& group,
                                                                OnShardMap callback);

  /// Stops without leaving. Later calls return ErrorCode::closed.
  void close();
  /// Why this member has stopped by itself; empty if it has not. It stops, as if it had crashed,
  /// when one of its threads runs out of memory or meets an internal error. Requests then return
  /// ErrorCode::closed, watches end, and snapshots such as members() stay as they were. Destroy the
  /// agent and create a new one.
  [[nodiscard]] std::optional<Error> failure() const;

 private:
  friend class runtime::AgentMonitor;
  class Impl;
  explicit Agent(std::shared_ptr<Impl> impl);
  std::shared_ptr<Impl> impl_;
};

}  // namespace rollcall

#endif
