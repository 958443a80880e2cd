// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "base/time.hpp"
#include "embedded/runtime/etcd/client.hpp"
#include "embedded/runtime/etcd/layout.hpp"
#include "embedded/runtime/etcd/scope.hpp"
#include "protocol/consensus/log.hpp"

namespace rollcall::runtime::etcd {

class ReadsHost {
 public:
  /// At this revision, the key of the leader was the one created at revision `term`; 0: nobody had
  /// it. Before the reads that saw it are answered.
  virtual void on_term_seen(std::uint64_t term, std::uint64_t revision) = 0;
  virtual void on_end_seen(std::uint64_t end) = 0;
  /// What is in etcd is not the log that is followed, or an older copy of it.
  virtual void on_other_log() = 0;
  /// Of the log that is followed, as in Follower.
  struct Followed {
    Revision begun_at = 0;
    std::uint64_t last_entry = 0;
  };
  [[nodiscard]] virtual Followed followed() const = 0;
  virtual void on_read(consensus::LogEvent event) = 0;
  /// The log has gone on for catch_up_max, and this member has not.
  virtual void on_behind() = 0;

 protected:
  ~ReadsHost() = default;
};

/// Linearizable reads: asks etcd's majority where the log ends, and says when that is applied.
///
/// Reads that arrive while a question is in transit are answered by the next one, which does not
/// wait long for a slow one. When there are no reads, it still asks once per pulse, which shows
/// whether this member is up to date. No read waits for such a question.
///
/// Limits:  tokens_max reads at once.
/// Threads: the io_context's.
class EtcdReads {
 public:
  static constexpr std::size_t tokens_max = 65'536;
  static constexpr Duration catch_up_max = std::chrono::seconds(2);
  static constexpr Duration answer_max = std::chrono::seconds(5);

  EtcdReads(boost::asio::io_context& io, EtcdClient& client, const Keys& keys, Duration pulse,
            ReadsHost& host);

  void start();
  void stop();
  void read(consensus::ReadToken token);
  void on_applied(std::uint64_t applied);
  /// Zero: up to date as far as can be known; Duration::max(): it never was.
  [[nodiscard]] Duration stale_for() const;
  /// Whether etcd's majority has answered within a pulse and a half.
  [[nodiscard]] bool is_in_touch() const;

 private:
  using Time = std::chrono::steady_clock::time_point;
  using Tokens = std::vector<consensus::ReadToken>;
  /// Reads that are answered once the log is applied up to there.
  struct Pending {
    std::uint64_t index = 0;
    Time asked;
    Tokens tokens;
  };

  [[nodiscard]] bool may_ask() const;
  void ask();
  [[nodiscard]] Patience patience() const;
  struct Question {
    Time asked;
    Tokens tokens;
    ReadsHost::Followed followed;
  };
  void on_answer(const Question& question, const std::expected<TxnResult, Failure>& answer);
  void on_pulse();
  void fail(const Tokens& tokens);
  void answer_pending();

  EtcdClient& client_;
  const Keys& keys_;
  const Duration pulse_;
  ReadsHost& host_;
  Scope scope_;
  Timer timer_;
  Timer overlap_timer_;
  Tokens next_;
  /// The questions in transit.
  bool is_pulsing_ = false;
  std::size_t reading_ = 0;
  /// The longest time that a recent question took, and when it ended.
  Duration slowest_{};
  Time slowest_at_;
  Time answered_at_;
  std::deque<Pending> pending_;
  std::size_t tokens_ = 0;
  std::uint64_t applied_ = 0;
  std::optional<Time> fresh_at_;
};

}  // namespace rollcall::runtime::etcd
