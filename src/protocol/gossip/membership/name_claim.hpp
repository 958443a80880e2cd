// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>

#include "protocol/gossip/context.hpp"
#include "protocol/gossip/detector/ping_log.hpp"
#include "protocol/gossip/exchanges.hpp"

namespace rollcall::gossip {

/// Decides which of two lives keeps a name that both claim. A life that answers keeps its name
/// against one that has not joined yet; of two that have joined, the later life (by boot counter,
/// then id) keeps it. Before either gives way, the other is probed: a life that does not answer is
/// over, and its name is free.
///
/// Limits: one rival at a time; gossip brings up the others again.
class NameClaim {
 public:
  static constexpr Duration look_time = std::chrono::seconds(1);
  static constexpr Duration look_interval = std::chrono::milliseconds(100);

  enum class Outcome : std::uint8_t { pending, rival_lives, rival_is_gone };

  struct Rival {
    Life life;
    Address address;
    ByteVector tags = {};
  };

  NameClaim(Context& context, PingLog& pings, Exchanges& exchanges)
      : context_(context),
        pings_(pings),
        exchanges_(exchanges) {}

  /// Begins to look; false while another rival is being looked at.
  bool look_at(const Rival& rival);
  [[nodiscard]] bool is_looking() const { return rival_.has_value(); }
  [[nodiscard]] const std::optional<Rival>& rival() const { return rival_; }
  void stop() { rival_.reset(); }

  void on_answer(const LifeId& life);
  void on_refused(const Address& address);
  /// Sends what is due; the outcome is taken by the caller, who then calls stop().
  void on_deadline();
  [[nodiscard]] Outcome outcome() const { return outcome_; }
  [[nodiscard]] Instant next_deadline() const;

 private:
  Context& context_;
  PingLog& pings_;
  Exchanges& exchanges_;
  std::optional<Rival> rival_;
  Outcome outcome_ = Outcome::pending;
  Instant ends_{};
  Instant next_look_{};
};

}  // namespace rollcall::gossip
