// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/address.hpp"
#include "base/bytes.hpp"
#include "base/time.hpp"
#include "protocol/gossip/config.hpp"
#include "protocol/gossip/effects.hpp"
#include "protocol/gossip/facts/fact_list.hpp"
#include "protocol/gossip/membership/member_table.hpp"
#include "rollcall/counters.hpp"
#include "rollcall/duration_histogram.hpp"
#include "rollcall/phase.hpp"

namespace rollcall::gossip {

class OutdatedMembers;

using rollcall::Phase;

/// What the operating system said about an address.
enum class Unreachable : std::uint8_t {
  port,    // the host says that nothing listens on the port
  network  // no route, host or network down, not permitted: proves nothing about the process
};

enum class ExchangeError : std::uint8_t {
  refused,      // the host refused the connection: nothing listens
  reset,        // closed by the peer before it answered
  timeout,      //
  unreachable,  // no route, network down
  malformed,    // what came back was no frame of this protocol and version
  foreign_key   // it has another key than this member, or none
};
std::string_view to_text(ExchangeError error);

/// How a stream ended.
enum class CloseReason : std::uint8_t { end_of_stream, reset, refused, timeout, other };

/// What became of a link.
struct LinkNews {
  enum class What : std::uint8_t { accepted, refused, ended };

  LinkId id{};
  What what = What::ended;
  /// Of an accepted one: where the peer says that it is reached, and where it connected from.
  Address peer = {};
  Address source = {};
  Transport transport = Transport::tcp;
};

enum class ResolveError : std::uint8_t { none, not_found, failed };

/// What users ask of a node.
struct JoinCommand {
  std::vector<HostPort> seeds;
  /// Forget the command at the first try that fails, or keep trying in the background.
  bool keep_trying = false;
};
struct CancelJoinCommand {};
struct LeaveCommand {};
struct ForceLeaveCommand {
  std::string name;
};
struct SetTagsCommand {
  wire::Tags tags;
};
/// Replaces what this member tells about itself under a topic. They may have 60 KiB.
struct SetFactsCommand {
  Topic topic = Topic::tags;
  FactMap facts;
};
/// Changes some of them, and leaves the others as they are.
struct ChangeFactsCommand {
  Topic topic = Topic::tags;
  FactChanges changes;
};
struct ChangeSettingsCommand {
  SettingsChange change;
  SettingsScope scope = SettingsScope::cluster;
  /// The version that the change was decided on; another one in force refuses it.
  std::optional<std::uint64_t> expected_number;
  /// With the number: of two versions made at once, which one.
  std::optional<LifeId> expected_origin = std::nullopt;
};
/// This life was removed by the others' agreement: the next one begins, unless it has already, or
/// this member is out. With a poor path it may stand aside instead (LogRemoval).
struct BeginLifeCommand {
  LifeId ended;
  /// That of another life of the name, which the next one is to be later than.
  std::uint64_t boot_above = 0;
};
/// Pings those of them that failed or left. This finds members that are back at their address but
/// know no other member. Without it, only failed members are looked for, and less often.
struct LookForCommand {
  std::vector<std::string> names;
};
/// Pings these members now, so that something comes from those that are reached.
/// It takes UDP unless TCP is configured.
struct PingCommand {
  std::vector<std::string> names;
  bool also_large = false;
};
/// This member's Lineage has changed. It forgets all others, and begins a new life.
struct ChangeClusterCommand {
  std::optional<Address> seed;
};
/// What the host says of its addresses, at the start and after each change.
struct HostNetwork {
  enum class Own : std::uint8_t { up, down, missing };

  /// Of the address that this member advertises.
  Own own = Own::up;
  std::string interface = {};
  /// The address that it would choose now; nothing if it was given one, or there is none.
  std::optional<Address> choice = {};
};

using Command =
    std::variant<JoinCommand, CancelJoinCommand, LeaveCommand, ForceLeaveCommand, SetTagsCommand,
                 SetFactsCommand, ChangeFactsCommand, ChangeSettingsCommand, BeginLifeCommand,
                 LookForCommand, PingCommand, ChangeClusterCommand, HostNetwork>;

/// What became of the homes when they were tried in the background and none could be joined.
struct JoinTrouble {
  /// Counts such tries; 0 before the first.
  std::uint64_t number = 0;
  std::vector<JoinAttempt> attempts;
  /// More than half of the other seeds neither answered nor refused the connection.
  bool were_most_silent = false;
  /// This member is one of its seeds.
  bool is_own_seed = false;
};

/// Counters since the start; each only grows.
struct Counters {
  /// What only sockets can count stays 0 here; the runtime adds it.
  ROLLCALL_COUNTERS(ROLLCALL_COUNTER_FIELD)
  std::uint64_t exchanges = 0;
  /// How often each JoinStage of a try has begun, by its number.
  std::array<std::uint64_t, join_stage_count> join_stages{};
  /// To members that answered a ping.
  DurationHistogram round_trips = {};
};

/// What waits inside a node; each is bounded.
struct QueueSizes {
  std::size_t updates = 0;       // riding along: one a record
  std::size_t facts = 0;         // the same: one a member and topic
  std::size_t pushes = 0;        // for the next flush
  std::size_t suspicions = 0;    // one a suspect
  std::size_t doubts = 0;        // one a member
  std::size_t exchanges = 0;     // Exchanges::open_max
  std::size_t helper_tasks = 0;  // HelperDesk::tasks_max
  std::size_t links = 0;         // Links
  std::size_t detours = 0;       // members that UDP does not reach
};

/// How a live member has been lately, seen from here.
struct Steadiness {
  Slot slot{};
  /// In flaps, decaying; 0 if none is remembered.
  double penalty = 0;
  std::uint32_t flaps = 0;
  /// Until then a suspicion of it does not begin; not later than now if none is held back.
  Instant hold_down_until{};
  /// How long it may stay silent: the suspicion there is, or else the next, with its witnesses.
  Duration time_allowed{};
};

/// One member's whole protocol: membership, failure detection, dissemination, joining.
///
/// Sans-I/O: reads no clock, opens no socket, starts no thread. Two nodes given the same config,
/// seed and inputs append the same effects, byte for byte.
///
/// Units:   times are Instants of the node's own monotonic clock; never a peer's.
/// Order:   now must not decrease from call to call (checked).
/// Errors:  after construction no input is an error: bytes that do not decode, late and
///          duplicated answers, and words from strangers are counted and dropped.
/// Limits:  O(members) memory, bounded by Config::members_max; O(fanout) effects per input.
/// Threads: none; the caller serialises calls.
/// Source:  PROTOCOL.md.
class Node {
 public:
  /// The config must have passed validate(); boot is above every earlier life's that is known.
  Node(Config config, std::uint64_t boot, std::uint64_t seed, Instant now);
  ~Node();
  Node(const Node&) = delete;
  Node& operator=(const Node&) = delete;

  /// Saved peers and seeds to return to whenever this member finds itself alone.
  void set_homes(std::vector<HostPort> seeds, std::vector<Address> saved_peers);
  /// Settings kept from an earlier life, before start(): in force until newer ones are met.
  void set_settings(const VersionedSettings& kept);
  /// Begins: with homes, joins them; without, starts a cluster of one.
  void start(Instant now, Effects& effects);

  /// Starts inside an already formed cluster, instead of start(): the node begins with the common
  /// table, which includes its own life. The table must stay as it is while the node lives. For
  /// simulations, where ten thousand members cannot each keep ten thousand records.
  void start_among(const MemberTable& everybody, Instant now, Effects& effects);

  void on_datagram(const Address& from, Bytes datagram, Instant now, Effects& effects,
                   LinkId link = LinkId::none);
  void on_link(const LinkNews& news, Instant now, Effects& effects);
  /// The operating system reported an error for datagrams sent to an address.
  void on_unreachable(const Address& to, Unreachable what, Instant now, Effects& effects);

  /// A whole frame (head and body) arrived on a stream that a peer opened.
  void on_request(StreamId id, const Address& from, Bytes frame, Instant now, Effects& effects);
  /// A stream that a peer opened has ended.
  void on_stream_closed(StreamId id, CloseReason reason, Instant now, Effects& effects);

  void on_exchange_reply(ExchangeId id, Bytes frame, Instant now, Effects& effects);
  void on_exchange_failed(ExchangeId id, ExchangeError error, Instant now, Effects& effects);

  void on_watch_opened(WatchId id, Bytes frame, Instant now, Effects& effects);
  void on_watch_closed(WatchId id, CloseReason reason, Instant now, Effects& effects);

  void on_resolved(ResolveId id, std::span<const Address> addresses, ResolveError error,
                   Instant now, Effects& effects);

  /// What the hosts file names; twice the same answer is no harm.
  void on_hosts(std::span<const HostPort> hosts, Instant now, Effects& effects);

  void on_command(CommandId id, const Command& command, Instant now, Effects& effects);

  /// Call when now >= next_deadline(), after all input that had arrived by then was given;
  /// calling early is harmless and does nothing. Calling late is noticed: that is how the node
  /// learns that it was paused or starved.
  void on_deadline(Instant now, Effects& effects);
  /// The one timer the runtime must keep. Recompute after every call.
  [[nodiscard]] Instant next_deadline() const;

  /// Asks the processor for the memory that the next input will need; changes nothing.
  void fetch() const;

  // --- Queries -------------------------------------------------------------------------------
  /// As started, with the settings that are in force.
  [[nodiscard]] const Config& config() const;
  [[nodiscard]] const VersionedSettings& settings() const;
  [[nodiscard]] const MemberTable& members() const;
  /// Slots of members() that changed since the last call, for readers that keep copies.
  [[nodiscard]] std::vector<Slot> take_changed_members();
  [[nodiscard]] Phase phase() const;
  [[nodiscard]] Life life() const;
  /// 0 healthy; 1 to 8 for how much own slowness stretches this node's patience.
  [[nodiscard]] unsigned health() const;
  /// The recent lateness of this node's own timers.
  [[nodiscard]] Duration lag() const;
  /// The total length of the pauses that Counters::pauses counts.
  [[nodiscard]] Duration paused_time() const;
  /// The present one, also with probe-interval auto.
  [[nodiscard]] Duration probe_interval() const;
  [[nodiscard]] const Counters& counters() const;
  [[nodiscard]] QueueSizes queue_sizes() const;
  /// Whether the link stands in for UDP.
  [[nodiscard]] bool is_fallback(LinkId link) const;
  /// An open link to the address, if there is one.
  [[nodiscard]] LinkId link_to(const Address& address) const;
  /// Whether the latest ping to the address repeats one that got no answer.
  [[nodiscard]] bool is_repeating_ping(const Address& address) const;
  /// The live members that are suspected, or whose flaps are not forgotten, by slot; as of the last
  /// input.
  [[nodiscard]] std::vector<Steadiness> unsteady() const;
  /// How far the try to find the cluster has come that is under way.
  [[nodiscard]] JoinStage join_stage() const;
  /// The last try to join in the background that failed.
  [[nodiscard]] const JoinTrouble& join_trouble() const;
  /// The number of its seeds, or of the hosts in its file if those are more.
  [[nodiscard]] std::size_t seed_count() const;
  /// Why others cannot reach this member at its address; empty if nothing is known.
  [[nodiscard]] const std::string& address_trouble() const;
  /// This member is new, and its seeds belong to different clusters.
  [[nodiscard]] bool do_seeds_disagree() const;
  /// Joiner::is_shut_out().
  [[nodiscard]] bool is_shut_out() const;
  [[nodiscard]] const OutdatedMembers& outdated_members() const;
  /// Whether some member that was asked to let this one in has not answered yet.
  [[nodiscard]] bool is_trying_to_join() const;
  /// Whether it has had the whole member list of another node. One that was merely found has not.
  [[nodiscard]] bool has_synced() const;
  /// Zero unless so many members join that their records arrive in batches.
  [[nodiscard]] Duration batch_interval() const;
  [[nodiscard]] bool awaits_first_batch() const;
  /// It has just been welcomed, and tags that are set at this instant are part of its first push.
  [[nodiscard]] bool is_introducing_itself() const;
  /// In the phase conflict: the tags of the running member that has this node's name.
  [[nodiscard]] Bytes name_holder_tags() const;

 private:
  class State;
  std::unique_ptr<State> state_;
};

}  // namespace rollcall::gossip
