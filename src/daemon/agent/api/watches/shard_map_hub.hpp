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

/// Spreads shard maps to their routers. A map is copied and encoded once for all of them, and only
/// when one is ready for it. A slow router skips maps.
///
/// Limits:  outdated_bytes_max in maps that have been replaced while a router is in the middle of
///          them. Beyond that, the routers of the oldest are disconnected.
/// Threads: the server's.
class ShardMapHub {
 public:
  static constexpr std::size_t outdated_bytes_max = std::size_t{32} << 20U;

  using Open = std::function<std::unique_ptr<http::StreamSource>()>;

  ShardMapHub();

  /// The result may be called on any thread. Its stream begins with a map that has all changes
  /// which this agent had applied by then.
  Open prepare(runtime::MemberGroups& groups, const std::string& group);

 private:
  struct Frame;
  class Outdated;
  class Feed;
  class Source;

  std::shared_ptr<Outdated> outdated_;
  runtime::WeakMap<Feed> feeds_;
};

}  // namespace rollcall::agent
