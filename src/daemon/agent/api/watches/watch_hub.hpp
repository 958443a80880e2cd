// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "daemon/agent/api/watches/position_stream.hpp"
#include "daemon/agent/api/watches/stale_streams.hpp"
#include "daemon/agent/api/watches/watch_feed.hpp"
#include "embedded/runtime/agreement/weak_map.hpp"
#include "embedded/runtime/embedding/member_groups.hpp"
#include "system/http/server.hpp"

namespace rollcall::agent {

/// Spreads the views of groups to all who watch them: each view is written once, however many
/// watchers there are.
///
/// Threads: watch() the server's; the news come on the agreement's own.
class WatchHub {
 public:
  WatchHub(runtime::MemberGroups& groups, std::shared_ptr<StaleStreams> stale);
  WatchHub(const WatchHub&) = delete;
  WatchHub& operator=(const WatchHub&) = delete;

  enum class Unknown : std::uint8_t { refused, awaited };

  /// Answers with the stream of the group's views: those above `since`; or the present one and
  /// what follows it. Where `since` is no longer kept, or was never, it begins with a reset. 404
  /// for an unknown group, or with `Unknown::awaited` an empty view 0.
  void watch(const std::string& group, std::optional<std::uint64_t> since,
             const http::Responder& responder, Unknown unknown = Unknown::refused);
  /// Answers with the stream of one id's positions.
  void watch_position(const std::string& group, const std::string& id,
                      const http::Responder& responder);

 private:
  class Opening;

  std::shared_ptr<WatchFeed> feed_of(const std::string& group);

  runtime::MemberGroups& groups_;
  std::shared_ptr<StaleStreams> stale_;
  runtime::WeakMap<WatchFeed> feeds_;
  PositionStreams positions_;
  WatchFeed::AllBytes feed_bytes_ = std::make_shared<std::atomic<std::size_t>>();
};

}  // namespace rollcall::agent
