// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <set>

#include "protocol/consensus/replica/local_log.hpp"

namespace rollcall::consensus {

/// Begins the log, with this member as its only voter. As the leader it then adds the others, so
/// nobody needs to know all the first voters.
///
/// A cluster has one log, so a member looks for another first. It listens for longer than others
/// take to contact a failed member, and it needs a promise from all that could bootstrap too.
class Bootstrap {
 public:
  Bootstrap(ReplicaContext& context, LocalLog& log)
      : context_(context),
        log_(log),
        round_token_(context.first_token()) {}

  /// Lets this member begin the log until then, unless the result says that the request is over.
  [[nodiscard]] Founding request(Instant until);
  /// What has become of an accepted request.
  [[nodiscard]] Founding progress() const;

  void on_ask(const std::string& from, const BeginAsk& ask);
  void on_reply(const std::string& from, const BeginReply& reply);
  void tick();
  [[nodiscard]] Instant next_deadline() const;

  /// The other members without a log that wait for so many (Peer::expects).
  [[nodiscard]] std::vector<const Peer*> candidates(std::uint16_t expects) const;
  /// It would begin a log, but the silent seeds may have one.
  [[nodiscard]] bool awaits_seeds() const;
  /// It has the permission and the company to begin a log, unless it finds one first.
  [[nodiscard]] bool is_about_to_begin() const;
  /// When the first member list arrived.
  [[nodiscard]] std::optional<Instant> listens_since() const { return first_peers_at_; }

 private:
  struct Promise {
    raft::VoterId to{};
    Instant expires{};
  };
  struct Round {
    Instant expires{};
    std::set<std::string> asked = {};
    std::set<std::string> granted = {};
  };

  [[nodiscard]] raft::VoterId self() const { return context_.config.raft.self; }
  [[nodiscard]] bool is_store_new() const {
    return log_.raft() != nullptr && log_.raft()->is_new();
  }
  [[nodiscard]] bool is_blank() const { return is_store_new() && log_.id().is_nobody(); }
  [[nodiscard]] bool was_interrupted() const;
  [[nodiscard]] bool is_free_for(raft::VoterId asker) const {
    return !promise_ || context_.now >= promise_->expires || promise_->to == asker;
  }
  [[nodiscard]] bool is_requested() const { return context_.now < requested_until_; }
  [[nodiscard]] bool has_listened() const { return listened_for_ >= context_.config.begin_silence; }
  [[nodiscard]] bool is_waiting(const Peer& peer) const;
  [[nodiscard]] std::vector<const Peer*> witnesses() const;
  void wait_for_expected();
  void negotiate(const std::vector<const Peer*>& others);
  void ask(const std::vector<const Peer*>& others);
  void withdraw();
  void end_round();
  void begin_log();
  [[nodiscard]] LogId draw_id();

  ReplicaContext& context_;
  LocalLog& log_;
  std::optional<Instant> first_peers_at_;
  Instant listened_at_{};           // the latest tick
  Duration listened_for_{};         // without the time in which the process was stopped
  std::optional<Promise> promise_;  // the only member, maybe this one, that may bootstrap
  std::optional<Round> round_;      // this member's request for promises
  std::uint64_t round_token_;       // of the latest round; replies to others do not count
  Instant requested_until_{};       // an operator's request ends then
  bool has_begun_ = false;          // this process has begun the log
  Instant retry_at_{};              // no round begins before it
};

}  // namespace rollcall::consensus
