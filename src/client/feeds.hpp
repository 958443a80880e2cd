// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "client/agent_link.hpp"

namespace rollcall::client {

// The streams of an agent, each resumed in its own way.

/// Asks the agent for its newest index, so that no event after this call is missed.
AgentLink::Result<AgentLink::Feed> event_feed(
    AgentLink& link, std::optional<std::uint64_t> since,
    std::function<void(const std::string& json)> callback);

// These give a slow callback only the latest state.
AgentLink::Feed service_feed(const std::string& service, OnInstances callback);
AgentLink::Feed group_feed(const std::string& name, OnGroup callback);
AgentLink::Feed shard_feed(const std::string& group, OnShardMap callback);

}  // namespace rollcall::client
