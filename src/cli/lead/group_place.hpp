// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>

#include "cli/client/agent_client.hpp"
#include "rollcall/candidate.hpp"
#include "system/terminal/failure.hpp"

namespace rollcall::cli {

/// A client's place in a group.
struct GroupPlace {
  /// The command that acts for it, for messages.
  std::string what;
  std::string group;
  std::string id;
  GroupMemberSpec spec;
};

using ChangeAnswer = terminal::Outcome<client::Answer<api::GroupChange>>;

/// Whether the agent refused for a transient reason.
bool may_be_granted_later(const terminal::Failure& failure);

/// Puts the client into its group, without heartbeats.
ChangeAnswer take_place(const AgentOptions& agent, const GroupPlace& place);

/// Ends one incarnation; with 0, whoever has the id leaves.
ChangeAnswer give_up_place(const AgentOptions& agent, const GroupPlace& place,
                           std::uint64_t incarnation, ReleaseCause cause);

/// What is agreed of a group at this moment; one that is unknown has no members.
terminal::Outcome<api::Group> agreed_group(const AgentOptions& agent, const std::string& what,
                                           const std::string& group);

}  // namespace rollcall::cli
