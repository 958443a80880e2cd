// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>

#include "client/agent_link.hpp"
#include "client/watches.hpp"
#include "system/io/process/callback_pool.hpp"

namespace rollcall::client {

/// The parts of a link that a feed needs. They live as long as the link.
struct FeedHost {
  std::shared_ptr<AgentLink> link;
  Agents& agents;
  Watches& watches;
  io::CallbackPool& pool;
};

/// Runs a program's watch: takes its events from the event loop to a callback thread, all that have
/// come at a time. If too many wait, the watch stops and later resumes, so memory stays bounded and
/// other watches go on.
///
/// Errors: throws if the callback thread cannot start.
Subscription read_feed(AgentLink::Feed feed, const FeedHost& host);

}  // namespace rollcall::client
