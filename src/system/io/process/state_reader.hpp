// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <functional>
#include <optional>
#include <utility>

#include "base/watch_order.hpp"
#include "rollcall/lookup.hpp"
#include "rollcall/shards.hpp"
#include "system/io/process/shielded.hpp"

namespace rollcall::io {

/// What a program has seen of a state. advance() returns whether it should get this one, and
/// repeat() makes that true for the next.
template <class State>
class SeenState;

template <>
class SeenState<ServiceInstances> {
 public:
  bool advance(const ServiceInstances& instances) {
    if (instances_ == instances) return false;
    instances_ = instances;
    return true;
  }
  void repeat() { instances_.reset(); }

 private:
  std::optional<ServiceInstances> instances_;
};

template <>
class SeenState<Group> : public WatchCursor {
 public:
  bool advance(const Group& group) {
    return WatchCursor::advance({group.view.number, group.view.index});
  }
};

/// Every map counts as new, because its times have gone on.
template <>
class SeenState<ShardMap> {
 public:
  static bool advance(const ShardMap&) { return true; }
  static void repeat() {}
};

/// Gives a program's callback the latest state of a service, group or shard map, for a Client and
/// for an Agent. Changes only mark the state as due. It is read when the callback is free, so a
/// slow callback skips states, and none pile up.
///
/// Errors:  a state that cannot be read stays due. The callback's exceptions are reported.
/// Threads: one at a time, but on_change() may be called from any.
template <class State>
class StateReader {
 public:
  /// Empty if the state is not known now.
  using Read = std::function<std::optional<State>()>;
  using Callback = std::function<void(const State&)>;

  StateReader(Read read, Callback callback)
      : read_(std::move(read)),
        callback_(std::move(callback)) {}

  void on_change() { is_due_ = true; }
  /// The program gets the next state even if it has seen it, as a sign that an error is over.
  void repeat() { seen_.repeat(); }

  /// Calls back once, if a state is due that the program has not seen.
  void deliver() {
    if (!is_due_.exchange(false)) return;
    const std::optional<State> state = read_();
    if (!state) return on_change();
    if (seen_.advance(*state)) call_shielded(callback_, *state);
  }

  [[nodiscard]] const SeenState<State>& seen() const { return seen_; }

 private:
  Read read_;
  Callback callback_;
  SeenState<State> seen_;
  std::atomic<bool> is_due_ = true;
};

}  // namespace rollcall::io
