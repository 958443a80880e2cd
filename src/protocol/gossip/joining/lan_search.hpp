// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <cstddef>

#include "protocol/gossip/context.hpp"

namespace rollcall::gossip {

/// Looks for members on the LAN, and lets others find this one: a searching member broadcasts
/// `seek`, and members that it does not know answer with `here`.
///
/// `seek` can also be sent to a single address. Members that do not take part in broadcast answer
/// that too, because it is meant for them.
///
/// Limits: about answers_wanted answers to a seek; answers_burst_max answers at once, and
///         answers_per_second a second.
/// Source: PROTOCOL.md, "Joining".
class LanSearch {
 public:
  /// When a search casts, since its beginning.
  static constexpr std::array<Duration, 3> casts = {0ms, 250ms, 600ms};
  /// Answers count for so long after a seek.
  static constexpr Duration answer_time = std::chrono::seconds(2);
  static constexpr std::size_t answers_wanted = 8;
  static constexpr unsigned answers_burst_max = 32;
  static constexpr unsigned answers_per_second = 32;
  /// A seeker whose datagram arrives by several ways is answered once.
  static constexpr Duration answer_gap = std::chrono::milliseconds(100);

  explicit LanSearch(Context& context) : context_(context) {}

  /// Begins to seek.
  void begin();
  /// Ends seeking; answers that are under way still count.
  void end() { next_cast_ = never; }
  /// Seeks once.
  void cast();
  void seek_at(const Address& address);
  /// Ends all of it: not even answers that are under way count.
  void stop() {
    next_cast_ = never;
    listens_until_ = {};
  }

  /// Somebody seeks, and may find this node.
  void on_seek(const Address& from, const LifeId& seeker);
  /// Whether an answer of that life is of use: one was asked for, and the life is not known.
  [[nodiscard]] bool wants(const LifeId& life) const;

  void on_deadline();
  [[nodiscard]] Instant next_deadline() const { return next_cast_; }

 private:
  struct Answered {
    LifeId life;
    Instant at{};
  };

  [[nodiscard]] Slice seek();
  bool may_answer(const LifeId& seeker);
  [[nodiscard]] bool is_known(const LifeId& life) const;

  Context& context_;
  Instant began_{};
  std::size_t cast_count_ = 0;
  Instant next_cast_ = never;
  /// Seeks of the past are answered until then.
  Instant listens_until_{};
  std::array<Answered, answers_wanted> answered_{};
  std::size_t next_answered_ = 0;
  double answers_left_ = answers_burst_max;
  Instant answers_counted_{};
};

}  // namespace rollcall::gossip
