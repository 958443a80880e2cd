// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <memory>
#include <optional>

#include "base/time.hpp"
#include "rollcall/groups.hpp"
#include "system/http/event_stream.hpp"

namespace rollcall::agent {

/// Ends the streams of groups when this agent is stale, so that silence never passes for "no
/// change". It uses the published status, which also ages if the agreement's thread hangs.
///
/// Threads: any.
class StaleStreams : public std::enable_shared_from_this<StaleStreams> {
 public:
  /// `groups` is null if agreement is off.
  explicit StaleStreams(const Groups* groups) : groups_(groups) {}

  /// Why streams end now, if they do. It is cheap while they do not.
  std::optional<Error> error();
  /// The same, but not for an agent that has never been up to date, as in a cluster without a log.
  std::optional<Error> error_after_catching_up();

  /// Sends what `source` has, and ends with the reason "no-quorum" once there is an error().
  std::unique_ptr<http::StreamSource> guard(std::unique_ptr<http::StreamSource> source);

 private:
  const Groups* groups_;
  std::atomic<Instant> next_check_ = Instant();
};

}  // namespace rollcall::agent
