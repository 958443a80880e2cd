// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <string>

#include "client/election/calls.hpp"
#include "rollcall/groups.hpp"

namespace rollcall::lease {

using election::Answers;
using election::Batch;
using election::Call;
using election::Lane;
using election::lane_count;
using OnAnswers = std::function<void(Answers)>;

/// The candidates' way to the cluster: through an agent, or through a member in this process.
///
/// Threads: the event loop's, also for the callbacks. None of them runs within the call.
class Backend {
 public:
  /// A position with view 0 means that news may have been missed.
  using OnNews = std::function<void(const election::Position&)>;

  Backend() = default;
  Backend(const Backend&) = delete;
  Backend& operator=(const Backend&) = delete;
  virtual ~Backend() = default;

  /// Several batches of a lane may be open, but renewals replace the open ones.
  virtual void send(Lane lane, Batch batch, OnAnswers done) = 0;
  /// Reports what becomes of one id in a group.
  [[nodiscard]] virtual Subscription follow(const std::string& group, const std::string& id,
                                            OnNews on_news) = 0;

  /// The most calls in a batch.
  [[nodiscard]] virtual std::size_t calls_max() const = 0;
  /// How many agents a batch may be sent to before it is answered.
  [[nodiscard]] virtual std::size_t attempts_max() const { return 1; }
  /// Half a sentence for a lease that is not watched; empty if no witness can be expected.
  [[nodiscard]] virtual std::string why_unwatched() const { return {}; }
};

}  // namespace rollcall::lease
