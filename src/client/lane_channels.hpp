// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <vector>

#include "client/agents.hpp"

namespace rollcall::client {

/// The connections of one lane. The first is reserved. Further ones are opened while several
/// batches are open, and closed when they have been idle for a second.
///
/// Threads: the event loop's.
class LaneChannels {
 public:
  /// The channel is taken until this is given back or destroyed.
  using Use = std::shared_ptr<Channel>;

  explicit LaneChannels(Agents& agents);

  Use take();
  /// Also if it is taken: a new request cancels the open one.
  Use take_first();
  /// For a batch whose further connection was refused. The first is used as soon as it is free.
  void await_first(std::function<void(Use)> resume);
  void give_back(Use use);
  [[nodiscard]] bool is_first(const Use& use) const {
    return use.get() == lines_.front().channel.get();
  }

 private:
  struct Line {
    Use take();

    std::unique_ptr<Channel> channel;
    Use::weak_type user = {};
    bool was_used = false;  // since the latest trim
  };

  void resume_waiting();
  void trim();

  Agents& agents_;
  std::vector<Line> lines_;
  std::deque<std::function<void(Use)>> waiting_;
  io::Alarm trim_alarm_;
};

}  // namespace rollcall::client
