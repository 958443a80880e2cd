// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "embedded/runtime/agreement/weak_map.hpp"
#include "embedded/runtime/embedding/member_groups.hpp"
#include "system/http/event_stream.hpp"

namespace rollcall::agent {

/// Streams with "event: position", whenever a group has changed in a way that concerns one id. The
/// watchers of an id share its position, which may list thousands of shards. A slow one skips some.
///
/// Threads: the server's.
class PositionStreams {
 public:
  using Open = std::function<std::unique_ptr<http::StreamSource>()>;

  /// The result may be called on any thread.
  Open prepare(runtime::MemberGroups& groups, const std::string& group, const std::string& id);

 private:
  class Feed;
  class Source;

  runtime::WeakMap<Feed> feeds_;
};

}  // namespace rollcall::agent
