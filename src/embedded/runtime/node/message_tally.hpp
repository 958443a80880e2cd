// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <cstddef>
#include <variant>

#include "base/bytes.hpp"
#include "protocol/wire/messages.hpp"
#include "rollcall/agent.hpp"

namespace rollcall::runtime {

/// Counts the messages within datagrams, by kind and direction.
///
/// It reads each datagram once more, instead of being told by everything that writes one: that
/// takes a hundredth of what the system needs to send it.
class MessageTally {
 public:
  static constexpr std::size_t kinds = std::variant_size_v<wire::Message>;
  using Traffic = std::array<MessageTraffic, kinds>;

  enum class Way : std::uint8_t { in, out };
  explicit MessageTally(std::uint32_t cluster);
  /// Not sealed. What is malformed is counted up to there.
  void add(Way way, Bytes datagram);
  [[nodiscard]] const Traffic& traffic() const { return traffic_; }

 private:
  std::uint32_t cluster_;
  Traffic traffic_ = {};
};

}  // namespace rollcall::runtime
