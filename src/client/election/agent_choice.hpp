// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <vector>

#include "base/time.hpp"
#include "rollcall/error.hpp"

namespace rollcall::election {

/// Decides which of its agents a client uses. It moves on when one fails, and returns to the first
/// one when that works again, because the first is usually the one that can watch the process.
///
/// A lease has no time to wait for several silent agents in turn. So if the next agent does not
/// answer soon either, the client searches: it probes all others at once, and takes the quickest.
///
/// The driver sends take_probes() at next_probe_at(), as linearizable reads. Whenever the current
/// agent has worked, it repeats there the renewals and releases that still wait at another one.
class AgentChoice {
 public:
  /// Between two probes of the first agent while another one is in use, and between two searches
  /// for a stale agent's sake.
  static constexpr Duration probe_interval = std::chrono::seconds(2);
  static constexpr Duration probe_timeout = std::chrono::seconds(1);
  /// How long the next agent has to answer. A failed renewal is repeated within half of this.
  static constexpr Duration search_delay = std::chrono::milliseconds(500);

  struct Probe {
    std::size_t agent = 0;
    /// The agent that was in use when it was sent.
    std::size_t from = 0;
  };

  [[nodiscard]] std::size_t current() const { return current_; }

  /// Whether another agent might succeed where one has failed with this error.
  static bool is_fault_of_agent(ErrorCode code) {
    using enum ErrorCode;
    return code == unreachable || code == timeout || code == no_quorum || code == not_ready ||
           code == overloaded || code == frozen || code == denied || code == storage;
  }

  /// `next` follows `agent` in the client's list. A late failure of an agent that was given up
  /// already changes nothing.
  void on_failure(std::size_t agent, ErrorCode code, std::size_t next, Instant now);
  void on_answer(std::size_t agent);
  /// A stream says that its agent is stale. The client moves only if a search finds a better one.
  void on_stale(Instant now);

  [[nodiscard]] Instant next_probe_at() const;
  /// `count` is the number of agents.
  std::vector<Probe> take_probes(std::size_t count, Instant now);
  void on_probe_passed(const Probe& probe, Instant now);

 private:
  void move_to(std::size_t agent, Instant now);
  [[nodiscard]] Instant search_at() const;

  std::size_t current_ = 0;
  Instant probe_first_at_ = never;
  /// Either of these two starts a search, but not too soon after the previous one.
  Instant answer_due_at_ = never;
  Instant stale_at_ = never;
  Instant searched_at_ = Instant() - probe_interval;
};

}  // namespace rollcall::election
