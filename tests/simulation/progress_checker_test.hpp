// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <deque>
#include <string>
#include <vector>

#include "busy_program_test.hpp"

namespace rollcall::sim::agreement {

/// Judges programs by the work that they do, as in "Work goes on" of docs/guarantees.md.
///
/// Always: no two programs work on one piece, and its tokens rise.
///
/// Once a majority is healthy: no piece is idle for longer than the bound. A program that knows a
/// healthy agent loses no default lease, and its watch keeps up. Any other watch keeps up or
/// reports an error.
class ProgressChecker {
 public:
  struct Promise {
    Members healthy;
    /// Leases and watches count from then, because earlier faults may have used up their time.
    Instant settled_at{};
    /// False if the majority's own disks are slow. Then only the leases are promised.
    bool is_timely = true;
    /// What the programs themselves add to the bound, by loading or hanging.
    Duration own_delay{};
    /// No program can work on this one.
    std::optional<std::size_t> poison = {};
  };

  ProgressChecker(const LogScript& script, Duration ttl, std::size_t pieces)
      : script_(script),
        ttl_(ttl),
        pieces_(pieces) {}

  [[nodiscard]] Duration idle_max() const {
    return script_.checkers.allowed(script_.checkers.bounds().idle_work - default_ttl + ttl_);
  }
  void demand(Promise promise) {
    promise_ = std::move(promise);
    for (Piece& piece : pieces_) piece.worked_at = now();
  }

  void check(const std::deque<BusyProgram>& programs) {
    ++round_;
    for (const BusyProgram& one : programs) {
      if (one.is_dead) continue;
      for (const BusyProgram::Work& work : one.work()) note_work(one, work);
      if (promise_ && now() > promise_->settled_at) check_program(one);
    }
    if (!promise_ || !promise_->is_timely) return;
    if (promise_->poison) pieces_[*promise_->poison].worked_at = now();
    const Instant idle_since = std::ranges::min(pieces_, {}, &Piece::worked_at).worked_at;
    expect(now() - idle_since <= idle_max() + promise_->own_delay, "nobody works");
  }

  /// The first objection of each kind, a line each.
  [[nodiscard]] const std::string& objections() const { return objections_; }
  /// How often a piece has got a new token since demand().
  [[nodiscard]] std::size_t hand_overs() const { return hand_overs_; }

 private:
  static constexpr Duration default_ttl = 10s;

  struct Piece {
    const BusyProgram* worker = nullptr;
    std::uint64_t token = 0;
    std::uint64_t round = 0;
    Instant worked_at{};
  };

  [[nodiscard]] Instant now() const { return script_.world.now(); }

  void note_work(const BusyProgram& one, const BusyProgram::Work& work) {
    Piece& piece = pieces_[work.piece];
    expect(piece.round != round_, "two programs work");
    expect(work.token > piece.token || (work.token == piece.token && piece.worker == &one),
           "a token did not rise");
    if (promise_ && work.token != piece.token) ++hand_overs_;
    piece = {&one, work.token, round_, now()};
  }

  void check_program(const BusyProgram& one) {
    const auto is_healthy = [&] {
      return std::ranges::any_of(one.client.link.agents, [this](std::size_t agent) {
        return promise_->healthy.contains(agent);
      });
    };
    if (one.lost_at == now() && ttl_ == default_ttl) {
      expect(!is_healthy(), "a healthy holder has lost its lease");
    }
    // Backoffs of 0.1 s to 25.6 s, and then of 30 s.
    const auto attempts_max = 12 + static_cast<int>((now() - promise_->settled_at) / 20s);
    expect(one.shards.poison_attempts <= attempts_max, "a shard is tried too often");
    const Instant missed_at =
        std::max(one.started_at, script_.checkers.next_commit(one.client.stream.index()));
    if (missed_at == never || !promise_->is_timely) return;
    if (now() - missed_at <= script_.checkers.allowed(script_.checkers.bounds().watch)) return;
    expect(!is_healthy(), "a watch stays behind");
    expect(one.client.stream.has_error(), "a watch is behind without an error");
  }

  void expect(bool holds, const char* otherwise) {
    if (holds || objections_.contains(otherwise)) return;
    objections_ +=
        otherwise + (" at " + std::to_string(to_seconds(now().time_since_epoch()))) + " s\n";
  }

  const LogScript& script_;
  Duration ttl_;
  std::vector<Piece> pieces_;
  std::optional<Promise> promise_;
  std::uint64_t round_ = 0;
  std::size_t hand_overs_ = 0;
  std::string objections_;
};

}  // namespace rollcall::sim::agreement
