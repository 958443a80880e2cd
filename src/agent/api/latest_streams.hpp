// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "http/event_stream.hpp"
#include "rollcall/groups.hpp"

/// Streams that send the latest state of something. A slow reader skips states, and costs no
/// memory.
///
/// Threads: the server's. `wake` makes the server ask its streams again, and is not called after
/// the
///          stream is gone.
namespace rollcall::agent {

/// "event: position", whenever the group has changed in a way that concerns this id.
std::unique_ptr<http::StreamSource> position_stream(Groups& groups, const std::string& group,
                                                    const std::string& id);

/// "event: shards", with the whole map, after changes of the group. The first map is this agent's
/// own, so the caller confirms with a linearizable read that the agent is up to date.
std::unique_ptr<http::StreamSource> shard_map_stream(Groups& groups, const std::string& group,
                                                     std::function<void()> wake);

}  // namespace rollcall::agent
