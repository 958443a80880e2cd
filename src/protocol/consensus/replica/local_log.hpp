// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>

#include "protocol/consensus/replica/replica_context.hpp"

namespace rollcall::consensus {

/// This member's copy of the log: its id, the Raft core, and how much has been delivered. It is the
/// only part that gives the core inputs, and it translates between voter ids and member names.
class LocalLog {
 public:
  /// Called while the core's effects are performed, so it must give the core no input.
  class Listener {
   public:
    virtual void on_elected() = 0;
    virtual void on_not_leader() = 0;
    virtual void on_transfer_failed() = 0;
    virtual void on_membership_committed() = 0;
    /// Without an index, leadership could not be confirmed.
    virtual void on_read_result(raft::ReadId id, std::optional<raft::Index> index) = 0;

   protected:
    ~Listener() = default;
  };

  LocalLog(ReplicaContext& context, Listener& listener, LogId id, std::optional<raft::Raft> raft)
      : context_(context),
        listener_(listener),
        raft_(std::move(raft)),
        id_(id) {}

  /// Gives the core an input and performs its effects; does nothing without a core.
  template <class Method, class... Arguments>
  void input(Method method, Arguments&&... arguments) {
    if (!raft_) return;
    (*raft_.*method)(std::forward<Arguments>(arguments)..., context_.now, raft_effects_);
    perform_effects();
  }
  /// The same for an input that has a result. There must be a core.
  template <class Method, class Argument>
  auto request(Method method, Argument&& argument) {
    auto result = (*raft_.*method)(std::forward<Argument>(argument), context_.now, raft_effects_);
    perform_effects();
    return result;
  }
  /// On the leader; nothing if the command was appended. flush() must follow in the same input.
  [[nodiscard]] std::optional<LogRefusal> append(SharedBytes command);
  void flush() {
    if (leads()) input(&raft::Raft::flush);
  }
  void deliver_stored_snapshot();
  void on_raft_frame(const std::string& from, RaftFrame& frame);
  /// `leader_before`: what leader_life() said of the previous member list.
  void on_peers(const std::optional<Life>& leader_before);
  void tick();
  void check_invariants() const;
  [[nodiscard]] Instant next_deadline() const;

  /// Takes part in that log from now on, with or without a vote, and persists its id.
  void adopt(const LogId& log);
  /// Only for an id that was drawn here and has no entry yet.
  void abandon_id() { id_ = {}; }
  /// Whether a frame is for this log; counts it if not.
  [[nodiscard]] bool accepts(const LogId& log);
  /// Commands up to the index were fetched from a voter and delivered.
  void mark_delivered(raft::Index index) { delivered_ = std::max(delivered_, index); }
  void mark_fetched(raft::Position position) { last_fetched_ = position; }
  /// This member answers nothing more, because it is about to leave the log.
  void end() { is_ending_ = true; }
  /// Whether the leader finds all wanted voters at work. Its frames pass that on.
  void set_all_clear(bool is_clear);

  [[nodiscard]] const LogId& id() const { return id_; }
  [[nodiscard]] LogId announced_id() const;
  [[nodiscard]] bool was_drawn_here() const;
  /// Null if this member has no usable store.
  [[nodiscard]] const raft::Raft* raft() const { return raft_ ? &*raft_ : nullptr; }
  [[nodiscard]] raft::Index delivered() const { return delivered_; }
  /// The latest command or snapshot that came by a fetch.
  [[nodiscard]] raft::Position last_fetched() const { return last_fetched_; }
  /// As in Leadership.
  [[nodiscard]] raft::Term previous_term() const { return previous_term_; }
  /// A voter or a learner.
  [[nodiscard]] bool is_member() const {
    return raft_ && !is_removed_ && raft_->membership().is_member(context_.config.raft.self);
  }
  /// A member whose core has applied all that was delivered, so that it need not fetch.
  [[nodiscard]] bool participates() const { return is_member() && raft_->applied() >= delivered_; }
  /// Fetches have run ahead of the core for so long that they must pause, or its log would grow
  /// without a snapshot. A core that does not catch up is not awaited for long.
  [[nodiscard]] bool must_await_core() const;
  /// From when committed entries must be fetched, because the core cannot store them in time.
  [[nodiscard]] Instant core_overdue_at() const;
  [[nodiscard]] bool hears_leader() const {
    return raft_ && raft_->leader() != raft::VoterId::nobody;
  }
  [[nodiscard]] bool leads() const { return raft_ && raft_->role() == raft::Role::leader; }
  [[nodiscard]] bool has_all_clear() const {
    return hears_leader() && all_clear_in_ == raft_->term() &&
           (leads() || context_.now < all_clear_until_);
  }
  /// It leads, and has applied everything of earlier terms.
  [[nodiscard]] bool has_taken_over() const {
    return leads() && led_term_ == raft_->term() && raft_->applied() >= term_start_;
  }
  [[nodiscard]] bool is_membership_committed() const { return raft_->commit() >= membership_at_; }
  [[nodiscard]] bool is_ending() const { return is_ending_; }
  [[nodiscard]] bool refuses_requests() const { return is_ending() || context_.fork; }
  /// Empty if it is not known.
  [[nodiscard]] std::string_view name_of(raft::VoterId id) const;
  /// Of the core's leader; nothing if that member is not known or not live.
  [[nodiscard]] std::optional<Life> leader_life() const;

 private:
  /// The core has not applied `commit`, which it has known to be committed since then.
  struct Lag {
    raft::Index commit{};
    Instant since{};
  };

  void track_lag();
  void watch_awaited();
  void perform_effects();
  template <class ForTheCaller>
  void perform(ForTheCaller& effect) {
    context_.effects->emplace_back(std::move(effect));
  }
  void perform(raft::Send& effect);
  void perform(raft::SendChunk& effect);
  void perform(raft::Apply& effect);
  void perform(raft::TakeSnapshot& effect);
  void perform(raft::RestoreSnapshot& effect);
  void perform(raft::RoleChanged& effect);
  void perform(raft::MembershipChanged& effect);
  void perform(raft::ReadReady& effect) { listener_.on_read_result(effect.id, effect.index); }
  void perform(raft::ReadFailed& effect) { listener_.on_read_result(effect.id, std::nullopt); }
  void perform(raft::TransferFailed&) { listener_.on_transfer_failed(); }
  void perform(raft::Removed&) { is_removed_ = true; }
  [[nodiscard]] std::string_view route_to(raft::VoterId id);
  /// Scans the peers, for an id that is not in names_ yet.
  [[nodiscard]] const Peer* listed_with(raft::VoterId id) const;

  ReplicaContext& context_;
  Listener& listener_;
  std::optional<raft::Raft> raft_;
  raft::RaftEffects raft_effects_;  // empty between calls of the core
  LogId id_;                        // nobody only while the core has stored nothing
  bool is_ending_ = false;
  raft::Index delivered_{};  // only grows; never below what the core has applied
  bool is_removed_ = false;  // a leader removed this member, and none has been heard since
  raft::VoterId last_leader_{};
  raft::Term last_leader_term_{};
  Instant reminded_at_{};  // by watch_awaited()
  raft::Position last_fetched_;
  std::optional<Lag> lag_;
  bool must_refuse_snapshot_ = false;
  Instant snapshot_refused_at_{};
  std::size_t snapshots_refused_ = 0;  // in a row
  raft::Term previous_term_{};         // of the entry before term_start_
  raft::Term led_term_{};              // the latest term that this member led
  raft::Term all_clear_in_{};          // none unless that term's leader gave it in its latest frame
  Instant all_clear_until_{};          // when that frame is too old
  raft::Index term_start_{};           // the no-op that began led_term_
  raft::Index membership_at_{};        // the latest membership entry that was appended
  std::map<raft::VoterId, std::string> names_;  // of those that hold a log or sent Raft frames
};

}  // namespace rollcall::consensus
