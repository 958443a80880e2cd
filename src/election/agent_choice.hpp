// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>

#include "base/time.hpp"
#include "rollcall/error.hpp"

namespace rollcall::election {

/// Decides which of its agents a client uses. It moves on when one fails, and returns to the first
/// one when that works again, because the first is usually the one that can watch the process.
class AgentChoice {
 public:
  /// Between two probes of the first agent, while another one is in use.
  static constexpr Duration probe_interval = std::chrono::seconds(2);

  explicit AgentChoice(std::size_t count) : count_(count) {}

  [[nodiscard]] std::size_t current() const { return current_; }

  /// Whether another agent might succeed where one has failed with this error.
  static bool is_fault_of_agent(ErrorCode code) {
    using enum ErrorCode;
    return code == unreachable || code == timeout || code == no_quorum || code == not_ready ||
           code == overloaded || code == frozen || code == denied || code == storage;
  }

  /// A late failure of an agent that was given up already changes nothing.
  void on_failure(std::size_t agent, ErrorCode code) {
    if (agent == current_ && is_fault_of_agent(code)) current_ = (current_ + 1) % count_;
  }
  /// A host name has turned out to have more addresses.
  void grow_to(std::size_t count) { count_ = count; }
  /// The first agent has answered a linearizable read.
  void on_probe_passed() { current_ = 0; }

 private:
  std::size_t count_;
  std::size_t current_ = 0;
};

}  // namespace rollcall::election
