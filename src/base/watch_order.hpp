// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <utility>

/// What agents and their clients decide, so that a watch of a group never goes back.
namespace rollcall {

enum class WatchStart : std::uint8_t {
  present,  // send the current view
  nothing,  // the reader has the current view
  changes,  // send the views that the reader lacks
  confirm,  // the agent may be behind: make a linearizable read, and decide again
  reset     // this history has no such view: send the whole group
};

/// What an agent has read of a group.
struct WatchedCopy {
  std::uint64_t view = 0;
  bool is_linearizable = false;
};

/// How an agent starts the stream for a reader that has seen the view `since`.
inline WatchStart start_of_watch(std::optional<std::uint64_t> since, WatchedCopy copy) {
  if (!since) return WatchStart::present;
  if (*since == copy.view) return WatchStart::nothing;
  if (*since < copy.view) return WatchStart::changes;
  return copy.is_linearizable ? WatchStart::reset : WatchStart::confirm;
}

/// The position of a watch that gives a program the whole group, over any number of streams.
///
/// A lower view number can mean an agent that lags, or a cluster with a new Raft log. Only a
/// linearizable read is right in both cases. Agents of every release make one if they are asked for
/// a view that they do not have, so the watch resumes from a view that cannot exist.
class WatchCursor {
 public:
  static constexpr std::uint64_t beyond_all_views = std::numeric_limits<std::int64_t>::max();

  /// The index tells views of different logs apart.
  struct Stamp {
    std::uint64_t view = 0;
    std::uint64_t index = 0;
    bool operator==(const Stamp&) const = default;
  };

  /// Where the next stream starts.
  [[nodiscard]] std::optional<std::uint64_t> since() const { return since_; }

  /// Returns whether the program should get this view.
  bool advance(Stamp stamp) {
    since_ = beyond_all_views;
    return std::exchange(delivered_, stamp) != stamp;
  }

  /// The program gets the next view even if it has seen it, as a sign that an error is over.
  void repeat() { delivered_.reset(); }

 private:
  std::optional<std::uint64_t> since_;
  std::optional<Stamp> delivered_;
};

}  // namespace rollcall
