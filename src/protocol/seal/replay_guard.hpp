// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <unordered_map>

#include "base/ids.hpp"
#include "base/time.hpp"
#include "protocol/seal/number_set.hpp"

namespace rollcall::seal {

/// Lets each datagram of each sender pass once, in any order.
///
/// Every datagram is remembered for one to two generations; after that its sender's highest number
/// of then is a floor, below which nothing passes. No two clocks are compared.
///
/// Order:  a datagram that comes later than a generation after others of its sender may be refused.
/// Limits: generation_max datagrams make a generation, however short; a sender costs about 100
///         bytes, and is forgotten when it was silent for silence_max: by then its life has ended
///         for everybody. Only senders that have a key are remembered at all.
class ReplayGuard {
 public:
  static constexpr Duration generation_time = std::chrono::seconds(30);
  static constexpr std::size_t generation_max = 65'536;
  static constexpr Duration silence_max = std::chrono::hours(48);

  /// Whether this one is new. Ask only when the datagram was found to be genuine.
  bool pass(const LifeId& sender, std::uint64_t number, Instant now);
  [[nodiscard]] std::size_t senders() const { return senders_.size(); }

 private:
  struct Sender {
    std::uint64_t floor = 0;   // highest of all that are not remembered any more
    std::uint64_t before = 0;  // highest up to the end of the generation before
    std::uint64_t latest = 0;
    std::uint64_t generation = 0;  // that this was written in
    Instant heard{};
  };

  void begin_generation(Instant now);
  void bring_up_to_date(Sender& sender) const;

  std::unordered_map<LifeId, Sender> senders_;
  std::array<NumberSet, 2> seen_;  // of this generation and the one before
  std::uint64_t generation_ = 0;
  Instant generation_ends_{};
};

}  // namespace rollcall::seal
