// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>

#include "base/time.hpp"

namespace rollcall::client {

/// Decides when a client opens its stream of services, and renews or releases each of them. It has
/// no I/O and no clock.
///
/// Order: one request at a time, so that a renewal cannot overtake the release of its service.
class ServingSchedule {
 public:
  using Key = std::uint64_t;
  static constexpr Duration backoff_min = std::chrono::milliseconds(10);
  static constexpr Duration backoff_max = std::chrono::milliseconds(500);

  enum class Action : std::uint8_t {
    wait,        // until `at`, or the next input
    connect,     // then call on_connected() or on_disconnected()
    disconnect,  // nothing is left to hold
    renew,       // then call on_answer()
    release,     // likewise
    report       // likewise
  };
  struct Step {
    Action action = Action::wait;
    Key key = 0;
    Instant at = never;
  };
  enum class Outcome : std::uint8_t { done, failed };

  void add(Key key, Duration ttl);
  /// Returns whether a release follows. Without a stream, the agent has no hold to release.
  bool remove(Key key);
  void renew_now(Key key);
  /// The agent holds the service, but lacks a report. If that fails, a renewal follows soon.
  void add_report(Key key);
  void on_connected();
  /// Cancels the releases and reports.
  void on_disconnected(Instant now);
  void on_answer(Outcome outcome, Instant now);

  /// Call this after each input until it says to wait.
  Step take_step(Instant now);

 private:
  enum class Stream : std::uint8_t { closed, opening, open };
  struct Entry {
    Duration interval{};
    Instant due{};
  };

  std::map<Key, Entry> entries_;
  std::set<Key> releases_;
  std::set<Key> reports_;
  std::optional<Key> in_flight_;
  Stream stream_ = Stream::closed;
  Instant connect_at_{};
  Duration backoff_{};
};

}  // namespace rollcall::client
