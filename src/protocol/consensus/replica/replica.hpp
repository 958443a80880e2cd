// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <expected>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <variant>
#include <vector>

#include "base/bytes.hpp"
#include "base/time.hpp"
#include "protocol/consensus/founding.hpp"
#include "protocol/consensus/frames.hpp"
#include "protocol/consensus/log.hpp"
#include "protocol/consensus/raft/raft.hpp"

namespace rollcall::consensus {

struct ReplicaConfig {
  std::string self;  // this member's name
  /// raft.self is the store's voter id; nobody: the store cannot be used, and this member follows
  /// without a vote for ever.
  raft::Config raft;
  /// It overrides the timeouts in `raft`.
  Timing timing;
  /// Begins a log if it has none (--is-introducer), alone or together with other members that would
  /// do so.
  bool begins_alone = false;
  /// How long it first looks for a member that has a log, or would begin one.
  Duration begin_silence{};
  /// That time does not run while most of its seeds are silent (Peer::is_cut_off).
  bool waits_for_seeds = false;
  /// Begins a log together with this many members that have the same value; 0 disables this.
  std::uint16_t bootstrap_expect = 0;
  /// `vote: never`. A vote that it has from before is kept until another member can take it.
  bool never_votes = false;
  /// `vote: prefer`.
  bool is_preferred = false;
  /// The log that the data directory had a part in and holds no more. The others may still have it:
  /// this member begins no other, and lets nobody begin one.
  LogId lost_log;
  /// The log that this member has left, and the one to follow unless the store has a log.
  EndedLog left;
  /// It has no data directory.
  bool votes_from_memory = false;
  /// A log that it begins starts its fencing tokens from the clock, and not at 1.
  bool is_lasting = false;
  /// What a clock says at the start, since 1970 (set_clock()).
  std::uint64_t unix_seconds = 0;
  std::uint64_t seed = 0;

  // --- what the leader does ---
  std::size_t voters_wanted = 3;  // 1, 3 or 5; where the log does not say

  // --- following without a vote ---
  std::size_t fetch_bytes_max = 256U << 10U;
  std::size_t fetches_held_max = 32'768;
};

/// What the data directory gave back; empty for a new one or where there is none.
struct ReplicaStored {
  LogId log;
  raft::Stored raft;
  /// This member's evidence that the log has two histories.
  Reason fork = {};
};

/// To a member, by name. Lost where there is no way to it.
struct SendFrame {
  std::string to;
  Frame frame;
};
/// Make durable before any Store that follows: the log's id, beside the voter's id. Not confirmed
/// on its own.
struct KeepLog {
  LogId log;
  Reason fork = {};  // as in ReplicaStored; only its kind and subject are stored
  bool operator==(const KeepLog&) const = default;
};
/// Read `size` bytes at `offset` of the own snapshot and send them to the member as
/// `reply` with reply.what = FetchedPiece. What cannot be read is not sent.
struct SendFetchedPiece {
  std::string to;
  FetchReply reply;
  raft::Position snapshot;
  std::uint64_t offset = 0;
  std::uint64_t size = 0;
};
/// Give the own snapshot, which is on the disk, up as Restored.
struct GiveUpSnapshot {
  raft::SnapshotMeta snapshot;
};
/// Like SendFetchedPiece, for an InstallChunk of the Raft core.
struct SendRaftChunk {
  std::string to;
  RaftFrame head;  // its message is an InstallChunk without data
  std::uint64_t size = 0;
};

/// For the agent's log.
struct Warn {
  std::string message;
};

/// The Raft core's own effects are performed as raft/effects.hpp says. TakeSnapshot means the
/// registry as it is after the LogEvents before it.
using ReplicaEffect =
    std::variant<SendFrame, KeepLog, raft::Store, raft::StoreChunk, SendRaftChunk,
                 raft::TakeSnapshot, SendFetchedPiece, GiveUpSnapshot, Warn, LogEvent>;
using ReplicaEffects = std::vector<ReplicaEffect>;

/// Since the start; each only grows.
struct ReplicaCounters {
  std::uint64_t frames_of_another_log = 0;
  std::uint64_t frames_late = 0;         // answers to what is asked no more
  std::uint64_t frames_misdirected = 0;  // to another voter, or not for the log at all
  std::uint64_t sends_without_name = 0;  // to a voter whose member nobody knows
  std::uint64_t fetches_failed = 0;
  std::uint64_t snapshots_fetched = 0;
};

/// One member's part in the replicated log: a voter or learner if the leader made it one, otherwise
/// a follower without a vote. On the leader, it also decides which members vote.
///
/// Sans-I/O, deterministic, as raft::Raft. The world performs each effect once, in order, before
/// the next input.
///
/// A replica whose data directory has a snapshot passes it on (GiveUpSnapshot)
/// with its first input, whichever that is; until then next_deadline() is due immediately.
///
/// Order:   on_peers() is first called after the members to join have been asked. LogEvents deliver
///          every committed command once and in order, whether it came from this member's log or
///          from a voter's; Restored may skip some.
/// Errors:  no frame is an error; unexpected ones are dropped and counted.
/// Limits:  those of raft::Config, and fetches_held_max.
/// Threads: none; the caller serialises calls.
/// Source:  Ongaro 2014; following by fetches as in Kafka's KRaft (KIP-595).
class Replica {
 public:
  static std::expected<Replica, raft::RestoreError> create(const ReplicaConfig& config,
                                                           ReplicaStored stored, Instant now);
  ~Replica();
  Replica(Replica&&) noexcept;
  Replica& operator=(Replica&&) noexcept;

  /// Clocks are set while programs run. It is the age of a log that is begun, and where its
  /// fencing tokens start.
  void set_clock(std::uint64_t unix_seconds, Instant now);
  /// The failure detector's members changed; all of them, by name, self included.
  void on_peers(const Peers& peers, Instant now, ReplicaEffects& effects);
  /// The highest so far.
  void on_frame(const std::string& from, Frame frame, Instant now, ReplicaEffects& effects);
  /// The stream to a member broke or could not be opened: what is on its way to it is lost.
  void on_unreachable(const std::string& peer, Instant now, ReplicaEffects& effects);

  void on_stored(raft::StoreId id, Instant now, ReplicaEffects& effects);
  void on_store_refused(raft::StoreId id, Instant now, ReplicaEffects& effects);
  void on_chunk_stored(raft::ChunkId id, Instant now, ReplicaEffects& effects);
  void on_chunk_refused(raft::ChunkId id, Instant now, ReplicaEffects& effects);
  void on_snapshot_saved(std::uint64_t size, Instant now, ReplicaEffects& effects);
  void on_snapshot_failed(Instant now, ReplicaEffects& effects);

  /// The leader stores and sends them together.
  void propose(std::span<const Proposal> proposals, Instant now, ReplicaEffects& effects);
  void read(ReadToken token, Instant now, ReplicaEffects& effects);
  /// Somebody uses this topic here, so its writes come at once for Timing::attention_time.
  /// A proposal implies this. Returns true if next_deadline() has become due.
  bool attend(Topic topic, Instant now);
  /// After attend(): whether local reads must wait for writes that this member had put off.
  [[nodiscard]] bool is_catching_up(Topic topic = Topic::all) const;
  /// Takes Agreement::requests_wait_since(). It may move next_deadline().
  void set_waiting_since(Instant since);
  /// This member is about to leave: hands leadership to another voter if it leads; and its vote to
  /// another member, if there is one and this member leaves for good or would end the majority.
  /// has_handed_over() tells when that is done or was not needed.
  void prepare_to_leave(Instant now, ReplicaEffects& effects,
                        Departure departure = Departure::stop);
  [[nodiscard]] bool has_handed_over() const;
  /// Lets this member create the log until then. Unless the result says that the request is over,
  /// founding() tells what becomes of it.
  Founding found(Instant until, Instant now, ReplicaEffects& effects);
  [[nodiscard]] Founding founding() const;
  /// Sets the wanted number of voters: 1, 3 or 5. The request goes to the leader and may be lost;
  /// status() shows the value in the log.
  void want_voters(std::uint8_t wanted, Instant now, ReplicaEffects& effects);

  void on_deadline(Instant now, ReplicaEffects& effects);
  [[nodiscard]] Instant next_deadline() const;

  [[nodiscard]] LogStatus status(Instant now) const;
  /// What to tell the others of this member's vote (Peer's).
  [[nodiscard]] bool gives_up_vote() const;
  [[nodiscard]] bool is_stopping() const;
  [[nodiscard]] bool has_seen_fork() const;
  /// It would leave its log for that of any cluster that it meets.
  [[nodiscard]] bool is_tentative() const;
  /// The member that it fetches from; empty if none.
  [[nodiscard]] const std::string& source() const;
  [[nodiscard]] const ReplicaConfig& config() const;
  [[nodiscard]] const LogId& log() const;
  /// What others may hear of it: not yet a log that a crash would take back.
  [[nodiscard]] LogId announced_log() const;
  [[nodiscard]] const ReplicaCounters& counters() const;
  /// Null where there is no store that could be used.
  [[nodiscard]] const raft::Raft* raft() const;
  void check_invariants() const;

 private:
  class State;
  explicit Replica(std::unique_ptr<State> state);
  std::unique_ptr<State> state_;
};

}  // namespace rollcall::consensus
